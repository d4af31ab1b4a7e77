//! What consumers do with a partition that has no commit.

/// `auto.offset.reset`, which decides what a partition without a commit counts for in a plan. No API reports the
/// group's own setting.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, clap::ValueEnum, serde::Serialize, serde::Deserialize)]
pub enum Reset {
    /// New records alone: a lag of 0.
    #[default]
    Latest,
    /// All records in its log.
    Earliest,
    /// Nothing, because the consumer fails: a lag of 0.
    None,
}

impl Reset {
    /// A sentence that says where a reassignment plan assumes that partitions without a commit start.
    pub(crate) fn words(self) -> &'static str {
        match self {
            Self::Latest => "partitions without a commit start at latest (lag 0)",
            Self::Earliest => "partitions without a commit start at earliest (lag: their whole log)",
            Self::None => "partitions without a commit are not read, because auto.offset.reset is none (lag 0)",
        }
    }

    /// The name in files and on the command line.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Latest => "latest",
            Self::Earliest => "earliest",
            Self::None => "none",
        }
    }
}
