//! What the binary, the tests and the benchmarks need from the private wings. Nothing here is promised to other programs.

pub mod cli {
    pub use crate::cli::client_files::{jaas, java_properties};
    #[cfg(target_os = "linux")]
    pub use crate::cli::hide_secrets;
    pub use crate::cli::{Args, harden, run};
}

pub mod model {
    pub use crate::model::calendar::{Zone, rfc3339};
    pub use crate::model::cluster::{Broker, Cluster, FetchQuota};
    pub use crate::model::event::{Departure, Event, EventMember, Generation, What};
    pub use crate::model::group::{
        Description, Evidence, Group, GroupKind, GroupState, LogGap, Member, MemberEpoch, TopicPartitions,
    };
    pub use crate::model::name::Name;
    pub use crate::model::offsets::{Column, Commit, Commits, TopicOffsets};
    pub use crate::model::past::{GroupPast, NoPast, Past, PastCommit};
    pub use crate::model::probe::Probe;
    pub use crate::model::problem::{Missing, Problem, Scope};
    pub use crate::model::snapshot::{Listing, LogProgress, Progress, Snapshot};
    pub use crate::model::time::{At, Wall};
    pub use crate::model::topic::{Partition, Presence, Topic};
    pub use crate::model::topic_set::TopicSet;
}

pub mod frame {
    pub use crate::model::frame::order::{History, Isolation, LogMode};
    pub use crate::model::frame::{
        Decoder, FORMAT, Frame, Hello, Level, Note, Order, Pseudonyms, Settings, Stamped, encode,
    };
}

pub mod kafka {
    pub use crate::input::kafka::probe;
    pub use crate::input::kafka::records::consumer_protocol::{Assignment, Subscription};
    pub use crate::input::kafka::records::{Key, Value, partition_of, peek_group};
}

pub mod recording {
    pub use crate::input::recording::{Encoder, Stream, Tape, blocks};
    pub use crate::session::playback::Player;
}

pub mod source {
    pub use crate::input::source::demo::{Frames, Options, Scenario};
    pub use crate::input::source::{Input, Source, live};
}

pub mod diagnosis {
    pub use crate::diagnosis::cause::Advice;
    pub use crate::diagnosis::cause::commands::{
        GroupCommands, GroupTool, KafkaTools, Location, PartitionFilter, TransactionStep,
    };
    pub use crate::diagnosis::cause::lag_rise::LagRise;
    pub use crate::diagnosis::evidence::limits::rule_book::{CommandConfig, GroupRule};
    pub use crate::diagnosis::evidence::{
        CommitSigns, Direction, Drain, NoDrain, PartitionLag, PartitionView, Reset, SkipCause, Thresholds, TimeLag,
    };
    pub use crate::diagnosis::forecast::{Basis, MemberView, Pace};
    pub use crate::diagnosis::monitor::metadata::{Look, MetadataWatch};
    pub use crate::diagnosis::monitor::{Monitor, Preferences};
    pub use crate::diagnosis::plan::Question;
    pub use crate::diagnosis::rank::{Severity, Verdict};
    pub use crate::diagnosis::rebalances::change::Change;
    pub use crate::diagnosis::rebalances::{
        Certainty, DepartureCause, GroupEventKind, HistoryGap, MemberIdentity, Rebalance, Took,
    };
    pub use crate::diagnosis::tuning::DRAIN_WITHIN;
    pub use crate::diagnosis::verdict::{Distance, Judgement, Reason};
    pub use crate::diagnosis::view::{Consequence, Feed, GroupView, HashState, Tally, TallyPart, View, what_if};
    pub use crate::metadata::changes::Effect;
}

pub mod report {
    pub use crate::output::report::{Outcome, json, table};
    pub use crate::output::wording::advice::text as advice_text;
}

pub mod tui {
    pub use crate::output::tui::{Action, Charset, Depth, Key, Keymap, Look, State, Theme, draw, picture, update};
}
