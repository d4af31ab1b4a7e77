//! Finds the environment variables from which settings take secrets, so that no command inherits them. It reads the
//! settings as they are written, so it also covers profiles that are not in use, and files that have a mistake.

use std::fs::File;
use std::path::PathBuf;

use secrecy::ExposeSecret;

use super::client_files;
use super::property::{ConnectionLayer, PropertyValue, is_secret, referenced_names};
use crate::support::{subprocess, text_file};

const MAX_CLIENT_FILE_BYTES: u64 = 1 << 20;
/// The variables that hold secrets, and the client files that may name more of them.
#[derive(Debug, Clone, Default)]
pub(super) struct SecretVariables {
    pub names: Vec<String>,
    pub client_files: Vec<PathBuf>,
}

impl SecretVariables {
    /// `written` is the value of a property before its variables are replaced.
    pub(super) fn add_property(&mut self, key: &str, written: &str) {
        // After `@`, a variable is a part of a path.
        if !is_secret(key) || written.starts_with('@') {
            return;
        }
        self.names.extend(written.strip_prefix("env:").map(str::to_owned));
        self.names.extend(referenced_names(written).map(str::to_owned));
    }

    pub(super) fn add_layer(&mut self, layer: &ConnectionLayer) {
        for property in &layer.properties {
            if let PropertyValue::Literal(value) | PropertyValue::Reference(value) = &property.value {
                self.add_property(&property.key, value.expose_secret());
            }
        }
        self.client_files.extend(layer.file.iter().map(|file| file.path().to_owned()));
    }

    /// Keeps all these variables from the programs that lagtop starts.
    pub(super) fn withhold(&self) {
        subprocess::withhold_variables(&self.names);
        // A pipe can be read only once, so its variables are withheld when a connection reads it.
        for path in self
            .client_files
            .iter()
            .filter(|path| path.is_file() && !path.starts_with("/dev/fd") && !path.starts_with("/dev/stdin"))
        {
            if let Ok(bytes) = File::open(path).and_then(|file| text_file::read_bytes(file, MAX_CLIENT_FILE_BYTES)) {
                client_files::withhold_secret_variables(path, &bytes);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_is_no_secret() {
        let mut variables = SecretVariables::default();
        variables.add_property("sasl.password", "@${FOLDER}/pw");
        variables.add_property("sasl.username", "${WHO}");
        variables.add_property("sasl.password", "${A}-${B}");
        variables.add_property("ssl.key.password", "env:C");
        variables.add_property("sasl.oauthbearer.token.command", "curl -d s=$D&x");
        assert_eq!(variables.names, ["A", "B", "C", "D"]);
    }
}
