//! `--anonymize`: pseudonyms instead of names, in everything that a command prints or writes.

use clap::Args;

use crate::cli::error::UsageError;
use crate::cli::parse::switch;
use crate::model::frame::Pseudonyms;

#[derive(Clone, Default, Args)]
pub struct Anonymize {
    /// Replace the names of groups, topics, members, hosts, racks and the cluster. The same KEY gives the same
    /// pseudonyms again. Without a KEY, they are the same only within one output. Other users cannot see the KEY in
    /// LAGTOP_ANONYMIZE=KEY; `true` there means no KEY.
    #[arg(long, value_name = "KEY", num_args = 0..=1, require_equals = true, default_missing_value = "")]
    pub anonymize: Option<String>,
}

/// Leaves out the key.
impl std::fmt::Debug for Anonymize {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Anonymize").finish_non_exhaustive()
    }
}

impl Anonymize {
    pub(in crate::cli) fn is_wanted(&self) -> bool {
        self.anonymize.as_deref().is_some_and(|key| switch(key) != Some(false))
    }

    /// The pseudonyms, if the user wants them.
    pub(in crate::cli) fn pseudonyms(&self) -> Result<Option<Pseudonyms>, UsageError> {
        let Some(key) = &self.anonymize else { return Ok(None) };
        // Anyone could guess a key such as "true".
        match switch(key) {
            Some(false) => return Ok(None),
            None if !key.is_empty() => return Ok(Some(Pseudonyms::new(key.as_bytes()))),
            _ => {}
        }
        let mut random = [0; 32];
        let filled = openssl::rand::rand_bytes(&mut random);
        filled.map_err(|error| UsageError::Other(format!("--anonymize: no random key: {error}")))?;
        Ok(Some(Pseudonyms::new(&random)))
    }
}
