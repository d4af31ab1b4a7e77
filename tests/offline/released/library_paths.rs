//! Every public path of a release. This file stops compiling when one is gone. Never remove a path from it.
#![allow(deprecated, unused_imports)]

use lagtop::assign::assignment::Assignment as _;
use lagtop::assign::assignor::{AssignError as _, Assignor as _, Protocol as _, UnknownAssignor as _};
use lagtop::assign::cooperative_sticky::{assign as _, round as _};
use lagtop::assign::input::{
    Departed as _, FormerMember as _, GroupInput as _, MemberInput as _, TopicInput as _, TopicPartition as _,
};
use lagtop::assign::java_hash::{
    DEFAULT_CAPACITY as _, capacity_for_copy as _, iteration_order as _, string_hash as _, topic_partition_hash as _,
    uuid_hash as _,
};
use lagtop::assign::lag_balanced::{FrontierPoint as _, LagBalanced as _, assign as _, plan as _};
use lagtop::assign::lag_based::assign as _;
use lagtop::assign::metrics::{Load as _, Metrics as _};
use lagtop::assign::moves::{Move as _, Moves as _, Owner as _};
use lagtop::assign::range::assign as _;
use lagtop::assign::roundrobin::assign as _;
use lagtop::assign::server_range::assign as _;
use lagtop::assign::share_simple::{assign as _, assign_different as _, assign_equal as _};
use lagtop::assign::sticky::assign as _;
use lagtop::assign::uniform::{assign as _, assign_equal as _};
use lagtop::assign::uniform_heterogeneous::assign as _;
use lagtop::assign::what_if::{
    WhatIfError as _, with_fewer_members as _, with_more_members as _, with_partitions as _, without_member as _,
};
use lagtop::assign::whatif::{
    WhatIfError as _, with_fewer_members as _, with_more_members as _, with_partitions as _, without_member as _,
};
use lagtop::assign::{
    AssignError as _, Assignment as _, Assignor as _, Departed as _, FormerMember as _, GroupInput as _,
    MemberInput as _, Protocol as _, TopicInput as _, TopicPartition as _,
};
use lagtop::cli::args::{
    Args as _, AssumeReset as _, Cluster as _, Collect as _, Command as _, Completions as _, Configuration as _,
    CoordinatorLog as _, Dashboard as _, Demo as _, Doctor as _, Format as _, Hash as _, Isolation as _, Judging as _,
    Log as _, Man as _, Options as _, Plan as _, PlanFormat as _, Planning as _, Record as _, Recording as _,
    Replay as _, Screen as _, Simulation as _, Snapshot as _, SnapshotFormat as _, Themes as _, Watch as _,
    history as _, interval as _, keep as _, longer_than as _,
};
use lagtop::cli::client_files::jaas::{Login as _, read as _};
use lagtop::cli::client_files::java_properties::{Entry as _, Malformed as _, read as _};
use lagtop::cli::run::run as _;
use lagtop::cli::{Args as _, UsageError as _, harden as _, hide_secrets as _};
use lagtop::clock::Clock as _;
use lagtop::collector::{PatternError as _, Selection as _, read_orders as _, run as _};
use lagtop::frame::budget::Budget as _;
use lagtop::frame::order::{History as _, Isolation as _, LogMode as _, Order as _, PastMode as _, Settings as _};
use lagtop::frame::{
    Decoder as _, FORMAT as _, Frame as _, FrameError as _, Gap as _, Hello as _, Level as _, Note as _, Order as _,
    Pseudonyms as _, Settings as _, Stamped as _, encode as _,
};
use lagtop::health::advice::{
    Advice as _, Figure as _, Found as _, Limit as _, Member as _, Needed as _, Partition as _, Plan as _,
    Planner as _, REMEDIES as _, Remedy as _, Retention as _, Setting as _, Situation as _, UNSEEN as _, advise as _,
};
use lagtop::health::forecast::{Drain as _, Forecast as _, MemberForecast as _, NoDrain as _, Pace as _};
use lagtop::health::freshness::{Looks as _, fresh as _};
use lagtop::health::idle::{AssignmentState as _, IdleReason as _, Standing as _};
use lagtop::health::lag::{LagTotals as _, PartitionFacts as _, PartitionLag as _};
use lagtop::health::log_history::LogHistory as _;
use lagtop::health::outlook::{AHEAD as _, Outlook as _};
use lagtop::health::partition_history::{
    Away as _, Between as _, Committed as _, PATIENCE as _, PartitionHistory as _, Rewound as _,
};
use lagtop::health::rate::{Rate as _, SHORTEST as _};
use lagtop::health::rebalances::{
    Asked as _, COMPARED as _, Cause as _, CauseKind as _, Certainty as _, Committed as _, Compared as _, Cost as _,
    Departed as _, DepartedMember as _, DepartureCause as _, DepartureEvidence as _, Frequency as _, Gone as _,
    GroupEvent as _, GroupEventKind as _, Happened as _, Happening as _, History as _, HistoryGap as _,
    HourlyCost as _, MemberIdentity as _, Members as _, Missing as _, Move as _, Moves as _, Ongoing as _, Pace as _,
    Poll as _, Reach as _, ReadAt as _, Rebalance as _, RollingRestart as _, SLOTS as _, Seen as _, Storm as _,
    Summary as _, Took as _, Waiting as _, Who as _, Why as _, in_words as _, member_label as _,
};
use lagtop::health::reset::Reset as _;
use lagtop::health::samples::Samples as _;
use lagtop::health::thresholds::{Rule as _, Rules as _, Thresholds as _};
use lagtop::health::time_lag::TimeLag as _;
use lagtop::health::trend::{Direction as _, WINDOW as _, known as _, spark as _};
use lagtop::health::verdict::{
    ARRIVES as _, COMPLETE as _, CommitPast as _, CommitSigns as _, Distance as _, Finding as _, GroupSigns as _,
    Grouped as _, Held as _, Hidden as _, Judgement as _, Owner as _, PartitionSigns as _, Position as _, Readers as _,
    Reason as _, Rebalancing as _, Records as _, Remark as _, Severity as _, Silence as _, Uncommitted as _,
    Unread as _, Unreadable as _, Unused as _, Verdict as _, compare_held as _, is_quiet as _, judge as _,
    judge_group as _, judge_member as _,
};
use lagtop::health::{
    AHEAD as _, Away as _, Between as _, Committed as _, Direction as _, Drain as _, Finding as _, Forecast as _,
    IdleReason as _, Judgement as _, LagTotals as _, LogHistory as _, MemberForecast as _, NoDrain as _, Outlook as _,
    Pace as _, PartitionFacts as _, PartitionHistory as _, PartitionLag as _, Rate as _, Reason as _, Records as _,
    Reset as _, Rewound as _, Rule as _, Rules as _, Samples as _, Severity as _, Thresholds as _, TimeLag as _,
    Verdict as _,
};
use lagtop::journal::{Journal as _, Logged as _};
use lagtop::kafka::records::classic::{GroupMetadataValue as _, MemberMetadata as _};
use lagtop::kafka::records::consumer_protocol::{
    Assignment as _, StickyUserData as _, Subscription as _, TopicPartitions as _, cooperative_sticky_generation as _,
};
use lagtop::kafka::records::offsets::OffsetCommitValue as _;
use lagtop::kafka::records::share_state::{SharePartitionKey as _, share_lag as _};
use lagtop::kafka::records::{
    Bytes as _, DecodeError as _, Decoded as _, GroupKey as _, MemberKey as _, OffsetKey as _, RegexKey as _,
    partition_of as _, peek_group as _,
};
use lagtop::kafka::{
    Admin as _, Advertised as _, CallError as _, Certificate as _, ClassicMember as _, Client as _, ClientError as _,
    ClientErrors as _, Configs as _, ConnectError as _, Counts as _, DescribedGroup as _, ErrorKind as _,
    GroupList as _, GroupOffsets as _, ListedGroup as _, Log as _, LogOffsets as _, LogReader as _, Message as _,
    Metadata as _, Obstacle as _, OffsetSpec as _, OldListRow as _, Place as _, Position as _, Probed as _,
    Protocol as _, Reached as _, Record as _, Resource as _, ResourceConfigs as _, Spec as _, Step as _, Timed as _,
    TimedRecord as _, TimedRecords as _, TopicAnswer as _, TypedName as _, Versions as _, is_login as _,
    library_version as _, probe as _, reach as _, server_address as _,
};
use lagtop::metadata::brokers::{
    Broker as _, BrokerState as _, Brokers as _, Certainty as _, Rack as _, Standing as _,
};
use lagtop::metadata::changes::{
    BrokerChange as _, Change as _, Effect as _, LeaderDiff as _, Observation as _, PartitionState as _,
    RackCause as _, RackDiff as _, TopicChange as _, TopicState as _, changes as _,
};
use lagtop::metadata::cost::{Cost as _, WAYS as _, costs as _};
use lagtop::metadata::edit::{Count as _, Edit as _, FORMS as _, Replicas as _, edits as _};
use lagtop::metadata::what_if::{
    EditError as _, Foreseen as _, Foresight as _, Impact as _, Reader as _, foresee as _,
};
use lagtop::metadata::{
    Brokers as _, TopicHashes as _, TopicInput as _, group_hash as _, has_hash as _, topic_hash as _,
};
use lagtop::model::calendar::{Zone as _, rfc3339 as _};
use lagtop::model::cluster::{Broker as _, Cluster as _, GroupDefaults as _};
use lagtop::model::event::{Departure as _, Event as _, EventMember as _, Generation as _, What as _};
use lagtop::model::figures::{and_more as _, capital as _, count as _, duration as _, megabytes as _, plural as _};
use lagtop::model::group::{
    Description as _, Evidence as _, Group as _, GroupKind as _, GroupState as _, LogGap as _, Member as _,
    MemberEpoch as _, MemberLog as _, PartitionsById as _, Tasks as _, TopicPartitions as _, Unnamed as _,
};
use lagtop::model::name::{Name as _, cmp_utf16 as _, java_hash as _, safe as _, safe_json as _};
use lagtop::model::nearest::{did_you_mean as _, nearest as _};
use lagtop::model::offsets::{
    Column as _, Commit as _, Commits as _, ShareOffsets as _, SharePartition as _, TopicOffsets as _,
};
use lagtop::model::past::{GroupPast as _, NoPast as _, Past as _, PastCommit as _, PastEnds as _, spacing as _};
use lagtop::model::probe::{Age as _, NoRecords as _, Probe as _, Probes as _, RecordTime as _, TimestampType as _};
use lagtop::model::problem::{Problem as _, Scope as _};
use lagtop::model::snapshot::{Listing as _, LogProgress as _, Progress as _, Snapshot as _};
use lagtop::model::time::{At as _, Wall as _, millis as _};
use lagtop::model::topic::{Partition as _, Presence as _, Topic as _, parse_id as _, print_id as _};
use lagtop::model::topic_set::TopicSet as _;
use lagtop::model::{
    Age as _, At as _, Broker as _, Cluster as _, Column as _, Commit as _, Commits as _, Departure as _,
    Description as _, Event as _, EventMember as _, Evidence as _, Generation as _, Group as _, GroupDefaults as _,
    GroupKind as _, GroupPast as _, GroupState as _, Listing as _, LogGap as _, LogProgress as _, Member as _,
    MemberEpoch as _, MemberLog as _, Missing as _, Name as _, NoPast as _, NoRecords as _, Partition as _,
    PartitionsById as _, Past as _, PastCommit as _, PastEnds as _, Presence as _, Probe as _, Probes as _,
    Problem as _, Progress as _, RecordTime as _, Scope as _, ShareOffsets as _, SharePartition as _, Snapshot as _,
    Tasks as _, TimestampType as _, Topic as _, TopicOffsets as _, TopicPartitions as _, TopicSet as _, Unnamed as _,
    Wall as _, What as _, Zone as _, millis as _, parse_id as _, print_id as _, rfc3339 as _,
};
use lagtop::monitor::metadata::view::{
    BrokerChange as _, Change as _, Consequence as _, Effect as _, Explanation as _, FarMember as _,
    GroupMetadata as _, HashState as _, MetadataChange as _, MetadataLine as _, Noticed as _, Outcome as _,
    RackCause as _, TopicChange as _, TopicMetadata as _,
};
use lagtop::monitor::metadata::{
    Edit as _, EditError as _, FORMS as _, Foreseen as _, Foresight as _, Impact as _, Look as _, MetadataWatch as _,
    Reader as _, Watch as _, around as _, describe as _, edits as _, examples as _, has_hash as _, readers as _,
    what_if as _,
};
use lagtop::monitor::plan::view::{
    DrainView as _, Fit as _, MemberChange as _, Pauses as _, PlanView as _, PlannedMember as _, Way as _,
};
use lagtop::monitor::plan::{
    Answer as _, Answered as _, Basis as _, Facts as _, LazyPlan as _, Question as _, QuestionError as _, Reset as _,
    rounded as _, what_if as _,
};
use lagtop::monitor::view::{
    Breakdown as _, Caption as _, ClusterView as _, CommitSigns as _, Consequence as _, DrainView as _, Effect as _,
    Explanation as _, FarMember as _, Feed as _, Fit as _, GroupMetadata as _, GroupView as _, HashState as _,
    Hidden as _, LazyAdvice as _, MemberChange as _, MemberView as _, MetadataChange as _, MetadataLine as _,
    NO_GROUPS as _, Noticed as _, Outcome as _, PartitionRates as _, PartitionView as _, Pauses as _, PlanView as _,
    PlannedMember as _, Rates as _, RebalanceView as _, Slice as _, Switched as _, Tally as _, TallyPart as _,
    TopicMetadata as _, VerdictSince as _, View as _, Way as _,
};
use lagtop::monitor::{
    DRAIN_WITHIN as _, KEEP as _, Monitor as _, Preferences as _, Question as _, QuestionError as _, Reset as _,
    what_if as _,
};
use lagtop::playback::{
    Answer as _, Control as _, Deck as _, Mark as _, MarkKind as _, Moment as _, News as _, Place as _, Player as _,
    Span as _, Speed as _, Timeline as _, play_through as _,
};
use lagtop::recording::{
    Block as _, Encoder as _, Keep as _, Piece as _, Reached as _, Recorder as _, RecordingError as _, Status as _,
    Stream as _, Tape as _, Target as _, blocks as _,
};
use lagtop::report::document::{
    Cell as _, Document as _, Figure as _, Item as _, Part as _, Table as _, Title as _, escape_html as _,
    escape_markdown as _,
};
use lagtop::report::hash::Report as _;
use lagtop::report::incident::{Incident as _, Scope as _, review as _};
use lagtop::report::json::health::{
    BasisRow as _, ReasonRow as _, SignsRow as _, ThresholdsRow as _, TimeLagRow as _, VerdictRow as _, basis as _,
    direction as _, signs as _, thresholds as _, time_lag as _, verdict as _,
};
use lagtop::report::json::metadata::{Metadata as _, Topic as _, effect as _, row as _, topic_row as _, words as _};
use lagtop::report::json::plans::{
    DrainRow as _, GroupDrainRow as _, Judged as _, Plan as _, RatesRow as _, WayRow as _, drain as _,
    group_drain as _, judged as _, plan as _, rates as _, way as _,
};
use lagtop::report::json::{SCHEMA as _, Snapshot as _, snapshot as _, text as _};
use lagtop::report::plan::input::{Input as _, InputError as _, MOST_MEMBERS as _, MOST_PARTITIONS as _, Saved as _};
use lagtop::report::plan::{InputError as _, PlanFormat as _, PlanReport as _, Saved as _};
use lagtop::report::table::{document as _, snapshot as _};
use lagtop::report::{
    Format as _, Outcome as _, Shape as _, Stay as _, VanishedGroup as _, gap as _, observe as _, observe_longer as _,
    print as _, print_text as _, unread as _,
};
use lagtop::source::demo::{Frames as _, Options as _, Scenario as _, Selected as _, Simulation as _, start as _};
use lagtop::source::live::{Launch as _, start as _};
use lagtop::source::recording::{Pace as _, start as _};
use lagtop::source::{Input as _, Source as _};
use lagtop::tui::picture::{Shot as _, ShotScreen as _, markdown as _, plain as _, shoot as _, svg as _};
use lagtop::tui::{
    AUTO as _, Action as _, Charset as _, ColourWish as _, Columns as _, Command as _, Depth as _, Effect as _,
    Environment as _, Exit as _, Key as _, Keymap as _, Look as _, Mouse as _, Options as _, Profile as _,
    Refusal as _, Role as _, State as _, TerminalFacts as _, Theme as _, ThemeError as _, check_terminal as _,
    depth as _, draw as _, run as _, update as _,
};
