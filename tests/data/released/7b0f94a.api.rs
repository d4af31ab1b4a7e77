// Written by tests/freeze-api. Never change it.

fn any<T>() -> T {
    unreachable!()
}

const _: fn() = || {
    use lagtop::assign::AssignError as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + std::error::Error + PartialEq + Send + Sync>() {} traits::<lagtop::assign::AssignError>();
    let _ = It::NoMembers {  };
    let _ = It::UnknownTopic { 0: any::<lagtop::model::Name>() };
    match any::<It>() { It::NoMembers { .. } | It::UnknownTopic { .. } => {} }
};

const _: fn() = || {
    use lagtop::assign::Assignment as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::assign::Assignment>();
    let _: &Vec<Vec<lagtop::assign::TopicPartition>> = &any::<&It>().members;
    let _ = It { members: any() };
    let _: lagtop::assign::Assignment = It::empty(any::<usize>());
    let _: lagtop::assign::Assignment = It::current(any::<&lagtop::assign::GroupInput>());
    let _: usize = It::len(any::<&lagtop::assign::Assignment>());
    let _: bool = It::is_empty(any::<&lagtop::assign::Assignment>());
    let _: lagtop::assign::Assignment = It::sorted(any::<lagtop::assign::Assignment>());
};

const _: fn() = || {
    use lagtop::assign::Assignor as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + std::fmt::Display + Eq + std::str::FromStr + std::hash::Hash + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::assign::Assignor>();
    let _ = It::Range {  };
    let _ = It::RoundRobin {  };
    let _ = It::Sticky {  };
    let _ = It::CooperativeSticky {  };
    let _ = It::Uniform {  };
    let _ = It::ServerRange {  };
    let _ = It::Simple {  };
    let _ = It::LagBased {  };
    let _ = It::LagBalanced {  };
    match any::<It>() { It::Range { .. } | It::RoundRobin { .. } | It::Sticky { .. } | It::CooperativeSticky { .. } | It::Uniform { .. } | It::ServerRange { .. } | It::Simple { .. } | It::LagBased { .. } | It::LagBalanced { .. } => {} }
    let _: [lagtop::assign::Assignor; _] = It::ALL;
    let _: Option<(&str, &str,)> = It::setting(any::<lagtop::assign::Assignor>());
    let _: &str = It::name(any::<lagtop::assign::Assignor>());
    let _: &str = It::kafka_name(any::<lagtop::assign::Assignor>());
    let _: Option<lagtop::assign::Assignor> = It::of_group(any::<lagtop::assign::Protocol>(), any::<&str>());
    let _: &str = It::column(any::<lagtop::assign::Assignor>());
    let _: &[lagtop::assign::Protocol] = It::protocols(any::<lagtop::assign::Assignor>());
    let _: bool = It::is_built_in(any::<lagtop::assign::Assignor>());
    let _: bool = It::depends_on_hash_order(any::<lagtop::assign::Assignor>());
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = It::assign(any::<lagtop::assign::Assignor>(), any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::FormerMember as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::assign::FormerMember>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &Vec<lagtop::assign::TopicPartition> = &any::<&It>().owned;
    let _ = It { id: any(), owned: any() };
};

const _: fn() = || {
    use lagtop::assign::GroupInput as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::assign::GroupInput>();
    let _: &Vec<lagtop::assign::MemberInput> = &any::<&It>().members;
    let _: &Vec<lagtop::assign::TopicInput> = &any::<&It>().topics;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().racks;
    let _: &Vec<lagtop::assign::FormerMember> = &any::<&It>().departed;
    let _ = It { members: any(), topics: any(), racks: any(), departed: any() };
    let _: u32 = It::rack(any::<&mut lagtop::assign::GroupInput>(), any::<&str>());
    let _: Result<(), String> = It::check(any::<&lagtop::assign::GroupInput>());
    let _: bool = It::exists(any::<&lagtop::assign::GroupInput>(), any::<lagtop::assign::TopicPartition>());
    let _: u64 = It::lag(any::<&lagtop::assign::GroupInput>(), any::<lagtop::assign::TopicPartition>());
    let _: Vec<Vec<u32>> = It::subscribers(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::MemberInput as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::assign::MemberInput>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &Option<lagtop::model::Name> = &any::<&It>().instance_id;
    let _: &Option<u32> = &any::<&It>().rack;
    let _: &Vec<u32> = &any::<&It>().topics;
    let _: &Vec<lagtop::assign::TopicPartition> = &any::<&It>().owned;
    let _: &Option<i32> = &any::<&It>().generation;
    let _: &Option<i32> = &any::<&It>().user_data_generation;
    let _ = It { id: any(), instance_id: any(), rack: any(), topics: any(), owned: any(), generation: any(), user_data_generation: any() };
};

const _: fn() = || {
    use lagtop::assign::Protocol as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + std::hash::Hash + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::assign::Protocol>();
    let _ = It::Classic {  };
    let _ = It::Consumer {  };
    let _ = It::Share {  };
    match any::<It>() { It::Classic { .. } | It::Consumer { .. } | It::Share { .. } => {} }
};

const _: fn() = || {
    use lagtop::assign::TopicInput as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::assign::TopicInput>();
    let _: &lagtop::model::Name = &any::<&It>().name;
    let _: &Option<uuid::Uuid> = &any::<&It>().id;
    let _: &Option<u32> = &any::<&It>().partitions;
    let _: &Vec<Vec<u32>> = &any::<&It>().racks;
    let _: &Vec<u64> = &any::<&It>().lags;
    let _ = It { name: any(), id: any(), partitions: any(), racks: any(), lags: any() };
    let _: u32 = It::count(any::<&lagtop::assign::TopicInput>());
    let _: u64 = It::lag(any::<&lagtop::assign::TopicInput>(), any::<u32>());
};

const _: fn() = || {
    use lagtop::assign::TopicPartition as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + std::hash::Hash + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::assign::TopicPartition>();
    let _: &u32 = &any::<&It>().topic;
    let _: &u32 = &any::<&It>().partition;
    let _ = It { topic: any(), partition: any() };
};

const _: fn() = || {
    use lagtop::assign::assignor::UnknownAssignor as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + std::error::Error + PartialEq + Send + Sync>() {} traits::<lagtop::assign::assignor::UnknownAssignor>();
    let _ = It {  };
};

const _: fn() = || {
    use lagtop::assign::cooperative_sticky::assign as It;
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = lagtop::assign::cooperative_sticky::assign(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::cooperative_sticky::round as It;
    let _: Result<(lagtop::assign::Assignment, usize,), lagtop::assign::AssignError> = lagtop::assign::cooperative_sticky::round(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::java_hash::DEFAULT_CAPACITY as It;
    let _: &usize = &lagtop::assign::java_hash::DEFAULT_CAPACITY;
};

const _: fn() = || {
    use lagtop::assign::java_hash::capacity_for_copy as It;
    let _: usize = lagtop::assign::java_hash::capacity_for_copy(any::<usize>());
};

const _: fn() = || {
    use lagtop::assign::java_hash::iteration_order as It;
    let _: Vec<u32> = lagtop::assign::java_hash::iteration_order(any::<&[i32]>(), any::<usize>());
};

const _: fn() = || {
    use lagtop::assign::java_hash::string_hash as It;
    let _: i32 = lagtop::assign::java_hash::string_hash(any::<&str>());
};

const _: fn() = || {
    use lagtop::assign::java_hash::topic_partition_hash as It;
    let _: i32 = lagtop::assign::java_hash::topic_partition_hash(any::<i32>(), any::<u32>());
};

const _: fn() = || {
    use lagtop::assign::java_hash::uuid_hash as It;
    let _: i32 = lagtop::assign::java_hash::uuid_hash(any::<uuid::Uuid>());
};

const _: fn() = || {
    use lagtop::assign::lag_balanced::FrontierPoint as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::assign::lag_balanced::FrontierPoint>();
    let _: &u32 = &any::<&It>().moves;
    let _: &u128 = &any::<&It>().largest_lag;
    let _: &bool = &any::<&It>().even;
    let _ = It { moves: any(), largest_lag: any(), even: any() };
};

const _: fn() = || {
    use lagtop::assign::lag_balanced::LagBalanced as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::assign::lag_balanced::LagBalanced>();
    let _: &lagtop::assign::Assignment = &any::<&It>().assignment;
    let _: &u32 = &any::<&It>().forced;
    let _: &Vec<lagtop::assign::lag_balanced::FrontierPoint> = &any::<&It>().frontier;
    let _ = It { assignment: any(), forced: any(), frontier: any() };
};

const _: fn() = || {
    use lagtop::assign::lag_balanced::assign as It;
    let _: lagtop::assign::Assignment = lagtop::assign::lag_balanced::assign(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::lag_balanced::plan as It;
    let _: lagtop::assign::lag_balanced::LagBalanced = lagtop::assign::lag_balanced::plan(any::<&lagtop::assign::GroupInput>(), any::<Option<u32>>());
};

const _: fn() = || {
    use lagtop::assign::lag_based::assign as It;
    let _: lagtop::assign::Assignment = lagtop::assign::lag_based::assign(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::metrics::Load as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::assign::metrics::Load>();
    let _: &u32 = &any::<&It>().partitions;
    let _: &u128 = &any::<&It>().lag;
    let _ = It { partitions: any(), lag: any() };
};

const _: fn() = || {
    use lagtop::assign::metrics::Metrics as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::assign::metrics::Metrics>();
    let _: &Vec<lagtop::assign::metrics::Load> = &any::<&It>().loads;
    let _: &u128 = &any::<&It>().total_lag;
    let _: &u128 = &any::<&It>().largest_lag;
    let _: &Option<f64> = &any::<&It>().lag_over_mean;
    let _: &Option<f64> = &any::<&It>().partitions_over_mean;
    let _: &Option<f64> = &any::<&It>().lag_variation;
    let _: &Option<f64> = &any::<&It>().partitions_variation;
    let _: &usize = &any::<&It>().idle;
    let _: &u128 = &any::<&It>().lower_bound;
    let _: &Option<f64> = &any::<&It>().over_bound;
    let _ = It { loads: any(), total_lag: any(), largest_lag: any(), lag_over_mean: any(), partitions_over_mean: any(), lag_variation: any(), partitions_variation: any(), idle: any(), lower_bound: any(), over_bound: any() };
    let _: lagtop::assign::metrics::Metrics = It::of(any::<&lagtop::assign::GroupInput>(), any::<&lagtop::assign::Assignment>());
};

const _: fn() = || {
    use lagtop::assign::moves::Move as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::assign::moves::Move>();
    let _: &lagtop::assign::TopicPartition = &any::<&It>().partition;
    let _: &lagtop::assign::moves::Owner = &any::<&It>().from;
    let _: &u32 = &any::<&It>().to;
    let _ = It { partition: any(), from: any(), to: any() };
};

const _: fn() = || {
    use lagtop::assign::moves::Moves as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::assign::moves::Moves>();
    let _: &Vec<lagtop::assign::moves::Move> = &any::<&It>().voluntary;
    let _: &Vec<lagtop::assign::moves::Move> = &any::<&It>().forced;
    let _: &Vec<(lagtop::assign::TopicPartition, u32,)> = &any::<&It>().taken;
    let _: &Vec<(lagtop::assign::TopicPartition, lagtop::assign::moves::Owner,)> = &any::<&It>().released;
    let _ = It { voluntary: any(), forced: any(), taken: any(), released: any() };
    let _: usize = It::count(any::<&lagtop::assign::moves::Moves>());
    let _: lagtop::assign::moves::Moves = It::between(any::<&lagtop::assign::GroupInput>(), any::<&lagtop::assign::Assignment>());
};

const _: fn() = || {
    use lagtop::assign::moves::Owner as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::assign::moves::Owner>();
    let _ = It::Member { 0: any::<u32>() };
    let _ = It::Former { 0: any::<u32>() };
    match any::<It>() { It::Member { .. } | It::Former { .. } => {} }
};

const _: fn() = || {
    use lagtop::assign::range::assign as It;
    let _: lagtop::assign::Assignment = lagtop::assign::range::assign(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::roundrobin::assign as It;
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = lagtop::assign::roundrobin::assign(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::server_range::assign as It;
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = lagtop::assign::server_range::assign(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::share_simple::assign as It;
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = lagtop::assign::share_simple::assign(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::share_simple::assign_different as It;
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = lagtop::assign::share_simple::assign_different(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::share_simple::assign_equal as It;
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = lagtop::assign::share_simple::assign_equal(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::sticky::assign as It;
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = lagtop::assign::sticky::assign(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::uniform::assign as It;
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = lagtop::assign::uniform::assign(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::uniform::assign_equal as It;
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = lagtop::assign::uniform::assign_equal(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::uniform_heterogeneous::assign as It;
    let _: Result<lagtop::assign::Assignment, lagtop::assign::AssignError> = lagtop::assign::uniform_heterogeneous::assign(any::<&lagtop::assign::GroupInput>());
};

const _: fn() = || {
    use lagtop::assign::what_if::WhatIfError as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + std::error::Error + PartialEq + Send + Sync>() {} traits::<lagtop::assign::what_if::WhatIfError>();
    let _ = It::NoSuchMember { 0: any::<lagtop::model::Name>() };
    let _ = It::TooFewMembers { members: any::<usize>(), wanted: any::<usize>() };
    let _ = It::NoSuchTopic { 0: any::<lagtop::model::Name>() };
    let _ = It::FewerPartitions { topic: any::<lagtop::model::Name>(), has: any::<u32>() };
    match any::<It>() { It::NoSuchMember { .. } | It::TooFewMembers { .. } | It::NoSuchTopic { .. } | It::FewerPartitions { .. } => {} }
};

const _: fn() = || {
    use lagtop::assign::what_if::with_fewer_members as It;
    let _: Result<lagtop::assign::GroupInput, lagtop::assign::what_if::WhatIfError> = lagtop::assign::what_if::with_fewer_members(any::<&lagtop::assign::GroupInput>(), any::<usize>());
};

const _: fn() = || {
    use lagtop::assign::what_if::with_more_members as It;
    let _: lagtop::assign::GroupInput = lagtop::assign::what_if::with_more_members(any::<&lagtop::assign::GroupInput>(), any::<usize>());
};

const _: fn() = || {
    use lagtop::assign::what_if::with_partitions as It;
    let _: Result<lagtop::assign::GroupInput, lagtop::assign::what_if::WhatIfError> = lagtop::assign::what_if::with_partitions(any::<&lagtop::assign::GroupInput>(), any::<&str>(), any::<u32>());
};

const _: fn() = || {
    use lagtop::assign::what_if::without_member as It;
    let _: Result<lagtop::assign::GroupInput, lagtop::assign::what_if::WhatIfError> = lagtop::assign::what_if::without_member(any::<&lagtop::assign::GroupInput>(), any::<&str>());
};

const _: fn() = || {
    use lagtop::cli::Args as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::Args>();
    let _: &Option<lagtop::cli::args::Command> = &any::<&It>().command;
    let _: &lagtop::cli::args::Dashboard = &any::<&It>().dashboard;
    let _: &Option<std::path::PathBuf> = &any::<&It>().config;
    let _: &Option<String> = &any::<&It>().profile;
    let _: Result<lagtop::cli::Args, lagtop::cli::UsageError> = It::read(any::<Vec<_>>());
};

const _: fn() = || {
    use lagtop::cli::UsageError as It;
    fn traits<T: std::fmt::Debug + std::fmt::Display + std::error::Error + Send + Sync>() {} traits::<lagtop::cli::UsageError>();
    let _ = It::NoCluster {  };
    let _ = It::NoServers { 0: any::<String>() };
    let _ = It::Bootstrap { 0: any::<String>() };
    let _ = It::Brackets { 0: any::<String>() };
    let _ = It::Property { 0: any::<String>() };
    let _ = It::PropertyFile { key: any::<String>(), file: any::<String>(), cause: any::<_>() };
    let _ = It::PropertyVariable { key: any::<String>(), variable: any::<String>() };
    let _ = It::Collector { 0: any::<String>() };
    let _ = It::Pattern { 0: any::<lagtop::collector::PatternError>() };
    let _ = It::Other { 0: any::<String>() };
};

const _: fn() = || {
    use lagtop::cli::args::Anonymize as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::cli::args::Anonymize>();
    let _: &Option<String> = &any::<&It>().anonymize;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::cli::args::Check as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Check>();
};

const _: fn() = || {
    use lagtop::cli::args::Cluster as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::cli::args::Cluster>();
    let _: &Option<String> = &any::<&It>().bootstrap_server;
    let _: &Option<std::path::PathBuf> = &any::<&It>().command_config;
    let _: &Option<std::path::PathBuf> = &any::<&It>().kcat_config;
    let _: &Vec<String> = &any::<&It>().properties;
    let _: &Option<String> = &any::<&It>().token_command;
    let _: &Option<String> = &any::<&It>().collector;
    let _: &Vec<_> = &any::<&It>().below;
};

const _: fn() = || {
    use lagtop::cli::args::Collect as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Collect>();
    let _: &bool = &any::<&It>().orders;
    let _: &bool = &any::<&It>().demo;
    let _: &lagtop::cli::args::Simulation = &any::<&It>().simulation;
    let _: &lagtop::cli::args::Cluster = &any::<&It>().cluster;
    let _: &lagtop::cli::args::Watch = &any::<&It>().watch;
};

const _: fn() = || {
    use lagtop::cli::args::Command as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Command>();
    let _ = It::Snapshot { 0: any::<Box<lagtop::cli::args::Snapshot>>() };
    let _ = It::Check { 0: any::<Box<lagtop::cli::args::Check>>() };
    let _ = It::Exporter { 0: any::<Box<lagtop::cli::args::Exporter>>() };
    let _ = It::Events { 0: any::<Box<lagtop::cli::args::Events>>() };
    let _ = It::Demo { 0: any::<lagtop::cli::args::Demo>() };
    let _ = It::Replay { 0: any::<lagtop::cli::args::Replay>() };
    let _ = It::Report { 0: any::<Box<lagtop::cli::args::Report>>() };
    let _ = It::Plan { 0: any::<Box<lagtop::cli::args::Plan>>() };
    let _ = It::Doctor { 0: any::<lagtop::cli::args::Doctor>() };
    let _ = It::Hash { 0: any::<lagtop::cli::args::Hash>() };
    let _ = It::Record { 0: any::<Box<lagtop::cli::args::Record>>() };
    let _ = It::Collect { 0: any::<lagtop::cli::args::Collect>() };
    let _ = It::Profiles {  };
    let _ = It::Config { 0: any::<lagtop::cli::args::Configuration>() };
    let _ = It::Themes { 0: any::<lagtop::cli::args::Themes>() };
    let _ = It::Completions { 0: any::<lagtop::cli::args::Completions>() };
    let _ = It::Man { 0: any::<lagtop::cli::args::Man>() };
};

const _: fn() = || {
    use lagtop::cli::args::Completions as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Completions>();
    let _: &_ = &any::<&It>().shell;
};

const _: fn() = || {
    use lagtop::cli::args::Configuration as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Configuration>();
    let _ = It::Show { 0: any::<Box<lagtop::cli::args::Dashboard>>() };
    let _ = It::Example {  };
};

const _: fn() = || {
    use lagtop::cli::args::CoordinatorLog as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::cli::args::CoordinatorLog>();
    let _ = It::Auto {  };
    let _ = It::Off {  };
    let _ = It::Require {  };
};

const _: fn() = || {
    use lagtop::cli::args::Dashboard as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Dashboard>();
    let _: &lagtop::cli::args::Cluster = &any::<&It>().cluster;
    let _: &lagtop::cli::args::Options = &any::<&It>().options;
    let _: &Vec<lagtop::tui::Profile> = &any::<&It>().profiles;
};

const _: fn() = || {
    use lagtop::cli::args::Demo as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Demo>();
    let _: &lagtop::source::demo::Scenario = &any::<&It>().scenario;
    let _: &bool = &any::<&It>().list;
    let _: &u32 = &any::<&It>().speed;
    let _: &u64 = &any::<&It>().seed;
    let _: &bool = &any::<&It>().no_captions;
    let _: &lagtop::cli::args::Options = &any::<&It>().options;
};

const _: fn() = || {
    use lagtop::cli::args::Doctor as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Doctor>();
    let _: &lagtop::cli::args::Cluster = &any::<&It>().cluster;
    let _: &Vec<String> = &any::<&It>().groups;
    let _: &Vec<String> = &any::<&It>().exclude_groups;
    let _: &lagtop::report::Format = &any::<&It>().format;
    let _: &std::time::Duration = &any::<&It>().timeout;
    let _: &lagtop::cli::args::Log = &any::<&It>().log;
};

const _: fn() = || {
    use lagtop::cli::args::Events as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Events>();
};

const _: fn() = || {
    use lagtop::cli::args::Exporter as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Exporter>();
};

const _: fn() = || {
    use lagtop::cli::args::Hash as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Hash>();
    let _: &lagtop::cli::args::Cluster = &any::<&It>().cluster;
    let _: &Vec<String> = &any::<&It>().topics;
    let _: &Vec<String> = &any::<&It>().groups;
    let _: &Vec<lagtop::metadata::edit::Edit> = &any::<&It>().what_if;
    let _: &bool = &any::<&It>().cost;
    let _: &Option<std::path::PathBuf> = &any::<&It>().input;
    let _: &bool = &any::<&It>().demo;
    let _: &lagtop::cli::args::Simulation = &any::<&It>().simulation;
    let _: &lagtop::report::Format = &any::<&It>().format;
    let _: &std::time::Duration = &any::<&It>().timeout;
    let _: &lagtop::cli::args::CoordinatorLog = &any::<&It>().coordinator_log;
    let _: &Option<lagtop::frame::order::History> = &any::<&It>().log_history;
    let _: &lagtop::cli::args::Log = &any::<&It>().log;
};

const _: fn() = || {
    use lagtop::cli::args::Isolation as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::cli::args::Isolation>();
    let _ = It::ReadUncommitted {  };
    let _ = It::ReadCommitted {  };
};

const _: fn() = || {
    use lagtop::cli::args::Judging as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::cli::args::Judging>();
    let _: &Option<u64> = &any::<&It>().lag;
    let _: &std::time::Duration = &any::<&It>().time_lag;
    let _: &std::time::Duration = &any::<&It>().keep;
    let _: &bool = &any::<&It>().advice;
    let _: &std::time::Duration = &any::<&It>().drain_within;
    let _: &lagtop::health::Rules = &any::<&It>().rules;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::cli::args::Log as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::cli::args::Log>();
    let _: &Option<std::path::PathBuf> = &any::<&It>().log_file;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::cli::args::Man as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Man>();
    let _: &Option<String> = &any::<&It>().command;
};

const _: fn() = || {
    use lagtop::cli::args::Options as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Options>();
    let _: &lagtop::cli::args::Watch = &any::<&It>().watch;
    let _: &lagtop::cli::args::Judging = &any::<&It>().judging;
    let _: &lagtop::cli::args::Screen = &any::<&It>().screen;
    let _: &lagtop::cli::args::Recording = &any::<&It>().recording;
    let _: &lagtop::cli::args::Log = &any::<&It>().log;
};

const _: fn() = || {
    use lagtop::cli::args::Plan as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Plan>();
    let _: &Vec<std::path::PathBuf> = &any::<&It>().files;
    let _: &Option<String> = &any::<&It>().at;
    let _: &bool = &any::<&It>().utc;
    let _: &lagtop::cli::args::Cluster = &any::<&It>().cluster;
    let _: &Option<String> = &any::<&It>().group;
    let _: &Option<std::path::PathBuf> = &any::<&It>().input;
    let _: &bool = &any::<&It>().demo;
    let _: &lagtop::cli::args::Simulation = &any::<&It>().simulation;
    let _: &lagtop::assign::Assignor = &any::<&It>().assignor;
    let _: &Option<i32> = &any::<&It>().members;
    let _: &Vec<String> = &any::<&It>().without;
    let _: &Vec<(String, u32,)> = &any::<&It>().partitions;
    let _: &Option<u32> = &any::<&It>().max_moves;
    let _: &lagtop::cli::args::PlanFormat = &any::<&It>().format;
    let _: &bool = &any::<&It>().stats;
    let _: &std::time::Duration = &any::<&It>().observe;
    let _: &std::time::Duration = &any::<&It>().timeout;
    let _: &lagtop::cli::args::CoordinatorLog = &any::<&It>().coordinator_log;
    let _: &Option<lagtop::frame::order::History> = &any::<&It>().log_history;
    let _: &lagtop::frame::order::PastMode = &any::<&It>().past;
    let _: &lagtop::cli::args::Isolation = &any::<&It>().isolation;
    let _: &Option<lagtop::health::Reset> = &any::<&It>().assume_reset;
    let _: &lagtop::monitor::Preferences = &any::<&It>().preferences;
    let _: &lagtop::cli::args::Log = &any::<&It>().log;
};

const _: fn() = || {
    use lagtop::cli::args::PlanFormat as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::cli::args::PlanFormat>();
    let _ = It::Table {  };
    let _ = It::Json {  };
    let _ = It::Markdown {  };
    let _ = It::Properties {  };
};

const _: fn() = || {
    use lagtop::cli::args::Planning as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::cli::args::Planning>();
    let _: &lagtop::health::Reset = &any::<&It>().assume_reset;
    let _: &lagtop::health::rebalances::Storm = &any::<&It>().storm;
    let _: &lagtop::assign::Assignor = &any::<&It>().plan_assignor;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::cli::args::Record as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Record>();
    let _: &lagtop::cli::args::Cluster = &any::<&It>().cluster;
    let _: &lagtop::cli::args::Watch = &any::<&It>().watch;
    let _: &std::path::PathBuf = &any::<&It>().output;
    let _: &Option<u64> = &any::<&It>().max_size;
    let _: &Option<std::time::Duration> = &any::<&It>().time;
    let _: &bool = &any::<&It>().demo;
    let _: &lagtop::cli::args::Simulation = &any::<&It>().simulation;
    let _: &lagtop::cli::args::Anonymize = &any::<&It>().anonymize;
    let _: &lagtop::cli::args::Log = &any::<&It>().log;
};

const _: fn() = || {
    use lagtop::cli::args::Recording as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::cli::args::Recording>();
    let _: &Option<std::path::PathBuf> = &any::<&It>().record;
    let _: &Option<u64> = &any::<&It>().max_size;
    let _: &std::time::Duration = &any::<&It>().keep_frames;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::cli::args::Replay as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Replay>();
    let _: &Vec<std::path::PathBuf> = &any::<&It>().files;
    let _: &Option<String> = &any::<&It>().from;
    let _: &lagtop::cli::args::Planning = &any::<&It>().planning;
    let _: &lagtop::cli::args::Judging = &any::<&It>().judging;
    let _: &lagtop::cli::args::Screen = &any::<&It>().screen;
    let _: &lagtop::cli::args::Anonymize = &any::<&It>().anonymize;
    let _: &lagtop::cli::args::Log = &any::<&It>().log;
};

const _: fn() = || {
    use lagtop::cli::args::Report as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Report>();
    let _: &Vec<std::path::PathBuf> = &any::<&It>().files;
    let _: &Option<String> = &any::<&It>().from;
    let _: &Option<String> = &any::<&It>().to;
    let _: &Option<std::time::Duration> = &any::<&It>().last;
    let _: &lagtop::cli::args::ReportFormat = &any::<&It>().format;
    let _: &bool = &any::<&It>().utc;
    let _: &std::time::Duration = &any::<&It>().timeout;
    let _: &std::time::Duration = &any::<&It>().observe;
    let _: &bool = &any::<&It>().demo;
    let _: &lagtop::cli::args::Simulation = &any::<&It>().simulation;
    let _: &lagtop::cli::args::Cluster = &any::<&It>().cluster;
    let _: &lagtop::cli::args::Watch = &any::<&It>().watch;
    let _: &lagtop::cli::args::Judging = &any::<&It>().judging;
    let _: &lagtop::cli::args::Anonymize = &any::<&It>().anonymize;
    let _: &lagtop::cli::args::Log = &any::<&It>().log;
};

const _: fn() = || {
    use lagtop::cli::args::ReportFormat as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::cli::args::ReportFormat>();
    let _ = It::Html {  };
    let _ = It::Markdown {  };
};

const _: fn() = || {
    use lagtop::cli::args::Screen as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::cli::args::Screen>();
    let _: &Option<String> = &any::<&It>().theme;
    let _: &lagtop::tui::ColourWish = &any::<&It>().color;
    let _: &Option<_> = &any::<&It>().profile_color;
    let _: &bool = &any::<&It>().ascii;
    let _: &bool = &any::<&It>().mouse;
    let _: &bool = &any::<&It>().utc;
    let _: &lagtop::tui::Keymap = &any::<&It>().keymap;
    let _: &lagtop::tui::Columns = &any::<&It>().columns;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::cli::args::Simulation as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::cli::args::Simulation>();
    let _: &lagtop::source::demo::Scenario = &any::<&It>().scenario;
    let _: &u64 = &any::<&It>().seed;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::cli::args::Snapshot as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Snapshot>();
    let _: &Vec<std::path::PathBuf> = &any::<&It>().files;
    let _: &Vec<String> = &any::<&It>().at;
    let _: &lagtop::cli::args::Cluster = &any::<&It>().cluster;
    let _: &lagtop::cli::args::Watch = &any::<&It>().watch;
    let _: &lagtop::cli::args::Judging = &any::<&It>().judging;
    let _: &lagtop::cli::args::SnapshotFormat = &any::<&It>().format;
    let _: &bool = &any::<&It>().partitions;
    let _: &bool = &any::<&It>().full;
    let _: &bool = &any::<&It>().brief;
    let _: &bool = &any::<&It>().utc;
    let _: &std::time::Duration = &any::<&It>().timeout;
    let _: &bool = &any::<&It>().probe_time;
    let _: &std::time::Duration = &any::<&It>().observe;
    let _: &bool = &any::<&It>().demo;
    let _: &lagtop::cli::args::Simulation = &any::<&It>().simulation;
    let _: &Option<lagtop::tui::picture::ShotScreen> = &any::<&It>().screen;
    let _: &(u16, u16,) = &any::<&It>().size;
    let _: &String = &any::<&It>().theme;
    let _: &lagtop::cli::args::Anonymize = &any::<&It>().anonymize;
    let _: &lagtop::cli::args::Log = &any::<&It>().log;
};

const _: fn() = || {
    use lagtop::cli::args::SnapshotFormat as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::cli::args::SnapshotFormat>();
    let _ = It::Table {  };
    let _ = It::Json {  };
    let _ = It::Markdown {  };
    let _ = It::Svg {  };
    let _ = It::Prometheus {  };
};

const _: fn() = || {
    use lagtop::cli::args::Themes as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::cli::args::Themes>();
    let _: &lagtop::tui::ColourWish = &any::<&It>().color;
};

const _: fn() = || {
    use lagtop::cli::args::Watch as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::cli::args::Watch>();
    let _: &Vec<String> = &any::<&It>().groups;
    let _: &Vec<String> = &any::<&It>().exclude_groups;
    let _: &Vec<String> = &any::<&It>().topics;
    let _: &Option<std::time::Duration> = &any::<&It>().interval;
    let _: &lagtop::cli::args::CoordinatorLog = &any::<&It>().coordinator_log;
    let _: &Option<lagtop::frame::order::History> = &any::<&It>().log_history;
    let _: &lagtop::frame::order::PastMode = &any::<&It>().past;
    let _: &lagtop::cli::args::Isolation = &any::<&It>().isolation;
    let _: &lagtop::cli::args::Planning = &any::<&It>().planning;
    let _ = It { ..Default::default() };
    let _: Result<lagtop::collector::Selection, lagtop::collector::PatternError> = It::selection(any::<&lagtop::cli::args::Watch>());
};

const _: fn() = || {
    use lagtop::cli::args::history as It;
    let _: Result<lagtop::frame::order::History, String> = lagtop::cli::args::history(any::<&str>());
};

const _: fn() = || {
    use lagtop::cli::args::interval as It;
    let _: Result<std::time::Duration, String> = lagtop::cli::args::interval(any::<&str>());
};

const _: fn() = || {
    use lagtop::cli::args::keep as It;
    let _: Result<std::time::Duration, String> = lagtop::cli::args::keep(any::<&str>());
};

const _: fn() = || {
    use lagtop::cli::args::longer_than as It;
    let _: Result<std::time::Duration, String> = lagtop::cli::args::longer_than(any::<&str>());
};

const _: fn() = || {
    use lagtop::cli::client_files::jaas::Login as It;
    fn traits<T: Eq + PartialEq + Send + Sync>() {} traits::<lagtop::cli::client_files::jaas::Login>();
    let _: &String = &any::<&It>().module;
    let _: &std::collections::BTreeMap<String, String> = &any::<&It>().options;
};

const _: fn() = || {
    use lagtop::cli::client_files::jaas::read as It;
    let _: Result<lagtop::cli::client_files::jaas::Login, &str> = lagtop::cli::client_files::jaas::read(any::<&str>());
};

const _: fn() = || {
    use lagtop::cli::client_files::java_properties::Entry as It;
    fn traits<T: Clone + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::cli::client_files::java_properties::Entry>();
    let _: &String = &any::<&It>().key;
    let _: &String = &any::<&It>().value;
    let _: &usize = &any::<&It>().line;
};

const _: fn() = || {
    use lagtop::cli::client_files::java_properties::Malformed as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::cli::client_files::java_properties::Malformed>();
    let _: &usize = &any::<&It>().line;
    let _: &&str = &any::<&It>().cause;
};

const _: fn() = || {
    use lagtop::cli::client_files::java_properties::read as It;
    let _: Result<Vec<lagtop::cli::client_files::java_properties::Entry>, lagtop::cli::client_files::java_properties::Malformed> = lagtop::cli::client_files::java_properties::read(any::<&[u8]>());
};

const _: fn() = || {
    use lagtop::cli::harden as It;
    let _: _ = lagtop::cli::harden();
};

const _: fn() = || {
    use lagtop::cli::hide_secrets as It;
    let _: _ = lagtop::cli::hide_secrets();
};

const _: fn() = || {
    use lagtop::cli::run::fail as It;
    let _: _ = lagtop::cli::run::fail(any::<&[_]>(), any::<&_>());
};

const _: fn() = || {
    use lagtop::cli::run::run as It;
    let _: _ = lagtop::cli::run::run(any::<lagtop::cli::Args>());
};

const _: fn() = || {
    use lagtop::clock::Clock as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::clock::Clock>();
    let _: lagtop::clock::Clock = It::start();
    let _: std::time::Duration = It::elapsed(any::<lagtop::clock::Clock>());
    let _: lagtop::model::At = It::now(any::<lagtop::clock::Clock>());
};

const _: fn() = || {
    use lagtop::collector::PatternError as It;
    fn traits<T: std::fmt::Debug + std::fmt::Display + Eq + std::error::Error + PartialEq + Send + Sync>() {} traits::<lagtop::collector::PatternError>();
};

const _: fn() = || {
    use lagtop::collector::Selection as It;
    fn traits<T: Clone + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::collector::Selection>();
    let _: Result<lagtop::collector::Selection, lagtop::collector::PatternError> = It::new(any::<&lagtop::frame::Settings>());
    let _: bool = It::group(any::<&lagtop::collector::Selection>(), any::<&str>());
    let _: _ = It::named_groups(any::<&lagtop::collector::Selection>());
    let _: bool = It::has_only_named_groups(any::<&lagtop::collector::Selection>());
    let _: bool = It::has_all_groups(any::<&lagtop::collector::Selection>());
    let _: bool = It::has_all_topics(any::<&lagtop::collector::Selection>());
    let _: bool = It::topic(any::<&lagtop::collector::Selection>(), any::<&lagtop::model::Name>());
    let _: () = It::leave_out(any::<&lagtop::collector::Selection>(), any::<&mut lagtop::model::Description>());
};

const _: fn() = || {
    use lagtop::collector::run as It;
    let _: _ = lagtop::collector::run(any::<lagtop::frame::Settings>(), any::<_>(), any::<std::fs::File>());
};

const _: fn() = || {
    use lagtop::frame::Decoder as It;
    fn traits<T: std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::frame::Decoder>();
    let _: () = It::push(any::<&mut lagtop::frame::Decoder>(), any::<&[u8]>());
    let _: Result<Option<lagtop::frame::Frame>, lagtop::frame::FrameError> = It::next_frame(any::<&mut lagtop::frame::Decoder>());
    let _: Result<(), lagtop::frame::FrameError> = It::finish(any::<&lagtop::frame::Decoder>());
};

const _: fn() = || {
    use lagtop::frame::FORMAT as It;
    let _: &u32 = &lagtop::frame::FORMAT;
};

const _: fn() = || {
    use lagtop::frame::Frame as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::frame::Frame>();
    let _ = It::Hello { 0: any::<lagtop::frame::Hello>() };
    let _ = It::Full { 0: any::<lagtop::frame::Stamped<lagtop::model::Snapshot>>() };
    let _ = It::Partial { 0: any::<lagtop::frame::Stamped<lagtop::model::Snapshot>>() };
    let _ = It::Event { 0: any::<lagtop::frame::Stamped<lagtop::model::Event>>() };
    let _ = It::Past { 0: any::<lagtop::frame::Stamped<lagtop::model::Past>>() };
    let _ = It::Note { 0: any::<lagtop::frame::Stamped<lagtop::frame::Note>>() };
    let _ = It::Interrupted { 0: any::<lagtop::frame::Stamped<lagtop::model::Name>>() };
    let _: Option<lagtop::model::At> = It::at(any::<&lagtop::frame::Frame>());
    let _: bool = It::is_shown(any::<&lagtop::frame::Frame>());
    let _: () = It::add(any::<&mut lagtop::frame::Frame>(), any::<lagtop::frame::Stamped<lagtop::model::Snapshot>>());
    let _: () = It::shift(any::<&mut lagtop::frame::Frame>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::frame::FrameError as It;
    fn traits<T: std::fmt::Debug + std::fmt::Display + std::error::Error + Send + Sync>() {} traits::<lagtop::frame::FrameError>();
    let _ = It::NotAStream { 0: any::<String>() };
    let _ = It::Format { found: any::<u32>(), version: any::<String>() };
    let _ = It::Damaged { at: any::<u64>(), cause: any::<String>() };
    let _ = It::Truncated { at: any::<u64>() };
    let _ = It::Encode { 0: any::<_>() };
};

const _: fn() = || {
    use lagtop::frame::Gap as It;
    fn traits<T: Clone + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::frame::Gap>();
    let _ = It::Dropped { groups: any::<Vec<lagtop::model::Name>>(), newest: any::<lagtop::model::Wall>() };
    let _ = It::Cut { partition: any::<i32>(), offset: any::<i64>() };
    let _ = It::Skipped { partition: any::<i32>(), until: any::<lagtop::model::Wall>() };
    let _ = It::Before { until: any::<lagtop::model::Wall>() };
};

const _: fn() = || {
    use lagtop::frame::Hello as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::frame::Hello>();
    let _: &u32 = &any::<&It>().format;
    let _: &String = &any::<&It>().version;
    let _: &lagtop::model::Wall = &any::<&It>().started;
    let _: &lagtop::model::Name = &any::<&It>().cluster;
    let _: &bool = &any::<&It>().simulated;
    let _: &bool = &any::<&It>().pseudonyms;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::frame::Level as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::frame::Level>();
    let _ = It::Info {  };
    let _ = It::Warning {  };
    let _ = It::Fatal {  };
};

const _: fn() = || {
    use lagtop::frame::Note as It;
    fn traits<T: Clone + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::frame::Note>();
    let _: &lagtop::frame::Level = &any::<&It>().level;
    let _: &lagtop::model::Name = &any::<&It>().text;
    let _: &Option<lagtop::frame::Gap> = &any::<&It>().gap;
    let _: &Option<lagtop::model::Name> = &any::<&It>().shows;
    let _: lagtop::frame::Note = It::new(any::<lagtop::frame::Level>(), any::<lagtop::model::Name>());
};

const _: fn() = || {
    use lagtop::frame::Order as It;
    fn traits<T: Clone + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::frame::Order>();
    let _ = It::Settings { 0: any::<lagtop::frame::Settings>() };
    let _ = It::Interval { 0: any::<u64>() };
    let _ = It::OnScreen { 0: any::<Option<Vec<lagtop::model::Name>>>() };
    let _ = It::PollNow {  };
    let _ = It::Stop {  };
};

const _: fn() = || {
    use lagtop::frame::Pseudonyms as It;
    fn traits<T: Send + Sync>() {} traits::<lagtop::frame::Pseudonyms>();
    let _: () = It::text(any::<&lagtop::frame::Pseudonyms>(), any::<&mut lagtop::model::Name>());
    let _: lagtop::frame::Pseudonyms = It::new(any::<&[u8]>());
    let _: () = It::hide(any::<&mut lagtop::frame::Pseudonyms>(), any::<&mut lagtop::frame::Frame>());
    let _: lagtop::model::Name = It::of_group(any::<&lagtop::frame::Pseudonyms>(), any::<&lagtop::model::Name>());
    let _: Vec<lagtop::model::Name> = It::groups(any::<&lagtop::frame::Pseudonyms>(), any::<fn(&lagtop::model::Name) -> bool>());
};

const _: fn() = || {
    use lagtop::frame::Settings as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::frame::Settings>();
    let _: &std::collections::BTreeMap<String, String> = &any::<&It>().properties;
    let _: &Vec<String> = &any::<&It>().groups;
    let _: &Vec<String> = &any::<&It>().exclude_groups;
    let _: &Vec<String> = &any::<&It>().topics;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().named_topics;
    let _: &u64 = &any::<&It>().interval_ms;
    let _: &lagtop::cli::args::CoordinatorLog = &any::<&It>().log;
    let _: &lagtop::frame::order::History = &any::<&It>().history;
    let _: &lagtop::cli::args::Isolation = &any::<&It>().isolation;
    let _: &lagtop::frame::order::PastMode = &any::<&It>().past;
    let _: &bool = &any::<&It>().probe_time;
    let _: &std::collections::BTreeMap<i32, i64> = &any::<&It>().resume;
    let _: &Option<lagtop::model::Name> = &any::<&It>().resume_of;
    let _ = It { ..Default::default() };
    let _: &str = It::cluster(any::<&lagtop::frame::Settings>());
};

const _: fn() = || {
    use lagtop::frame::budget::Budget as It;
    fn traits<T: std::fmt::Debug + Send>() {} traits::<lagtop::frame::budget::Budget>();
    let _: lagtop::frame::budget::Budget = It::of_an_input();
    let _: lagtop::frame::budget::Budget = It::new(any::<usize>(), any::<usize>());
    let _: usize = It::used(any::<&lagtop::frame::budget::Budget>());
};

const _: fn() = || {
    use lagtop::frame::encode as It;
    let _: Result<(), lagtop::frame::FrameError> = lagtop::frame::encode(any::<&lagtop::frame::Frame>(), any::<&mut Vec<u8>>());
};

const _: fn() = || {
    use lagtop::frame::order::History as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::frame::order::History>();
    let _ = It::All {  };
    let _ = It::Last { 0: any::<u64>() };
};

const _: fn() = || {
    use lagtop::frame::order::PastMode as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::frame::order::PastMode>();
    let _ = It::Auto {  };
    let _ = It::Off {  };
};

const _: fn() = || {
    use lagtop::health::AHEAD as It;
    let _: &[std::time::Duration; _] = &lagtop::health::AHEAD;
};

const _: fn() = || {
    use lagtop::health::AgeTrend as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::AgeTrend>();
    let _ = It::Growing {  };
    let _ = It::Steady { 0: any::<std::time::Duration>() };
    let _ = It::Usual { 0: any::<std::time::Duration>() };
    let _ = It::Unsettled {  };
};

const _: fn() = || {
    use lagtop::health::Away as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Away>();
    let _: &std::time::Duration = &any::<&It>().time;
    let _: &std::time::Duration = &any::<&It>().since;
};

const _: fn() = || {
    use lagtop::health::Between as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::health::Between>();
    let _: &u32 = &any::<&It>().count;
    let _: &std::time::Duration = &any::<&It>().pause;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::Change as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::health::Change>();
    let _: &lagtop::model::Wall = &any::<&It>().began;
    let _: &lagtop::model::Wall = &any::<&It>().ended;
    let _: &(usize, usize,) = &any::<&It>().members;
    let _: &usize = &any::<&It>().replaced;
    let _: &Option<lagtop::model::Name> = &any::<&It>().assignor;
    let _: &Option<f64> = &any::<&It>().before;
    let _: &Option<f64> = &any::<&It>().after;
    let _: bool = It::is_deployment(any::<&lagtop::health::Change>());
};

const _: fn() = || {
    use lagtop::health::Committed as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::health::Committed>();
    let _: &i64 = &any::<&It>().offset;
    let _: &Option<lagtop::model::Wall> = &any::<&It>().recorded;
    let _: &lagtop::model::At = &any::<&It>().seen;
    let _: &Option<lagtop::health::Between> = &any::<&It>().since;
};

const _: fn() = || {
    use lagtop::health::Direction as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Direction>();
    let _ = It::Rising {  };
    let _ = It::Falling {  };
    let _ = It::Flat {  };
    let _ = It::Unknown {  };
    let _: lagtop::health::Direction = It::of(any::<&lagtop::health::Samples>(), any::<std::time::Duration>());
    let _: lagtop::health::Direction = It::of_sum(any::<&[&lagtop::health::Samples]>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::health::Dormancy as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Dormancy>();
    let _ = It::Unused { 0: any::<std::time::Duration>() };
    let _ = It::Throwaway {  };
};

const _: fn() = || {
    use lagtop::health::Drain as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + std::fmt::Display + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Drain>();
    let _ = It::Done {  };
    let _ = It::In { 0: any::<std::time::Duration>() };
    let _ = It::Never {  };
    let _ = It::None { 0: any::<lagtop::health::NoDrain>() };
    let _ = It::Unknown {  };
    let _: lagtop::health::Drain = It::withheld(any::<lagtop::health::Drain>(), any::<Option<lagtop::health::NoDrain>>());
};

const _: fn() = || {
    use lagtop::health::Finding as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::health::Finding>();
    let _: &lagtop::health::Verdict = &any::<&It>().verdict;
    let _: &lagtop::health::Severity = &any::<&It>().severity;
    let _: &lagtop::health::Reason = &any::<&It>().reason;
    let _: &Option<usize> = &any::<&It>().partition;
    let _: &usize = &any::<&It>().count;
};

const _: fn() = || {
    use lagtop::health::Forecast as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::health::Forecast>();
    let _: &Vec<lagtop::health::MemberForecast> = &any::<&It>().members;
    let _: &lagtop::health::MemberForecast = &any::<&It>().group;
    let _: &Option<usize> = &any::<&It>().last;
    let _: &Option<lagtop::assign::TopicPartition> = &any::<&It>().unheld;
    let _: &usize = &any::<&It>().measured;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::IdleReason as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + std::fmt::Display + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::IdleReason>();
    let _ = It::Rebalancing {  };
    let _ = It::WaitsForRevocation { partitions: any::<usize>() };
    let _ = It::JoinedSince {  };
    let _ = It::NothingSubscribed {  };
    let _ = It::MoreMembersThanPartitions { members: any::<usize>(), partitions: any::<usize>() };
    let _ = It::LeftOut {  };
    let _ = It::NotReady {  };
    let _ = It::NoActiveTask { standby: any::<bool>(), warmup: any::<bool>() };
    let _ = It::MoreMembersThanTasks { members: any::<usize>(), tasks: any::<usize>() };
    let _: bool = It::needs_subscriptions(any::<lagtop::health::IdleReason>());
    let _: lagtop::health::IdleReason = It::of(any::<&lagtop::assign::GroupInput>(), any::<usize>(), any::<lagtop::health::idle::AssignmentState>());
    let _: lagtop::health::IdleReason = It::of_unknown_tasks(any::<usize>(), any::<usize>(), any::<lagtop::health::idle::AssignmentState>());
    let _: lagtop::health::IdleReason = It::of_tasks(any::<&lagtop::model::Tasks>(), any::<usize>(), any::<usize>(), any::<lagtop::health::idle::AssignmentState>());
};

const _: fn() = || {
    use lagtop::health::Incident as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::health::Incident>();
    let _: &lagtop::model::At = &any::<&It>().began;
    let _: &bool = &any::<&It>().or_earlier;
    let _: &Option<lagtop::model::At> = &any::<&It>().ended;
    let _: &lagtop::health::Severity = &any::<&It>().severity;
    let _: &Vec<lagtop::health::VerdictSpan> = &any::<&It>().verdicts;
    let _: &Vec<lagtop::health::StuckOffset> = &any::<&It>().stuck;
};

const _: fn() = || {
    use lagtop::health::Judgement as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::health::Judgement>();
    let _: &lagtop::health::Verdict = &any::<&It>().verdict;
    let _: &lagtop::health::Severity = &any::<&It>().severity;
    let _: &f64 = &any::<&It>().completeness;
    let _: &Vec<lagtop::health::Finding> = &any::<&It>().reasons;
    let _ = It { ..Default::default() };
    let _: (lagtop::health::Severity, lagtop::health::Verdict,) = It::rank(any::<&lagtop::health::Judgement>());
    let _: Option<&lagtop::health::Finding> = It::lead(any::<&lagtop::health::Judgement>());
    let _: lagtop::health::Judgement = It::unknown(any::<lagtop::health::verdict::Unread>());
    let _: () = It::note(any::<&mut lagtop::health::Judgement>(), any::<lagtop::health::verdict::Remark>());
};

const _: fn() = || {
    use lagtop::health::LagTotals as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::LagTotals>();
    let _: &u128 = &any::<&It>().lag;
    let _: &usize = &any::<&It>().known;
    let _: &u128 = &any::<&It>().backlog;
    let _: &usize = &any::<&It>().shared;
    let _: &usize = &any::<&It>().no_commit;
    let _: &usize = &any::<&It>().not_initialised;
    let _: &usize = &any::<&It>().past_end;
    let _: &usize = &any::<&It>().expired;
    let _: &u128 = &any::<&It>().lost;
    let _: &usize = &any::<&It>().no_leader;
    let _: &usize = &any::<&It>().topic_gone;
    let _: &usize = &any::<&It>().partition_gone;
    let _: &usize = &any::<&It>().abandoned;
    let _: &usize = &any::<&It>().stale;
    let _: &u128 = &any::<&It>().last;
    let _: &usize = &any::<&It>().unknown;
    let _: &u128 = &any::<&It>().doubtful;
    let _ = It { ..Default::default() };
    let _: () = It::add(any::<&mut lagtop::health::LagTotals>(), any::<&lagtop::health::PartitionLag>());
    let _: () = It::doubt(any::<&mut lagtop::health::LagTotals>(), any::<u64>());
    let _: bool = It::at_most(any::<&lagtop::health::LagTotals>());
    let _: bool = It::at_least(any::<&lagtop::health::LagTotals>());
    let _: Option<u128> = It::behind(any::<&lagtop::health::LagTotals>());
    let _: Option<u128> = It::was_behind(any::<&lagtop::health::LagTotals>());
    let _: bool = It::has_known(any::<&lagtop::health::LagTotals>());
    let _: Vec<(&str, usize,)> = It::exceptions(any::<&lagtop::health::LagTotals>());
};

const _: fn() = || {
    use lagtop::health::LogHistory as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::LogHistory>();
    let _: lagtop::health::LogHistory = It::blank(any::<&lagtop::health::LogHistory>());
    let _: Option<lagtop::model::At> = It::known_since(any::<&lagtop::health::LogHistory>());
    let _: Option<i64> = It::end_at(any::<&lagtop::health::LogHistory>(), any::<lagtop::model::At>());
    let _: () = It::end(any::<&mut lagtop::health::LogHistory>(), any::<lagtop::model::At>(), any::<i64>(), any::<std::time::Duration>());
    let _: () = It::recall(any::<&mut lagtop::health::LogHistory>(), any::<&[(lagtop::model::At, i64,)]>(), any::<std::time::Duration>());
    let _: () = It::start(any::<&mut lagtop::health::LogHistory>(), any::<lagtop::model::At>(), any::<i64>(), any::<std::time::Duration>());
    let _: () = It::stable(any::<&mut lagtop::health::LogHistory>(), any::<lagtop::model::At>(), any::<i64>(), any::<i64>());
    let _: u64 = It::open_transaction(any::<&lagtop::health::LogHistory>(), any::<std::time::Duration>());
    let _: lagtop::health::TimeLag = It::open_for(any::<&lagtop::health::LogHistory>(), any::<lagtop::model::At>(), any::<std::time::Duration>());
    let _: () = It::renewed(any::<&mut lagtop::health::LogHistory>());
    let _: u32 = It::life(any::<&lagtop::health::LogHistory>());
    let _: bool = It::grew_within(any::<&lagtop::health::LogHistory>(), any::<std::time::Duration>(), any::<lagtop::model::At>());
    let _: Option<lagtop::health::Rate> = It::produced(any::<&lagtop::health::LogHistory>(), any::<std::time::Duration>());
    let _: lagtop::health::TimeLag = It::time_lag(any::<&lagtop::health::LogHistory>(), any::<i64>(), any::<lagtop::model::At>(), any::<std::time::Duration>());
    let _: Option<std::time::Duration> = It::time_to_loss(any::<&lagtop::health::LogHistory>(), any::<i64>(), any::<f64>());
};

const _: fn() = || {
    use lagtop::health::MemberForecast as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + std::fmt::Display + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::MemberForecast>();
    let _: &lagtop::health::Drain = &any::<&It>().drain;
    let _: &bool = &any::<&It>().assumed;
    let _ = It { ..Default::default() };
    let _: lagtop::health::MemberForecast = It::withheld(any::<lagtop::health::MemberForecast>(), any::<Option<lagtop::health::NoDrain>>());
};

const _: fn() = || {
    use lagtop::health::NoDrain as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + std::fmt::Display + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::NoDrain>();
    let _ = It::Stopped {  };
    let _ = It::Stalled {  };
    let _ = It::Rewound {  };
    let _ = It::NotKnown {  };
    let _ = It::UpperBound {  };
    let _ = It::Uncertain {  };
    let _: &str = It::name(any::<lagtop::health::NoDrain>());
};

const _: fn() = || {
    use lagtop::health::Outlook as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::health::Outlook>();
    let _: &u128 = &any::<&It>().largest_lag;
    let _: &Option<f64> = &any::<&It>().over_mean;
    let _: &bool = &any::<&It>().assumed;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::Pace as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Pace>();
    let _: &Vec<Vec<Option<f64>>> = &any::<&It>().written;
    let _: &Vec<Vec<Option<f64>>> = &any::<&It>().consumed;
    let _: &Vec<Vec<u64>> = &any::<&It>().backlog;
    let _: &std::collections::BTreeMap<lagtop::model::Name, f64> = &any::<&It>().capacity;
    let _: &Option<std::time::Duration> = &any::<&It>().rebalance;
    let _: &Option<lagtop::health::NoDrain> = &any::<&It>().none;
    let _ = It { ..Default::default() };
    let _: Option<f64> = It::typical(any::<&lagtop::health::Pace>());
    let _: lagtop::health::Forecast = It::forecast(any::<&lagtop::health::Pace>(), any::<&lagtop::assign::GroupInput>(), any::<&lagtop::assign::Assignment>(), any::<usize>());
    let _: [Option<lagtop::health::Outlook>; _] = It::outlook(any::<&lagtop::health::Pace>(), any::<&lagtop::assign::GroupInput>(), any::<&lagtop::assign::Assignment>(), any::<usize>());
};

const _: fn() = || {
    use lagtop::health::PartitionFacts as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::PartitionFacts>();
    let _: &lagtop::model::Presence = &any::<&It>().presence;
    let _: &bool = &any::<&It>().exists;
    let _: &bool = &any::<&It>().has_leader;
    let _: &Option<i64> = &any::<&It>().commit;
    let _: &Option<lagtop::model::At> = &any::<&It>().told;
    let _: &Option<i64> = &any::<&It>().earlier;
    let _: &Option<(lagtop::model::At, lagtop::model::At,)> = &any::<&It>().confirmed;
    let _: &Option<i64> = &any::<&It>().start;
    let _: &Option<(i64, lagtop::model::At,)> = &any::<&It>().end;
    let _: &bool = &any::<&It>().unanswered;
    let _: &Option<(u64, lagtop::model::At,)> = &any::<&It>().before;
    let _: &Option<(i64, lagtop::model::At,)> = &any::<&It>().stable;
    let _: &bool = &any::<&It>().past_end_before;
    let _: &Option<lagtop::model::SharePartition> = &any::<&It>().share;
    let _: &bool = &any::<&It>().unread;
    let _: &Option<lagtop::model::At> = &any::<&It>().stale_since;
    let _: &Option<bool> = &any::<&It>().subscribed;
    let _: &bool = &any::<&It>().owned;
    let _: &bool = &any::<&It>().at_rest;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::PartitionHistory as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::health::PartitionHistory>();
    let _: () = It::commit(any::<&mut lagtop::health::PartitionHistory>(), any::<lagtop::health::Committed>());
    let _: () = It::lag(any::<&mut lagtop::health::PartitionHistory>(), any::<lagtop::model::At>(), any::<u64>(), any::<std::time::Duration>());
    let _: lagtop::health::Direction = It::direction_of(any::<&[&lagtop::health::PartitionHistory]>());
    let _: lagtop::health::Direction = It::direction(any::<&lagtop::health::PartitionHistory>());
    let _: Option<lagtop::health::Rate> = It::consumed(any::<&lagtop::health::PartitionHistory>());
    let _: Option<u64> = It::two_steps(any::<&lagtop::health::PartitionHistory>());
    let _: bool = It::in_flight(any::<&lagtop::health::PartitionHistory>(), any::<u64>());
    let _: bool = It::was_backlogged(any::<&lagtop::health::PartitionHistory>());
    let _: () = It::of_log(any::<&mut lagtop::health::PartitionHistory>(), any::<u32>());
    let _: () = It::owned_by(any::<&mut lagtop::health::PartitionHistory>(), any::<Option<&lagtop::model::Name>>(), any::<lagtop::model::At>());
    let _: () = It::looked_away(any::<&mut lagtop::health::PartitionHistory>(), any::<std::time::Duration>(), any::<lagtop::model::At>());
    let _: Option<lagtop::health::Away> = It::away_within(any::<&lagtop::health::PartitionHistory>(), any::<std::time::Duration>(), any::<lagtop::model::At>());
    let _: bool = It::past_end(any::<&mut lagtop::health::PartitionHistory>(), any::<Option<i64>>(), any::<Option<(i64, lagtop::model::At,)>>());
    let _: bool = It::may_be_past_end(any::<&lagtop::health::PartitionHistory>());
    let _: () = It::uncommitted(any::<&mut lagtop::health::PartitionHistory>(), any::<lagtop::model::At>());
    let _: () = It::known(any::<&mut lagtop::health::PartitionHistory>(), any::<u64>(), any::<lagtop::model::At>());
    let _: Option<(u64, lagtop::model::At,)> = It::last_lag(any::<&lagtop::health::PartitionHistory>());
    let _: std::time::Duration = It::watched(any::<&lagtop::health::PartitionHistory>(), any::<lagtop::model::At>());
    let _: Option<lagtop::health::Rewound> = It::rewound(any::<&lagtop::health::PartitionHistory>());
    let _: bool = It::moved_within(any::<&lagtop::health::PartitionHistory>(), any::<std::time::Duration>(), any::<lagtop::model::At>());
    let _: bool = It::at_rest_for(any::<&lagtop::health::PartitionHistory>(), any::<std::time::Duration>(), any::<lagtop::model::At>());
    let _: bool = It::moved_unheld(any::<&lagtop::health::PartitionHistory>(), any::<usize>(), any::<std::time::Duration>());
    let _: bool = It::repeated_within(any::<&lagtop::health::PartitionHistory>(), any::<std::time::Duration>(), any::<lagtop::model::At>());
    let _: std::time::Duration = It::silent(any::<&lagtop::health::PartitionHistory>(), any::<lagtop::model::At>(), any::<lagtop::health::TimeLag>());
    let _: std::time::Duration = It::patience(any::<&lagtop::health::PartitionHistory>());
};

const _: fn() = || {
    use lagtop::health::PartitionLag as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::PartitionLag>();
    let _ = It::Known { 0: any::<u64>() };
    let _ = It::Backlog { 0: any::<u64>() };
    let _ = It::NoCommit { held: any::<Option<u64>>() };
    let _ = It::NotInitialised { held: any::<Option<u64>>() };
    let _ = It::PastEnd { by: any::<u64>() };
    let _ = It::Expired { lost: any::<u64>(), readable: any::<u64>() };
    let _ = It::NoLeader {  };
    let _ = It::TopicGone {  };
    let _ = It::PartitionGone {  };
    let _ = It::Abandoned { behind: any::<Option<u64>>() };
    let _ = It::Stale { last: any::<u64>(), since: any::<lagtop::model::At>() };
    let _ = It::Unknown {  };
    let _: lagtop::health::PartitionLag = It::of(any::<&lagtop::health::PartitionFacts>(), any::<lagtop::model::At>(), any::<std::time::Duration>());
    let _: Option<u64> = It::readable(any::<&lagtop::health::PartitionLag>());
    let _: Option<u64> = It::records(any::<&lagtop::health::PartitionLag>());
    let _: Option<u64> = It::behind(any::<&lagtop::health::PartitionLag>());
    let _: &str = It::name(any::<&lagtop::health::PartitionLag>());
};

const _: fn() = || {
    use lagtop::health::Rate as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Rate>();
    let _: &f64 = &any::<&It>().per_second;
    let _: &std::time::Duration = &any::<&It>().window;
    let _ = It { ..Default::default() };
    let _: Option<lagtop::health::Rate> = It::sum(any::<std::vec::IntoIter<Option<lagtop::health::Rate>>>());
};

const _: fn() = || {
    use lagtop::health::Reason as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::Reason>();
    let _ = It::Unread { 0: any::<lagtop::health::verdict::Unread>() };
    let _ = It::Unused { 0: any::<lagtop::health::verdict::Unused>() };
    let _ = It::Uncommitted { 0: any::<lagtop::health::verdict::Uncommitted>() };
    let _ = It::Position { 0: any::<lagtop::health::verdict::Position>() };
    let _ = It::Readers { 0: any::<lagtop::health::verdict::Readers>() };
    let _ = It::Unreadable { 0: any::<lagtop::health::verdict::Unreadable>() };
    let _ = It::Rebalancing { 0: any::<lagtop::health::verdict::Rebalancing>() };
    let _ = It::Silence { 0: any::<lagtop::health::verdict::Silence>() };
    let _ = It::Distance { 0: any::<lagtop::health::verdict::Distance>() };
    let _ = It::Remark { 0: any::<lagtop::health::verdict::Remark>() };
    let _ = It::Unresolved { 0: any::<lagtop::health::verdict::Unresolved>() };
    let _: &str = It::rule(any::<&lagtop::health::Reason>());
    let _: String = It::after_verdict(any::<&lagtop::health::Reason>());
};

const _: fn() = || {
    use lagtop::health::Records as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::Records>();
    let _: &u128 = &any::<&It>().count;
    let _: &u128 = &any::<&It>().doubtful;
    let _ = It { ..Default::default() };
    let _: bool = It::at_most(any::<lagtop::health::Records>());
};

const _: fn() = || {
    use lagtop::health::Reset as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Reset>();
    let _ = It::Latest {  };
    let _ = It::Earliest {  };
    let _ = It::None {  };
    let _: &str = It::words(any::<lagtop::health::Reset>());
    let _: &str = It::name(any::<lagtop::health::Reset>());
};

const _: fn() = || {
    use lagtop::health::Rewound as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Rewound>();
    let _: &i64 = &any::<&It>().from;
    let _: &i64 = &any::<&It>().to;
    let _: &lagtop::model::At = &any::<&It>().at;
};

const _: fn() = || {
    use lagtop::health::Rule as It;
    fn traits<T: Clone + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::health::Rule>();
    let _: &_ = &any::<&It>().groups;
    let _: &Option<u64> = &any::<&It>().lag;
    let _: &Option<std::time::Duration> = &any::<&It>().time_lag;
    let _: &Option<std::time::Duration> = &any::<&It>().abandoned_after;
    let _: &Option<lagtop::health::Reset> = &any::<&It>().reset;
};

const _: fn() = || {
    use lagtop::health::Rules as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::health::Rules>();
    let _: &lagtop::health::Thresholds = &any::<&It>().default;
    let _: &Vec<lagtop::health::Rule> = &any::<&It>().rules;
    let _ = It { ..Default::default() };
    let _: Option<lagtop::health::Reset> = It::reset_of(any::<&lagtop::health::Rules>(), any::<&lagtop::model::Name>());
    let _: lagtop::health::Thresholds = It::of(any::<&lagtop::health::Rules>(), any::<&lagtop::model::Name>());
};

const _: fn() = || {
    use lagtop::health::Samples as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::Samples>();
    let _: () = It::push(any::<&mut lagtop::health::Samples>(), any::<lagtop::model::At>(), any::<i64>(), any::<std::time::Duration>(), any::<usize>());
    let _: () = It::clear(any::<&mut lagtop::health::Samples>());
    let _: Option<(lagtop::model::At, i64,)> = It::newest(any::<&lagtop::health::Samples>());
    let _: Option<(lagtop::model::At, i64,)> = It::oldest(any::<&lagtop::health::Samples>());
    let _: _ = It::iter(any::<&lagtop::health::Samples>());
};

const _: fn() = || {
    use lagtop::health::Severity as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Severity>();
    let _ = It::Critical {  };
    let _ = It::Warn {  };
    let _ = It::Note {  };
    let _ = It::Unknown {  };
    let _ = It::Ok {  };
    let _: &str = It::name(any::<lagtop::health::Severity>());
};

const _: fn() = || {
    use lagtop::health::Skip as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Skip>();
    let _: &u64 = &any::<&It>().records;
    let _: &lagtop::health::SkipCause = &any::<&It>().cause;
    let _: &lagtop::model::At = &any::<&It>().at;
};

const _: fn() = || {
    use lagtop::health::SkipCause as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::SkipCause>();
    let _ = It::Retention {  };
    let _ = It::Reset {  };
    let _ = It::Leap {  };
    let _: &str = It::name(any::<lagtop::health::SkipCause>());
};

const _: fn() = || {
    use lagtop::health::StuckOffset as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::StuckOffset>();
    let _: &lagtop::model::Name = &any::<&It>().topic;
    let _: &i32 = &any::<&It>().partition;
    let _: &i64 = &any::<&It>().offset;
};

const _: fn() = || {
    use lagtop::health::Thresholds as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::Thresholds>();
    let _: &Option<u64> = &any::<&It>().lag;
    let _: &std::time::Duration = &any::<&It>().time_lag;
    let _: &std::time::Duration = &any::<&It>().abandoned_after;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::TimeLag as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + std::fmt::Display + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::TimeLag>();
    let _ = It::None {  };
    let _ = It::Known { time: any::<std::time::Duration>(), error: any::<std::time::Duration>() };
    let _ = It::MoreThan { 0: any::<std::time::Duration>() };
    let _ = It::Unknown {  };
    let _: Option<std::time::Duration> = It::at_least(any::<lagtop::health::TimeLag>());
    let _: Option<String> = It::lasting(any::<lagtop::health::TimeLag>());
    let _: lagtop::health::TimeLag = It::longest(any::<std::vec::IntoIter<lagtop::health::TimeLag>>());
};

const _: fn() = || {
    use lagtop::health::Verdict as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + std::fmt::Display + Eq + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::Verdict>();
    let _ = It::Stalled {  };
    let _ = It::Stopped {  };
    let _ = It::Lagging {  };
    let _ = It::Rewound {  };
    let _ = It::Rebalancing {  };
    let _ = It::CatchingUp {  };
    let _ = It::Unknown {  };
    let _ = It::Empty {  };
    let _ = It::Ok {  };
    let _: &str = It::word(any::<lagtop::health::Verdict>());
};

const _: fn() = || {
    use lagtop::health::VerdictSpan as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::VerdictSpan>();
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &lagtop::health::Verdict = &any::<&It>().verdict;
    let _: &lagtop::health::Severity = &any::<&It>().severity;
};

const _: fn() = || {
    use lagtop::health::advice::Advice as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::health::advice::Advice>();
    let _: &&str = &any::<&It>().remedy;
    let _: &&str = &any::<&It>().source;
    let _: &lagtop::health::advice::Found = &any::<&It>().found;
    let _: Option<&str> = It::command(any::<&lagtop::health::advice::Advice>());
    let _: Option<&str> = It::check_command(any::<&lagtop::health::advice::Advice>());
    let _: &str = It::text(any::<&lagtop::health::advice::Advice>());
    let _: String = It::shortened(any::<&lagtop::health::advice::Advice>(), any::<fn(&lagtop::model::Name) -> String>());
};

const _: fn() = || {
    use lagtop::health::advice::Figure as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::health::advice::Figure>();
    let _ = It::Count { 0: any::<u128>() };
    let _ = It::Rate { 0: any::<f64>() };
    let _ = It::Name { 0: any::<lagtop::model::Name>() };
};

const _: fn() = || {
    use lagtop::health::advice::Found as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::health::advice::Found>();
    let _: &Vec<(&str, lagtop::health::advice::Figure,)> = &any::<&It>().figures;
    let _: &Vec<lagtop::health::advice::Setting> = &any::<&It>().settings;
};

const _: fn() = || {
    use lagtop::health::advice::Limit as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::advice::Limit>();
    let _ = It::Unknown {  };
    let _ = It::Unlimited {  };
    let _ = It::At { 0: any::<u64>() };
    let _: lagtop::health::advice::Limit = It::of(any::<Option<i64>>());
};

const _: fn() = || {
    use lagtop::health::advice::Member as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::health::advice::Member>();
    let _: &lagtop::model::Name = &any::<&It>().label;
    let _: &Option<lagtop::health::IdleReason> = &any::<&It>().idle;
    let _: &bool = &any::<&It>().idle_assumed;
    let _: &Option<f64> = &any::<&It>().capacity;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::advice::Needed as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::advice::Needed>();
    let _: &Option<usize> = &any::<&It>().to_fall;
    let _: &Option<usize> = &any::<&It>().in_time;
    let _: &usize = &any::<&It>().most;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::advice::Partition as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::health::advice::Partition>();
    let _: &lagtop::model::Name = &any::<&It>().topic;
    let _: &i32 = &any::<&It>().number;
    let _: &lagtop::health::PartitionLag = &any::<&It>().lag;
    let _: &Option<usize> = &any::<&It>().owner;
    let _: &Option<i64> = &any::<&It>().commit;
    let _: &Option<i64> = &any::<&It>().start;
    let _: &Option<i64> = &any::<&It>().end;
    let _: &Option<i64> = &any::<&It>().stable;
    let _: &lagtop::health::TimeLag = &any::<&It>().open_for;
    let _: &Option<f64> = &any::<&It>().written;
    let _: &Option<f64> = &any::<&It>().consumed;
    let _: &Option<std::time::Duration> = &any::<&It>().time_to_loss;
    let _: &lagtop::health::advice::Retention = &any::<&It>().retention;
    let _: &Option<&lagtop::health::Judgement> = &any::<&It>().judgement;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::advice::Plan as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::health::advice::Plan>();
    let _: &lagtop::assign::Assignor = &any::<&It>().assignor;
    let _: &usize = &any::<&It>().moves;
    let _: &(u128, u128,) = &any::<&It>().largest;
    let _: &lagtop::health::Drain = &any::<&It>().drain;
    let _: &bool = &any::<&It>().gains;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::advice::REMEDIES as It;
    let _: &&[lagtop::health::advice::Remedy] = &lagtop::health::advice::REMEDIES;
};

const _: fn() = || {
    use lagtop::health::advice::Remedy as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::health::advice::Remedy>();
    let _: &&str = &any::<&It>().name;
    let _: &&str = &any::<&It>().source;
};

const _: fn() = || {
    use lagtop::health::advice::Retention as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::advice::Retention>();
    let _: &lagtop::health::advice::Limit = &any::<&It>().time;
    let _: &lagtop::health::advice::Limit = &any::<&It>().size;
    let _: &lagtop::health::advice::Limit = &any::<&It>().segment;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::advice::Setting as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::advice::Setting>();
    let _: &&str = &any::<&It>().name;
    let _: &Option<String> = &any::<&It>().value;
    let _: &bool = &any::<&It>().at_least;
    let _: &Option<String> = &any::<&It>().now;
    let _: bool = It::is_seen(any::<&lagtop::health::advice::Setting>());
};

const _: fn() = || {
    use lagtop::health::advice::Situation as It;
    let _: &&lagtop::model::GroupKind = &any::<&It>().kind;
    let _: &Option<&lagtop::model::Name> = &any::<&It>().assignor;
    let _: &&lagtop::health::Judgement = &any::<&It>().judgement;
    let _: &&lagtop::health::LagTotals = &any::<&It>().totals;
    let _: &&lagtop::health::rebalances::Summary = &any::<&It>().rebalances;
    let _: &lagtop::model::Wall = &any::<&It>().now;
    let _: &Vec<lagtop::health::advice::Member> = &any::<&It>().members;
    let _: &Vec<lagtop::health::advice::Partition> = &any::<&It>().partitions;
    let _: &lagtop::health::Drain = &any::<&It>().drain;
    let _: &std::time::Duration = &any::<&It>().drain_within;
    let _: &Option<lagtop::health::advice::Plan> = &any::<&It>().plan;
    let _: &_ = &any::<&It>().planner;
};

const _: fn() = || {
    use lagtop::health::advice::UNSEEN as It;
    let _: &[&str; _] = &lagtop::health::advice::UNSEEN;
};

const _: fn() = || {
    use lagtop::health::advice::advise as It;
    let _: Vec<lagtop::health::advice::Advice> = lagtop::health::advice::advise(any::<&lagtop::health::advice::Situation>());
};

const _: fn() = || {
    use lagtop::health::freshness::Looks as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::health::freshness::Looks>();
    let _: Option<std::time::Duration> = It::look(any::<&mut lagtop::health::freshness::Looks>(), any::<Option<lagtop::model::At>>(), any::<std::time::Duration>());
    let _: Option<lagtop::model::At> = It::stale_since(any::<&lagtop::health::freshness::Looks>(), any::<lagtop::model::At>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::health::freshness::fresh as It;
    let _: std::time::Duration = lagtop::health::freshness::fresh(any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::health::idle::AssignmentState as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::idle::AssignmentState>();
    let _ = It::Settled {  };
    let _ = It::Rebalancing {  };
    let _ = It::Awaits { 0: any::<usize>() };
    let _ = It::Joined {  };
    let _ = It::NotReady {  };
};

const _: fn() = || {
    use lagtop::health::lag_rise::LagRise as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::health::lag_rise::LagRise>();
    let _: &str = It::cause(any::<&lagtop::health::lag_rise::LagRise>());
    let _: String = It::describe(any::<&lagtop::health::lag_rise::LagRise>(), any::<&lagtop::model::Zone>(), any::<Option<lagtop::model::Wall>>());
};

const _: fn() = || {
    use lagtop::health::member_name::NameForm as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::member_name::NameForm>();
    let _ = It::Plain {  };
    let _ = It::WithHost {  };
    let _ = It::WithSuffix { 0: any::<usize>() };
};

const _: fn() = || {
    use lagtop::health::partition_history::PATIENCE as It;
    let _: &std::time::Duration = &lagtop::health::partition_history::PATIENCE;
};

const _: fn() = || {
    use lagtop::health::rate::SHORTEST as It;
    let _: &std::time::Duration = &lagtop::health::rate::SHORTEST;
};

const _: fn() = || {
    use lagtop::health::rebalances::Asked as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::health::rebalances::Asked>();
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &Option<lagtop::model::Wall> = &any::<&It>().wall;
    let _: &lagtop::health::rebalances::Storm = &any::<&It>().storm;
    let _: &bool = &any::<&It>().told_by_log;
    let _: &lagtop::health::rebalances::Reach = &any::<&It>().reach;
    let _: &bool = &any::<&It>().gap;
    let _: &bool = &any::<&It>().at_rest;
};

const _: fn() = || {
    use lagtop::health::rebalances::COMPARED as It;
    let _: &[lagtop::assign::Assignor; _] = &lagtop::health::rebalances::COMPARED;
};

const _: fn() = || {
    use lagtop::health::rebalances::Cause as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Cause>();
    let _: &lagtop::health::rebalances::CauseKind = &any::<&It>().kind;
    let _: &lagtop::health::rebalances::Certainty = &any::<&It>().certainty;
    let _: &lagtop::model::Wall = &any::<&It>().wall;
};

const _: fn() = || {
    use lagtop::health::rebalances::CauseKind as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::CauseKind>();
    let _ = It::Joined { first: any::<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>>(), members: any::<usize>() };
    let _ = It::Left { first: any::<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>>(), members: any::<usize>(), why: any::<lagtop::health::rebalances::DepartureEvidence>() };
    let _ = It::StaticAway { 0: any::<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>>() };
    let _ = It::StaticBack { 0: any::<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>>() };
    let _ = It::StaticExpired { 0: any::<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>>() };
    let _ = It::Subscription { first: any::<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>>(), members: any::<usize>(), added: any::<Vec<lagtop::model::Name>>(), removed: any::<Vec<lagtop::model::Name>>() };
    let _ = It::Metadata { from: any::<Option<i64>>(), to: any::<Option<i64>>() };
    let _ = It::Partitions { topic: any::<lagtop::model::Name>(), from: any::<usize>(), to: any::<usize>() };
    let _ = It::Assignor { from: any::<Option<lagtop::model::Name>>(), to: any::<Option<lagtop::model::Name>>() };
    let _ = It::SecondRound {  };
    let _ = It::Untold {  };
    let _: &str = It::name(any::<&lagtop::health::rebalances::CauseKind>());
};

const _: fn() = || {
    use lagtop::health::rebalances::Certainty as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Certainty>();
    let _ = It::Certain {  };
    let _ = It::Likely {  };
};

const _: fn() = || {
    use lagtop::health::rebalances::Committed as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::health::rebalances::Committed>();
    let _: &&lagtop::model::Name = &any::<&It>().topic;
    let _: &i32 = &any::<&It>().partition;
    let _: &i64 = &any::<&It>().offset;
    let _: &Option<bool> = &any::<&It>().lag_waiting;
};

const _: fn() = || {
    use lagtop::health::rebalances::Cost as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Cost>();
    let _: &Option<usize> = &any::<&It>().paused;
    let _: &Option<lagtop::health::rebalances::Compared> = &any::<&It>().would_move;
    let _: &Option<u64> = &any::<&It>().not_consumed;
    let _ = It { ..Default::default() };
    let _: Option<usize> = It::by(any::<&lagtop::health::rebalances::Cost>(), any::<lagtop::assign::Assignor>());
};

const _: fn() = || {
    use lagtop::health::rebalances::DepartedMember as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::DepartedMember>();
    let _: &std::sync::Arc<lagtop::health::rebalances::MemberIdentity> = &any::<&It>().who;
    let _: &lagtop::health::rebalances::DepartureEvidence = &any::<&It>().why;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::rebalances::DepartureCause as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::DepartureCause>();
    let _ = It::CannotTell {  };
    let _ = It::Left {  };
    let _ = It::Crashed {  };
    let _ = It::SlowPoll {  };
    let _ = It::CrashedOrSlowPoll {  };
    let _: &str = It::name(any::<lagtop::health::rebalances::DepartureCause>());
};

const _: fn() = || {
    use lagtop::health::rebalances::DepartureEvidence as It;
    fn traits<T: Clone + std::fmt::Debug + Default + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::DepartureEvidence>();
    let _: &lagtop::health::rebalances::DepartureCause = &any::<&It>().verdict;
    let _: &Option<std::time::Duration> = &any::<&It>().quiet;
    let _: &std::time::Duration = &any::<&It>().quiet_error;
    let _: &bool = &any::<&It>().held_up;
    let _: &bool = &any::<&It>().idle;
    let _: &Option<bool> = &any::<&It>().lag_waiting;
    let _: &bool = &any::<&It>().went_on;
    let _: &bool = &any::<&It>().was_away;
    let _: &Option<std::time::Duration> = &any::<&It>().rebalance_timeout;
    let _: &Option<std::time::Duration> = &any::<&It>().session_timeout;
    let _: &bool = &any::<&It>().session_default;
    let _: &Option<std::time::Duration> = &any::<&It>().session_least;
    let _: &Option<std::time::Duration> = &any::<&It>().back_after;
    let _ = It { ..Default::default() };
    let _: lagtop::health::rebalances::Certainty = It::certainty(any::<&lagtop::health::rebalances::DepartureEvidence>());
};

const _: fn() = || {
    use lagtop::health::rebalances::Frequency as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Frequency>();
    let _: &usize = &any::<&It>().per_5min;
    let _: &usize = &any::<&It>().per_hour;
    let _: &Option<usize> = &any::<&It>().storm;
    let _: &u32 = &any::<&It>().missed_per_hour;
    let _: &Option<f64> = &any::<&It>().not_stable_share;
    let _: &bool = &any::<&It>().not_stable_at_least;
    let _: &Vec<u32> = &any::<&It>().strip;
    let _ = It { ..Default::default() };
    let _: lagtop::health::rebalances::Frequency = It::of(any::<std::vec::IntoIter<&lagtop::health::rebalances::Rebalance>>(), any::<Option<lagtop::model::Wall>>(), any::<lagtop::model::Wall>(), any::<lagtop::model::Wall>(), any::<lagtop::health::rebalances::Storm>());
};

const _: fn() = || {
    use lagtop::health::rebalances::GroupEvent as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::GroupEvent>();
    let _: &lagtop::model::Name = &any::<&It>().group;
    let _: &lagtop::model::Wall = &any::<&It>().wall;
    let _: &Option<(i32, i64,)> = &any::<&It>().log;
    let _: &lagtop::health::rebalances::GroupEventKind = &any::<&It>().what;
};

const _: fn() = || {
    use lagtop::health::rebalances::GroupEventKind as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::GroupEventKind>();
    let _ = It::Rebalance { 0: any::<std::sync::Arc<lagtop::health::rebalances::Rebalance>>() };
    let _ = It::Created {  };
    let _ = It::Deleted {  };
    let _ = It::TypeChanged { from: any::<lagtop::model::GroupKind>(), to: any::<lagtop::model::GroupKind>() };
    let _ = It::StaticAway { 0: any::<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>>() };
    let _ = It::StaticRestarted { 0: any::<Option<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>>>() };
    let _ = It::CommitsBack { partitions: any::<usize>(), records: any::<u64>(), topic: any::<lagtop::model::Name>(), partition: any::<i32>(), from: any::<i64>(), to: any::<i64>() };
    let _ = It::Skipped { cause: any::<lagtop::health::SkipCause>(), partitions: any::<usize>(), records: any::<u64>(), topic: any::<lagtop::model::Name>(), partition: any::<i32>() };
    let _ = It::Verdict { from: any::<lagtop::health::Verdict>(), to: any::<lagtop::health::Verdict>(), severity: any::<lagtop::health::Severity>(), reason: any::<lagtop::health::Reason>(), partition: any::<Option<(lagtop::model::Name, i32,)>>() };
    let _ = It::Metadata { subject: any::<lagtop::model::Name>(), text: any::<String>() };
    let _ = It::TopicLeft { topic: any::<lagtop::model::Name>() };
    let _ = It::OtherCluster { from: any::<lagtop::model::Name>(), to: any::<lagtop::model::Name>() };
    let _: &str = It::name(any::<&lagtop::health::rebalances::GroupEventKind>());
};

const _: fn() = || {
    use lagtop::health::rebalances::History as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::health::rebalances::History>();
    let _: () = It::set_defaults(any::<&mut lagtop::health::rebalances::History>(), any::<lagtop::model::GroupDefaults>());
    let _: () = It::set_session_timeout(any::<&mut lagtop::health::rebalances::History>(), any::<&lagtop::model::Name>(), any::<Option<i32>>());
    let _: () = It::event(any::<&mut lagtop::health::rebalances::History>(), any::<&lagtop::model::Event>(), any::<lagtop::health::rebalances::ReadAt>());
    let _: bool = It::is_news(any::<&lagtop::health::rebalances::History>(), any::<&lagtop::model::Event>());
    let _: () = It::cut(any::<&mut lagtop::health::rebalances::History>(), any::<i32>(), any::<i64>());
    let _: () = It::skipped(any::<&mut lagtop::health::rebalances::History>(), any::<i32>(), any::<lagtop::model::Wall>());
    let _: () = It::dropped(any::<&mut lagtop::health::rebalances::History>(), any::<&[lagtop::model::Name]>(), any::<lagtop::model::Wall>());
    let _: () = It::poll(any::<&mut lagtop::health::rebalances::History>(), any::<&lagtop::health::rebalances::Poll>());
    let _: () = It::pace(any::<&mut lagtop::health::rebalances::History>(), any::<&lagtop::model::Name>(), any::<lagtop::health::rebalances::Pace>());
    let _: () = It::gone(any::<&mut lagtop::health::rebalances::History>(), any::<&lagtop::model::Name>(), any::<Option<lagtop::model::Wall>>());
    let _: () = It::add(any::<&mut lagtop::health::rebalances::History>(), any::<lagtop::health::rebalances::GroupEvent>());
    let _: () = It::other_cluster(any::<&mut lagtop::health::rebalances::History>(), any::<lagtop::model::Wall>(), any::<lagtop::model::Name>(), any::<lagtop::model::Name>());
    let _: () = It::tidy(any::<&mut lagtop::health::rebalances::History>(), any::<fn(&lagtop::model::Name) -> bool>());
    let _: std::sync::Arc<Vec<std::sync::Arc<lagtop::health::rebalances::GroupEvent>>> = It::feed(any::<&mut lagtop::health::rebalances::History>());
    let _: usize = It::forgotten(any::<&lagtop::health::rebalances::History>());
    let _: std::collections::BTreeSet<lagtop::model::Name> = It::take_changed(any::<&mut lagtop::health::rebalances::History>());
    let _: lagtop::health::rebalances::Summary = It::summary(any::<&lagtop::health::rebalances::History>(), any::<&lagtop::model::Name>(), any::<lagtop::health::rebalances::Asked>(), any::<&lagtop::health::rebalances::Summary>());
};

const _: fn() = || {
    use lagtop::health::rebalances::HistoryGap as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::HistoryGap>();
    let _ = It::Dropped {  };
    let _ = It::Cut {  };
    let _ = It::Skipped {  };
};

const _: fn() = || {
    use lagtop::health::rebalances::HourlyCost as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::HourlyCost>();
    let _: &usize = &any::<&It>().moved;
    let _: &usize = &any::<&It>().paused;
    let _: &Option<lagtop::health::rebalances::Compared> = &any::<&It>().would_move;
    let _: &Option<u64> = &any::<&It>().not_consumed;
    let _: &bool = &any::<&It>().at_least;
    let _ = It { ..Default::default() };
    let _: Option<usize> = It::by(any::<&lagtop::health::rebalances::HourlyCost>(), any::<lagtop::assign::Assignor>());
};

const _: fn() = || {
    use lagtop::health::rebalances::MemberIdentity as It;
    fn traits<T: Clone + std::fmt::Debug + Default + std::fmt::Display + Eq + Ord + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::MemberIdentity>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &Option<lagtop::model::Name> = &any::<&It>().instance_id;
    let _: &lagtop::model::Name = &any::<&It>().client_id;
    let _: &lagtop::model::Name = &any::<&It>().host;
    let _ = It { ..Default::default() };
    let _: bool = It::is(any::<&lagtop::health::rebalances::MemberIdentity>(), any::<&lagtop::health::rebalances::MemberIdentity>());
};

const _: fn() = || {
    use lagtop::health::rebalances::Move as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Move>();
    let _: &lagtop::model::Name = &any::<&It>().topic;
    let _: &i32 = &any::<&It>().partition;
    let _: &Option<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>> = &any::<&It>().from;
    let _: &Option<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>> = &any::<&It>().to;
};

const _: fn() = || {
    use lagtop::health::rebalances::Moves as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Moves>();
    let _: &usize = &any::<&It>().moved;
    let _: &usize = &any::<&It>().taken;
    let _: &usize = &any::<&It>().dropped;
    let _: &usize = &any::<&It>().of;
    let _: &Vec<lagtop::health::rebalances::Move> = &any::<&It>().list;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::rebalances::Ongoing as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Ongoing>();
    let _: &Option<lagtop::model::Wall> = &any::<&It>().began;
    let _: &std::time::Duration = &any::<&It>().lasting;
    let _: &bool = &any::<&It>().at_least;
    let _: &Option<i32> = &any::<&It>().from;
    let _: &Option<i32> = &any::<&It>().to;
    let _: &u32 = &any::<&It>().bumps;
    let _: &Vec<lagtop::health::rebalances::Cause> = &any::<&It>().causes;
    let _: &Vec<lagtop::health::rebalances::Cause> = &any::<&It>().beside;
    let _: &lagtop::health::rebalances::Members<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>> = &any::<&It>().joined;
    let _: &lagtop::health::rebalances::Members<lagtop::health::rebalances::DepartedMember> = &any::<&It>().gone;
    let _: &Vec<lagtop::health::rebalances::Waiting> = &any::<&It>().waits_for;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::rebalances::Pace as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Pace>();
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &f64 = &any::<&It>().consumed;
    let _: &f64 = &any::<&It>().written;
    let _: &u64 = &any::<&It>().lag;
};

const _: fn() = || {
    use lagtop::health::rebalances::Poll as It;
    fn traits<T: Clone + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::health::rebalances::Poll>();
    let _: &&lagtop::model::Name = &any::<&It>().group;
    let _: &&lagtop::model::GroupKind = &any::<&It>().kind;
    let _: &lagtop::model::GroupState = &any::<&It>().state;
    let _: &&lagtop::model::Description = &any::<&It>().description;
    let _: &lagtop::model::At = &any::<&It>().asked;
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &lagtop::model::Wall = &any::<&It>().wall;
    let _: &Option<lagtop::model::At> = &any::<&It>().unchanged_until;
    let _: &bool = &any::<&It>().alone;
    let _: &Option<Vec<lagtop::health::rebalances::Committed>> = &any::<&It>().commits;
};

const _: fn() = || {
    use lagtop::health::rebalances::Reach as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Reach>();
    let _ = It::Unknown {  };
    let _ = It::Since { 0: any::<lagtop::model::Wall>() };
    let _ = It::Whole {  };
};

const _: fn() = || {
    use lagtop::health::rebalances::ReadAt as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::health::rebalances::ReadAt>();
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &Option<lagtop::model::Wall> = &any::<&It>().wall;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::rebalances::Rebalance as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Rebalance>();
    let _: &Option<(i32, i64,)> = &any::<&It>().log;
    let _: &lagtop::model::Wall = &any::<&It>().began;
    let _: &lagtop::model::Wall = &any::<&It>().ended;
    let _: &lagtop::health::rebalances::Took = &any::<&It>().took;
    let _: &Option<i32> = &any::<&It>().from;
    let _: &Option<i32> = &any::<&It>().to;
    let _: &u32 = &any::<&It>().missed;
    let _: &u32 = &any::<&It>().bumps;
    let _: &Vec<lagtop::health::rebalances::Cause> = &any::<&It>().causes;
    let _: &Vec<lagtop::health::rebalances::Cause> = &any::<&It>().beside;
    let _: &lagtop::health::rebalances::Members<std::sync::Arc<lagtop::health::rebalances::MemberIdentity>> = &any::<&It>().joined;
    let _: &lagtop::health::rebalances::Members<lagtop::health::rebalances::DepartedMember> = &any::<&It>().gone;
    let _: &Option<lagtop::health::rebalances::Moves> = &any::<&It>().moves;
    let _: &Option<lagtop::health::rebalances::Cost> = &any::<&It>().cost;
    let _: &bool = &any::<&It>().emptied;
    let _: &bool = &any::<&It>().partial;
    let _ = It { ..Default::default() };
    let _: bool = It::is_second_round(any::<&lagtop::health::rebalances::Rebalance>());
    let _: lagtop::model::Evidence = It::evidence(any::<&lagtop::health::rebalances::Rebalance>());
};

const _: fn() = || {
    use lagtop::health::rebalances::RollingRestart as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::RollingRestart>();
    let _: &usize = &any::<&It>().members;
    let _: &usize = &any::<&It>().rebalances;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::rebalances::SLOTS as It;
    let _: &usize = &lagtop::health::rebalances::SLOTS;
};

const _: fn() = || {
    use lagtop::health::rebalances::Storm as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + std::fmt::Display + Eq + std::str::FromStr + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Storm>();
    let _: &usize = &any::<&It>().count;
    let _: &std::time::Duration = &any::<&It>().window;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::rebalances::Summary as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Summary>();
    let _: &lagtop::model::Evidence = &any::<&It>().evidence;
    let _: &lagtop::health::rebalances::Frequency = &any::<&It>().frequency;
    let _: &Option<lagtop::health::rebalances::HourlyCost> = &any::<&It>().cost;
    let _: &Option<lagtop::health::rebalances::RollingRestart> = &any::<&It>().restart;
    let _: &bool = &any::<&It>().lower_bound;
    let _: &usize = &any::<&It>().total;
    let _: &bool = &any::<&It>().total_lower_bound;
    let _: &Option<lagtop::health::rebalances::HistoryGap> = &any::<&It>().missing;
    let _: &Option<lagtop::model::Wall> = &any::<&It>().since;
    let _: &Option<std::time::Duration> = &any::<&It>().clock_ahead;
    let _: &Option<lagtop::health::rebalances::Ongoing> = &any::<&It>().ongoing;
    let _: &std::sync::Arc<Vec<std::sync::Arc<lagtop::health::rebalances::Rebalance>>> = &any::<&It>().list;
    let _: &std::sync::Arc<Vec<std::sync::Arc<lagtop::health::rebalances::GroupEvent>>> = &any::<&It>().side;
    let _ = It { ..Default::default() };
    let _: bool = It::moves_on(any::<&lagtop::health::rebalances::Summary>());
};

const _: fn() = || {
    use lagtop::health::rebalances::Took as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Took>();
    let _ = It::Exact { 0: any::<std::time::Duration>() };
    let _ = It::About { took: any::<std::time::Duration>(), error: any::<std::time::Duration>() };
    let _ = It::AtLeast { 0: any::<std::time::Duration>() };
    let _: std::time::Duration = It::known(any::<lagtop::health::rebalances::Took>());
    let _: bool = It::is_lower_bound(any::<lagtop::health::rebalances::Took>());
};

const _: fn() = || {
    use lagtop::health::rebalances::Waiting as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::rebalances::Waiting>();
    let _: &std::sync::Arc<lagtop::health::rebalances::MemberIdentity> = &any::<&It>().who;
    let _: &Option<lagtop::model::MemberEpoch> = &any::<&It>().epoch;
    let _: &bool = &any::<&It>().settled;
};

const _: fn() = || {
    use lagtop::health::rebalances::in_words as It;
    let _: String = lagtop::health::rebalances::in_words(any::<&[lagtop::health::rebalances::Cause]>(), any::<&[lagtop::health::rebalances::Cause]>());
};

const _: fn() = || {
    use lagtop::health::rebalances::member_label as It;
    let _: lagtop::model::Name = lagtop::health::rebalances::member_label(any::<&lagtop::model::Name>(), any::<Option<&lagtop::model::Name>>(), any::<&lagtop::model::Name>());
};

const _: fn() = || {
    use lagtop::health::trend::WINDOW as It;
    let _: &std::time::Duration = &lagtop::health::trend::WINDOW;
};

const _: fn() = || {
    use lagtop::health::trend::known as It;
    let _: std::time::Duration = lagtop::health::trend::known(any::<&lagtop::health::Samples>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::health::trend::spark as It;
    let _: Vec<u64> = lagtop::health::trend::spark(any::<&lagtop::health::Samples>(), any::<std::time::Duration>(), any::<u32>());
};

const _: fn() = || {
    use lagtop::health::verdict::ARRIVES as It;
    let _: &std::time::Duration = &lagtop::health::verdict::ARRIVES;
};

const _: fn() = || {
    use lagtop::health::verdict::COMPLETE as It;
    let _: &std::time::Duration = &lagtop::health::verdict::COMPLETE;
};

const _: fn() = || {
    use lagtop::health::verdict::CommitPast as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::health::verdict::CommitPast>();
    let _: &&lagtop::health::PartitionHistory = &any::<&It>().history;
    let _: &&lagtop::health::LogHistory = &any::<&It>().log;
    let _: &lagtop::model::At = &any::<&It>().now;
    let _: &std::time::Duration = &any::<&It>().fresh;
    let _: &Option<i64> = &any::<&It>().offset;
    let _: &lagtop::health::TimeLag = &any::<&It>().time_lag;
    let _: &Option<lagtop::health::Rate> = &any::<&It>().consumed;
    let _: &Option<lagtop::health::Rewound> = &any::<&It>().rewound;
    let _: &bool = &any::<&It>().is_share;
    let _: &bool = &any::<&It>().simple;
};

const _: fn() = || {
    use lagtop::health::verdict::CommitSigns as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::verdict::CommitSigns>();
    let _: &std::time::Duration = &any::<&It>().watched;
    let _: &std::time::Duration = &any::<&It>().silent;
    let _: &std::time::Duration = &any::<&It>().patience;
    let _: &bool = &any::<&It>().moves;
    let _: &bool = &any::<&It>().has_moved;
    let _: &bool = &any::<&It>().repeats;
    let _: &bool = &any::<&It>().owner_moves;
    let _: &bool = &any::<&It>().unheld;
    let _: &bool = &any::<&It>().alone;
    let _: &bool = &any::<&It>().in_turn;
    let _: &Option<lagtop::health::Direction> = &any::<&It>().owner_trend;
    let _: &Option<lagtop::health::AgeTrend> = &any::<&It>().age_trend;
    let _: &std::time::Duration = &any::<&It>().stalled_for;
    let _: &u8 = &any::<&It>().new_owners;
    let _: &Option<usize> = &any::<&It>().crash_loop;
    let _: &Option<std::time::Duration> = &any::<&It>().run_period;
    let _: &Option<lagtop::health::Dormancy> = &any::<&It>().dormancy;
    let _: &bool = &any::<&It>().group_committed;
    let _: &bool = &any::<&It>().record_found;
    let _: &Option<lagtop::health::Away> = &any::<&It>().away;
    let _: &bool = &any::<&It>().arrives;
    let _: &Option<lagtop::health::Rewound> = &any::<&It>().rewound;
    let _: &Option<lagtop::health::Skip> = &any::<&It>().skipped;
    let _: &Option<std::time::Duration> = &any::<&It>().time_to_loss;
    let _ = It { ..Default::default() };
    let _: lagtop::health::verdict::CommitSigns = It::of(any::<lagtop::health::verdict::CommitPast>());
    let _: bool = It::is_alive(any::<&lagtop::health::verdict::CommitSigns>());
};

const _: fn() = || {
    use lagtop::health::verdict::Distance as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Distance>();
    let _ = It::Behind { time: any::<lagtop::health::TimeLag>(), estimate: any::<Option<std::time::Duration>>(), threshold: any::<std::time::Duration>(), growing: any::<bool>() };
    let _ = It::BehindBy { lag: any::<lagtop::health::Records>(), threshold: any::<u128>(), growing: any::<bool>() };
    let _ = It::CatchingUp { time: any::<lagtop::health::TimeLag>(), estimate: any::<Option<std::time::Duration>>() };
    let _ = It::CaughtUp {  };
    let _ = It::InFlight { lag: any::<lagtop::health::Records>(), threshold: any::<u128>() };
    let _ = It::Within { time: any::<lagtop::health::TimeLag>(), estimate: any::<Option<std::time::Duration>>(), threshold: any::<std::time::Duration>() };
    let _ = It::NoTrend { time: any::<lagtop::health::TimeLag>(), threshold: any::<std::time::Duration>(), watched: any::<std::time::Duration>() };
    let _ = It::WatchedShortly { watched: any::<std::time::Duration>() };
    let _ = It::Steady { level: any::<std::time::Duration>(), threshold: any::<std::time::Duration>() };
    let _ = It::UsualPeak { time: any::<lagtop::health::TimeLag>(), peak: any::<std::time::Duration>() };
};

const _: fn() = || {
    use lagtop::health::verdict::GroupSigns as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::GroupSigns>();
    let _: &bool = &any::<&It>().described;
    let _: &bool = &any::<&It>().reads_partitions;
    let _: &bool = &any::<&It>().needs_log;
    let _: &usize = &any::<&It>().members;
    let _: &usize = &any::<&It>().idle;
    let _: &Option<(usize, usize,)> = &any::<&It>().nothing_arrives;
    let _: &usize = &any::<&It>().most;
    let _: &usize = &any::<&It>().largest;
    let _: &usize = &any::<&It>().owned;
    let _: &Option<(std::time::Duration, bool,)> = &any::<&It>().rebalancing;
    let _: &Option<(usize, std::time::Duration,)> = &any::<&It>().storm;
    let _: &usize = &any::<&It>().undecodable;
    let _: &usize = &any::<&It>().problems;
    let _: &Option<lagtop::health::verdict::Hidden> = &any::<&It>().hidden;
    let _ = It { ..Default::default() };
    let _: lagtop::health::verdict::GroupSigns = It::of_member();
};

const _: fn() = || {
    use lagtop::health::verdict::Held as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::health::verdict::Held>();
    let _: &lagtop::health::verdict::CommitSigns = &any::<&It>().signs;
    let _: &Option<&lagtop::health::PartitionHistory> = &any::<&It>().history;
    let _: &Option<u64> = &any::<&It>().lag;
    let _: &bool = &any::<&It>().in_flight;
};

const _: fn() = || {
    use lagtop::health::verdict::Hidden as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Hidden>();
    let _ = It::Commits {  };
    let _ = It::Topics { 0: any::<usize>() };
    let _ = It::Group {  };
    let _ = It::Shares {  };
    let _ = It::More {  };
};

const _: fn() = || {
    use lagtop::health::verdict::Owner as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Owner>();
    let _ = It::Member {  };
    let _ = It::Nobody { subscribed: any::<bool>() };
    let _ = It::NoMembers { ever: any::<bool>() };
    let _ = It::Unsettled {  };
};

const _: fn() = || {
    use lagtop::health::verdict::PartitionSigns as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::health::verdict::PartitionSigns>();
    let _: &lagtop::model::At = &any::<&It>().now;
    let _: &lagtop::health::PartitionLag = &any::<&It>().lag;
    let _: &lagtop::health::verdict::Owner = &any::<&It>().owner;
    let _: &bool = &any::<&It>().control_record;
    let _: &u64 = &any::<&It>().doubtful;
    let _: &u64 = &any::<&It>().without_records;
    let _: &u64 = &any::<&It>().to_end;
    let _: &u64 = &any::<&It>().open_transaction;
    let _: &lagtop::health::TimeLag = &any::<&It>().open_for;
    let _: &lagtop::health::TimeLag = &any::<&It>().time_lag;
    let _: &lagtop::health::Direction = &any::<&It>().direction;
    let _: &Option<lagtop::health::Rate> = &any::<&It>().written;
    let _: &Option<u64> = &any::<&It>().in_flight;
    let _: &lagtop::health::verdict::CommitSigns = &any::<&It>().commit;
    let _: &bool = &any::<&It>().group_commits;
    let _: &Option<(std::time::Duration, bool,)> = &any::<&It>().rebalancing;
    let _: &lagtop::health::Thresholds = &any::<&It>().thresholds;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::health::verdict::Position as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Position>();
    let _ = It::PastEnd { by: any::<u128>() };
    let _ = It::Lost { records: any::<lagtop::health::Records>() };
    let _ = It::NearLoss { time: any::<std::time::Duration>() };
    let _ = It::Rewound { from: any::<i64>(), to: any::<i64>(), ago: any::<std::time::Duration>() };
    let _ = It::MaybeLost {  };
    let _ = It::Skipped { records: any::<lagtop::health::Records>(), cause: any::<lagtop::health::SkipCause>(), ago: any::<std::time::Duration>() };
};

const _: fn() = || {
    use lagtop::health::verdict::Readers as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Readers>();
    let _ = It::NoMembers { lag: any::<lagtop::health::Records>(), growing: any::<bool>() };
    let _ = It::NoOwner { lag: any::<lagtop::health::Records>() };
    let _ = It::NotSubscribed { lag: any::<lagtop::health::Records>() };
    let _ = It::Standalone {  };
    let _ = It::BetweenRuns { period: any::<std::time::Duration>() };
    let _ = It::Dormant { lag: any::<lagtop::health::Records>(), unused_for: any::<Option<std::time::Duration>>() };
};

const _: fn() = || {
    use lagtop::health::verdict::Rebalancing as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Rebalancing>();
    let _ = It::Ongoing { lasting: any::<std::time::Duration>(), at_least: any::<bool>() };
    let _ = It::Storm { count: any::<usize>(), window: any::<std::time::Duration>() };
};

const _: fn() = || {
    use lagtop::health::verdict::Remark as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Remark>();
    let _ = It::OwnersUnknown { members: any::<usize>() };
    let _ = It::Idle { members: any::<usize>(), of: any::<usize>() };
    let _ = It::NothingArrives { members: any::<usize>(), first: any::<usize>() };
    let _ = It::Uneven { partitions: any::<usize>(), of: any::<usize>(), members: any::<usize>(), member: any::<usize>() };
    let _ = It::Problems { count: any::<usize>() };
};

const _: fn() = || {
    use lagtop::health::verdict::Silence as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Silence>();
    let _ = It::Silent { silent: any::<std::time::Duration>(), patience: any::<std::time::Duration>() };
    let _ = It::Stuck { silent: any::<std::time::Duration>(), patience: any::<std::time::Duration>() };
    let _ = It::Repeats { silent: any::<std::time::Duration>(), patience: any::<std::time::Duration>() };
    let _ = It::CrashLoop { silent: any::<std::time::Duration>(), owners: any::<usize>() };
    let _ = It::LastRecord { silent: any::<std::time::Duration>() };
};

const _: fn() = || {
    use lagtop::health::verdict::Uncommitted as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Uncommitted>();
    let _ = It::NoCommit { held: any::<Option<lagtop::health::Records>>() };
    let _ = It::NotInitialised { held: any::<Option<lagtop::health::Records>>() };
    let _ = It::CommitsNothing {  };
    let _ = It::NeverConsumed { held: any::<lagtop::health::Records>() };
};

const _: fn() = || {
    use lagtop::health::verdict::Unread as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Unread>();
    let _ = It::NotRead {  };
    let _ = It::Stale { since: any::<std::time::Duration>() };
    let _ = It::NoLeader {  };
    let _ = It::NoOffsets {  };
    let _ = It::NeedsLog {  };
    let _ = It::NotDecodable { bytes: any::<usize>() };
    let _ = It::Hidden { 0: any::<lagtop::health::verdict::Hidden>() };
};

const _: fn() = || {
    use lagtop::health::verdict::Unreadable as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Unreadable>();
    let _ = It::ControlRecord {  };
    let _ = It::NoRecords { lag: any::<lagtop::health::Records>() };
    let _ = It::OpenTransaction { to_end: any::<lagtop::health::Records>(), open_for: any::<lagtop::health::TimeLag>() };
};

const _: fn() = || {
    use lagtop::health::verdict::Unresolved as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + std::fmt::Display + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::health::verdict::Unresolved>();
    let _: &lagtop::health::Verdict = &any::<&It>().verdict;
    let _: &lagtop::health::Severity = &any::<&It>().severity;
    let _: &std::time::Duration = &any::<&It>().lasting;
    let _: &lagtop::health::TimeLag = &any::<&It>().time;
};

const _: fn() = || {
    use lagtop::health::verdict::Unused as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::health::verdict::Unused>();
    let _ = It::Nothing {  };
    let _ = It::TopicGone {  };
    let _ = It::PartitionGone {  };
    let _ = It::Abandoned {  };
};

const _: fn() = || {
    use lagtop::health::verdict::compare_held as It;
    let _: () = lagtop::health::verdict::compare_held(any::<&mut [lagtop::health::verdict::Held]>());
};

const _: fn() = || {
    use lagtop::health::verdict::is_quiet as It;
    let _: bool = lagtop::health::verdict::is_quiet(any::<lagtop::health::PartitionLag>(), any::<Option<lagtop::health::Rate>>());
};

const _: fn() = || {
    use lagtop::health::verdict::judge as It;
    let _: lagtop::health::Judgement = lagtop::health::verdict::judge(any::<&lagtop::health::verdict::PartitionSigns>());
};

const _: fn() = || {
    use lagtop::health::verdict::judge_group as It;
    let _: lagtop::health::Judgement = lagtop::health::verdict::judge_group(any::<&lagtop::health::verdict::GroupSigns>(), any::<std::vec::IntoIter<lagtop::health::verdict::Grouped>>());
};

const _: fn() = || {
    use lagtop::health::verdict::judge_member as It;
    let _: lagtop::health::Judgement = lagtop::health::verdict::judge_member(any::<std::vec::IntoIter<lagtop::health::verdict::Grouped>>(), any::<Option<lagtop::health::verdict::Hidden>>());
};

const _: fn() = || {
    use lagtop::journal::Journal as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::journal::Journal>();
    let _: Option<Vec<lagtop::journal::Logged>> = It::news(any::<&lagtop::journal::Journal>());
};

const _: fn() = || {
    use lagtop::journal::Logged as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::journal::Logged>();
    let _: &lagtop::model::Wall = &any::<&It>().wall;
    let _: &lagtop::model::Name = &any::<&It>().text;
    let _: &usize = &any::<&It>().times;
};

const _: fn() = || {
    use lagtop::kafka::Admin as It;
    fn traits<T: Send + Sync>() {} traits::<lagtop::kafka::Admin>();
    let _: _ = It::new(any::<&lagtop::kafka::Client>(), any::<std::time::Duration>());
    let _: std::time::Duration = It::timeout(any::<&lagtop::kafka::Admin>());
    let _: _ = It::describe_configs(any::<&lagtop::kafka::Admin>(), any::<&[(lagtop::kafka::Resource, &[&str],)]>());
    let _: _ = It::list_groups(any::<&lagtop::kafka::Admin>());
    let _: _ = It::list_rebalancing(any::<&lagtop::kafka::Admin>());
    let _: _ = It::describe_any_group(any::<&lagtop::kafka::Admin>(), any::<&lagtop::model::Name>());
    let _: _ = It::describe_group(any::<&lagtop::kafka::Admin>(), any::<&lagtop::model::Name>());
    let _: _ = It::group_offsets(any::<&lagtop::kafka::Admin>(), any::<&lagtop::model::Name>());
    let _: _ = It::old_group_list(any::<&lagtop::kafka::Admin>(), any::<Option<&lagtop::model::Name>>());
    let _: _ = It::list_offsets(any::<&lagtop::kafka::Admin>(), any::<&[(lagtop::model::Name, i32,)]>(), any::<lagtop::kafka::OffsetSpec>());
    let _: _ = It::find_records(any::<&lagtop::kafka::Admin>(), any::<&[((lagtop::model::Name, i32,), lagtop::kafka::Timed,)]>());
    let _: Option<lagtop::model::Name> = It::cluster_id(any::<&lagtop::kafka::Admin>());
    let _: _ = It::metadata(any::<&lagtop::kafka::Admin>());
    let _: _ = It::describe_topics(any::<&lagtop::kafka::Admin>(), any::<&[lagtop::model::Name]>());
    let _: _ = It::describe_cluster(any::<&lagtop::kafka::Admin>());
};

const _: fn() = || {
    use lagtop::kafka::Advertised as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::Advertised>();
    let _: &i32 = &any::<&It>().broker;
    let _: &String = &any::<&It>().address;
};

const _: fn() = || {
    use lagtop::kafka::CallError as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + std::error::Error + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::CallError>();
    let _ = It::Timeout {  };
    let _ = It::Code { code: any::<i32>(), text: any::<lagtop::model::Name>() };
    let _: lagtop::kafka::CallError = It::no_leader();
    let _: lagtop::kafka::ErrorKind = It::kind(any::<&lagtop::kafka::CallError>());
    let _: bool = It::is_denied(any::<&lagtop::kafka::CallError>());
    let _: bool = It::is_of_broker(any::<&lagtop::kafka::CallError>());
};

const _: fn() = || {
    use lagtop::kafka::Certificate as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::Certificate>();
    let _: &String = &any::<&It>().subject;
    let _: &String = &any::<&It>().issuer;
    let _: &Vec<String> = &any::<&It>().names;
    let _: &i64 = &any::<&It>().from;
    let _: &i64 = &any::<&It>().until;
};

const _: fn() = || {
    use lagtop::kafka::ClassicMember as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::kafka::ClassicMember>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &lagtop::model::Name = &any::<&It>().client_id;
    let _: &lagtop::model::Name = &any::<&It>().host;
    let _: &Vec<u8> = &any::<&It>().metadata;
    let _: &Vec<u8> = &any::<&It>().assignment;
};

const _: fn() = || {
    use lagtop::kafka::Client as It;
    fn traits<T: Clone + Send + Sync>() {} traits::<lagtop::kafka::Client>();
    let _: Result<lagtop::kafka::Client, lagtop::kafka::ConnectError> = It::connect(any::<&std::collections::BTreeMap<String, String>>());
    let _: Result<lagtop::kafka::Client, lagtop::kafka::ConnectError> = It::connect_without_group(any::<&std::collections::BTreeMap<String, String>>());
    let _: Result<lagtop::kafka::Client, lagtop::kafka::ConnectError> = It::with_group(any::<&lagtop::kafka::Client>(), any::<&std::collections::BTreeMap<String, String>>());
    let _: &lagtop::kafka::ClientErrors = It::errors(any::<&lagtop::kafka::Client>());
    let _: Option<lagtop::model::Name> = It::cluster_id(any::<&lagtop::kafka::Client>(), any::<std::time::Duration>());
    let _: Result<std::collections::BTreeMap<i32, i64>, lagtop::kafka::CallError> = It::offsets_since(any::<&lagtop::kafka::Client>(), any::<&str>(), any::<&[i32]>(), any::<lagtop::model::Wall>(), any::<std::time::Duration>());
    let _: _ = It::admin(any::<&lagtop::kafka::Client>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::kafka::ClientError as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::ClientError>();
    let _: &lagtop::kafka::ErrorKind = &any::<&It>().kind;
    let _: &lagtop::model::Name = &any::<&It>().text;
    let _: &bool = &any::<&It>().again;
    let _: &Option<lagtop::kafka::Advertised> = &any::<&It>().advertised;
    let _: &Option<lagtop::kafka::Obstacle> = &any::<&It>().obstacle;
    let _: Option<&str> = It::address(any::<&lagtop::kafka::ClientError>());
};

const _: fn() = || {
    use lagtop::kafka::ClientErrors as It;
    fn traits<T: Clone + Default + Send + Sync>() {} traits::<lagtop::kafka::ClientErrors>();
    let _: () = It::explain(any::<&lagtop::kafka::ClientErrors>(), any::<&lagtop::kafka::ClientError>(), any::<lagtop::kafka::Obstacle>());
    let _: u64 = It::count(any::<&lagtop::kafka::ClientErrors>());
    let _: Option<lagtop::kafka::ClientError> = It::newest(any::<&lagtop::kafka::ClientErrors>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::kafka::ConnectError as It;
    fn traits<T: std::fmt::Debug + std::fmt::Display + std::error::Error + Send + Sync>() {} traits::<lagtop::kafka::ConnectError>();
    let _ = It::Fixed { 0: any::<String>() };
    let _ = It::Refused { name: any::<String>(), reason: any::<&str>() };
    let _ = It::Property { name: any::<String>(), cause: any::<lagtop::model::Name>() };
    let _ = It::Client { 0: any::<lagtop::model::Name>() };
};

const _: fn() = || {
    use lagtop::kafka::Counts as It;
    fn traits<T: std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::kafka::Counts>();
    let _: &_ = &any::<&It>().read;
    let _: &_ = &any::<&It>().dropped;
    let _: &_ = &any::<&It>().unknown;
    let _: &_ = &any::<&It>().damaged;
    let _: &_ = &any::<&It>().decoding;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::kafka::ErrorKind as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::ErrorKind>();
    let _ = It::Timeout {  };
    let _ = It::Disconnected {  };
    let _ = It::UnknownHost {  };
    let _ = It::Login {  };
    let _ = It::Tls {  };
    let _ = It::TopicDenied {  };
    let _ = It::GroupDenied {  };
    let _ = It::ClusterDenied {  };
    let _ = It::CoordinatorLoading {  };
    let _ = It::CoordinatorMoved {  };
    let _ = It::LeaderMoved {  };
    let _ = It::Other {  };
    let _: bool = It::is_login(any::<lagtop::kafka::ErrorKind>());
};

const _: fn() = || {
    use lagtop::kafka::GroupList as It;
    fn traits<T: std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::kafka::GroupList>();
    let _: &Vec<lagtop::kafka::ListedGroup> = &any::<&It>().groups;
    let _: &Vec<lagtop::kafka::CallError> = &any::<&It>().errors;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::kafka::GroupOffsets as It;
    fn traits<T: std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::GroupOffsets>();
    let _: &std::collections::BTreeMap<lagtop::model::Name, std::collections::BTreeMap<i32, lagtop::model::Commit>> = &any::<&It>().commits;
    let _: &Vec<(lagtop::model::Name, i32, lagtop::kafka::CallError,)> = &any::<&It>().failed;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::kafka::ListedGroup as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::ListedGroup>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &lagtop::model::GroupKind = &any::<&It>().kind;
    let _: &lagtop::model::GroupState = &any::<&It>().state;
};

const _: fn() = || {
    use lagtop::kafka::Log as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + Ord + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::Log>();
    let _ = It::Groups {  };
    let _ = It::Shares {  };
    let _: [lagtop::kafka::Log; _] = It::BOTH;
    let _: &str = It::topic(any::<lagtop::kafka::Log>());
};

const _: fn() = || {
    use lagtop::kafka::LogReader as It;
    fn traits<T: Send + Sync>() {} traits::<lagtop::kafka::LogReader>();
    let _: &_ = &any::<&It>().messages;
    let _: &std::sync::Arc<lagtop::kafka::Counts> = &any::<&It>().counts;
    let _: Result<lagtop::kafka::LogReader, lagtop::kafka::ConnectError> = It::start(any::<&std::collections::BTreeMap<String, String>>(), any::<lagtop::kafka::Log>(), any::<&std::collections::BTreeMap<i32, i64>>(), any::<Box<_>>(), any::<bool>());
    let _: Result<(), lagtop::kafka::ConnectError> = It::add(any::<&lagtop::kafka::LogReader>(), any::<&std::collections::BTreeMap<i32, i64>>());
};

const _: fn() = || {
    use lagtop::kafka::Message as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::kafka::Message>();
    let _ = It::Records { 0: any::<Vec<lagtop::kafka::Record>>() };
    let _ = It::CaughtUp { 0: any::<std::collections::BTreeMap<i32, Option<i64>>>() };
    let _ = It::Positions { 0: any::<std::collections::BTreeMap<i32, (Option<i64>, i64,)>>() };
    let _ = It::Failed { 0: any::<lagtop::kafka::CallError>() };
};

const _: fn() = || {
    use lagtop::kafka::Metadata as It;
    fn traits<T: std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::kafka::Metadata>();
    let _: &std::collections::BTreeMap<lagtop::model::Name, Vec<lagtop::model::Partition>> = &any::<&It>().topics;
    let _: &std::collections::BTreeMap<i32, (lagtop::model::Name, u16,)> = &any::<&It>().brokers;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::kafka::Obstacle as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::Obstacle>();
    let _: &String = &any::<&It>().cause;
    let _: &String = &any::<&It>().remedy;
    let _: &bool = &any::<&It>().lasting;
};

const _: fn() = || {
    use lagtop::kafka::OffsetSpec as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + std::hash::Hash + Ord + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::OffsetSpec>();
    let _ = It::Earliest {  };
    let _ = It::Stable {  };
    let _ = It::Latest {  };
};

const _: fn() = || {
    use lagtop::kafka::OldListRow as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::kafka::OldListRow>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &lagtop::model::Name = &any::<&It>().protocol_type;
    let _: &lagtop::model::Name = &any::<&It>().protocol;
    let _: &lagtop::model::Name = &any::<&It>().state;
    let _: &i32 = &any::<&It>().coordinator;
    let _: &Vec<lagtop::kafka::ClassicMember> = &any::<&It>().members;
};

const _: fn() = || {
    use lagtop::kafka::Position as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::Position>();
    let _: &i32 = &any::<&It>().partition;
    let _: &i64 = &any::<&It>().offset;
    let _: &lagtop::model::Wall = &any::<&It>().wall;
};

const _: fn() = || {
    use lagtop::kafka::Reached as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::kafka::Reached>();
    let _: &Vec<lagtop::kafka::Step> = &any::<&It>().steps;
    let _: &Vec<lagtop::kafka::Certificate> = &any::<&It>().chain;
    let _: &Option<lagtop::kafka::Versions> = &any::<&It>().versions;
    let _ = It { ..Default::default() };
    let _: Option<&lagtop::kafka::Obstacle> = It::obstacle(any::<&lagtop::kafka::Reached>());
};

const _: fn() = || {
    use lagtop::kafka::Record as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::kafka::Record>();
    let _ = It::Group { at: any::<lagtop::kafka::Position>(), key: any::<lagtop::kafka::records::Key>(), value: any::<Option<lagtop::kafka::records::Value>>() };
    let _ = It::Share { at: any::<lagtop::kafka::Position>(), key: any::<lagtop::kafka::records::share_state::Key>(), value: any::<Option<lagtop::kafka::records::share_state::Value>>() };
};

const _: fn() = || {
    use lagtop::kafka::Resource as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + Ord + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::Resource>();
    let _ = It::Topic { 0: any::<lagtop::model::Name>() };
    let _ = It::Broker { 0: any::<i32>() };
    let _ = It::Group { 0: any::<lagtop::model::Name>() };
};

const _: fn() = || {
    use lagtop::kafka::Step as It;
    fn traits<T: Clone + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::kafka::Step>();
    let _: &&str = &any::<&It>().name;
    let _: &Result<String, lagtop::kafka::Obstacle> = &any::<&It>().found;
    let _: &std::time::Duration = &any::<&It>().took;
};

const _: fn() = || {
    use lagtop::kafka::Timed as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + Ord + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::Timed>();
    let _ = It::Since { 0: any::<lagtop::model::Wall>() };
    let _ = It::Newest {  };
};

const _: fn() = || {
    use lagtop::kafka::TimedRecord as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::TimedRecord>();
    let _: &i64 = &any::<&It>().offset;
    let _: &lagtop::model::Wall = &any::<&It>().time;
};

const _: fn() = || {
    use lagtop::kafka::TopicAnswer as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::TopicAnswer>();
    let _ = It::Described { 0: any::<Box<lagtop::model::Topic>>() };
    let _ = It::Gone {  };
    let _ = It::Denied { 0: any::<lagtop::kafka::CallError>() };
    let _ = It::Failed { 0: any::<lagtop::kafka::CallError>() };
};

const _: fn() = || {
    use lagtop::kafka::Versions as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::Versions>();
    let _: String = It::release(any::<&lagtop::kafka::Versions>());
};

const _: fn() = || {
    use lagtop::kafka::is_login as It;
    let _: bool = lagtop::kafka::is_login(any::<i32>());
};

const _: fn() = || {
    use lagtop::kafka::library_version as It;
    let _: String = lagtop::kafka::library_version();
};

const _: fn() = || {
    use lagtop::kafka::probe as It;
    let _: Result<lagtop::kafka::Probed, lagtop::kafka::ConnectError> = lagtop::kafka::probe(any::<&std::collections::BTreeMap<String, String>>(), any::<&[lagtop::kafka::Place]>(), any::<bool>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::kafka::reach as It;
    let _: lagtop::kafka::Reached = lagtop::kafka::reach(any::<&str>(), any::<&std::collections::BTreeMap<String, String>>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::kafka::records::Bytes as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::Bytes>();
    let _: &Vec<u8> = &any::<&It>().0;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::kafka::records::DecodeError as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + std::error::Error + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::records::DecodeError>();
    let _ = It::Truncated { at: any::<usize>(), needed: any::<usize>(), left: any::<usize>() };
    let _ = It::Length { at: any::<usize>(), length: any::<i64>() };
    let _ = It::Varint { at: any::<usize>() };
    let _ = It::TagSize { tag: any::<u32>(), left: any::<usize>() };
    let _ = It::Version { version: any::<i16>() };
};

const _: fn() = || {
    use lagtop::kafka::records::GroupKey as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + std::hash::Hash + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::records::GroupKey>();
    let _: &lagtop::model::Name = &any::<&It>().group;
};

const _: fn() = || {
    use lagtop::kafka::records::Key as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + std::hash::Hash + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::records::Key>();
    let _ = It::LegacyOffsetCommit { 0: any::<lagtop::kafka::records::OffsetKey>() };
    let _ = It::OffsetCommit { 0: any::<lagtop::kafka::records::OffsetKey>() };
    let _ = It::GroupMetadata { 0: any::<lagtop::kafka::records::GroupKey>() };
    let _ = It::ConsumerGroupMetadata { 0: any::<lagtop::kafka::records::GroupKey>() };
    let _ = It::ConsumerGroupPartitionMetadata { 0: any::<lagtop::kafka::records::GroupKey>() };
    let _ = It::ConsumerGroupMemberMetadata { 0: any::<lagtop::kafka::records::MemberKey>() };
    let _ = It::ConsumerGroupTargetAssignmentMetadata { 0: any::<lagtop::kafka::records::GroupKey>() };
    let _ = It::ConsumerGroupTargetAssignmentMember { 0: any::<lagtop::kafka::records::MemberKey>() };
    let _ = It::ConsumerGroupCurrentMemberAssignment { 0: any::<lagtop::kafka::records::MemberKey>() };
    let _ = It::ShareGroupMemberMetadata { 0: any::<lagtop::kafka::records::MemberKey>() };
    let _ = It::ShareGroupMetadata { 0: any::<lagtop::kafka::records::GroupKey>() };
    let _ = It::ShareGroupTargetAssignmentMetadata { 0: any::<lagtop::kafka::records::GroupKey>() };
    let _ = It::ShareGroupTargetAssignmentMember { 0: any::<lagtop::kafka::records::MemberKey>() };
    let _ = It::ShareGroupCurrentMemberAssignment { 0: any::<lagtop::kafka::records::MemberKey>() };
    let _ = It::ShareGroupStatePartitionMetadata { 0: any::<lagtop::kafka::records::GroupKey>() };
    let _ = It::ConsumerGroupRegularExpression { 0: any::<lagtop::kafka::records::RegexKey>() };
    let _ = It::StreamsGroupMetadata { 0: any::<lagtop::kafka::records::GroupKey>() };
    let _ = It::StreamsGroupMemberMetadata { 0: any::<lagtop::kafka::records::MemberKey>() };
    let _ = It::StreamsGroupTargetAssignmentMetadata { 0: any::<lagtop::kafka::records::GroupKey>() };
    let _ = It::StreamsGroupTargetAssignmentMember { 0: any::<lagtop::kafka::records::MemberKey>() };
    let _ = It::StreamsGroupCurrentMemberAssignment { 0: any::<lagtop::kafka::records::MemberKey>() };
    let _ = It::StreamsGroupTopology { 0: any::<lagtop::kafka::records::GroupKey>() };
    let _ = It::Unknown { record_type: any::<i16>() };
    let _: Result<lagtop::kafka::records::Key, lagtop::kafka::records::DecodeError> = It::decode(any::<&[u8]>());
    let _: i16 = It::record_type(any::<&lagtop::kafka::records::Key>());
    let _: &str = It::record_name(any::<&lagtop::kafka::records::Key>());
    let _: Option<&lagtop::model::Name> = It::group_id(any::<&lagtop::kafka::records::Key>());
};

const _: fn() = || {
    use lagtop::kafka::records::MemberKey as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + std::hash::Hash + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::records::MemberKey>();
    let _: &lagtop::model::Name = &any::<&It>().group;
    let _: &lagtop::model::Name = &any::<&It>().member_id;
};

const _: fn() = || {
    use lagtop::kafka::records::OffsetKey as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + std::hash::Hash + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::records::OffsetKey>();
    let _: &lagtop::model::Name = &any::<&It>().group;
    let _: &lagtop::model::Name = &any::<&It>().topic;
    let _: &i32 = &any::<&It>().partition;
};

const _: fn() = || {
    use lagtop::kafka::records::RegexKey as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + std::hash::Hash + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::records::RegexKey>();
    let _: &lagtop::model::Name = &any::<&It>().group;
    let _: &lagtop::model::Name = &any::<&It>().regular_expression;
};

const _: fn() = || {
    use lagtop::kafka::records::Value as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::Value>();
    let _ = It::LegacyOffsetCommit { 0: any::<lagtop::kafka::records::offsets::OffsetCommitValue>() };
    let _ = It::OffsetCommit { 0: any::<lagtop::kafka::records::offsets::OffsetCommitValue>() };
    let _ = It::GroupMetadata { 0: any::<lagtop::kafka::records::classic::GroupMetadataValue>() };
    let _ = It::ConsumerGroupMetadata { 0: any::<lagtop::kafka::records::consumer_group::ConsumerGroupMetadataValue>() };
    let _ = It::ConsumerGroupPartitionMetadata { 0: any::<lagtop::kafka::records::consumer_group::ConsumerGroupPartitionMetadataValue>() };
    let _ = It::ConsumerGroupMemberMetadata { 0: any::<lagtop::kafka::records::consumer_group::ConsumerGroupMemberMetadataValue>() };
    let _ = It::ConsumerGroupTargetAssignmentMetadata { 0: any::<lagtop::kafka::records::consumer_group::TargetAssignmentMetadataValue>() };
    let _ = It::ConsumerGroupTargetAssignmentMember { 0: any::<lagtop::kafka::records::consumer_group::TargetAssignmentMemberValue>() };
    let _ = It::ConsumerGroupCurrentMemberAssignment { 0: any::<lagtop::kafka::records::consumer_group::ConsumerGroupCurrentMemberAssignmentValue>() };
    let _ = It::ShareGroupMemberMetadata { 0: any::<lagtop::kafka::records::share_group::ShareGroupMemberMetadataValue>() };
    let _ = It::ShareGroupMetadata { 0: any::<lagtop::kafka::records::share_group::ShareGroupMetadataValue>() };
    let _ = It::ShareGroupTargetAssignmentMetadata { 0: any::<lagtop::kafka::records::consumer_group::TargetAssignmentMetadataValue>() };
    let _ = It::ShareGroupTargetAssignmentMember { 0: any::<lagtop::kafka::records::consumer_group::TargetAssignmentMemberValue>() };
    let _ = It::ShareGroupCurrentMemberAssignment { 0: any::<lagtop::kafka::records::share_group::ShareGroupCurrentMemberAssignmentValue>() };
    let _ = It::ShareGroupStatePartitionMetadata { 0: any::<lagtop::kafka::records::share_group::ShareGroupStatePartitionMetadataValue>() };
    let _ = It::ConsumerGroupRegularExpression { 0: any::<lagtop::kafka::records::consumer_group::ConsumerGroupRegularExpressionValue>() };
    let _ = It::StreamsGroupMetadata { 0: any::<lagtop::kafka::records::streams_group::StreamsGroupMetadataValue>() };
    let _ = It::StreamsGroupMemberMetadata { 0: any::<lagtop::kafka::records::streams_group::StreamsGroupMemberMetadataValue>() };
    let _ = It::StreamsGroupTargetAssignmentMetadata { 0: any::<lagtop::kafka::records::consumer_group::TargetAssignmentMetadataValue>() };
    let _ = It::StreamsGroupTargetAssignmentMember { 0: any::<lagtop::kafka::records::streams_group::StreamsGroupTargetAssignmentMemberValue>() };
    let _ = It::StreamsGroupCurrentMemberAssignment { 0: any::<lagtop::kafka::records::streams_group::StreamsGroupCurrentMemberAssignmentValue>() };
    let _ = It::StreamsGroupTopology { 0: any::<lagtop::kafka::records::streams_group::StreamsGroupTopologyValue>() };
    let _ = It::Unknown { record_type: any::<i16>(), version: any::<i16>() };
    let _: Result<Option<lagtop::kafka::records::Decoded<lagtop::kafka::records::Value>>, lagtop::kafka::records::DecodeError> = It::decode(any::<&lagtop::kafka::records::Key>(), any::<Option<&[u8]>>());
};

const _: fn() = || {
    use lagtop::kafka::records::classic::GroupMetadataValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::classic::GroupMetadataValue>();
    let _: &lagtop::model::Name = &any::<&It>().protocol_type;
    let _: &i32 = &any::<&It>().generation;
    let _: &Option<lagtop::model::Name> = &any::<&It>().protocol;
    let _: &Option<lagtop::model::Name> = &any::<&It>().leader;
    let _: &Option<i64> = &any::<&It>().current_state_timestamp;
    let _: &Vec<lagtop::kafka::records::classic::MemberMetadata> = &any::<&It>().members;
};

const _: fn() = || {
    use lagtop::kafka::records::classic::MemberMetadata as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::classic::MemberMetadata>();
    let _: &lagtop::model::Name = &any::<&It>().member_id;
    let _: &Option<lagtop::model::Name> = &any::<&It>().group_instance_id;
    let _: &lagtop::model::Name = &any::<&It>().client_id;
    let _: &lagtop::model::Name = &any::<&It>().client_host;
    let _: &Option<i32> = &any::<&It>().rebalance_timeout;
    let _: &i32 = &any::<&It>().session_timeout;
    let _: &lagtop::kafka::records::Bytes = &any::<&It>().subscription;
    let _: &lagtop::kafka::records::Bytes = &any::<&It>().assignment;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::AssignedTopicPartitions as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::AssignedTopicPartitions>();
    let _: &uuid::Uuid = &any::<&It>().topic_id;
    let _: &Vec<i32> = &any::<&It>().partitions;
    let _: &Option<Vec<i32>> = &any::<&It>().assignment_epochs;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::ClassicMemberMetadata as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::ClassicMemberMetadata>();
    let _: &i32 = &any::<&It>().session_timeout_ms;
    let _: &Vec<lagtop::kafka::records::consumer_group::ClassicProtocol> = &any::<&It>().supported_protocols;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::ClassicProtocol as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::ClassicProtocol>();
    let _: &lagtop::model::Name = &any::<&It>().name;
    let _: &lagtop::kafka::records::Bytes = &any::<&It>().metadata;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::ConsumerGroupCurrentMemberAssignmentValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::ConsumerGroupCurrentMemberAssignmentValue>();
    let _: &i32 = &any::<&It>().member_epoch;
    let _: &i32 = &any::<&It>().previous_member_epoch;
    let _: &i8 = &any::<&It>().state;
    let _: &Vec<lagtop::kafka::records::consumer_group::AssignedTopicPartitions> = &any::<&It>().assigned_partitions;
    let _: &Vec<lagtop::kafka::records::consumer_group::AssignedTopicPartitions> = &any::<&It>().partitions_pending_revocation;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::ConsumerGroupMemberMetadataValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::ConsumerGroupMemberMetadataValue>();
    let _: &Option<lagtop::model::Name> = &any::<&It>().instance_id;
    let _: &Option<lagtop::model::Name> = &any::<&It>().rack_id;
    let _: &lagtop::model::Name = &any::<&It>().client_id;
    let _: &lagtop::model::Name = &any::<&It>().client_host;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().subscribed_topic_names;
    let _: &Option<lagtop::model::Name> = &any::<&It>().subscribed_topic_regex;
    let _: &Option<i32> = &any::<&It>().rebalance_timeout_ms;
    let _: &Option<lagtop::model::Name> = &any::<&It>().server_assignor;
    let _: &Option<lagtop::kafka::records::consumer_group::ClassicMemberMetadata> = &any::<&It>().classic_member_metadata;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::ConsumerGroupMetadataValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::ConsumerGroupMetadataValue>();
    let _: &i32 = &any::<&It>().epoch;
    let _: &i64 = &any::<&It>().metadata_hash;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::ConsumerGroupPartitionMetadataValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::ConsumerGroupPartitionMetadataValue>();
    let _: &Vec<lagtop::kafka::records::consumer_group::TopicMetadata> = &any::<&It>().topics;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::ConsumerGroupRegularExpressionValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::ConsumerGroupRegularExpressionValue>();
    let _: &Vec<lagtop::model::Name> = &any::<&It>().topics;
    let _: &i64 = &any::<&It>().version;
    let _: &i64 = &any::<&It>().timestamp;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::PartitionMetadata as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::PartitionMetadata>();
    let _: &i32 = &any::<&It>().partition;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().racks;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::TargetAssignmentMemberValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::TargetAssignmentMemberValue>();
    let _: &Vec<lagtop::kafka::records::consumer_group::TopicPartitions> = &any::<&It>().topic_partitions;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::TargetAssignmentMetadataValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::TargetAssignmentMetadataValue>();
    let _: &i32 = &any::<&It>().assignment_epoch;
    let _: &i64 = &any::<&It>().assignment_timestamp;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::TopicMetadata as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::TopicMetadata>();
    let _: &uuid::Uuid = &any::<&It>().topic_id;
    let _: &lagtop::model::Name = &any::<&It>().topic_name;
    let _: &i32 = &any::<&It>().num_partitions;
    let _: &Vec<lagtop::kafka::records::consumer_group::PartitionMetadata> = &any::<&It>().partition_metadata;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_group::TopicPartitions as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_group::TopicPartitions>();
    let _: &uuid::Uuid = &any::<&It>().topic_id;
    let _: &Vec<i32> = &any::<&It>().partitions;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_protocol::Assignment as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_protocol::Assignment>();
    let _: &Vec<lagtop::kafka::records::consumer_protocol::TopicPartitions> = &any::<&It>().assigned_partitions;
    let _: &Option<lagtop::kafka::records::Bytes> = &any::<&It>().user_data;
    let _: Result<lagtop::kafka::records::consumer_protocol::Assignment, lagtop::kafka::records::DecodeError> = It::decode(any::<&[u8]>());
    let _: Result<lagtop::model::TopicPartitions, usize> = It::partitions(any::<&[u8]>());
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_protocol::StickyUserData as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::records::consumer_protocol::StickyUserData>();
    let _: &Vec<lagtop::kafka::records::consumer_protocol::TopicPartitions> = &any::<&It>().owned_partitions;
    let _: &Option<i32> = &any::<&It>().generation;
    let _: Result<lagtop::kafka::records::consumer_protocol::StickyUserData, lagtop::kafka::records::DecodeError> = It::decode(any::<&[u8]>());
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_protocol::Subscription as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_protocol::Subscription>();
    let _: &Vec<lagtop::model::Name> = &any::<&It>().topics;
    let _: &Option<lagtop::kafka::records::Bytes> = &any::<&It>().user_data;
    let _: &Vec<lagtop::kafka::records::consumer_protocol::TopicPartitions> = &any::<&It>().owned_partitions;
    let _: &Option<i32> = &any::<&It>().generation_id;
    let _: &Option<lagtop::model::Name> = &any::<&It>().rack_id;
    let _: Result<lagtop::kafka::records::consumer_protocol::Subscription, lagtop::kafka::records::DecodeError> = It::decode(any::<&[u8]>());
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_protocol::TopicPartitions as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::consumer_protocol::TopicPartitions>();
    let _: &lagtop::model::Name = &any::<&It>().topic;
    let _: &Vec<i32> = &any::<&It>().partitions;
};

const _: fn() = || {
    use lagtop::kafka::records::consumer_protocol::cooperative_sticky_generation as It;
    let _: Result<Option<i32>, lagtop::kafka::records::DecodeError> = lagtop::kafka::records::consumer_protocol::cooperative_sticky_generation(any::<&[u8]>());
};

const _: fn() = || {
    use lagtop::kafka::records::offsets::OffsetCommitValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::offsets::OffsetCommitValue>();
    let _: &i64 = &any::<&It>().offset;
    let _: &Option<i32> = &any::<&It>().leader_epoch;
    let _: &lagtop::model::Name = &any::<&It>().metadata;
    let _: &i64 = &any::<&It>().commit_timestamp;
    let _: &Option<i64> = &any::<&It>().expire_timestamp;
    let _: &Option<uuid::Uuid> = &any::<&It>().topic_id;
    let _: Option<i64> = It::next_offset(any::<&lagtop::kafka::records::offsets::OffsetCommitValue>());
};

const _: fn() = || {
    use lagtop::kafka::records::partition_of as It;
    let _: Option<i32> = lagtop::kafka::records::partition_of(any::<&str>(), any::<i32>());
};

const _: fn() = || {
    use lagtop::kafka::records::peek_group as It;
    let _: Result<std::borrow::Cow<str>, lagtop::kafka::records::DecodeError> = lagtop::kafka::records::peek_group(any::<&[u8]>());
};

const _: fn() = || {
    use lagtop::kafka::records::share_group::ShareGroupCurrentMemberAssignmentValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::share_group::ShareGroupCurrentMemberAssignmentValue>();
    let _: &i32 = &any::<&It>().member_epoch;
    let _: &i32 = &any::<&It>().previous_member_epoch;
    let _: &i8 = &any::<&It>().state;
    let _: &Vec<lagtop::kafka::records::consumer_group::TopicPartitions> = &any::<&It>().assigned_partitions;
};

const _: fn() = || {
    use lagtop::kafka::records::share_group::ShareGroupMemberMetadataValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::share_group::ShareGroupMemberMetadataValue>();
    let _: &Option<lagtop::model::Name> = &any::<&It>().rack_id;
    let _: &lagtop::model::Name = &any::<&It>().client_id;
    let _: &lagtop::model::Name = &any::<&It>().client_host;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().subscribed_topic_names;
};

const _: fn() = || {
    use lagtop::kafka::records::share_group::ShareGroupMetadataValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::share_group::ShareGroupMetadataValue>();
    let _: &i32 = &any::<&It>().epoch;
    let _: &i64 = &any::<&It>().metadata_hash;
};

const _: fn() = || {
    use lagtop::kafka::records::share_group::ShareGroupStatePartitionMetadataValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::share_group::ShareGroupStatePartitionMetadataValue>();
    let _: &Vec<lagtop::kafka::records::share_group::TopicPartitionsInfo> = &any::<&It>().initializing_topics;
    let _: &Vec<lagtop::kafka::records::share_group::TopicPartitionsInfo> = &any::<&It>().initialized_topics;
    let _: &Vec<lagtop::kafka::records::share_group::TopicInfo> = &any::<&It>().deleting_topics;
};

const _: fn() = || {
    use lagtop::kafka::records::share_group::TopicInfo as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::share_group::TopicInfo>();
    let _: &uuid::Uuid = &any::<&It>().topic_id;
    let _: &lagtop::model::Name = &any::<&It>().topic_name;
};

const _: fn() = || {
    use lagtop::kafka::records::share_group::TopicPartitionsInfo as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::share_group::TopicPartitionsInfo>();
    let _: &uuid::Uuid = &any::<&It>().topic_id;
    let _: &lagtop::model::Name = &any::<&It>().topic_name;
    let _: &Vec<i32> = &any::<&It>().partitions;
};

const _: fn() = || {
    use lagtop::kafka::records::share_state::Key as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + std::hash::Hash + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::records::share_state::Key>();
    let _ = It::ShareSnapshot { 0: any::<lagtop::kafka::records::share_state::SharePartitionKey>() };
    let _ = It::ShareUpdate { 0: any::<lagtop::kafka::records::share_state::SharePartitionKey>() };
    let _ = It::Unknown { record_type: any::<i16>() };
    let _: Result<lagtop::kafka::records::share_state::Key, lagtop::kafka::records::DecodeError> = It::decode(any::<&[u8]>());
    let _: i16 = It::record_type(any::<&lagtop::kafka::records::share_state::Key>());
    let _: &str = It::record_name(any::<&lagtop::kafka::records::share_state::Key>());
    let _: Option<&lagtop::model::Name> = It::group_id(any::<&lagtop::kafka::records::share_state::Key>());
};

const _: fn() = || {
    use lagtop::kafka::records::share_state::SharePartitionKey as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + std::hash::Hash + PartialEq + Send + Sync>() {} traits::<lagtop::kafka::records::share_state::SharePartitionKey>();
    let _: &lagtop::model::Name = &any::<&It>().group;
    let _: &uuid::Uuid = &any::<&It>().topic_id;
    let _: &i32 = &any::<&It>().partition;
};

const _: fn() = || {
    use lagtop::kafka::records::share_state::ShareSnapshotValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::share_state::ShareSnapshotValue>();
    let _: &i32 = &any::<&It>().snapshot_epoch;
    let _: &i32 = &any::<&It>().state_epoch;
    let _: &i32 = &any::<&It>().leader_epoch;
    let _: &Option<i64> = &any::<&It>().start_offset;
    let _: &i64 = &any::<&It>().create_timestamp;
    let _: &i64 = &any::<&It>().write_timestamp;
    let _: &Vec<lagtop::kafka::records::share_state::StateBatch> = &any::<&It>().state_batches;
    let _: &Option<i32> = &any::<&It>().delivery_complete_count;
};

const _: fn() = || {
    use lagtop::kafka::records::share_state::ShareUpdateValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::share_state::ShareUpdateValue>();
    let _: &i32 = &any::<&It>().snapshot_epoch;
    let _: &i32 = &any::<&It>().leader_epoch;
    let _: &Option<i64> = &any::<&It>().start_offset;
    let _: &Vec<lagtop::kafka::records::share_state::StateBatch> = &any::<&It>().state_batches;
    let _: &Option<i32> = &any::<&It>().delivery_complete_count;
};

const _: fn() = || {
    use lagtop::kafka::records::share_state::StateBatch as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::share_state::StateBatch>();
    let _: &i64 = &any::<&It>().first_offset;
    let _: &i64 = &any::<&It>().last_offset;
    let _: &i8 = &any::<&It>().delivery_state;
    let _: &i16 = &any::<&It>().delivery_count;
    let _: bool = It::is_done(any::<&lagtop::kafka::records::share_state::StateBatch>());
};

const _: fn() = || {
    use lagtop::kafka::records::share_state::Value as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::share_state::Value>();
    let _ = It::ShareSnapshot { 0: any::<lagtop::kafka::records::share_state::ShareSnapshotValue>() };
    let _ = It::ShareUpdate { 0: any::<lagtop::kafka::records::share_state::ShareUpdateValue>() };
    let _ = It::Unknown { record_type: any::<i16>(), version: any::<i16>() };
    let _: Result<Option<lagtop::kafka::records::Decoded<lagtop::kafka::records::share_state::Value>>, lagtop::kafka::records::DecodeError> = It::decode(any::<&lagtop::kafka::records::share_state::Key>(), any::<Option<&[u8]>>());
};

const _: fn() = || {
    use lagtop::kafka::records::share_state::share_lag as It;
    let _: Option<i64> = lagtop::kafka::records::share_state::share_lag(any::<i64>(), any::<Option<i64>>(), any::<Option<i32>>());
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::AssignedTaskIds as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::AssignedTaskIds>();
    let _: &lagtop::model::Name = &any::<&It>().subtopology_id;
    let _: &Vec<i32> = &any::<&It>().partitions;
    let _: &Option<Vec<i32>> = &any::<&It>().assignment_epochs;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::CopartitionGroup as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::CopartitionGroup>();
    let _: &Vec<i16> = &any::<&It>().source_topics;
    let _: &Vec<i16> = &any::<&It>().source_topic_regex;
    let _: &Vec<i16> = &any::<&It>().repartition_source_topics;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::Endpoint as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::Endpoint>();
    let _: &lagtop::model::Name = &any::<&It>().host;
    let _: &u16 = &any::<&It>().port;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::KeyValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::KeyValue>();
    let _: &lagtop::model::Name = &any::<&It>().key;
    let _: &lagtop::model::Name = &any::<&It>().value;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::StreamsGroupCurrentMemberAssignmentValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::StreamsGroupCurrentMemberAssignmentValue>();
    let _: &i32 = &any::<&It>().member_epoch;
    let _: &i32 = &any::<&It>().previous_member_epoch;
    let _: &i8 = &any::<&It>().state;
    let _: &Vec<lagtop::kafka::records::streams_group::AssignedTaskIds> = &any::<&It>().active_tasks;
    let _: &Vec<lagtop::kafka::records::streams_group::AssignedTaskIds> = &any::<&It>().standby_tasks;
    let _: &Vec<lagtop::kafka::records::streams_group::AssignedTaskIds> = &any::<&It>().warmup_tasks;
    let _: &Vec<lagtop::kafka::records::streams_group::AssignedTaskIds> = &any::<&It>().active_tasks_pending_revocation;
    let _: &Vec<lagtop::kafka::records::streams_group::AssignedTaskIds> = &any::<&It>().standby_tasks_pending_revocation;
    let _: &Vec<lagtop::kafka::records::streams_group::AssignedTaskIds> = &any::<&It>().warmup_tasks_pending_revocation;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::StreamsGroupMemberMetadataValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::StreamsGroupMemberMetadataValue>();
    let _: &Option<lagtop::model::Name> = &any::<&It>().instance_id;
    let _: &Option<lagtop::model::Name> = &any::<&It>().rack_id;
    let _: &lagtop::model::Name = &any::<&It>().client_id;
    let _: &lagtop::model::Name = &any::<&It>().client_host;
    let _: &Option<i32> = &any::<&It>().rebalance_timeout_ms;
    let _: &i32 = &any::<&It>().topology_epoch;
    let _: &lagtop::model::Name = &any::<&It>().process_id;
    let _: &Option<lagtop::kafka::records::streams_group::Endpoint> = &any::<&It>().user_endpoint;
    let _: &Vec<lagtop::kafka::records::streams_group::KeyValue> = &any::<&It>().client_tags;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::StreamsGroupMetadataValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::StreamsGroupMetadataValue>();
    let _: &i32 = &any::<&It>().epoch;
    let _: &i64 = &any::<&It>().metadata_hash;
    let _: &Option<i32> = &any::<&It>().validated_topology_epoch;
    let _: &Option<Vec<lagtop::kafka::records::streams_group::KeyValue>> = &any::<&It>().last_assignment_configs;
    let _: &Option<i32> = &any::<&It>().stored_description_topology_epoch;
    let _: &Option<i32> = &any::<&It>().failed_description_topology_epoch;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::StreamsGroupTargetAssignmentMemberValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::StreamsGroupTargetAssignmentMemberValue>();
    let _: &Vec<lagtop::kafka::records::streams_group::TaskIds> = &any::<&It>().active_tasks;
    let _: &Vec<lagtop::kafka::records::streams_group::TaskIds> = &any::<&It>().standby_tasks;
    let _: &Vec<lagtop::kafka::records::streams_group::TaskIds> = &any::<&It>().warmup_tasks;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::StreamsGroupTopologyValue as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::StreamsGroupTopologyValue>();
    let _: &i32 = &any::<&It>().epoch;
    let _: &Vec<lagtop::kafka::records::streams_group::Subtopology> = &any::<&It>().subtopologies;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::Subtopology as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::Subtopology>();
    let _: &lagtop::model::Name = &any::<&It>().subtopology_id;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().source_topics;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().source_topic_regex;
    let _: &Vec<lagtop::kafka::records::streams_group::TopologyTopic> = &any::<&It>().state_changelog_topics;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().repartition_sink_topics;
    let _: &Vec<lagtop::kafka::records::streams_group::TopologyTopic> = &any::<&It>().repartition_source_topics;
    let _: &Vec<lagtop::kafka::records::streams_group::CopartitionGroup> = &any::<&It>().copartition_groups;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::TaskIds as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::TaskIds>();
    let _: &lagtop::model::Name = &any::<&It>().subtopology_id;
    let _: &Vec<i32> = &any::<&It>().partitions;
};

const _: fn() = || {
    use lagtop::kafka::records::streams_group::TopologyTopic as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::kafka::records::streams_group::TopologyTopic>();
    let _: &lagtop::model::Name = &any::<&It>().name;
    let _: &i32 = &any::<&It>().partitions;
    let _: &i16 = &any::<&It>().replication_factor;
    let _: &Vec<lagtop::kafka::records::streams_group::KeyValue> = &any::<&It>().topic_configs;
};

const _: fn() = || {
    use lagtop::kafka::server_address as It;
    let _: String = lagtop::kafka::server_address(any::<&str>());
};

const _: fn() = || {
    use lagtop::metadata::Brokers as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::Brokers>();
    let _: lagtop::metadata::Brokers = It::new();
    let _: () = It::observe(any::<&mut lagtop::metadata::Brokers>(), any::<std::vec::IntoIter<(i32, Option<lagtop::model::Name>,)>>());
    let _: () = It::unregister(any::<&mut lagtop::metadata::Brokers>(), any::<i32>());
    let _: () = It::restart(any::<&mut lagtop::metadata::Brokers>(), any::<i32>(), any::<Option<lagtop::model::Name>>());
    let _: () = It::remove(any::<&mut lagtop::metadata::Brokers>(), any::<i32>());
    let _: () = It::infer(any::<&mut lagtop::metadata::Brokers>(), any::<i32>(), any::<Option<lagtop::model::Name>>());
    let _: _ = It::racks(any::<&lagtop::metadata::Brokers>());
    let _: bool = It::is_empty(any::<&lagtop::metadata::Brokers>());
    let _: Option<&lagtop::metadata::brokers::Broker> = It::get(any::<&lagtop::metadata::Brokers>(), any::<i32>());
    let _: _ = It::iter(any::<&lagtop::metadata::Brokers>());
    let _: lagtop::metadata::brokers::Rack = It::rack(any::<&lagtop::metadata::Brokers>(), any::<i32>());
    let _: lagtop::metadata::TopicInput = It::input(any::<&lagtop::metadata::Brokers>(), any::<&lagtop::model::Name>(), any::<&lagtop::metadata::changes::TopicState>());
    let _: lagtop::metadata::brokers::Certainty = It::certainty(any::<&lagtop::metadata::Brokers>(), any::<&lagtop::metadata::changes::TopicState>());
};

const _: fn() = || {
    use lagtop::metadata::TopicHashes as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::metadata::TopicHashes>();
    let _: lagtop::metadata::TopicHashes = It::new();
    let _: i64 = It::put(any::<&mut lagtop::metadata::TopicHashes>(), any::<lagtop::metadata::TopicInput>());
    let _: () = It::remove(any::<&mut lagtop::metadata::TopicHashes>(), any::<&lagtop::model::Name>());
    let _: () = It::retain(any::<&mut lagtop::metadata::TopicHashes>(), any::<fn(&lagtop::model::Name) -> bool>());
    let _: Option<i64> = It::get(any::<&lagtop::metadata::TopicHashes>(), any::<&lagtop::model::Name>());
    let _: Option<&lagtop::metadata::TopicInput> = It::input(any::<&lagtop::metadata::TopicHashes>(), any::<&lagtop::model::Name>());
    let _: i64 = It::group_hash(any::<&lagtop::metadata::TopicHashes>(), any::<std::vec::IntoIter<&lagtop::model::Name>>());
    let _: u64 = It::computed(any::<&lagtop::metadata::TopicHashes>());
    let _: usize = It::heap_size(any::<&lagtop::metadata::TopicHashes>());
};

const _: fn() = || {
    use lagtop::metadata::TopicInput as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::TopicInput>();
    let _: uuid::Uuid = It::id(any::<&lagtop::metadata::TopicInput>());
    let _: &lagtop::model::Name = It::name(any::<&lagtop::metadata::TopicInput>());
    let _: usize = It::partition_count(any::<&lagtop::metadata::TopicInput>());
    let _: &[lagtop::model::Name] = It::racks(any::<&lagtop::metadata::TopicInput>());
    let _: _ = It::partitions(any::<&lagtop::metadata::TopicInput>());
    let _: _ = It::racks_of(any::<&lagtop::metadata::TopicInput>(), any::<usize>());
    let _: usize = It::heap_size(any::<&lagtop::metadata::TopicInput>());
};

const _: fn() = || {
    use lagtop::metadata::brokers::Broker as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::brokers::Broker>();
    let _: &Option<lagtop::model::Name> = &any::<&It>().rack;
    let _: &lagtop::metadata::brokers::BrokerState = &any::<&It>().standing;
    let _ = It { rack: any(), standing: any() };
};

const _: fn() = || {
    use lagtop::metadata::brokers::BrokerState as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::brokers::BrokerState>();
    let _ = It::Up {  };
    let _ = It::LastSeen {  };
    let _ = It::Unregistered {  };
    let _ = It::Inferred {  };
    match any::<It>() { It::Up { .. } | It::LastSeen { .. } | It::Unregistered { .. } | It::Inferred { .. } => {} }
};

const _: fn() = || {
    use lagtop::metadata::brokers::Certainty as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::brokers::Certainty>();
    let _: &std::collections::BTreeSet<i32> = &any::<&It>().last_seen;
    let _: &std::collections::BTreeSet<i32> = &any::<&It>().unknown;
    let _ = It { last_seen: any(), unknown: any() };
};

const _: fn() = || {
    use lagtop::metadata::brokers::Rack as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::brokers::Rack>();
    let _ = It::Known { 0: any::<Option<&lagtop::model::Name>>() };
    let _ = It::Unknown {  };
    match any::<It>() { It::Known { .. } | It::Unknown { .. } => {} }
};

const _: fn() = || {
    use lagtop::metadata::changes::BrokerChange as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::changes::BrokerChange>();
    let _ = It::Appeared { rack: any::<Option<lagtop::model::Name>>() };
    let _ = It::Stopped { rack: any::<Option<lagtop::model::Name>>() };
    let _ = It::Started { rack: any::<Option<lagtop::model::Name>>() };
    let _ = It::Rack { from: any::<Option<lagtop::model::Name>>(), to: any::<Option<lagtop::model::Name>>() };
    let _ = It::Unregistered { rack: any::<Option<lagtop::model::Name>>() };
    let _ = It::Registered { rack: any::<Option<lagtop::model::Name>>() };
    match any::<It>() { It::Appeared { .. } | It::Stopped { .. } | It::Started { .. } | It::Rack { .. } | It::Unregistered { .. } | It::Registered { .. } => {} }
    let _: lagtop::metadata::changes::Effect = It::effect(any::<&lagtop::metadata::changes::BrokerChange>());
};

const _: fn() = || {
    use lagtop::metadata::changes::Change as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::changes::Change>();
    let _ = It::Topic { topic: any::<lagtop::model::Name>(), change: any::<lagtop::metadata::changes::TopicChange>() };
    let _ = It::Broker { id: any::<i32>(), change: any::<lagtop::metadata::changes::BrokerChange>() };
    match any::<It>() { It::Topic { .. } | It::Broker { .. } => {} }
    let _: lagtop::metadata::changes::Effect = It::effect(any::<&lagtop::metadata::changes::Change>());
    let _: lagtop::model::Name = It::subject(any::<&lagtop::metadata::changes::Change>());
};

const _: fn() = || {
    use lagtop::metadata::changes::Effect as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::changes::Effect>();
    let _ = It::ChangesHash {  };
    let _ = It::KeepsHash {  };
    let _ = It::Unconfirmed {  };
    let _ = It::ByTopic {  };
    match any::<It>() { It::ChangesHash { .. } | It::KeepsHash { .. } | It::Unconfirmed { .. } | It::ByTopic { .. } => {} }
    let _: &str = It::word(any::<lagtop::metadata::changes::Effect>());
};

const _: fn() = || {
    use lagtop::metadata::changes::LeaderDiff as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::changes::LeaderDiff>();
    let _: &i32 = &any::<&It>().partition;
    let _: &Option<i32> = &any::<&It>().from;
    let _: &Option<i32> = &any::<&It>().to;
    let _ = It { partition: any(), from: any(), to: any() };
};

const _: fn() = || {
    use lagtop::metadata::changes::Observation as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::changes::Observation>();
    let _: &std::collections::BTreeMap<lagtop::model::Name, Option<std::sync::Arc<lagtop::metadata::changes::TopicState>>> = &any::<&It>().topics;
    let _: &lagtop::metadata::Brokers = &any::<&It>().brokers;
    let _ = It { topics: any(), brokers: any() };
    let _: Option<i64> = It::group_hash(any::<&lagtop::metadata::changes::Observation>(), any::<&std::collections::BTreeSet<lagtop::model::Name>>());
};

const _: fn() = || {
    use lagtop::metadata::changes::PartitionState as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::changes::PartitionState>();
    let _: &Option<i32> = &any::<&It>().leader;
    let _: &Vec<i32> = &any::<&It>().replicas;
    let _: &Vec<i32> = &any::<&It>().isr;
    let _ = It { leader: any(), replicas: any(), isr: any() };
};

const _: fn() = || {
    use lagtop::metadata::changes::RackCause as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + Ord + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::changes::RackCause>();
    let _ = It::Reassigned {  };
    let _ = It::BrokerRack { broker: any::<i32>() };
    let _ = It::Unregistered { broker: any::<i32>() };
    let _ = It::Registered { broker: any::<i32>() };
    match any::<It>() { It::Reassigned { .. } | It::BrokerRack { .. } | It::Unregistered { .. } | It::Registered { .. } => {} }
};

const _: fn() = || {
    use lagtop::metadata::changes::RackDiff as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::changes::RackDiff>();
    let _: &i32 = &any::<&It>().partition;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().from;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().to;
    let _: &bool = &any::<&It>().unconfirmed;
    let _ = It { partition: any(), from: any(), to: any(), unconfirmed: any() };
};

const _: fn() = || {
    use lagtop::metadata::changes::TopicChange as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::changes::TopicChange>();
    let _ = It::Created { id: any::<uuid::Uuid>(), partitions: any::<usize>() };
    let _ = It::Deleted { id: any::<uuid::Uuid>() };
    let _ = It::Recreated { from: any::<uuid::Uuid>(), to: any::<uuid::Uuid>() };
    let _ = It::Partitions { from: any::<usize>(), to: any::<usize>() };
    let _ = It::Racks { causes: any::<std::collections::BTreeSet<lagtop::metadata::changes::RackCause>>(), partitions: any::<Vec<lagtop::metadata::changes::RackDiff>>() };
    let _ = It::MovedWithinRacks { partitions: any::<Vec<i32>>() };
    let _ = It::ReplicaOrder { partitions: any::<Vec<i32>>() };
    let _ = It::Leader { partitions: any::<Vec<lagtop::metadata::changes::LeaderDiff>>() };
    let _ = It::InSync { partitions: any::<Vec<i32>>() };
    match any::<It>() { It::Created { .. } | It::Deleted { .. } | It::Recreated { .. } | It::Partitions { .. } | It::Racks { .. } | It::MovedWithinRacks { .. } | It::ReplicaOrder { .. } | It::Leader { .. } | It::InSync { .. } => {} }
    let _: bool = It::changes_count(any::<&lagtop::metadata::changes::TopicChange>());
    let _: lagtop::metadata::changes::Effect = It::effect(any::<&lagtop::metadata::changes::TopicChange>());
};

const _: fn() = || {
    use lagtop::metadata::changes::TopicState as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::changes::TopicState>();
    let _: &uuid::Uuid = &any::<&It>().id;
    let _: &Vec<lagtop::metadata::changes::PartitionState> = &any::<&It>().partitions;
    let _ = It { id: any(), partitions: any() };
};

const _: fn() = || {
    use lagtop::metadata::changes::changes as It;
    let _: Vec<lagtop::metadata::changes::Change> = lagtop::metadata::changes::changes(any::<&lagtop::metadata::changes::Observation>(), any::<&lagtop::metadata::changes::Observation>());
};

const _: fn() = || {
    use lagtop::metadata::cost::Cost as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::cost::Cost>();
    let _: &usize = &any::<&It>().holds;
    let _: &usize = &any::<&It>().writes;
    let _: &usize = &any::<&It>().partitions;
    let _ = It { holds: any(), writes: any(), partitions: any() };
};

const _: fn() = || {
    use lagtop::metadata::cost::WAYS as It;
    let _: &[&str; _] = &lagtop::metadata::cost::WAYS;
};

const _: fn() = || {
    use lagtop::metadata::cost::costs as It;
    let _: [lagtop::metadata::cost::Cost; _] = lagtop::metadata::cost::costs(any::<&[Vec<&lagtop::metadata::TopicInput>]>());
};

const _: fn() = || {
    use lagtop::metadata::edit::Count as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::edit::Count>();
    let _ = It::More { 0: any::<usize>() };
    let _ = It::To { 0: any::<usize>() };
    match any::<It>() { It::More { .. } | It::To { .. } => {} }
};

const _: fn() = || {
    use lagtop::metadata::edit::Edit as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + std::str::FromStr + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::edit::Edit>();
    let _ = It::Partitions { topic: any::<lagtop::model::Name>(), count: any::<lagtop::metadata::edit::Count>() };
    let _ = It::Move { what: any::<lagtop::metadata::edit::Replicas>(), from: any::<i32>(), to: any::<i32>() };
    let _ = It::Replicas { topic: any::<lagtop::model::Name>(), partition: any::<i32>(), replicas: any::<Vec<i32>>() };
    let _ = It::Leader { topic: any::<lagtop::model::Name>(), partition: any::<i32>(), to: any::<i32>() };
    let _ = It::Rack { broker: any::<i32>(), rack: any::<Option<lagtop::model::Name>>() };
    let _ = It::Unregister { broker: any::<i32>() };
    let _ = It::Create { topic: any::<lagtop::model::Name>(), partitions: any::<usize>() };
    let _ = It::Delete { topic: any::<lagtop::model::Name>() };
    match any::<It>() { It::Partitions { .. } | It::Move { .. } | It::Replicas { .. } | It::Leader { .. } | It::Rack { .. } | It::Unregister { .. } | It::Create { .. } | It::Delete { .. } => {} }
};

const _: fn() = || {
    use lagtop::metadata::edit::FORMS as It;
    let _: &[(&str, &str,); _] = &lagtop::metadata::edit::FORMS;
};

const _: fn() = || {
    use lagtop::metadata::edit::Replicas as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::edit::Replicas>();
    let _ = It::Of { 0: any::<lagtop::model::Name>() };
    let _ = It::All {  };
    match any::<It>() { It::Of { .. } | It::All { .. } => {} }
};

const _: fn() = || {
    use lagtop::metadata::edit::edits as It;
    let _: Result<Vec<lagtop::metadata::edit::Edit>, String> = lagtop::metadata::edit::edits(any::<&str>());
};

const _: fn() = || {
    use lagtop::metadata::group_hash as It;
    let _: i64 = lagtop::metadata::group_hash(any::<std::vec::IntoIter<(&lagtop::model::Name, i64,)>>());
};

const _: fn() = || {
    use lagtop::metadata::has_hash as It;
    let _: Option<bool> = lagtop::metadata::has_hash(any::<&lagtop::model::GroupKind>());
};

const _: fn() = || {
    use lagtop::metadata::topic_hash as It;
    let _: i64 = lagtop::metadata::topic_hash(any::<&lagtop::metadata::TopicInput>());
};

const _: fn() = || {
    use lagtop::metadata::what_if::EditError as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + std::error::Error + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::what_if::EditError>();
    let _ = It::NoSuchTopic { 0: any::<lagtop::model::Name>() };
    let _ = It::Exists { 0: any::<lagtop::model::Name>() };
    let _ = It::NoSuchPartition { topic: any::<lagtop::model::Name>(), count: any::<usize>() };
    let _ = It::Fewer { topic: any::<lagtop::model::Name>(), count: any::<usize>() };
    let _ = It::NoSuchBroker { broker: any::<i32>(), known: any::<Vec<i32>>() };
    let _ = It::NoReplica { broker: any::<i32>(), what: any::<lagtop::model::Name>() };
    let _ = It::HasReplica { broker: any::<i32>(), topic: any::<lagtop::model::Name>(), partition: any::<usize>() };
    match any::<It>() { It::NoSuchTopic { .. } | It::Exists { .. } | It::NoSuchPartition { .. } | It::Fewer { .. } | It::NoSuchBroker { .. } | It::NoReplica { .. } | It::HasReplica { .. } => {} }
};

const _: fn() = || {
    use lagtop::metadata::what_if::Foreseen as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::what_if::Foreseen>();
    let _: &lagtop::metadata::what_if::Reader = &any::<&It>().reader;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().topics;
    let _: &lagtop::metadata::what_if::Impact = &any::<&It>().impact;
    let _: &(Option<i64>, Option<i64>,) = &any::<&It>().hash;
    let _ = It { reader: any(), topics: any(), impact: any(), hash: any() };
};

const _: fn() = || {
    use lagtop::metadata::what_if::Foresight as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::what_if::Foresight>();
    let _: &Vec<lagtop::metadata::changes::Change> = &any::<&It>().changes;
    let _: &Vec<lagtop::metadata::what_if::Foreseen> = &any::<&It>().groups;
    let _: &usize = &any::<&It>().others;
    let _: &usize = &any::<&It>().by_regex;
    let _ = It { changes: any(), groups: any(), others: any(), by_regex: any() };
    let _: String = It::summary(any::<&lagtop::metadata::what_if::Foresight>());
};

const _: fn() = || {
    use lagtop::metadata::what_if::Impact as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::what_if::Impact>();
    let _ = It::NewEpoch {  };
    let _ = It::Rejoins {  };
    let _ = It::Later {  };
    let _ = It::Unsure { 0: any::<&str>() };
    let _ = It::None { 0: any::<String>() };
    match any::<It>() { It::NewEpoch { .. } | It::Rejoins { .. } | It::Later { .. } | It::Unsure { .. } | It::None { .. } => {} }
    let _: bool = It::is_certain(any::<&lagtop::metadata::what_if::Impact>());
    let _: &str = It::why(any::<&lagtop::metadata::what_if::Impact>());
    let _: &str = It::name(any::<&lagtop::metadata::what_if::Impact>());
};

const _: fn() = || {
    use lagtop::metadata::what_if::Reader as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::metadata::what_if::Reader>();
    let _: &lagtop::model::Name = &any::<&It>().group;
    let _: &lagtop::model::GroupKind = &any::<&It>().kind;
    let _: &Option<usize> = &any::<&It>().members;
    let _: &Option<u128> = &any::<&It>().lag;
    let _: &std::collections::BTreeSet<lagtop::model::Name> = &any::<&It>().topics;
    let _: &bool = &any::<&It>().assumed;
    let _: &std::collections::BTreeSet<lagtop::model::Name> = &any::<&It>().patterns;
    let _: &bool = &any::<&It>().has_racks;
    let _ = It { group: any(), kind: any(), members: any(), lag: any(), topics: any(), assumed: any(), patterns: any(), has_racks: any() };
};

const _: fn() = || {
    use lagtop::metadata::what_if::foresee as It;
    let _: Result<lagtop::metadata::what_if::Foresight, lagtop::metadata::what_if::EditError> = lagtop::metadata::what_if::foresee(any::<&lagtop::metadata::changes::Observation>(), any::<std::vec::IntoIter<lagtop::metadata::what_if::Reader>>(), any::<&[lagtop::metadata::edit::Edit]>());
};

const _: fn() = || {
    use lagtop::model::Age as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + Ord + PartialEq + Send + Sync>() {} traits::<lagtop::model::Age>();
    let _: &std::time::Duration = &any::<&It>().age;
    let _: &bool = &any::<&It>().clock_skew;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::At as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + std::hash::Hash + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::At>();
    let _: &i64 = &any::<&It>().0;
    let _ = It { ..Default::default() };
    let _: std::time::Duration = It::since(any::<lagtop::model::At>(), any::<lagtop::model::At>());
    let _: lagtop::model::At = It::plus(any::<lagtop::model::At>(), any::<std::time::Duration>());
    let _: lagtop::model::At = It::minus(any::<lagtop::model::At>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::model::Broker as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Broker>();
    let _: &lagtop::model::Name = &any::<&It>().host;
    let _: &u16 = &any::<&It>().port;
    let _: &Option<lagtop::model::Name> = &any::<&It>().rack;
    let _: &bool = &any::<&It>().rack_pending;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Cluster as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Cluster>();
    let _: &lagtop::model::At = &any::<&It>().observed_at;
    let _: &Option<lagtop::model::Name> = &any::<&It>().id;
    let _: &Option<i32> = &any::<&It>().controller;
    let _: &std::collections::BTreeMap<i32, lagtop::model::Broker> = &any::<&It>().brokers;
    let _: &lagtop::model::GroupDefaults = &any::<&It>().group_defaults;
    let _: &bool = &any::<&It>().hides_topics;
    let _: &Vec<lagtop::model::FetchQuota> = &any::<&It>().fetch_quotas;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Column as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Column>();
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &Option<lagtop::model::At> = &any::<&It>().asked;
    let _: &Vec<Option<i64>> = &any::<&It>().values;
    let _: &std::collections::BTreeMap<i32, lagtop::model::At> = &any::<&It>().older;
    let _ = It { ..Default::default() };
    let _: bool = It::answers(any::<&lagtop::model::Column>(), any::<lagtop::model::At>());
    let _: Option<(i64, lagtop::model::At,)> = It::get(any::<&lagtop::model::Column>(), any::<i32>());
};

const _: fn() = || {
    use lagtop::model::Commit as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Commit>();
    let _: &i64 = &any::<&It>().offset;
    let _: &Option<i32> = &any::<&It>().leader_epoch;
    let _: &Option<lagtop::model::Wall> = &any::<&It>().committed_at;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Commits as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Commits>();
    let _: &std::collections::BTreeMap<lagtop::model::Name, std::collections::BTreeMap<i32, lagtop::model::Commit>> = &any::<&It>().topics;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Departure as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Departure>();
    let _: &lagtop::model::EventMember = &any::<&It>().member;
    let _: &Option<lagtop::model::Wall> = &any::<&It>().last_commit;
    let _: &Option<bool> = &any::<&It>().lag_waiting;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Description as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Description>();
    let _: &lagtop::model::Evidence = &any::<&It>().evidence;
    let _: &lagtop::model::GroupState = &any::<&It>().state;
    let _: &Option<lagtop::model::Name> = &any::<&It>().assignor;
    let _: &Option<i32> = &any::<&It>().coordinator;
    let _: &Option<i32> = &any::<&It>().epoch;
    let _: &Option<i32> = &any::<&It>().assignment_epoch;
    let _: &Option<i64> = &any::<&It>().stored_hash;
    let _: &Option<i32> = &any::<&It>().topology_epoch;
    let _: &Option<Vec<lagtop::model::Name>> = &any::<&It>().topology_topics;
    let _: &Option<lagtop::model::LogGap> = &any::<&It>().log_gap;
    let _: &bool = &any::<&It>().simple;
    let _: &Vec<lagtop::model::Member> = &any::<&It>().members;
    let _ = It { ..Default::default() };
    let _: _ = It::subscriptions(any::<&lagtop::model::Description>());
    let _: bool = It::follows_log(any::<&lagtop::model::Description>());
};

const _: fn() = || {
    use lagtop::model::Event as It;
    fn traits<T: Clone + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Event>();
    let _: &lagtop::model::Name = &any::<&It>().group;
    let _: &lagtop::model::Wall = &any::<&It>().wall;
    let _: &(i32, i64,) = &any::<&It>().log;
    let _: &lagtop::model::What = &any::<&It>().what;
};

const _: fn() = || {
    use lagtop::model::EventMember as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::EventMember>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &Option<lagtop::model::Name> = &any::<&It>().instance_id;
    let _: &lagtop::model::Name = &any::<&It>().client_id;
    let _: &lagtop::model::Name = &any::<&It>().host;
    let _: &Option<lagtop::model::Name> = &any::<&It>().rack;
    let _: &Option<lagtop::model::TopicSet> = &any::<&It>().subscription;
    let _: &Option<lagtop::model::Name> = &any::<&It>().regex;
    let _: &Option<lagtop::model::Name> = &any::<&It>().assignor;
    let _: &Option<i32> = &any::<&It>().rebalance_timeout_ms;
    let _: &Option<i32> = &any::<&It>().session_timeout_ms;
    let _: &Option<lagtop::model::TopicPartitions> = &any::<&It>().held;
    let _: &Option<usize> = &any::<&It>().undecodable;
    let _: &lagtop::model::PartitionsById = &any::<&It>().unnamed;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Evidence as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Evidence>();
    let _ = It::Admin {  };
    let _ = It::Log {  };
};

const _: fn() = || {
    use lagtop::model::FetchQuota as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::FetchQuota>();
    let _: &Option<lagtop::model::Name> = &any::<&It>().client_id;
    let _: &u64 = &any::<&It>().bytes_per_second;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Generation as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Generation>();
    let _: &i32 = &any::<&It>().generation;
    let _: &lagtop::model::Name = &any::<&It>().protocol_type;
    let _: &Option<lagtop::model::Name> = &any::<&It>().protocol;
    let _: &Option<lagtop::model::Wall> = &any::<&It>().joined_at;
    let _: &Vec<lagtop::model::EventMember> = &any::<&It>().members;
    let _: &Vec<lagtop::model::Departure> = &any::<&It>().gone;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Group as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Group>();
    let _: &lagtop::model::GroupKind = &any::<&It>().kind;
    let _: &Option<lagtop::model::GroupState> = &any::<&It>().listed_state;
    let _: &Option<lagtop::model::Description> = &any::<&It>().description;
    let _: &Option<lagtop::model::At> = &any::<&It>().described_at;
    let _: &Option<lagtop::model::At> = &any::<&It>().description_asked_at;
    let _: &Option<lagtop::model::Commits> = &any::<&It>().commits;
    let _: &Option<lagtop::model::At> = &any::<&It>().commits_at;
    let _: &Option<u32> = &any::<&It>().commits_took_ms;
    let _: &Option<lagtop::model::ShareOffsets> = &any::<&It>().share;
    let _: &Option<lagtop::model::Probes> = &any::<&It>().probes;
    let _: &Option<std::collections::BTreeMap<lagtop::model::Name, std::collections::BTreeMap<i32, lagtop::model::NoRecords>>> = &any::<&It>().no_records;
    let _: &Option<std::collections::BTreeMap<lagtop::model::Name, lagtop::model::Name>> = &any::<&It>().configs;
    let _ = It { ..Default::default() };
    let _: Option<i32> = It::session_timeout_ms(any::<&lagtop::model::Group>());
    let _: _ = It::topics(any::<&lagtop::model::Group>());
};

const _: fn() = || {
    use lagtop::model::GroupDefaults as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::GroupDefaults>();
    let _: &Option<i32> = &any::<&It>().consumer_session_timeout_ms;
    let _: &Option<i32> = &any::<&It>().share_session_timeout_ms;
    let _: &Option<i32> = &any::<&It>().streams_session_timeout_ms;
    let _: &Option<i32> = &any::<&It>().classic_least_session_timeout_ms;
    let _ = It { ..Default::default() };
    let _: Option<i32> = It::session_timeout_ms(any::<&lagtop::model::GroupDefaults>(), any::<&lagtop::model::GroupKind>());
    let _: Option<i32> = It::least_session_timeout_ms(any::<&lagtop::model::GroupDefaults>(), any::<&lagtop::model::GroupKind>());
};

const _: fn() = || {
    use lagtop::model::GroupKind as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + std::fmt::Display + Eq + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::GroupKind>();
    let _ = It::Unknown {  };
    let _ = It::Classic {  };
    let _ = It::Consumer {  };
    let _ = It::Share {  };
    let _ = It::Streams {  };
    let _ = It::ShareOrStreams {  };
    let _ = It::Other { 0: any::<lagtop::model::Name>() };
    let _: bool = It::is_consumer(any::<&lagtop::model::GroupKind>());
    let _: bool = It::reads_partitions(any::<&lagtop::model::GroupKind>());
};

const _: fn() = || {
    use lagtop::model::GroupPast as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::GroupPast>();
    let _: &std::collections::BTreeMap<lagtop::model::Name, std::collections::BTreeMap<i32, Vec<lagtop::model::PastCommit>>> = &any::<&It>().commits;
    let _: &std::collections::BTreeMap<lagtop::model::Name, std::collections::BTreeMap<i32, lagtop::model::At>> = &any::<&It>().held;
    let _: &Option<lagtop::model::At> = &any::<&It>().empty;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::GroupState as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + std::fmt::Display + Eq + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::GroupState>();
    let _ = It::Unknown {  };
    let _ = It::Empty {  };
    let _ = It::Stable {  };
    let _ = It::PreparingRebalance {  };
    let _ = It::CompletingRebalance {  };
    let _ = It::Assigning {  };
    let _ = It::Reconciling {  };
    let _ = It::NotReady {  };
    let _ = It::Dead {  };
    let _: bool = It::is_assigning(any::<lagtop::model::GroupState>());
    let _: bool = It::is_between_generations(any::<lagtop::model::GroupState>());
    let _: &str = It::name(any::<lagtop::model::GroupState>());
    let _: lagtop::model::GroupState = It::named(any::<&str>());
};

const _: fn() = || {
    use lagtop::model::Listing as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Listing>();
    let _: &lagtop::model::At = &any::<&It>().observed_at;
    let _: &usize = &any::<&It>().total;
    let _: &bool = &any::<&It>().complete;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::LogGap as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::LogGap>();
    let _ = It::CatchingUp {  };
    let _ = It::Held {  };
    let _ = It::Failed {  };
};

const _: fn() = || {
    use lagtop::model::LogProgress as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::LogProgress>();
    let _: &lagtop::model::At = &any::<&It>().observed_at;
    let _: &Option<(lagtop::model::At, lagtop::model::At,)> = &any::<&It>().states;
    let _: &Option<lagtop::model::At> = &any::<&It>().shares_at;
    let _: &usize = &any::<&It>().partitions;
    let _: &usize = &any::<&It>().caught_up;
    let _: &Vec<i32> = &any::<&It>().held;
    let _: &bool = &any::<&It>().whole;
    let _: &u64 = &any::<&It>().skipped;
    let _: &Option<u64> = &any::<&It>().history_ms;
    let _: &u64 = &any::<&It>().to_read;
    let _: &u64 = &any::<&It>().left;
    let _: &std::collections::BTreeMap<i32, i64> = &any::<&It>().next;
    let _: &u64 = &any::<&It>().read;
    let _: &u64 = &any::<&It>().dropped;
    let _: &u64 = &any::<&It>().unknown;
    let _: &u64 = &any::<&It>().damaged;
    let _: &u64 = &any::<&It>().decoding_ms;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Member as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Member>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &Option<lagtop::model::Name> = &any::<&It>().instance_id;
    let _: &lagtop::model::Name = &any::<&It>().client_id;
    let _: &lagtop::model::Name = &any::<&It>().host;
    let _: &Option<lagtop::model::Name> = &any::<&It>().rack;
    let _: &Option<lagtop::model::TopicSet> = &any::<&It>().subscription;
    let _: &Option<i32> = &any::<&It>().joined_from;
    let _: &Option<lagtop::model::TopicPartitions> = &any::<&It>().assignment;
    let _: &Option<usize> = &any::<&It>().undecodable;
    let _: &Option<lagtop::model::TopicPartitions> = &any::<&It>().target;
    let _: &Option<Box<lagtop::model::MemberLog>> = &any::<&It>().log;
    let _: &usize = &any::<&It>().elsewhere;
    let _: &Option<Box<lagtop::model::Unnamed>> = &any::<&It>().unnamed;
    let _ = It { ..Default::default() };
    let _: usize = It::others(any::<&lagtop::model::Member>());
};

const _: fn() = || {
    use lagtop::model::MemberEpoch as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + std::fmt::Display + Eq + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::MemberEpoch>();
    let _: &i32 = &any::<&It>().0;
    let _ = It { ..Default::default() };
    let _: lagtop::model::MemberEpoch = It::AWAY;
};

const _: fn() = || {
    use lagtop::model::MemberLog as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::MemberLog>();
    let _: &Option<lagtop::model::MemberEpoch> = &any::<&It>().epoch;
    let _: &lagtop::model::TopicPartitions = &any::<&It>().pending_revocation;
    let _: &bool = &any::<&It>().waits;
    let _: &Option<lagtop::model::Name> = &any::<&It>().regex;
    let _: &Option<lagtop::model::Name> = &any::<&It>().assignor;
    let _: &Option<i32> = &any::<&It>().rebalance_timeout_ms;
    let _: &Option<i32> = &any::<&It>().session_timeout_ms;
    let _: &bool = &any::<&It>().classic_protocol;
    let _: &Option<lagtop::model::Tasks> = &any::<&It>().tasks;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Missing as It;
    fn traits<T: Clone + std::fmt::Debug + serde::Deserialize<'static> + Eq + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Missing>();
    let _ = It::Connection {  };
    let _ = It::Collector {  };
    let _ = It::Metadata {  };
    let _ = It::Racks {  };
    let _ = It::Groups {  };
    let _ = It::SelectedGroup {  };
    let _ = It::SomeGroups {  };
    let _ = It::OtherGroups {  };
    let _ = It::Members {  };
    let _ = It::Commits {  };
    let _ = It::SomeCommits {  };
    let _ = It::TopicNames {  };
    let _ = It::TopicIds {  };
    let _ = It::Topic {  };
    let _ = It::TopicConfigs {  };
    let _ = It::GroupConfigs {  };
    let _ = It::BrokerConfigs {  };
    let _ = It::LogStarts {  };
    let _ = It::StableOffsets {  };
    let _ = It::LogEnds {  };
    let _ = It::TimelyAnswers {  };
    let _ = It::Record {  };
    let _ = It::CoordinatorLog {  };
    let _ = It::GroupsOfPartitions {  };
    let _ = It::ShareOffsets {  };
    let _ = It::ShareOffsetsOfPartitions {  };
    let _ = It::Other { 0: any::<String>() };
    let _: &str = It::text(any::<&lagtop::model::Missing>());
};

const _: fn() = || {
    use lagtop::model::Name as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + std::fmt::Display + Eq + std::hash::Hash + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Name>();
    let _: lagtop::model::Name = It::new(any::<String>());
    let _: lagtop::model::Name = It::from_bytes(any::<&[u8]>());
    let _: &str = It::raw(any::<&lagtop::model::Name>());
    let _: std::borrow::Cow<str> = It::safe(any::<&lagtop::model::Name>());
    let _: bool = It::is_empty(any::<&lagtop::model::Name>());
    let _: _ = It::cmp_utf16(any::<&lagtop::model::Name>(), any::<&lagtop::model::Name>());
};

const _: fn() = || {
    use lagtop::model::NoPast as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + std::fmt::Display + Eq + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::NoPast>();
    let _ = It::Untimed {  };
    let _ = It::Future {  };
    let _ = It::Disordered {  };
    let _ = It::Older {  };
    let _ = It::Remote {  };
    let _ = It::Other {  };
    let _: &str = It::name(any::<lagtop::model::NoPast>());
};

const _: fn() = || {
    use lagtop::model::NoRecords as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::NoRecords>();
    let _: &i64 = &any::<&It>().from;
    let _: &i64 = &any::<&It>().until;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Partition as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Partition>();
    let _: &Option<i32> = &any::<&It>().leader;
    let _: &Vec<i32> = &any::<&It>().replicas;
    let _: &Vec<i32> = &any::<&It>().isr;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::Past as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Past>();
    let _: &lagtop::model::PastEnds = &any::<&It>().ends;
    let _: &std::collections::BTreeMap<lagtop::model::Name, lagtop::model::NoPast> = &any::<&It>().unknown;
    let _: &std::collections::BTreeMap<lagtop::model::Name, lagtop::model::GroupPast> = &any::<&It>().groups;
    let _: &lagtop::model::Wall = &any::<&It>().coordinators;
    let _ = It { ..Default::default() };
    let _: bool = It::is_empty(any::<&lagtop::model::Past>());
    let _: () = It::add(any::<&mut lagtop::model::Past>(), any::<lagtop::model::Past>());
    let _: () = It::shift(any::<&mut lagtop::model::Past>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::model::PastCommit as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::PastCommit>();
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &i64 = &any::<&It>().offset;
    let _: &u32 = &any::<&It>().count;
    let _: &u32 = &any::<&It>().pause_ms;
    let _ = It { ..Default::default() };
    let _: () = It::add_to(any::<lagtop::model::PastCommit>(), any::<&mut Vec<lagtop::model::PastCommit>>(), any::<lagtop::model::At>(), any::<u32>());
    let _: Vec<lagtop::model::PastCommit> = It::thinned(any::<Vec<lagtop::model::PastCommit>>(), any::<lagtop::model::At>(), any::<usize>());
};

const _: fn() = || {
    use lagtop::model::Presence as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Presence>();
    let _ = It::Unknown {  };
    let _ = It::Present {  };
    let _ = It::Gone {  };
    let _ = It::Denied {  };
};

const _: fn() = || {
    use lagtop::model::Probe as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Probe>();
    let _ = It::Record { offset: any::<i64>(), time: any::<Option<lagtop::model::RecordTime>>() };
    let _ = It::NothingToRead {  };
    let _: Option<lagtop::model::Age> = It::age(any::<&lagtop::model::Probe>(), any::<lagtop::model::Wall>());
};

const _: fn() = || {
    use lagtop::model::Probes as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Probes>();
    let _: &lagtop::model::Wall = &any::<&It>().at;
    let _: &std::collections::BTreeMap<lagtop::model::Name, std::collections::BTreeMap<i32, lagtop::model::Probe>> = &any::<&It>().topics;
    let _ = It { ..Default::default() };
    let _: Option<lagtop::model::Probe> = It::get(any::<&lagtop::model::Probes>(), any::<&lagtop::model::Name>(), any::<i32>());
    let _: Option<lagtop::model::Age> = It::oldest(any::<&lagtop::model::Probes>());
};

const _: fn() = || {
    use lagtop::model::Problem as It;
    fn traits<T: Clone + std::fmt::Debug + serde::Deserialize<'static> + std::fmt::Display + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Problem>();
    let _: &lagtop::model::Scope = &any::<&It>().scope;
    let _: &lagtop::model::Missing = &any::<&It>().missing;
    let _: &lagtop::model::Name = &any::<&It>().cause;
    let _: &Option<String> = &any::<&It>().remedy;
    let _: &bool = &any::<&It>().lasting;
    let _: &lagtop::model::At = &any::<&It>().since;
    let _: std::borrow::Cow<str> = It::missing(any::<&lagtop::model::Problem>());
    let _: bool = It::is_access_gap(any::<&lagtop::model::Problem>());
    let _: Option<std::borrow::Cow<str>> = It::remedy(any::<&lagtop::model::Problem>());
};

const _: fn() = || {
    use lagtop::model::Progress as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Progress>();
    let _: &u64 = &any::<&It>().polls;
    let _: &bool = &any::<&It>().all_seen;
    let _: &u64 = &any::<&It>().interval_ms;
    let _: &u64 = &any::<&It>().took_ms;
    let _: &u64 = &any::<&It>().delay_ms;
    let _: &bool = &any::<&It>().read_committed;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::RecordTime as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::RecordTime>();
    let _: &lagtop::model::Wall = &any::<&It>().wall;
    let _: &lagtop::model::TimestampType = &any::<&It>().kind;
};

const _: fn() = || {
    use lagtop::model::Scope as It;
    fn traits<T: Clone + std::fmt::Debug + serde::Deserialize<'static> + std::fmt::Display + Eq + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Scope>();
    let _ = It::Cluster {  };
    let _ = It::Broker { 0: any::<i32>() };
    let _ = It::Group { 0: any::<lagtop::model::Name>() };
    let _ = It::Topic { 0: any::<lagtop::model::Name>() };
    let _ = It::Partition { 0: any::<lagtop::model::Name>(), 1: any::<i32>() };
};

const _: fn() = || {
    use lagtop::model::ShareOffsets as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::ShareOffsets>();
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &std::collections::BTreeMap<lagtop::model::Name, std::collections::BTreeMap<i32, lagtop::model::SharePartition>> = &any::<&It>().topics;
    let _: &bool = &any::<&It>().incomplete;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::SharePartition as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::SharePartition>();
    let _: &Option<i64> = &any::<&It>().start;
    let _: &Option<i32> = &any::<&It>().done;
    let _: &Option<i64> = &any::<&It>().unread_from;
    let _: &Option<lagtop::model::At> = &any::<&It>().until;
    let _ = It { ..Default::default() };
    let _: Option<i64> = It::position(any::<&lagtop::model::SharePartition>());
    let _: Option<u64> = It::backlog(any::<&lagtop::model::SharePartition>(), any::<i64>());
};

const _: fn() = || {
    use lagtop::model::Snapshot as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Snapshot>();
    let _: &Option<lagtop::model::Cluster> = &any::<&It>().cluster;
    let _: &Option<lagtop::model::Listing> = &any::<&It>().listing;
    let _: &Option<lagtop::model::Progress> = &any::<&It>().progress;
    let _: &Option<lagtop::model::LogProgress> = &any::<&It>().log;
    let _: &std::collections::BTreeMap<lagtop::model::Name, lagtop::model::Topic> = &any::<&It>().topics;
    let _: &std::collections::BTreeMap<lagtop::model::Name, lagtop::model::TopicOffsets> = &any::<&It>().offsets;
    let _: &std::collections::BTreeMap<lagtop::model::Name, lagtop::model::Group> = &any::<&It>().groups;
    let _: &std::collections::BTreeSet<lagtop::model::Name> = &any::<&It>().gone_groups;
    let _: &Option<Vec<lagtop::model::Problem>> = &any::<&It>().problems;
    let _ = It { ..Default::default() };
    let _: () = It::apply(any::<&mut lagtop::model::Snapshot>(), any::<lagtop::model::Snapshot>());
};

const _: fn() = || {
    use lagtop::model::Tasks as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Tasks>();
    let _: &lagtop::model::TopicPartitions = &any::<&It>().active;
    let _: &lagtop::model::TopicPartitions = &any::<&It>().standby;
    let _: &lagtop::model::TopicPartitions = &any::<&It>().warmup;
    let _: &lagtop::model::Name = &any::<&It>().process;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::TimestampType as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::TimestampType>();
    let _ = It::CreateTime {  };
    let _ = It::LogAppendTime {  };
};

const _: fn() = || {
    use lagtop::model::Topic as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Topic>();
    let _: &lagtop::model::At = &any::<&It>().observed_at;
    let _: &lagtop::model::Presence = &any::<&It>().presence;
    let _: &Option<uuid::Uuid> = &any::<&It>().id;
    let _: &Vec<lagtop::model::Partition> = &any::<&It>().partitions;
    let _: &Option<bool> = &any::<&It>().compacted;
    let _: &Option<i64> = &any::<&It>().retention_ms;
    let _: &Option<i64> = &any::<&It>().retention_bytes;
    let _: &Option<i64> = &any::<&It>().segment_bytes;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::model::TopicOffsets as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::TopicOffsets>();
    let _: &Option<lagtop::model::Column> = &any::<&It>().start;
    let _: &Option<lagtop::model::Column> = &any::<&It>().end;
    let _: &Option<lagtop::model::Column> = &any::<&It>().stable;
    let _ = It { ..Default::default() };
    let _: () = It::apply(any::<&mut lagtop::model::TopicOffsets>(), any::<lagtop::model::TopicOffsets>());
};

const _: fn() = || {
    use lagtop::model::TopicSet as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::TopicSet>();
    let _: bool = It::is_shared_with(any::<&lagtop::model::TopicSet>(), any::<&lagtop::model::TopicSet>());
    let _: () = It::share(any::<std::vec::IntoIter<&mut lagtop::model::TopicSet>>());
    let _: _ = It::distinct(any::<std::vec::IntoIter<&lagtop::model::TopicSet>>());
};

const _: fn() = || {
    use lagtop::model::Unnamed as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Unnamed>();
    let _: &lagtop::model::PartitionsById = &any::<&It>().held;
    let _: &lagtop::model::PartitionsById = &any::<&It>().target;
    let _: &lagtop::model::PartitionsById = &any::<&It>().pending;
    let _ = It { ..Default::default() };
    let _: usize = It::count(any::<&lagtop::model::Unnamed>());
    let _: _ = It::ids(any::<&lagtop::model::Unnamed>());
};

const _: fn() = || {
    use lagtop::model::Wall as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + Eq + std::hash::Hash + Ord + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::Wall>();
    let _: &i64 = &any::<&It>().0;
    let _ = It { ..Default::default() };
    let _: std::time::Duration = It::since(any::<lagtop::model::Wall>(), any::<lagtop::model::Wall>());
    let _: lagtop::model::Wall = It::plus(any::<lagtop::model::Wall>(), any::<std::time::Duration>());
    let _: lagtop::model::Wall = It::minus(any::<lagtop::model::Wall>(), any::<std::time::Duration>());
    let _: lagtop::model::Wall = It::at(any::<lagtop::model::Wall>(), any::<lagtop::model::At>());
    let _: lagtop::model::At = It::when(any::<lagtop::model::Wall>(), any::<lagtop::model::Wall>());
};

const _: fn() = || {
    use lagtop::model::What as It;
    fn traits<T: Clone + std::fmt::Debug + serde::Deserialize<'static> + Eq + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::model::What>();
    let _ = It::Generation { 0: any::<Box<lagtop::model::Generation>>() };
    let _ = It::GroupEpoch { kind: any::<lagtop::model::GroupKind>(), epoch: any::<i32>(), hash: any::<Option<i64>>() };
    let _ = It::AssignmentEpoch { epoch: any::<i32>() };
    let _ = It::Member { 0: any::<Box<lagtop::model::EventMember>>() };
    let _ = It::MemberEpoch { member: any::<lagtop::model::Name>(), epoch: any::<lagtop::model::MemberEpoch>(), settled: any::<bool>(), held: any::<lagtop::model::TopicPartitions>(), unnamed: any::<lagtop::model::PartitionsById>() };
    let _ = It::MemberGone { 0: any::<Box<lagtop::model::Departure>>() };
    let _ = It::GroupGone {  };
    let _ = It::CommitBack { topic: any::<lagtop::model::Name>(), partition: any::<i32>(), from: any::<i64>(), to: any::<i64>() };
    let _ = It::WentOn { member: any::<lagtop::model::Name>() };
};

const _: fn() = || {
    use lagtop::model::Zone as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::model::Zone>();
    let _: lagtop::model::Zone = It::new(any::<_>());
    let _: String = It::offset(any::<&lagtop::model::Zone>(), any::<lagtop::model::Wall>());
    let _: Option<lagtop::model::Wall> = It::read(any::<&lagtop::model::Zone>(), any::<&str>(), any::<lagtop::model::Wall>());
    let _: String = It::file_name(any::<&lagtop::model::Zone>(), any::<lagtop::model::Wall>());
    let _: String = It::date(any::<&lagtop::model::Zone>(), any::<lagtop::model::Wall>());
    let _: String = It::moment(any::<&lagtop::model::Zone>(), any::<lagtop::model::Wall>());
    let _: String = It::time(any::<&lagtop::model::Zone>(), any::<lagtop::model::Wall>(), any::<Option<lagtop::model::Wall>>());
    let _: String = It::minute(any::<&lagtop::model::Zone>(), any::<lagtop::model::Wall>(), any::<Option<lagtop::model::Wall>>());
    let _: String = It::time_and_offset(any::<&lagtop::model::Zone>(), any::<lagtop::model::Wall>(), any::<Option<lagtop::model::Wall>>());
};

const _: fn() = || {
    use lagtop::model::figures::and_more as It;
    let _: String = lagtop::model::figures::and_more(any::<usize>());
};

const _: fn() = || {
    use lagtop::model::figures::capital as It;
    let _: String = lagtop::model::figures::capital(any::<&str>());
};

const _: fn() = || {
    use lagtop::model::figures::count as It;
    let _: String = lagtop::model::figures::count(any::<u128>());
};

const _: fn() = || {
    use lagtop::model::figures::duration as It;
    let _: String = lagtop::model::figures::duration(any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::model::figures::megabytes as It;
    let _: String = lagtop::model::figures::megabytes(any::<u64>());
};

const _: fn() = || {
    use lagtop::model::figures::plural as It;
    let _: String = lagtop::model::figures::plural(any::<usize>(), any::<&str>());
};

const _: fn() = || {
    use lagtop::model::millis as It;
    let _: u64 = lagtop::model::millis(any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::model::name::cmp_utf16 as It;
    let _: _ = lagtop::model::name::cmp_utf16(any::<&str>(), any::<&str>());
};

const _: fn() = || {
    use lagtop::model::name::safe as It;
    let _: std::borrow::Cow<str> = lagtop::model::name::safe(any::<&str>());
};

const _: fn() = || {
    use lagtop::model::name::safe_json as It;
    let _: std::borrow::Cow<str> = lagtop::model::name::safe_json(any::<&str>());
};

const _: fn() = || {
    use lagtop::model::nearest::did_you_mean as It;
    let _: String = lagtop::model::nearest::did_you_mean(any::<&str>(), any::<std::vec::IntoIter<&str>>());
};

const _: fn() = || {
    use lagtop::model::nearest::nearest as It;
    let _: Option<&str> = lagtop::model::nearest::nearest(any::<&str>(), any::<std::vec::IntoIter<&str>>());
};

const _: fn() = || {
    use lagtop::model::parse_id as It;
    let _: Option<uuid::Uuid> = lagtop::model::parse_id(any::<&str>());
};

const _: fn() = || {
    use lagtop::model::past::spacing as It;
    let _: std::time::Duration = lagtop::model::past::spacing(any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::model::print_id as It;
    let _: String = lagtop::model::print_id(any::<uuid::Uuid>());
};

const _: fn() = || {
    use lagtop::model::rfc3339 as It;
    let _: Option<String> = lagtop::model::rfc3339(any::<lagtop::model::Wall>());
};

const _: fn() = || {
    use lagtop::monitor::DRAIN_WITHIN as It;
    let _: &std::time::Duration = &lagtop::monitor::DRAIN_WITHIN;
};

const _: fn() = || {
    use lagtop::monitor::KEEP as It;
    let _: &std::time::Duration = &lagtop::monitor::KEEP;
};

const _: fn() = || {
    use lagtop::monitor::Monitor as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::monitor::Monitor>();
    let _: lagtop::monitor::Monitor = It::new(any::<lagtop::monitor::Preferences>());
    let _: lagtop::monitor::view::View = It::view(any::<&lagtop::monitor::Monitor>());
    let _: lagtop::model::At = It::now(any::<&lagtop::monitor::Monitor>());
    let _: lagtop::frame::Frame = It::facts(any::<&lagtop::monitor::Monitor>());
    let _: _ = It::lags(any::<&lagtop::monitor::Monitor>(), any::<&lagtop::model::Name>());
    let _: () = It::fold(any::<&mut lagtop::monitor::Monitor>(), any::<lagtop::frame::Frame>());
    let _: () = It::ended(any::<&mut lagtop::monitor::Monitor>(), any::<Option<lagtop::model::Name>>());
    let _: bool = It::unconfirmed_past_end(any::<&lagtop::monitor::Monitor>());
};

const _: fn() = || {
    use lagtop::monitor::Preferences as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::monitor::Preferences>();
    let _: &lagtop::health::Reset = &any::<&It>().reset;
    let _: &lagtop::assign::Assignor = &any::<&It>().assignor;
    let _: &lagtop::health::rebalances::Storm = &any::<&It>().storm;
    let _: &lagtop::health::Rules = &any::<&It>().thresholds;
    let _: &std::time::Duration = &any::<&It>().keep;
    let _: &bool = &any::<&It>().advice;
    let _: &std::time::Duration = &any::<&It>().drain_within;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::monitor::Question as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::Question>();
    let _: &lagtop::assign::Assignor = &any::<&It>().assignor;
    let _: &Option<u32> = &any::<&It>().max_moves;
    let _: &i32 = &any::<&It>().members;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().without;
    let _: &Vec<(lagtop::model::Name, u32,)> = &any::<&It>().partitions;
    let _ = It { ..Default::default() };
    let _: lagtop::monitor::Question = It::of(any::<lagtop::assign::Assignor>());
    let _: bool = It::is_plain(any::<&lagtop::monitor::Question>());
};

const _: fn() = || {
    use lagtop::monitor::QuestionError as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + std::error::Error + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::QuestionError>();
    let _ = It::WhatIf { 0: any::<lagtop::assign::what_if::WhatIfError>() };
    let _ = It::Assign { 0: any::<lagtop::assign::AssignError>() };
    let _ = It::Tasks {  };
    let _ = It::MaxMoves { 0: any::<lagtop::assign::Assignor>() };
};

const _: fn() = || {
    use lagtop::monitor::metadata::Look as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::monitor::metadata::Look>();
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &Option<lagtop::model::Wall> = &any::<&It>().wall;
    let _: &Option<&std::collections::BTreeSet<lagtop::model::Name>> = &any::<&It>().topics;
    let _: &&std::collections::BTreeSet<lagtop::model::Name> = &any::<&It>().groups;
};

const _: fn() = || {
    use lagtop::monitor::metadata::MetadataWatch as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::monitor::metadata::MetadataWatch>();
    let _: () = It::set_pseudonyms(any::<&mut lagtop::monitor::metadata::MetadataWatch>(), any::<bool>());
    let _: () = It::event(any::<&mut lagtop::monitor::metadata::MetadataWatch>(), any::<&lagtop::model::Event>(), any::<lagtop::model::At>(), any::<Option<lagtop::model::Wall>>());
    let _: std::collections::BTreeSet<lagtop::model::Name> = It::look(any::<&mut lagtop::monitor::metadata::MetadataWatch>(), any::<&lagtop::model::Snapshot>(), any::<lagtop::monitor::metadata::Look>());
    let _: Option<&std::sync::Arc<lagtop::monitor::view::GroupMetadata>> = It::of(any::<&lagtop::monitor::metadata::MetadataWatch>(), any::<&lagtop::model::Name>());
    let _: std::sync::Arc<Vec<std::sync::Arc<lagtop::monitor::view::MetadataLine>>> = It::feed(any::<&mut lagtop::monitor::metadata::MetadataWatch>());
    let _: &std::sync::Arc<std::collections::BTreeMap<lagtop::model::Name, std::sync::Arc<lagtop::monitor::view::TopicMetadata>>> = It::topics(any::<&lagtop::monitor::metadata::MetadataWatch>());
    let _: &std::sync::Arc<lagtop::metadata::changes::Observation> = It::observed(any::<&lagtop::monitor::metadata::MetadataWatch>());
    let _: usize = It::heap_size(any::<&lagtop::monitor::metadata::MetadataWatch>());
};

const _: fn() = || {
    use lagtop::monitor::metadata::around as It;
    let _: (lagtop::metadata::changes::Observation, lagtop::metadata::what_if::Reader,) = lagtop::monitor::metadata::around(any::<&lagtop::monitor::view::View>(), any::<&lagtop::monitor::view::GroupView>());
};

const _: fn() = || {
    use lagtop::monitor::metadata::describe as It;
    let _: lagtop::monitor::view::TopicMetadata = lagtop::monitor::metadata::describe(any::<&lagtop::model::Name>(), any::<&lagtop::metadata::changes::TopicState>(), any::<&lagtop::metadata::Brokers>());
};

const _: fn() = || {
    use lagtop::monitor::metadata::examples as It;
    let _: Vec<(lagtop::metadata::edit::Edit, lagtop::metadata::what_if::Impact,)> = lagtop::monitor::metadata::examples(any::<&lagtop::monitor::view::View>(), any::<&lagtop::monitor::view::GroupView>());
};

const _: fn() = || {
    use lagtop::monitor::metadata::readers as It;
    let _: _ = lagtop::monitor::metadata::readers(any::<&lagtop::monitor::view::View>());
};

const _: fn() = || {
    use lagtop::monitor::metadata::what_if as It;
    let _: Result<lagtop::metadata::what_if::Foresight, lagtop::metadata::what_if::EditError> = lagtop::monitor::metadata::what_if(any::<&lagtop::monitor::view::View>(), any::<&[lagtop::metadata::edit::Edit]>());
};

const _: fn() = || {
    use lagtop::monitor::plan::Answer as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::plan::Answer>();
    let _: &lagtop::monitor::view::PlanView = &any::<&It>().plan;
    let _: usize = It::partitions(any::<&lagtop::monitor::plan::Answer>(), any::<usize>());
    let _: Option<usize> = It::owner(any::<&lagtop::monitor::plan::Answer>(), any::<usize>(), any::<i32>());
};

const _: fn() = || {
    use lagtop::monitor::plan::Answered as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::plan::Answered>();
    let _: &lagtop::assign::metrics::Metrics = &any::<&It>().metrics;
    let _: &lagtop::monitor::view::DrainView = &any::<&It>().drains;
    let _: &Vec<lagtop::health::MemberForecast> = &any::<&It>().members;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::monitor::plan::Basis as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::monitor::plan::Basis>();
    let _: &Option<lagtop::assign::Protocol> = &any::<&It>().protocol;
    let _: &Option<lagtop::model::Name> = &any::<&It>().assignor;
    let _: &lagtop::assign::GroupInput = &any::<&It>().input;
    let _: &lagtop::health::Pace = &any::<&It>().pace;
    let _: &Vec<(lagtop::assign::TopicPartition, u64,)> = &any::<&It>().uncommitted;
    let _: &lagtop::health::Reset = &any::<&It>().reset;
    let _: &Vec<String> = &any::<&It>().assumptions;
    let _ = It { ..Default::default() };
    let _: lagtop::assign::Assignment = It::current(any::<&lagtop::monitor::plan::Basis>());
    let _: lagtop::monitor::plan::Answered = It::now(any::<&lagtop::monitor::plan::Basis>());
    let _: Result<lagtop::monitor::plan::Answer, lagtop::monitor::QuestionError> = It::answer(any::<&lagtop::monitor::plan::Basis>(), any::<&lagtop::monitor::Question>());
    let _: lagtop::monitor::view::Fit = It::fit(any::<&lagtop::monitor::plan::Basis>(), any::<lagtop::assign::Assignor>());
    let _: lagtop::monitor::plan::Basis = It::of(any::<&lagtop::monitor::plan::Facts>());
    let _: Option<lagtop::health::advice::Needed> = It::needed(any::<&lagtop::monitor::plan::Basis>(), any::<std::time::Duration>());
    let _: Option<lagtop::monitor::view::Way> = It::way(any::<&lagtop::monitor::plan::Basis>(), any::<&lagtop::monitor::view::PlanView>());
    let _: lagtop::monitor::plan::Basis = It::with_reset(any::<lagtop::monitor::plan::Basis>(), any::<lagtop::health::Reset>());
    let _: bool = It::assigns_tasks(any::<&lagtop::monitor::plan::Basis>());
    let _: Option<&lagtop::model::Name> = It::unknown_assignor(any::<&lagtop::monitor::plan::Basis>());
    let _: usize = It::tasks(any::<&lagtop::monitor::plan::Basis>());
};

const _: fn() = || {
    use lagtop::monitor::plan::Facts as It;
    fn traits<T: Send + Sync>() {} traits::<lagtop::monitor::plan::Facts>();
    let _: &&lagtop::model::GroupKind = &any::<&It>().kind;
    let _: &&lagtop::model::Description = &any::<&It>().description;
    let _: &&lagtop::model::Snapshot = &any::<&It>().snapshot;
    let _: &&[lagtop::monitor::view::PartitionView] = &any::<&It>().partitions;
    let _: &lagtop::health::Reset = &any::<&It>().reset;
    let _: &bool = &any::<&It>().reconciling;
    let _: &&std::collections::BTreeMap<lagtop::model::Name, f64> = &any::<&It>().capacity;
    let _: &Option<std::time::Duration> = &any::<&It>().rebalance;
};

const _: fn() = || {
    use lagtop::monitor::plan::LazyPlan as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::plan::LazyPlan>();
    let _: lagtop::monitor::plan::LazyPlan = It::of(any::<lagtop::monitor::Question>());
};

const _: fn() = || {
    use lagtop::monitor::plan::rounded as It;
    let _: f64 = lagtop::monitor::plan::rounded(any::<f64>());
};

const _: fn() = || {
    use lagtop::monitor::view::Breakdown as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + Ord + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Breakdown>();
    let _ = It::Topics {  };
    let _ = It::Hosts {  };
    let _ = It::Brokers {  };
};

const _: fn() = || {
    use lagtop::monitor::view::Caption as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Caption>();
    let _: &lagtop::model::Name = &any::<&It>().text;
    let _: &lagtop::model::Name = &any::<&It>().screen;
};

const _: fn() = || {
    use lagtop::monitor::view::ClusterView as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::ClusterView>();
    let _: &lagtop::model::Name = &any::<&It>().name;
    let _: &Option<lagtop::model::Name> = &any::<&It>().id;
    let _: &Option<i32> = &any::<&It>().controller;
    let _: &std::sync::Arc<std::collections::BTreeMap<i32, lagtop::model::Broker>> = &any::<&It>().nodes;
    let _: &bool = &any::<&It>().simulated;
    let _: &std::sync::Arc<[lagtop::model::FetchQuota]> = &any::<&It>().fetch_quotas;
    let _ = It { ..Default::default() };
    let _: Option<usize> = It::brokers(any::<&lagtop::monitor::view::ClusterView>());
};

const _: fn() = || {
    use lagtop::monitor::view::Consequence as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Consequence>();
    let _ = It::None {  };
    let _ = It::WouldBump {  };
    let _ = It::Pending {  };
    let _ = It::Bumped { from: any::<i32>(), to: any::<i32>(), after: any::<Option<std::time::Duration>>() };
    let _ = It::Undone {  };
    let _ = It::Rejoins {  };
    let _ = It::Unconfirmed {  };
    let _: bool = It::matters(any::<lagtop::monitor::view::Consequence>());
};

const _: fn() = || {
    use lagtop::monitor::view::DrainView as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::DrainView>();
    let _: &lagtop::health::MemberForecast = &any::<&It>().group;
    let _: &Option<usize> = &any::<&It>().last;
    let _: &usize = &any::<&It>().measured;
    let _: &usize = &any::<&It>().of;
    let _: &Option<std::time::Duration> = &any::<&It>().rebalance;
    let _: &[Option<lagtop::health::Outlook>; _] = &any::<&It>().ahead;
    let _ = It { ..Default::default() };
    let _: Option<String> = It::why(any::<&lagtop::monitor::view::DrainView>(), any::<fn(usize) -> String>());
};

const _: fn() = || {
    use lagtop::monitor::view::Explanation as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Explanation>();
    let _ = It::None {  };
    let _ = It::Without { 0: any::<lagtop::model::Name>() };
    let _ = It::Before { 0: any::<lagtop::model::Name>() };
};

const _: fn() = || {
    use lagtop::monitor::view::FarMember as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::FarMember>();
    let _: &lagtop::model::Name = &any::<&It>().member;
    let _: &lagtop::model::Name = &any::<&It>().rack;
    let _: &usize = &any::<&It>().far;
    let _: &usize = &any::<&It>().held;
};

const _: fn() = || {
    use lagtop::monitor::view::Feed as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Feed>();
    let _ = It::Connecting {  };
    let _ = It::Live {  };
    let _ = It::Stale { since: any::<lagtop::model::At>(), cause: any::<lagtop::model::Name>() };
    let _ = It::Ended {  };
    let _ = It::Failed { cause: any::<lagtop::model::Name>() };
};

const _: fn() = || {
    use lagtop::monitor::view::Fit as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Fit>();
    let _ = It::BuiltIn {  };
    let _ = It::OwnClass {  };
    let _ = It::NotThisProtocol {  };
    let _: &str = It::words(any::<lagtop::monitor::view::Fit>());
};

const _: fn() = || {
    use lagtop::monitor::view::GroupMetadata as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::GroupMetadata>();
    let _: &lagtop::monitor::view::HashState = &any::<&It>().state;
    let _: &Option<i64> = &any::<&It>().computed;
    let _: &Option<i64> = &any::<&It>().stored;
    let _: &Option<i32> = &any::<&It>().epoch;
    let _: &Vec<std::sync::Arc<lagtop::monitor::view::TopicMetadata>> = &any::<&It>().topics;
    let _: &Vec<lagtop::monitor::view::FarMember> = &any::<&It>().far;
    let _: &Vec<lagtop::monitor::view::Outcome> = &any::<&It>().changes;
    let _ = It { ..Default::default() };
    let _: usize = It::KEPT;
    let _: Option<u64> = It::newest(any::<&lagtop::monitor::view::GroupMetadata>());
};

const _: fn() = || {
    use lagtop::monitor::view::GroupView as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::GroupView>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &lagtop::model::GroupKind = &any::<&It>().kind;
    let _: &lagtop::model::GroupState = &any::<&It>().state;
    let _: &lagtop::model::Evidence = &any::<&It>().evidence;
    let _: &Option<lagtop::model::Name> = &any::<&It>().assignor;
    let _: &Option<i32> = &any::<&It>().coordinator;
    let _: &Option<i32> = &any::<&It>().epoch;
    let _: &Option<i32> = &any::<&It>().assignment_epoch;
    let _: &Option<i64> = &any::<&It>().stored_hash;
    let _: &Option<i32> = &any::<&It>().topology_epoch;
    let _: &Option<lagtop::model::LogGap> = &any::<&It>().log_gap;
    let _: &bool = &any::<&It>().simple;
    let _: &bool = &any::<&It>().last_generation;
    let _: &lagtop::health::rebalances::Summary = &any::<&It>().rebalances;
    let _: &std::sync::Arc<lagtop::monitor::view::GroupMetadata> = &any::<&It>().metadata;
    let _: &Option<lagtop::model::At> = &any::<&It>().described_at;
    let _: &Option<lagtop::model::At> = &any::<&It>().commits_at;
    let _: &bool = &any::<&It>().progress_read;
    let _: &Option<lagtop::model::Probes> = &any::<&It>().probes;
    let _: &Option<std::collections::BTreeMap<lagtop::model::Name, lagtop::model::Name>> = &any::<&It>().configs;
    let _: &Vec<lagtop::monitor::view::MemberView> = &any::<&It>().members;
    let _: &Vec<lagtop::monitor::view::PartitionView> = &any::<&It>().partitions;
    let _: &Option<Box<lagtop::monitor::view::PackedRows>> = &any::<&It>().packed;
    let _: &lagtop::health::LagTotals = &any::<&It>().totals;
    let _: &usize = &any::<&It>().idle;
    let _: &Option<lagtop::assign::metrics::Metrics> = &any::<&It>().metrics;
    let _: &lagtop::monitor::plan::LazyPlan = &any::<&It>().lazy_plan;
    let _: &Option<std::sync::Arc<lagtop::monitor::plan::Basis>> = &any::<&It>().basis;
    let _: &lagtop::monitor::view::Rates = &any::<&It>().rates;
    let _: &Option<lagtop::monitor::view::DrainView> = &any::<&It>().drains;
    let _: &Option<(std::time::Duration, std::time::Duration,)> = &any::<&It>().drain_range;
    let _: &std::time::Duration = &any::<&It>().last_commit_age;
    let _: &Vec<u64> = &any::<&It>().trend;
    let _: &u64 = &any::<&It>().trend_gaps;
    let _: &std::time::Duration = &any::<&It>().trend_span;
    let _: &lagtop::health::Direction = &any::<&It>().direction;
    let _: &lagtop::health::TimeLag = &any::<&It>().time_lag;
    let _: &lagtop::health::Judgement = &any::<&It>().judgement;
    let _: &Option<lagtop::health::lag_rise::LagRise> = &any::<&It>().lag_rise;
    let _: &lagtop::monitor::view::LazyAdvice = &any::<&It>().lazy_advice;
    let _: &lagtop::monitor::view::VerdictSince = &any::<&It>().standing;
    let _: &Option<std::sync::Arc<Vec<lagtop::health::Incident>>> = &any::<&It>().incident_list;
    let _: &Vec<lagtop::health::Change> = &any::<&It>().changes;
    let _: &u64 = &any::<&It>().skipped;
    let _: &Option<lagtop::model::At> = &any::<&It>().lived_since;
    let _: &Vec<(lagtop::model::Name, lagtop::model::NoPast,)> = &any::<&It>().no_past;
    let _: &lagtop::health::Thresholds = &any::<&It>().thresholds;
    let _: &lagtop::health::rebalances::Storm = &any::<&It>().storm;
    let _: &Vec<lagtop::model::Problem> = &any::<&It>().problems;
    let _: &Option<lagtop::health::verdict::Hidden> = &any::<&It>().hidden;
    let _ = It { ..Default::default() };
    let _: &[lagtop::health::advice::Advice] = It::advice(any::<&lagtop::monitor::view::GroupView>());
    let _: Option<&lagtop::monitor::view::PlanView> = It::plan(any::<&lagtop::monitor::view::GroupView>());
    let _: Option<&lagtop::monitor::view::Way> = It::way(any::<&lagtop::monitor::view::GroupView>());
    let _: Option<usize> = It::planned_owner(any::<&lagtop::monitor::view::GroupView>(), any::<usize>());
    let _: Option<u128> = It::shown_lag(any::<&lagtop::monitor::view::GroupView>());
    let _: Option<i128> = It::gain(any::<&lagtop::monitor::view::GroupView>());
    let _: bool = It::would_gain(any::<&lagtop::monitor::view::GroupView>());
    let _: Option<i128> = It::member_gain(any::<&lagtop::monitor::view::GroupView>(), any::<usize>());
    let _: bool = It::is_falling_behind(any::<&lagtop::monitor::view::GroupView>());
    let _: &[lagtop::health::Incident] = It::incidents(any::<&lagtop::monitor::view::GroupView>());
    let _: Option<&lagtop::health::Incident> = It::incident(any::<&lagtop::monitor::view::GroupView>());
    let _: bool = It::is_dormant(any::<&lagtop::monitor::view::GroupView>());
    let _: Option<&str> = It::no_plan(any::<&lagtop::monitor::view::GroupView>());
    let _: usize = It::members_now(any::<&lagtop::monitor::view::GroupView>());
    let _: Option<lagtop::model::At> = It::observed_at(any::<&lagtop::monitor::view::GroupView>());
    let _: Option<f64> = It::skew(any::<&lagtop::monitor::view::GroupView>());
};

const _: fn() = || {
    use lagtop::monitor::view::HashState as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::HashState>();
    let _ = It::NotUsed {  };
    let _ = It::Equal {  };
    let _ = It::Pending { since: any::<lagtop::model::At>() };
    let _ = It::Behind { since: any::<lagtop::model::At>() };
    let _ = It::Different { since: any::<lagtop::model::At>(), reason: any::<lagtop::monitor::view::Explanation>() };
    let _ = It::Unconfirmed { brokers: any::<std::collections::BTreeSet<i32>>() };
    let _ = It::NotStored {  };
    let _ = It::NoLog {  };
    let _ = It::NotKnown { 0: any::<String>() };
    let _: &str = It::name(any::<&lagtop::monitor::view::HashState>());
};

const _: fn() = || {
    use lagtop::monitor::view::LazyAdvice as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::LazyAdvice>();
};

const _: fn() = || {
    use lagtop::monitor::view::MemberChange as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::MemberChange>();
    let _ = It::Stays {  };
    let _ = It::New {  };
    let _ = It::Leaves {  };
};

const _: fn() = || {
    use lagtop::monitor::view::MemberView as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::monitor::view::MemberView>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &Option<lagtop::model::Name> = &any::<&It>().instance_id;
    let _: &lagtop::model::Name = &any::<&It>().client_id;
    let _: &lagtop::model::Name = &any::<&It>().host;
    let _: &lagtop::health::member_name::NameForm = &any::<&It>().name_form;
    let _: &Option<lagtop::model::Name> = &any::<&It>().rack;
    let _: &Option<lagtop::model::TopicSet> = &any::<&It>().subscription;
    let _: &Option<Vec<usize>> = &any::<&It>().partitions;
    let _: &Option<usize> = &any::<&It>().undecodable;
    let _: &usize = &any::<&It>().elsewhere;
    let _: &Option<Box<lagtop::model::Unnamed>> = &any::<&It>().unnamed;
    let _: &lagtop::health::LagTotals = &any::<&It>().totals;
    let _: &Option<lagtop::health::IdleReason> = &any::<&It>().idle;
    let _: &bool = &any::<&It>().idle_assumed;
    let _: &bool = &any::<&It>().reconciling;
    let _: &Option<Vec<usize>> = &any::<&It>().awaits;
    let _: &lagtop::health::TimeLag = &any::<&It>().time_lag;
    let _: &lagtop::health::Judgement = &any::<&It>().judgement;
    let _: &lagtop::monitor::view::Rates = &any::<&It>().rates;
    let _: &Option<f64> = &any::<&It>().capacity;
    let _: &Option<f64> = &any::<&It>().capacity_at_least;
    let _: &Option<f64> = &any::<&It>().kept_up_with;
    let _: &lagtop::health::Direction = &any::<&It>().direction;
    let _: &Option<f64> = &any::<&It>().drain_error;
    let _: &Option<(std::time::Duration, std::time::Duration,)> = &any::<&It>().drain_range;
    let _: &lagtop::health::MemberForecast = &any::<&It>().drain;
    let _: &Option<Box<lagtop::model::MemberLog>> = &any::<&It>().log;
    let _ = It { ..Default::default() };
    let _: lagtop::model::Name = It::name(any::<&lagtop::monitor::view::MemberView>());
    let _: bool = It::is_idle(any::<&lagtop::monitor::view::MemberView>());
    let _: usize = It::others(any::<&lagtop::monitor::view::MemberView>());
    let _: usize = It::active_tasks(any::<&lagtop::monitor::view::MemberView>());
    let _: bool = It::is_quiet(any::<&lagtop::monitor::view::MemberView>());
};

const _: fn() = || {
    use lagtop::monitor::view::MetadataChange as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::MetadataChange>();
    let _: &u64 = &any::<&It>().number;
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &Option<lagtop::model::Wall> = &any::<&It>().wall;
    let _: &lagtop::monitor::view::Noticed = &any::<&It>().what;
    let _: &lagtop::metadata::changes::Effect = &any::<&It>().effect;
    let _: &Option<(i64, i64,)> = &any::<&It>().hash;
};

const _: fn() = || {
    use lagtop::monitor::view::MetadataLine as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::MetadataLine>();
    let _: &std::sync::Arc<lagtop::monitor::view::MetadataChange> = &any::<&It>().change;
    let _: &Vec<(lagtop::model::Name, lagtop::model::GroupKind, lagtop::monitor::view::Consequence,)> = &any::<&It>().groups;
    let _: &usize = &any::<&It>().more;
    let _: usize = It::NAMED;
};

const _: fn() = || {
    use lagtop::monitor::view::NO_GROUPS as It;
    let _: &&str = &lagtop::monitor::view::NO_GROUPS;
};

const _: fn() = || {
    use lagtop::monitor::view::Noticed as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Noticed>();
    let _ = It::Metadata { 0: any::<lagtop::metadata::changes::Change>() };
    let _ = It::Subscription { group: any::<lagtop::model::Name>(), added: any::<Vec<lagtop::model::Name>>(), removed: any::<Vec<lagtop::model::Name>>() };
    let _ = It::Passing { group: any::<lagtop::model::Name>() };
    let _: lagtop::model::Name = It::subject(any::<&lagtop::monitor::view::Noticed>());
};

const _: fn() = || {
    use lagtop::monitor::view::Outcome as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Outcome>();
    let _: &std::sync::Arc<lagtop::monitor::view::MetadataChange> = &any::<&It>().change;
    let _: &lagtop::monitor::view::Consequence = &any::<&It>().consequence;
};

const _: fn() = || {
    use lagtop::monitor::view::PackedRows as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::PackedRows>();
};

const _: fn() = || {
    use lagtop::monitor::view::PartitionRates as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::monitor::view::PartitionRates>();
    let _: &Option<lagtop::health::Rate> = &any::<&It>().written;
    let _: &Option<lagtop::health::Rate> = &any::<&It>().consumed;
    let _: &bool = &any::<&It>().in_flight;
    let _: &Option<u64> = &any::<&It>().two_steps;
    let _: &u64 = &any::<&It>().uncommitted;
    let _: &bool = &any::<&It>().awaits_commit;
    let _: &u64 = &any::<&It>().since_commit;
    let _: &Option<f32> = &any::<&It>().slowest;
    let _: &Option<f32> = &any::<&It>().slowest_before;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::monitor::view::PartitionView as It;
    fn traits<T: Clone + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::monitor::view::PartitionView>();
    let _: &lagtop::model::Name = &any::<&It>().topic;
    let _: &i32 = &any::<&It>().partition;
    let _: &Option<i64> = &any::<&It>().commit;
    let _: &Option<i64> = &any::<&It>().start;
    let _: &Option<i64> = &any::<&It>().end;
    let _: &Option<lagtop::model::At> = &any::<&It>().end_at;
    let _: &bool = &any::<&It>().is_unpaired;
    let _: &Option<i64> = &any::<&It>().stable;
    let _: &u64 = &any::<&It>().open_transaction;
    let _: &lagtop::health::TimeLag = &any::<&It>().open_for;
    let _: &lagtop::health::PartitionLag = &any::<&It>().lag;
    let _: &u64 = &any::<&It>().doubtful;
    let _: &u64 = &any::<&It>().without_records;
    let _: &bool = &any::<&It>().control_record;
    let _: &lagtop::health::TimeLag = &any::<&It>().time_lag;
    let _: &lagtop::health::Direction = &any::<&It>().direction;
    let _: &bool = &any::<&It>().may_wait;
    let _: &lagtop::health::verdict::CommitSigns = &any::<&It>().signs;
    let _: &lagtop::health::Judgement = &any::<&It>().judgement;
    let _: &Option<lagtop::health::verdict::Unresolved> = &any::<&It>().unresolved;
    let _: &Option<lagtop::model::SharePartition> = &any::<&It>().share;
    let _: &Option<usize> = &any::<&It>().owner;
    let _: &bool = &any::<&It>().denied;
    let _: &Option<bool> = &any::<&It>().subscribed;
    let _: &Option<i32> = &any::<&It>().leader;
    let _: &lagtop::monitor::view::PartitionRates = &any::<&It>().rates;
    let _ = It { ..Default::default() };
    let _: Option<u64> = It::to_log_start(any::<&lagtop::monitor::view::PartitionView>());
    let _: Option<i64> = It::raw(any::<&lagtop::monitor::view::PartitionView>());
};

const _: fn() = || {
    use lagtop::monitor::view::Pauses as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Pauses>();
    let _: &usize = &any::<&It>().partitions;
    let _: &usize = &any::<&It>().of;
    let _: &usize = &any::<&It>().rebalances;
};

const _: fn() = || {
    use lagtop::monitor::view::PlanView as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::PlanView>();
    let _: &lagtop::assign::Assignor = &any::<&It>().assignor;
    let _: &lagtop::monitor::Question = &any::<&It>().question;
    let _: &Vec<lagtop::monitor::view::PlannedMember> = &any::<&It>().members;
    let _: &lagtop::assign::metrics::Metrics = &any::<&It>().metrics;
    let _: &lagtop::monitor::view::DrainView = &any::<&It>().drains;
    let _: &usize = &any::<&It>().moves;
    let _: &usize = &any::<&It>().forced;
    let _: &Vec<lagtop::assign::lag_balanced::FrontierPoint> = &any::<&It>().frontier;
    let _: &lagtop::monitor::view::Fit = &any::<&It>().fit;
    let _: &bool = &any::<&It>().hash_order;
    let _: &bool = &any::<&It>().if_used;
    let _: &bool = &any::<&It>().approximate;
    let _: &Option<lagtop::monitor::view::Pauses> = &any::<&It>().pauses;
    let _: &Vec<String> = &any::<&It>().notes;
    let _: &Vec<String> = &any::<&It>().assumptions;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::monitor::view::PlannedMember as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::PlannedMember>();
    let _: &lagtop::model::Name = &any::<&It>().id;
    let _: &lagtop::monitor::view::MemberChange = &any::<&It>().presence;
    let _: &usize = &any::<&It>().partitions;
    let _: &u128 = &any::<&It>().lag;
    let _: &usize = &any::<&It>().gained;
    let _: &usize = &any::<&It>().lost;
    let _: &bool = &any::<&It>().moves_backlog;
    let _: &lagtop::health::MemberForecast = &any::<&It>().drain;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::monitor::view::Rates as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + serde::Deserialize<'static> + PartialEq + Send + serde::Serialize + Sync>() {} traits::<lagtop::monitor::view::Rates>();
    let _: &Option<lagtop::health::Rate> = &any::<&It>().written;
    let _: &Option<lagtop::health::Rate> = &any::<&It>().consumed;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::monitor::view::Slice as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Slice>();
    let _: &lagtop::model::Name = &any::<&It>().name;
    let _: &(lagtop::health::Severity, lagtop::health::Verdict,) = &any::<&It>().worst;
    let _: &Vec<usize> = &any::<&It>().groups;
    let _: &usize = &any::<&It>().in_trouble;
    let _: &usize = &any::<&It>().troubled;
    let _: &usize = &any::<&It>().members;
    let _: &usize = &any::<&It>().idle;
    let _: &usize = &any::<&It>().partitions;
    let _: &usize = &any::<&It>().coordinates;
    let _: &lagtop::health::LagTotals = &any::<&It>().totals;
    let _: &lagtop::health::TimeLag = &any::<&It>().time_lag;
    let _: &lagtop::monitor::view::Rates = &any::<&It>().rates;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::monitor::view::Switched as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Switched>();
    let _: &lagtop::model::Name = &any::<&It>().from;
    let _: &lagtop::model::Name = &any::<&It>().to;
    let _: &lagtop::model::At = &any::<&It>().at;
};

const _: fn() = || {
    use lagtop::monitor::view::Tally as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Tally>();
    let _: &std::collections::BTreeMap<lagtop::health::Verdict, (lagtop::health::Severity, usize,)> = &any::<&It>().verdicts;
    let _: &Option<u128> = &any::<&It>().lag;
    let _: &bool = &any::<&It>().at_least;
    let _: &lagtop::monitor::view::Rates = &any::<&It>().rates;
    let _: &usize = &any::<&It>().dormant;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::monitor::view::TallyPart as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::TallyPart>();
    let _: lagtop::monitor::view::TallyPart = It::of(any::<&lagtop::monitor::view::GroupView>());
    let _: bool = It::in_trouble(any::<&lagtop::monitor::view::TallyPart>());
};

const _: fn() = || {
    use lagtop::monitor::view::TopicMetadata as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::TopicMetadata>();
    let _: &lagtop::model::Name = &any::<&It>().name;
    let _: &lagtop::model::Presence = &any::<&It>().presence;
    let _: &Option<uuid::Uuid> = &any::<&It>().id;
    let _: &usize = &any::<&It>().partitions;
    let _: &Vec<(Option<lagtop::model::Name>, usize,)> = &any::<&It>().racks;
    let _: &Option<i64> = &any::<&It>().hash;
    let _: &Option<std::sync::Arc<lagtop::monitor::view::MetadataChange>> = &any::<&It>().changed;
    let _: &Vec<i32> = &any::<&It>().one_rack;
    let _: &std::collections::BTreeSet<i32> = &any::<&It>().last_seen;
    let _: &std::collections::BTreeSet<i32> = &any::<&It>().unknown;
    let _: &std::collections::BTreeSet<i32> = &any::<&It>().inferred;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::monitor::view::VerdictSince as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::VerdictSince>();
    let _: lagtop::monitor::view::VerdictSince = It::then(any::<lagtop::monitor::view::VerdictSince>(), any::<lagtop::health::Verdict>(), any::<lagtop::model::At>());
    let _: lagtop::monitor::view::VerdictSince = It::held_at(any::<lagtop::monitor::view::VerdictSince>(), any::<lagtop::model::At>());
    let _: Option<(lagtop::model::At, bool,)> = It::since(any::<lagtop::monitor::view::VerdictSince>());
};

const _: fn() = || {
    use lagtop::monitor::view::View as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::View>();
    let _: &lagtop::model::At = &any::<&It>().now;
    let _: &Option<lagtop::model::Wall> = &any::<&It>().started;
    let _: &lagtop::monitor::view::ClusterView = &any::<&It>().cluster;
    let _: &Option<lagtop::monitor::view::Switched> = &any::<&It>().switched;
    let _: &lagtop::monitor::view::Feed = &any::<&It>().feed;
    let _: &Option<lagtop::model::Listing> = &any::<&It>().listing;
    let _: &lagtop::model::Progress = &any::<&It>().progress;
    let _: &Option<lagtop::model::LogProgress> = &any::<&It>().log;
    let _: &Vec<std::sync::Arc<lagtop::monitor::view::GroupView>> = &any::<&It>().groups;
    let _: &std::sync::Arc<Vec<lagtop::model::Problem>> = &any::<&It>().problems;
    let _: &lagtop::assign::Assignor = &any::<&It>().assignor;
    let _: &std::sync::Arc<Vec<std::sync::Arc<lagtop::health::rebalances::GroupEvent>>> = &any::<&It>().events;
    let _: &usize = &any::<&It>().events_forgotten;
    let _: &std::sync::Arc<std::collections::BTreeMap<lagtop::model::Name, std::sync::Arc<lagtop::monitor::view::TopicMetadata>>> = &any::<&It>().topics;
    let _: &std::sync::Arc<lagtop::metadata::changes::Observation> = &any::<&It>().observed;
    let _: &std::sync::Arc<Vec<std::sync::Arc<lagtop::monitor::view::MetadataLine>>> = &any::<&It>().metadata_feed;
    let _: &Option<lagtop::monitor::view::Caption> = &any::<&It>().caption;
    let _ = It { ..Default::default() };
    let _: Vec<lagtop::monitor::view::Slice> = It::by(any::<&lagtop::monitor::view::View>(), any::<lagtop::monitor::view::Breakdown>());
    let _: Option<lagtop::model::At> = It::described_at(any::<&lagtop::monitor::view::View>(), any::<&lagtop::monitor::view::GroupView>());
    let _: Option<lagtop::model::At> = It::commits_at(any::<&lagtop::monitor::view::View>(), any::<&lagtop::monitor::view::GroupView>());
    let _: Option<lagtop::model::At> = It::listed_at(any::<&lagtop::monitor::view::View>());
    let _: Option<&std::sync::Arc<lagtop::monitor::view::GroupView>> = It::group(any::<&lagtop::monitor::view::View>(), any::<&lagtop::model::Name>());
    let _: Option<lagtop::model::Wall> = It::wall(any::<&lagtop::monitor::view::View>(), any::<lagtop::model::At>());
};

const _: fn() = || {
    use lagtop::monitor::view::Way as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::monitor::view::Way>();
    let _: &&str = &any::<&It>().property;
    let _: &&str = &any::<&It>().value;
    let _: &lagtop::assign::Assignor = &any::<&It>().assignor;
    let _: &bool = &any::<&It>().exact;
    let _: &bool = &any::<&It>().same;
    let _: &u128 = &any::<&It>().largest_lag;
    let _: &usize = &any::<&It>().moves;
};

const _: fn() = || {
    use lagtop::monitor::what_if as It;
    let _: Result<lagtop::monitor::view::GroupView, lagtop::monitor::QuestionError> = lagtop::monitor::what_if(any::<&lagtop::monitor::view::GroupView>(), any::<&lagtop::monitor::Question>());
};

const _: fn() = || {
    use lagtop::playback::Answer as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::playback::Answer>();
    let _ = It::Moment { 0: any::<Box<lagtop::playback::Moment>>() };
    let _ = It::Timeline { 0: any::<std::sync::Arc<lagtop::playback::Timeline>>() };
    let _ = It::NoEvent { forward: any::<bool>(), explored: any::<bool>() };
    let _ = It::Recording { 0: any::<Option<lagtop::recording::Status>>() };
};

const _: fn() = || {
    use lagtop::playback::Control as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::playback::Control>();
    let _ = It::Go { 0: any::<lagtop::playback::Place>() };
    let _ = It::Pause {  };
    let _ = It::Speed { 0: any::<lagtop::playback::Speed>() };
    let _ = It::Faster { 0: any::<bool>() };
    let _ = It::Rest {  };
    let _ = It::Record { 0: any::<Option<lagtop::recording::Target>>() };
};

const _: fn() = || {
    use lagtop::playback::Deck as It;
    fn traits<T: Send>() {} traits::<lagtop::playback::Deck>();
    let _: _ = It::play(any::<lagtop::playback::Player>(), any::<lagtop::playback::Place>());
    let _: _ = It::live(any::<lagtop::monitor::Preferences>(), any::<lagtop::recording::Keep>(), any::<Option<lagtop::recording::Recorder>>());
    let _: bool = It::has_past(any::<&lagtop::playback::Deck>());
    let _: () = It::control(any::<&mut lagtop::playback::Deck>(), any::<lagtop::playback::Control>(), any::<&lagtop::monitor::Monitor>());
    let _: _ = It::answer(any::<&mut lagtop::playback::Deck>());
    let _: () = It::keep(any::<&lagtop::playback::Deck>(), any::<&lagtop::frame::Frame>());
    let _: () = It::look(any::<&mut lagtop::playback::Deck>(), any::<&lagtop::monitor::Monitor>());
};

const _: fn() = || {
    use lagtop::playback::Mark as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + Ord + PartialEq + Send + Sync>() {} traits::<lagtop::playback::Mark>();
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &lagtop::model::Name = &any::<&It>().group;
    let _: &lagtop::playback::MarkKind = &any::<&It>().kind;
};

const _: fn() = || {
    use lagtop::playback::MarkKind as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + Ord + PartialEq + Send + Sync>() {} traits::<lagtop::playback::MarkKind>();
    let _ = It::Rebalance {  };
    let _ = It::Metadata {  };
    let _ = It::Verdict {  };
    let _ = It::Other {  };
};

const _: fn() = || {
    use lagtop::playback::Moment as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::playback::Moment>();
    let _: &lagtop::monitor::view::View = &any::<&It>().view;
    let _: &bool = &any::<&It>().whole;
    let _: &bool = &any::<&It>().playing;
    let _: &lagtop::playback::Speed = &any::<&It>().speed;
    let _: &bool = &any::<&It>().last;
};

const _: fn() = || {
    use lagtop::playback::News as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::playback::News>();
    let _ = It::Nothing {  };
    let _ = It::Timeline {  };
    let _ = It::View {  };
};

const _: fn() = || {
    use lagtop::playback::Place as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::playback::Place>();
    let _ = It::Time { 0: any::<lagtop::model::At>() };
    let _ = It::Step { forward: any::<bool>() };
    let _ = It::Event { forward: any::<bool>(), group: any::<Option<lagtop::model::Name>>() };
    let _ = It::First {  };
};

const _: fn() = || {
    use lagtop::playback::Player as It;
    fn traits<T: Send>() {} traits::<lagtop::playback::Player>();
    let _: lagtop::playback::Player = It::live(any::<lagtop::monitor::Preferences>(), any::<lagtop::recording::Keep>());
    let _: lagtop::playback::Player = It::new(any::<lagtop::recording::Tape>(), any::<lagtop::monitor::Preferences>());
    let _: () = It::be_patient(any::<&mut lagtop::playback::Player>());
    let _: lagtop::monitor::view::View = It::view(any::<&lagtop::playback::Player>());
    let _: lagtop::model::At = It::at(any::<&lagtop::playback::Player>());
    let _: bool = It::is_whole(any::<&lagtop::playback::Player>());
    let _: &lagtop::playback::Timeline = It::timeline(any::<&lagtop::playback::Player>());
    let _: Option<lagtop::model::At> = It::next_at(any::<&mut lagtop::playback::Player>());
    let _: bool = It::forward(any::<&mut lagtop::playback::Player>());
    let _: () = It::back(any::<&mut lagtop::playback::Player>());
    let _: () = It::seek(any::<&mut lagtop::playback::Player>(), any::<lagtop::model::At>());
    let _: Option<lagtop::playback::News> = It::improve(any::<&mut lagtop::playback::Player>());
    let _: bool = It::is_explored(any::<&lagtop::playback::Player>());
};

const _: fn() = || {
    use lagtop::playback::Span as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::playback::Span>();
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: &lagtop::health::Verdict = &any::<&It>().verdict;
    let _: &lagtop::health::Severity = &any::<&It>().severity;
};

const _: fn() = || {
    use lagtop::playback::Speed as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::playback::Speed>();
    let _: lagtop::playback::Speed = It::changed(any::<lagtop::playback::Speed>(), any::<bool>());
    let _: Option<lagtop::playback::Speed> = It::of(any::<f64>());
    let _: f64 = It::times(any::<lagtop::playback::Speed>());
};

const _: fn() = || {
    use lagtop::playback::Timeline as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::playback::Timeline>();
    let _: &Option<(lagtop::model::At, lagtop::model::At,)> = &any::<&It>().range;
    let _: &Vec<(lagtop::model::At, lagtop::model::At,)> = &any::<&It>().gaps;
    let _: () = It::look(any::<&mut lagtop::playback::Timeline>(), any::<&lagtop::monitor::view::View>(), any::<std::time::Duration>());
    let _: &[lagtop::playback::Span] = It::verdicts(any::<&lagtop::playback::Timeline>(), any::<&lagtop::model::Name>());
    let _: _ = It::marks(any::<&lagtop::playback::Timeline>(), any::<Option<&lagtop::model::Name>>());
    let _: Option<&lagtop::playback::Mark> = It::next(any::<&lagtop::playback::Timeline>(), any::<lagtop::model::At>(), any::<Option<&lagtop::model::Name>>(), any::<bool>());
    let _: () = It::forget(any::<&mut lagtop::playback::Timeline>(), any::<lagtop::model::At>());
};

const _: fn() = || {
    use lagtop::playback::play_through as It;
    let _: () = lagtop::playback::play_through(any::<&lagtop::recording::Tape>(), any::<lagtop::monitor::Preferences>(), any::<(lagtop::model::At, lagtop::model::At,)>(), any::<fn(&lagtop::monitor::Monitor, std::time::Duration) -> ()>());
};

const _: fn() = || {
    use lagtop::recording::Block as It;
    fn traits<T: Clone + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::recording::Block>();
    let _: &lagtop::model::Wall = &any::<&It>().started;
    let _: &lagtop::model::At = &any::<&It>().at;
    let _: lagtop::recording::Reached = It::before(any::<&lagtop::recording::Block>());
    let _: u64 = It::size(any::<&lagtop::recording::Block>());
    let _: bool = It::is_finished(any::<&lagtop::recording::Block>());
    let _: Result<lagtop::recording::Stream, lagtop::recording::RecordingError> = It::open(any::<&lagtop::recording::Block>(), any::<Option<lagtop::recording::Reached>>());
};

const _: fn() = || {
    use lagtop::recording::Encoder as It;
    fn traits<T: Default + Send + Sync>() {} traits::<lagtop::recording::Encoder>();
    let _: _ = It::push(any::<&mut lagtop::recording::Encoder>(), any::<&lagtop::frame::Frame>());
    let _: () = It::begin_late(any::<&mut lagtop::recording::Encoder>());
    let _: _ = It::flush(any::<&mut lagtop::recording::Encoder>());
    let _: _ = It::finish(any::<&mut lagtop::recording::Encoder>());
};

const _: fn() = || {
    use lagtop::recording::Keep as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::recording::Keep>();
    let _: &std::time::Duration = &any::<&It>().time;
    let _: &u64 = &any::<&It>().bytes;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::recording::Piece as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::recording::Piece>();
    let _: &Option<lagtop::model::At> = &any::<&It>().begins;
    let _: &Vec<u8> = &any::<&It>().bytes;
};

const _: fn() = || {
    use lagtop::recording::Reached as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::recording::Reached>();
};

const _: fn() = || {
    use lagtop::recording::Recorder as It;
    fn traits<T: Send>() {} traits::<lagtop::recording::Recorder>();
    let _: _ = It::start(any::<lagtop::recording::Target>());
    let _: lagtop::recording::Status = It::status(any::<&lagtop::recording::Recorder>());
    let _: () = It::write(any::<&mut lagtop::recording::Recorder>(), any::<lagtop::recording::Piece>());
    let _: lagtop::recording::Status = It::finish(any::<lagtop::recording::Recorder>());
};

const _: fn() = || {
    use lagtop::recording::RecordingError as It;
    fn traits<T: std::fmt::Debug + std::fmt::Display + std::error::Error + Send + Sync>() {} traits::<lagtop::recording::RecordingError>();
    let _ = It::NotOurs {  };
    let _ = It::Newer { 0: any::<u32>() };
    let _ = It::Cut {  };
    let _ = It::Damaged {  };
    let _ = It::Io { 0: any::<_>() };
    let _ = It::Frame { 0: any::<lagtop::frame::FrameError>() };
};

const _: fn() = || {
    use lagtop::recording::Status as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::recording::Status>();
    let _: &u64 = &any::<&It>().written;
    let _: &Option<String> = &any::<&It>().failure;
    let _: &bool = &any::<&It>().incomplete;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::recording::Stream as It;
    fn traits<T: Send>() {} traits::<lagtop::recording::Stream>();
    let _: Result<lagtop::recording::Stream, lagtop::recording::RecordingError> = It::open(any::<std::fs::File>());
    let _: lagtop::recording::Stream = It::on_clock_of(any::<lagtop::recording::Stream>(), any::<lagtop::model::Wall>());
    let _: Option<lagtop::recording::Reached> = It::reached(any::<&lagtop::recording::Stream>());
    let _: Result<Option<lagtop::frame::Frame>, lagtop::recording::RecordingError> = It::next_frame(any::<&mut lagtop::recording::Stream>());
};

const _: fn() = || {
    use lagtop::recording::Tape as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::recording::Tape>();
    let _: lagtop::recording::Tape = It::of(any::<Vec<lagtop::recording::Block>>());
    let _: () = It::append(any::<&mut lagtop::recording::Tape>(), any::<&lagtop::recording::Piece>(), any::<Option<lagtop::recording::Keep>>());
    let _: _ = It::pieces(any::<&lagtop::recording::Tape>());
    let _: _ = It::into_blocks(any::<lagtop::recording::Tape>());
    let _: u64 = It::size(any::<&lagtop::recording::Tape>());
    let _: lagtop::model::Wall = It::started(any::<&lagtop::recording::Tape>());
    let _: (lagtop::model::At, lagtop::model::At,) = It::range(any::<&lagtop::recording::Tape>());
    let _: lagtop::model::At = It::ends(any::<&lagtop::recording::Tape>());
    let _: _ = It::numbers(any::<&lagtop::recording::Tape>());
    let _: Option<&lagtop::recording::Block> = It::block(any::<&lagtop::recording::Tape>(), any::<usize>());
    let _: usize = It::block_at(any::<&lagtop::recording::Tape>(), any::<lagtop::model::At>());
};

const _: fn() = || {
    use lagtop::recording::Target as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::recording::Target>();
    let _: &std::path::PathBuf = &any::<&It>().path;
    let _: &Option<u64> = &any::<&It>().max_size;
};

const _: fn() = || {
    use lagtop::recording::blocks as It;
    let _: Result<Option<Vec<lagtop::recording::Block>>, lagtop::recording::RecordingError> = lagtop::recording::blocks(any::<_>());
};

const _: fn() = || {
    use lagtop::report::Format as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::report::Format>();
    let _ = It::Table {  };
    let _ = It::Json {  };
};

const _: fn() = || {
    use lagtop::report::Outcome as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::report::Outcome>();
    let _: &lagtop::monitor::view::View = &any::<&It>().view;
    let _: &lagtop::model::Wall = &any::<&It>().taken_at;
    let _: &bool = &any::<&It>().complete;
    let _: &Vec<lagtop::report::VanishedGroup> = &any::<&It>().gone;
    let _: lagtop::report::Outcome = It::of_past(any::<lagtop::monitor::view::View>());
};

const _: fn() = || {
    use lagtop::report::Shape as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::report::Shape>();
    let _ = It::Table {  };
    let _ = It::Markdown {  };
    let _ = It::Json { full: any::<bool>() };
};

const _: fn() = || {
    use lagtop::report::Stay as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Send + Sync>() {} traits::<lagtop::report::Stay>();
    let _: &std::time::Duration = &any::<&It>().time;
    let _: &std::time::Duration = &any::<&It>().interval;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::report::VanishedGroup as It;
    fn traits<T: Clone + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::report::VanishedGroup>();
    let _: &std::sync::Arc<lagtop::monitor::view::GroupView> = &any::<&It>().group;
    let _: &lagtop::monitor::view::View = &any::<&It>().view;
    let _: std::time::Duration = It::lasting(any::<&lagtop::report::VanishedGroup>(), any::<&lagtop::monitor::view::View>());
};

const _: fn() = || {
    use lagtop::report::document::Cell as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::report::document::Cell>();
    let _ = It::Text { 0: any::<String>() };
    let _ = It::Word { 0: any::<String>(), 1: any::<lagtop::health::Severity>() };
    let _ = It::Link { 0: any::<String>(), 1: any::<usize>() };
    let _ = It::Figure { 0: any::<lagtop::report::document::Figure>() };
};

const _: fn() = || {
    use lagtop::report::document::Document as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::report::document::Document>();
    let _: &String = &any::<&It>().title;
    let _: &Vec<lagtop::report::document::Part> = &any::<&It>().parts;
    let _ = It { ..Default::default() };
    let _: String = It::html(any::<&lagtop::report::document::Document>());
    let _: String = It::markdown(any::<&lagtop::report::document::Document>());
};

const _: fn() = || {
    use lagtop::report::document::Figure as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::report::document::Figure>();
    let _: &String = &any::<&It>().svg;
    let _: &String = &any::<&It>().words;
};

const _: fn() = || {
    use lagtop::report::document::Item as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::report::document::Item>();
    let _: &Option<String> = &any::<&It>().about;
    let _: &String = &any::<&It>().text;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::report::document::Part as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::report::document::Part>();
    let _ = It::Heading { 0: any::<usize>(), 1: any::<String>() };
    let _ = It::Section { 0: any::<usize>(), 1: any::<String>() };
    let _ = It::Text { 0: any::<String>() };
    let _ = It::List { 0: any::<Vec<lagtop::report::document::Item>>() };
    let _ = It::Table { 0: any::<lagtop::report::document::Table>() };
    let _ = It::Figure { 0: any::<lagtop::report::document::Figure>() };
    let _ = It::Folded { 0: any::<String>(), 1: any::<Vec<lagtop::report::document::Part>>() };
};

const _: fn() = || {
    use lagtop::report::document::Table as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::report::document::Table>();
    let _: &Vec<lagtop::report::document::Title> = &any::<&It>().head;
    let _: &Vec<Vec<lagtop::report::document::Cell>> = &any::<&It>().rows;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::report::document::Title as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::report::document::Title>();
    let _ = It::Text { 0: any::<String>() };
    let _ = It::Figures { 0: any::<String>() };
};

const _: fn() = || {
    use lagtop::report::document::escape_html as It;
    let _: String = lagtop::report::document::escape_html(any::<&str>());
};

const _: fn() = || {
    use lagtop::report::document::escape_markdown as It;
    let _: String = lagtop::report::document::escape_markdown(any::<&str>());
};

const _: fn() = || {
    use lagtop::report::gap as It;
    let _: String = lagtop::report::gap(any::<&lagtop::monitor::view::View>());
};

const _: fn() = || {
    use lagtop::report::hash::Report as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::hash::Report>();
    let _: _ = It::of_file(any::<&str>());
    let _: lagtop::report::hash::Report = It::of_cluster(any::<&lagtop::report::Outcome>(), any::<&[lagtop::model::Name]>());
    let _: Result<(), lagtop::metadata::what_if::EditError> = It::ask(any::<&mut lagtop::report::hash::Report>(), any::<&[lagtop::metadata::edit::Edit]>());
    let _: () = It::add_cost(any::<&mut lagtop::report::hash::Report>());
    let _: bool = It::is_empty(any::<&lagtop::report::hash::Report>());
    let _: _ = It::print(any::<&lagtop::report::hash::Report>(), any::<lagtop::report::Format>());
};

const _: fn() = || {
    use lagtop::report::incident::Incident as It;
    fn traits<T: Send + Sync>() {} traits::<lagtop::report::incident::Incident>();
    let _: lagtop::report::document::Document = It::document(any::<&lagtop::report::incident::Incident>(), any::<Vec<String>>());
    let _: bool = It::is_too_late(any::<&lagtop::report::incident::Incident>());
    let _: bool = It::has_groups(any::<&lagtop::report::incident::Incident>());
    let _: usize = It::groups(any::<&lagtop::report::incident::Incident>());
};

const _: fn() = || {
    use lagtop::report::incident::Scope as It;
    let _: &Option<lagtop::model::At> = &any::<&It>().from;
    let _: &Option<_> = &any::<&It>().selected;
    let _: &lagtop::tui::Look = &any::<&It>().look;
};

const _: fn() = || {
    use lagtop::report::json::SCHEMA as It;
    let _: &u32 = &lagtop::report::json::SCHEMA;
};

const _: fn() = || {
    use lagtop::report::json::Snapshot as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::Snapshot>();
};

const _: fn() = || {
    use lagtop::report::json::health::BasisRow as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::health::BasisRow>();
};

const _: fn() = || {
    use lagtop::report::json::health::ReasonRow as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::health::ReasonRow>();
};

const _: fn() = || {
    use lagtop::report::json::health::SignsRow as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::health::SignsRow>();
};

const _: fn() = || {
    use lagtop::report::json::health::ThresholdsRow as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::health::ThresholdsRow>();
};

const _: fn() = || {
    use lagtop::report::json::health::TimeLagRow as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::health::TimeLagRow>();
};

const _: fn() = || {
    use lagtop::report::json::health::VerdictRow as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::health::VerdictRow>();
};

const _: fn() = || {
    use lagtop::report::json::health::basis as It;
    let _: lagtop::report::json::health::BasisRow = lagtop::report::json::health::basis(any::<&lagtop::monitor::view::GroupView>(), any::<&lagtop::monitor::view::View>());
};

const _: fn() = || {
    use lagtop::report::json::health::direction as It;
    let _: &str = lagtop::report::json::health::direction(any::<lagtop::health::Direction>());
};

const _: fn() = || {
    use lagtop::report::json::health::signs as It;
    let _: lagtop::report::json::health::SignsRow = lagtop::report::json::health::signs(any::<&lagtop::monitor::view::PartitionView>(), any::<lagtop::model::At>());
};

const _: fn() = || {
    use lagtop::report::json::health::thresholds as It;
    let _: lagtop::report::json::health::ThresholdsRow = lagtop::report::json::health::thresholds(any::<&lagtop::monitor::view::GroupView>());
};

const _: fn() = || {
    use lagtop::report::json::health::time_lag as It;
    let _: lagtop::report::json::health::TimeLagRow = lagtop::report::json::health::time_lag(any::<lagtop::health::TimeLag>());
};

const _: fn() = || {
    use lagtop::report::json::health::verdict as It;
    let _: lagtop::report::json::health::VerdictRow = lagtop::report::json::health::verdict(any::<&lagtop::health::Judgement>(), any::<&lagtop::monitor::view::GroupView>());
};

const _: fn() = || {
    use lagtop::report::json::metadata::Metadata as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::metadata::Metadata>();
    let _: Option<i32> = It::epoch(any::<&lagtop::report::json::metadata::Metadata>());
    let _: Option<&str> = It::computed_hash(any::<&lagtop::report::json::metadata::Metadata>());
    let _: String = It::verdict(any::<&lagtop::report::json::metadata::Metadata>());
};

const _: fn() = || {
    use lagtop::report::json::metadata::Topic as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::metadata::Topic>();
    let _: &lagtop::model::Name = &any::<&It>().topic;
    let _: &lagtop::model::Presence = &any::<&It>().presence;
    let _: &Option<String> = &any::<&It>().id;
    let _: &usize = &any::<&It>().partitions;
    let _: &Option<String> = &any::<&It>().hash;
    let _: &std::collections::BTreeMap<lagtop::model::Name, usize> = &any::<&It>().racks;
    let _: &Vec<i32> = &any::<&It>().one_rack;
    let _: &Vec<i32> = &any::<&It>().last_seen_brokers;
    let _: &Vec<i32> = &any::<&It>().unknown_brokers;
    let _: &Vec<i32> = &any::<&It>().inferred_brokers;
};

const _: fn() = || {
    use lagtop::report::json::metadata::effect as It;
    let _: &str = lagtop::report::json::metadata::effect(any::<lagtop::metadata::changes::Effect>());
};

const _: fn() = || {
    use lagtop::report::json::metadata::row as It;
    let _: Option<lagtop::report::json::metadata::Metadata> = lagtop::report::json::metadata::row(any::<&lagtop::model::GroupKind>(), any::<&lagtop::monitor::view::GroupMetadata>(), any::<&lagtop::monitor::view::View>());
};

const _: fn() = || {
    use lagtop::report::json::metadata::topic_row as It;
    let _: lagtop::report::json::metadata::Topic = lagtop::report::json::metadata::topic_row(any::<&lagtop::monitor::view::TopicMetadata>());
};

const _: fn() = || {
    use lagtop::report::json::metadata::words as It;
    let _: String = lagtop::report::json::metadata::words(any::<&lagtop::monitor::view::Explanation>());
};

const _: fn() = || {
    use lagtop::report::json::plans::DrainRow as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::plans::DrainRow>();
};

const _: fn() = || {
    use lagtop::report::json::plans::GroupDrainRow as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::plans::GroupDrainRow>();
};

const _: fn() = || {
    use lagtop::report::json::plans::Judged as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::plans::Judged>();
};

const _: fn() = || {
    use lagtop::report::json::plans::Plan as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::plans::Plan>();
};

const _: fn() = || {
    use lagtop::report::json::plans::RatesRow as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::plans::RatesRow>();
};

const _: fn() = || {
    use lagtop::report::json::plans::WayRow as It;
    fn traits<T: std::fmt::Debug + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::json::plans::WayRow>();
};

const _: fn() = || {
    use lagtop::report::json::plans::drain as It;
    let _: lagtop::report::json::plans::DrainRow = lagtop::report::json::plans::drain(any::<lagtop::health::MemberForecast>());
};

const _: fn() = || {
    use lagtop::report::json::plans::group_drain as It;
    let _: lagtop::report::json::plans::GroupDrainRow = lagtop::report::json::plans::group_drain(any::<&lagtop::monitor::view::DrainView>(), any::<fn(usize) -> Option<lagtop::model::Name>>());
};

const _: fn() = || {
    use lagtop::report::json::plans::judged as It;
    let _: lagtop::report::json::plans::Judged = lagtop::report::json::plans::judged(any::<&lagtop::assign::metrics::Metrics>());
};

const _: fn() = || {
    use lagtop::report::json::plans::plan as It;
    let _: lagtop::report::json::plans::Plan = lagtop::report::json::plans::plan(any::<&lagtop::monitor::view::PlanView>());
};

const _: fn() = || {
    use lagtop::report::json::plans::rates as It;
    let _: lagtop::report::json::plans::RatesRow = lagtop::report::json::plans::rates(any::<lagtop::monitor::view::Rates>());
};

const _: fn() = || {
    use lagtop::report::json::plans::way as It;
    let _: lagtop::report::json::plans::WayRow = lagtop::report::json::plans::way(any::<&lagtop::monitor::view::Way>());
};

const _: fn() = || {
    use lagtop::report::json::snapshot as It;
    let _: lagtop::report::json::Snapshot = lagtop::report::json::snapshot(any::<&lagtop::report::Outcome>());
};

const _: fn() = || {
    use lagtop::report::json::text as It;
    let _: _ = lagtop::report::json::text(any::<&lagtop::report::Outcome>(), any::<bool>());
};

const _: fn() = || {
    use lagtop::report::observe as It;
    let _: _ = lagtop::report::observe(any::<lagtop::source::Source>(), any::<lagtop::monitor::Monitor>(), any::<std::time::Duration>());
};

const _: fn() = || {
    use lagtop::report::plan::InputError as It;
    fn traits<T: std::fmt::Debug + std::fmt::Display + std::error::Error + Send + Sync>() {} traits::<lagtop::report::plan::InputError>();
    let _ = It::Json { 0: any::<lagtop::model::Name>() };
    let _ = It::Schema { 0: any::<u32>() };
    let _ = It::Twice { 0: any::<String>() };
    let _ = It::NoSuchTopic { member: any::<lagtop::model::Name>(), topic: any::<lagtop::model::Name>() };
    let _ = It::Length { topic: any::<lagtop::model::Name>(), field: any::<&str>(), has: any::<usize>(), partitions: any::<usize>() };
    let _ = It::TooLarge { 0: any::<String>() };
    let _ = It::Reset { 0: any::<lagtop::model::Name>() };
    let _ = It::Metadata { 0: any::<lagtop::model::Name>() };
};

const _: fn() = || {
    use lagtop::report::plan::PlanReport as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::report::plan::PlanReport>();
    let _: Result<lagtop::report::plan::PlanReport, lagtop::monitor::QuestionError> = It::of(any::<&lagtop::report::plan::Saved>(), any::<&lagtop::monitor::Question>());
    let _: _ = It::print(any::<&lagtop::report::plan::PlanReport>(), any::<lagtop::cli::args::PlanFormat>());
};

const _: fn() = || {
    use lagtop::report::plan::Saved as It;
    fn traits<T: Clone + std::fmt::Debug + Default + PartialEq + Send + Sync>() {} traits::<lagtop::report::plan::Saved>();
    let _: &lagtop::model::Name = &any::<&It>().group;
    let _: &String = &any::<&It>().kind;
    let _: &Option<String> = &any::<&It>().taken_at;
    let _: &bool = &any::<&It>().simulated;
    let _: &lagtop::monitor::plan::Basis = &any::<&It>().basis;
    let _: &Option<(lagtop::metadata::changes::Observation, lagtop::metadata::what_if::Reader,)> = &any::<&It>().metadata;
    let _ = It { ..Default::default() };
    let _: Result<lagtop::report::plan::Saved, lagtop::report::plan::InputError> = It::read(any::<&str>());
};

const _: fn() = || {
    use lagtop::report::plan::input::Input as It;
    fn traits<T: std::fmt::Debug + serde::Deserialize<'static> + Send + serde::Serialize + Sync>() {} traits::<lagtop::report::plan::input::Input>();
    let _: lagtop::report::plan::input::Input = It::of(any::<&lagtop::report::plan::Saved>());
};

const _: fn() = || {
    use lagtop::report::plan::input::MOST_MEMBERS as It;
    let _: &usize = &lagtop::report::plan::input::MOST_MEMBERS;
};

const _: fn() = || {
    use lagtop::report::plan::input::MOST_PARTITIONS as It;
    let _: &usize = &lagtop::report::plan::input::MOST_PARTITIONS;
};

const _: fn() = || {
    use lagtop::report::print as It;
    let _: _ = lagtop::report::print(any::<&lagtop::report::Outcome>(), any::<lagtop::report::Shape>());
};

const _: fn() = || {
    use lagtop::report::print_text as It;
    let _: _ = lagtop::report::print_text(any::<String>());
};

const _: fn() = || {
    use lagtop::report::table::document as It;
    let _: lagtop::report::document::Document = lagtop::report::table::document(any::<&lagtop::report::Outcome>());
};

const _: fn() = || {
    use lagtop::report::table::snapshot as It;
    let _: String = lagtop::report::table::snapshot(any::<&lagtop::report::Outcome>());
};

const _: fn() = || {
    use lagtop::report::unread as It;
    let _: Option<(u8, String,)> = lagtop::report::unread(any::<&lagtop::monitor::view::View>());
};

const _: fn() = || {
    use lagtop::source::Input as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::source::Input>();
    let _ = It::Frame { 0: any::<lagtop::frame::Frame>() };
    let _ = It::Ended { failure: any::<Option<lagtop::model::Name>>() };
};

const _: fn() = || {
    use lagtop::source::Source as It;
    fn traits<T: std::fmt::Debug + Send + Sync>() {} traits::<lagtop::source::Source>();
    let _: &_ = &any::<&It>().inputs;
    let _: &_ = &any::<&It>().orders;
    let _: _ = It::end(any::<lagtop::source::Source>());
    let _: lagtop::source::Source = It::silent();
    let _: lagtop::source::Source = It::anonymous(any::<lagtop::source::Source>(), any::<Option<lagtop::frame::Pseudonyms>>());
    let _: lagtop::source::Source = It::each(any::<lagtop::source::Source>(), any::<fn(&mut lagtop::source::Input) -> ()>());
    let _: _ = It::opened(any::<lagtop::source::Source>());
};

const _: fn() = || {
    use lagtop::source::demo::Frames as It;
    fn traits<T: Send + Sync>() {} traits::<lagtop::source::demo::Frames>();
    let _: &u64 = &any::<&It>().interval_ms;
    let _: &bool = &any::<&It>().live;
    let _: lagtop::source::demo::Frames = It::new(any::<lagtop::source::demo::Options>());
    let _: lagtop::frame::Frame = It::hello(any::<lagtop::model::Wall>());
    let _: _ = It::history(any::<&mut lagtop::source::demo::Frames>());
    let _: Vec<lagtop::frame::Frame> = It::look(any::<&mut lagtop::source::demo::Frames>(), any::<std::time::Duration>());
    let _: lagtop::frame::Frame = It::poll(any::<&mut lagtop::source::demo::Frames>(), any::<lagtop::model::At>());
    let _: Vec<lagtop::frame::Frame> = It::happened(any::<&mut lagtop::source::demo::Frames>());
};

const _: fn() = || {
    use lagtop::source::demo::Options as It;
    fn traits<T: Clone + Default + Send + Sync>() {} traits::<lagtop::source::demo::Options>();
    let _: &std::time::Duration = &any::<&It>().interval;
    let _: &u64 = &any::<&It>().seed;
    let _: &lagtop::source::demo::Scenario = &any::<&It>().scenario;
    let _: &u32 = &any::<&It>().speed;
    let _: &bool = &any::<&It>().captions;
    let _: &Option<lagtop::source::demo::Selected> = &any::<&It>().groups;
    let _: &Option<lagtop::source::demo::Selected> = &any::<&It>().topics;
    let _: &Option<lagtop::model::Problem> = &any::<&It>().near_miss;
    let _: &Vec<lagtop::model::Name> = &any::<&It>().named;
    let _: &lagtop::cli::args::CoordinatorLog = &any::<&It>().log;
    let _: &lagtop::cli::args::Isolation = &any::<&It>().isolation;
    let _: &std::time::Duration = &any::<&It>().history;
    let _: &lagtop::model::Wall = &any::<&It>().started;
    let _ = It { ..Default::default() };
};

const _: fn() = || {
    use lagtop::source::demo::Scenario as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + std::fmt::Display + Eq + std::str::FromStr + PartialEq + Send + Sync>() {} traits::<lagtop::source::demo::Scenario>();
    let _: _ = It::all();
    let _: std::time::Duration = It::lasts(any::<lagtop::source::demo::Scenario>());
};

const _: fn() = || {
    use lagtop::source::demo::Simulation as It;
    let _: lagtop::source::demo::Simulation = It::new(any::<u64>());
    let _: () = It::advance(any::<&mut lagtop::source::demo::Simulation>(), any::<std::time::Duration>());
    let _: lagtop::model::Snapshot = It::snapshot(any::<&lagtop::source::demo::Simulation>(), any::<lagtop::model::At>());
};

const _: fn() = || {
    use lagtop::source::demo::start as It;
    let _: lagtop::source::Source = lagtop::source::demo::start(any::<lagtop::source::demo::Options>());
};

const _: fn() = || {
    use lagtop::source::live::Launch as It;
    fn traits<T: Clone + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::source::live::Launch>();
    let _: &Vec<String> = &any::<&It>().command;
    let _: &Vec<String> = &any::<&It>().hide;
    let _: &lagtop::frame::Settings = &any::<&It>().settings;
};

const _: fn() = || {
    use lagtop::source::live::start as It;
    let _: lagtop::source::Source = lagtop::source::live::start(any::<lagtop::source::live::Launch>());
};

const _: fn() = || {
    use lagtop::source::recording::Pace as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::source::recording::Pace>();
    let _ = It::Recorded {  };
    let _ = It::Arriving {  };
};

const _: fn() = || {
    use lagtop::source::recording::start as It;
    let _: lagtop::source::Source = lagtop::source::recording::start(any::<std::fs::File>());
};

const _: fn() = || {
    use lagtop::source::recording::start_paced as It;
    let _: lagtop::source::Source = lagtop::source::recording::start_paced(any::<std::fs::File>(), any::<lagtop::source::recording::Pace>());
};

const _: fn() = || {
    use lagtop::tui::AUTO as It;
    let _: &&str = &lagtop::tui::AUTO;
};

const _: fn() = || {
    use lagtop::tui::Action as It;
    fn traits<T: Clone + std::fmt::Debug + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Action>();
    let _ = It::Key { 0: any::<lagtop::tui::Key>() };
    let _ = It::Paste { 0: any::<String>() };
    let _ = It::Mouse { 0: any::<lagtop::tui::Mouse>() };
    let _ = It::Background { 0: any::<[u8; _]>() };
    let _ = It::View { 0: any::<Box<lagtop::monitor::view::View>>() };
    let _ = It::Logged { 0: any::<Vec<lagtop::journal::Logged>>() };
    let _ = It::Said { 0: any::<String>() };
    let _ = It::Resize { 0: any::<u16>(), 1: any::<u16>() };
    let _ = It::Past { 0: any::<lagtop::playback::Answer>() };
    let _ = It::Tick {  };
};

const _: fn() = || {
    use lagtop::tui::Charset as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Charset>();
    let _ = It::Unicode {  };
    let _ = It::Ascii {  };
};

const _: fn() = || {
    use lagtop::tui::ColourWish as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::ColourWish>();
    let _ = It::Auto {  };
    let _ = It::Always {  };
    let _ = It::Never {  };
};

const _: fn() = || {
    use lagtop::tui::Columns as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Columns>();
    let _: &usize = &any::<&It>().page;
    let _: &bool = &any::<&It>().choosing;
    let _: Result<lagtop::tui::Columns, String> = It::with(any::<&std::collections::BTreeMap<String, Vec<String>>>());
    let _: () = It::hide(any::<&mut lagtop::tui::Columns>(), any::<_>(), any::<&str>());
    let _: bool = It::hides(any::<&lagtop::tui::Columns>(), any::<_>(), any::<&str>());
    let _: Option<&[&str]> = It::of(any::<&lagtop::tui::Columns>(), any::<_>());
};

const _: fn() = || {
    use lagtop::tui::Command as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Command>();
    let _ = It::Up {  };
    let _ = It::Down {  };
    let _ = It::PageUp {  };
    let _ = It::PageDown {  };
    let _ = It::Top {  };
    let _ = It::Bottom {  };
    let _ = It::Open {  };
    let _ = It::Back {  };
    let _ = It::NextPane {  };
    let _ = It::Detail {  };
    let _ = It::Metadata {  };
    let _ = It::WhatIf {  };
    let _ = It::Groups {  };
    let _ = It::By { 0: any::<lagtop::monitor::view::Breakdown>() };
    let _ = It::Group {  };
    let _ = It::Problems {  };
    let _ = It::Rebalances {  };
    let _ = It::Events {  };
    let _ = It::Log {  };
    let _ = It::Help {  };
    let _ = It::Filter {  };
    let _ = It::OnlyTrouble {  };
    let _ = It::Mark {  };
    let _ = It::OnlyMarked {  };
    let _ = It::Sort {  };
    let _ = It::Reverse {  };
    let _ = It::MoreColumns {  };
    let _ = It::BackColumns {  };
    let _ = It::Pause {  };
    let _ = It::PollNow {  };
    let _ = It::Faster {  };
    let _ = It::Slower {  };
    let _ = It::Copy {  };
    let _ = It::Save { 0: any::<_>() };
    let _ = It::StepBack {  };
    let _ = It::StepForward {  };
    let _ = It::PreviousEvent {  };
    let _ = It::NextEvent {  };
    let _ = It::Record {  };
    let _ = It::Repaint {  };
    let _ = It::Narration {  };
    let _ = It::Theme {  };
    let _ = It::Suspend {  };
    let _ = It::Palette {  };
    let _ = It::Quit {  };
    let _ = It::Ask { 0: any::<_>() };
    let _ = It::Interrupt {  };
};

const _: fn() = || {
    use lagtop::tui::Depth as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Depth>();
    let _ = It::None {  };
    let _ = It::Ansi16 {  };
    let _ = It::Ansi256 {  };
    let _ = It::True {  };
};

const _: fn() = || {
    use lagtop::tui::Effect as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Effect>();
    let _ = It::Order { 0: any::<lagtop::frame::Order>() };
    let _ = It::Travel { 0: any::<lagtop::playback::Control>() };
    let _ = It::Copy { 0: any::<String>() };
    let _ = It::Save { 0: any::<_>() };
    let _ = It::Repaint {  };
    let _ = It::Suspend {  };
    let _ = It::Again { 0: any::<Vec<_>>() };
    let _ = It::Quit {  };
};

const _: fn() = || {
    use lagtop::tui::Environment as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Environment>();
    let _: &bool = &any::<&It>().stdin_is_terminal;
    let _: &bool = &any::<&It>().stdout_is_terminal;
    let _: &bool = &any::<&It>().keys_from_tty;
    let _: &Option<String> = &any::<&It>().term;
    let _: &Option<String> = &any::<&It>().colorterm;
    let _: &Option<String> = &any::<&It>().no_color;
    let _: &Option<String> = &any::<&It>().clicolor_force;
    let _: &Option<String> = &any::<&It>().lc_all;
    let _: &Option<String> = &any::<&It>().lc_ctype;
    let _: &Option<String> = &any::<&It>().lang;
    let _ = It { ..Default::default() };
    let _: lagtop::tui::Environment = It::read(any::<bool>());
};

const _: fn() = || {
    use lagtop::tui::Exit as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Exit>();
    let _ = It::Again { 0: any::<Vec<_>>() };
    let _ = It::Quit {  };
    let _ = It::Signal { 0: any::<i32>() };
    let _ = It::Gone {  };
    let _ = It::Failed {  };
    let _: u8 = It::code(any::<&lagtop::tui::Exit>());
};

const _: fn() = || {
    use lagtop::tui::Key as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + std::fmt::Display + Eq + std::str::FromStr + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Key>();
    let _ = It::Char { 0: any::<char>() };
    let _ = It::Ctrl { 0: any::<char>() };
    let _ = It::Enter {  };
    let _ = It::Esc {  };
    let _ = It::Backspace {  };
    let _ = It::Delete {  };
    let _ = It::Tab {  };
    let _ = It::BackTab {  };
    let _ = It::Up {  };
    let _ = It::Down {  };
    let _ = It::Left {  };
    let _ = It::Right {  };
    let _ = It::PageUp {  };
    let _ = It::PageDown {  };
    let _ = It::Home {  };
    let _ = It::End {  };
    let _ = It::Function { 0: any::<u8>() };
};

const _: fn() = || {
    use lagtop::tui::Keymap as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Keymap>();
    let _: Result<lagtop::tui::Keymap, String> = It::with(any::<&std::collections::BTreeMap<String, Vec<lagtop::tui::Key>>>());
    let _: _ = It::all(any::<&lagtop::tui::Keymap>());
    let _: Option<&_> = It::binding(any::<&lagtop::tui::Keymap>(), any::<lagtop::tui::Key>());
    let _: String = It::key(any::<&lagtop::tui::Keymap>(), any::<lagtop::tui::Command>());
    let _: _ = It::hints(any::<&lagtop::tui::Keymap>(), any::<_>());
};

const _: fn() = || {
    use lagtop::tui::Look as It;
    fn traits<T: Clone + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::tui::Look>();
    let _: &lagtop::tui::Theme = &any::<&It>().theme;
    let _: &lagtop::tui::Charset = &any::<&It>().charset;
    let _: &lagtop::model::Zone = &any::<&It>().zone;
    let _: &_ = It::glyphs(any::<&lagtop::tui::Look>());
    let _: _ = It::style(any::<&lagtop::tui::Look>(), any::<lagtop::tui::Role>());
    let _: String = It::name(any::<&lagtop::tui::Look>(), any::<&lagtop::model::Name>(), any::<usize>());
    let _: std::borrow::Cow<str> = It::full(any::<&lagtop::tui::Look>(), any::<&lagtop::model::Name>());
    let _: std::borrow::Cow<str> = It::text(any::<&lagtop::tui::Look>(), any::<&str>());
};

const _: fn() = || {
    use lagtop::tui::Mouse as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Mouse>();
    let _ = It::Click { column: any::<u16>(), row: any::<u16>() };
    let _ = It::WheelUp {  };
    let _ = It::WheelDown {  };
};

const _: fn() = || {
    use lagtop::tui::Options as It;
    fn traits<T: Send + Sync>() {} traits::<lagtop::tui::Options>();
    let _: &lagtop::tui::Theme = &any::<&It>().theme;
    let _: &Option<std::time::Duration> = &any::<&It>().ask_background;
    let _: &lagtop::tui::Charset = &any::<&It>().charset;
    let _: &lagtop::model::Zone = &any::<&It>().zone;
    let _: &bool = &any::<&It>().mouse;
    let _: &lagtop::tui::Keymap = &any::<&It>().keymap;
    let _: &lagtop::tui::Columns = &any::<&It>().columns;
    let _: &lagtop::journal::Journal = &any::<&It>().journal;
    let _: &lagtop::model::Name = &any::<&It>().label;
    let _: &u64 = &any::<&It>().interval_ms;
    let _: &Vec<lagtop::tui::Profile> = &any::<&It>().profiles;
    let _: &Option<(lagtop::model::Name, Option<_>,)> = &any::<&It>().profile;
    let _: &bool = &any::<&It>().selects_topics;
    let _: &bool = &any::<&It>().replay;
    let _: &bool = &any::<&It>().keys_from_tty;
    let _: &Option<String> = &any::<&It>().note;
};

const _: fn() = || {
    use lagtop::tui::Profile as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Profile>();
    let _: &lagtop::model::Name = &any::<&It>().name;
    let _: &Vec<_> = &any::<&It>().arguments;
};

const _: fn() = || {
    use lagtop::tui::Refusal as It;
    fn traits<T: Clone + std::fmt::Debug + std::fmt::Display + Eq + std::error::Error + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Refusal>();
    let _ = It::NoTerminal { 0: any::<&str>() };
    let _ = It::Dumb { 0: any::<String>() };
};

const _: fn() = || {
    use lagtop::tui::Role as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Role>();
    let _ = It::Text {  };
    let _ = It::Ok {  };
    let _ = It::Warn {  };
    let _ = It::Critical {  };
    let _ = It::Unknown {  };
    let _ = It::Muted {  };
    let _ = It::Accent {  };
    let _ = It::Selection {  };
    let _ = It::Border {  };
    let _ = It::Chart {  };
    let _ = It::Found {  };
};

const _: fn() = || {
    use lagtop::tui::State as It;
    fn traits<T: std::fmt::Debug + Send>() {} traits::<lagtop::tui::State>();
    let _: &lagtop::monitor::view::View = &any::<&It>().view;
    let _: &lagtop::monitor::view::Tally = &any::<&It>().tally;
    let _: &bool = &any::<&It>().paused;
    let _: &lagtop::tui::Look = &any::<&It>().look;
    let _: &lagtop::model::Name = &any::<&It>().label;
    let _: &(u16, u16,) = &any::<&It>().size;
    let _: &std::time::Duration = &any::<&It>().now;
    let _: &Vec<_> = &any::<&It>().screens;
    let _: &Option<_> = &any::<&It>().page;
    let _: &usize = &any::<&It>().page_top;
    let _: &usize = &any::<&It>().page_below;
    let _: &Option<_> = &any::<&It>().prompt;
    let _: &Option<_> = &any::<&It>().palette;
    let _: &lagtop::tui::Keymap = &any::<&It>().keymap;
    let _: &Vec<lagtop::tui::Profile> = &any::<&It>().profiles;
    let _: &std::collections::BTreeSet<lagtop::model::Name> = &any::<&It>().marked;
    let _: &_ = &any::<&It>().groups;
    let _: &_ = &any::<&It>().members;
    let _: &_ = &any::<&It>().partitions;
    let _: &_ = &any::<&It>().problems;
    let _: &_ = &any::<&It>().rebalances;
    let _: &_ = &any::<&It>().events;
    let _: &std::collections::BTreeSet<_> = &any::<&It>().expanded;
    let _: &_ = &any::<&It>().group_sort;
    let _: &_ = &any::<&It>().slice_sort;
    let _: &_ = &any::<&It>().member_sort;
    let _: &_ = &any::<&It>().partition_sort;
    let _: &_ = &any::<&It>().problem_sort;
    let _: &_ = &any::<&It>().rebalance_sort;
    let _: &_ = &any::<&It>().event_sort;
    let _: &lagtop::tui::Columns = &any::<&It>().columns;
    let _: &_ = &any::<&It>().pane;
    let _: &u64 = &any::<&It>().interval_ms;
    let _: &bool = &any::<&It>().replay;
    let _: &_ = &any::<&It>().travel;
    let _: &_ = &any::<&It>().narration;
    let _: &Option<lagtop::recording::Status> = &any::<&It>().recording;
    let _: &Vec<lagtop::journal::Logged> = &any::<&It>().logged;
    let _: &lagtop::model::Name = It::cluster(any::<&lagtop::tui::State>());
    let _: Option<std::time::Duration> = It::age(any::<&lagtop::tui::State>());
    let _: std::time::Duration = It::since(any::<&lagtop::tui::State>(), any::<lagtop::model::At>());
    let _: Option<lagtop::model::Wall> = It::wall(any::<&lagtop::tui::State>());
    let _: _ = It::freshness(any::<&lagtop::tui::State>());
    let _: bool = It::is_fresh(any::<&lagtop::tui::State>());
    let _: bool = It::is_fresh_group(any::<&lagtop::tui::State>(), any::<&lagtop::monitor::view::GroupView>());
    let _: Option<u8> = It::log_percent(any::<&lagtop::tui::State>());
    let _: Option<&lagtop::model::Problem> = It::cluster_problem(any::<&lagtop::tui::State>());
    let _: Option<String> = It::banner(any::<&lagtop::tui::State>());
    let _: Option<&lagtop::monitor::view::Caption> = It::caption(any::<&lagtop::tui::State>());
    let _: Option<&lagtop::monitor::view::GroupView> = It::selected_group(any::<&lagtop::tui::State>());
    let _: Option<&lagtop::monitor::view::GroupView> = It::shown_group(any::<&lagtop::tui::State>());
    let _: Option<&lagtop::monitor::view::Slice> = It::selected_slice(any::<&lagtop::tui::State>());
    let _: _ = It::slice_groups(any::<&lagtop::tui::State>());
    let _: Option<&_> = It::selected_event(any::<&lagtop::tui::State>());
    let _: Option<_> = It::selected_page(any::<&lagtop::tui::State>());
    let _: bool = It::is_past(any::<&lagtop::tui::State>());
    let _: Option<&lagtop::monitor::view::GroupView> = It::group(any::<&lagtop::tui::State>(), any::<&lagtop::model::Name>());
    let _: Option<&lagtop::monitor::Question> = It::question(any::<&lagtop::tui::State>());
    let _: lagtop::tui::State = It::new(any::<lagtop::tui::Look>(), any::<lagtop::model::Name>(), any::<u64>(), any::<(u16, u16,)>());
    let _: &_ = It::screen(any::<&lagtop::tui::State>());
    let _: Option<&lagtop::model::Name> = It::open_group_id(any::<&lagtop::tui::State>());
    let _: Option<&lagtop::monitor::view::GroupView> = It::open_group(any::<&lagtop::tui::State>());
    let _: bool = It::has_metadata_news(any::<&lagtop::tui::State>(), any::<&lagtop::monitor::view::GroupView>());
    let _: _ = It::focused(any::<&lagtop::tui::State>());
    let _: _ = It::focused_list(any::<&lagtop::tui::State>());
    let _: Option<_> = It::table(any::<&lagtop::tui::State>());
    let _: &_ = It::filter(any::<&lagtop::tui::State>());
    let _: Option<&str> = It::message(any::<&lagtop::tui::State>());
    let _: _ = It::place(any::<&lagtop::tui::State>());
    let _: _ = It::place_below(any::<&lagtop::tui::State>());
};

const _: fn() = || {
    use lagtop::tui::TerminalFacts as It;
    fn traits<T: Clone + Copy + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::TerminalFacts>();
    let _: &lagtop::tui::Depth = &any::<&It>().depth;
    let _: &lagtop::tui::Charset = &any::<&It>().charset;
    let _: &&str = &any::<&It>().theme;
    let _: &bool = &any::<&It>().can_be_asked;
};

const _: fn() = || {
    use lagtop::tui::Theme as It;
    fn traits<T: Clone + std::fmt::Debug + Eq + PartialEq + Send + Sync>() {} traits::<lagtop::tui::Theme>();
    let _: Result<lagtop::tui::Theme, lagtop::tui::ThemeError> = It::load(any::<&str>(), any::<lagtop::tui::Depth>());
    let _: Vec<&str> = It::names();
    let _: &str = It::what(any::<&str>());
    let _: &str = It::name(any::<&lagtop::tui::Theme>());
    let _: bool = It::is_light(any::<&lagtop::tui::Theme>());
    let _: lagtop::tui::Theme = It::switched(any::<&lagtop::tui::Theme>(), any::<&str>());
    let _: lagtop::tui::Theme = It::on_background(any::<&lagtop::tui::Theme>(), any::<[u8; _]>());
    let _: lagtop::tui::Theme = It::next(any::<&lagtop::tui::Theme>());
    let _: lagtop::tui::Theme = It::mono();
    let _: _ = It::style(any::<&lagtop::tui::Theme>(), any::<lagtop::tui::Role>());
};

const _: fn() = || {
    use lagtop::tui::ThemeError as It;
    fn traits<T: std::fmt::Debug + std::fmt::Display + Eq + std::error::Error + PartialEq + Send + Sync>() {} traits::<lagtop::tui::ThemeError>();
    let _ = It::Unknown { name: any::<String>(), near: any::<String>(), valid: any::<String>() };
    let _ = It::File { path: any::<String>(), cause: any::<String>() };
};

const _: fn() = || {
    use lagtop::tui::check_terminal as It;
    let _: Result<lagtop::tui::TerminalFacts, lagtop::tui::Refusal> = lagtop::tui::check_terminal(any::<&lagtop::tui::Environment>(), any::<lagtop::tui::ColourWish>());
};

const _: fn() = || {
    use lagtop::tui::depth as It;
    let _: lagtop::tui::Depth = lagtop::tui::depth(any::<&lagtop::tui::Environment>(), any::<lagtop::tui::ColourWish>());
};

const _: fn() = || {
    use lagtop::tui::draw as It;
    let _: () = lagtop::tui::draw(any::<&lagtop::tui::State>(), any::<&mut _>());
};

const _: fn() = || {
    use lagtop::tui::picture::Shot as It;
    fn traits<T: Clone + std::fmt::Debug + Send + Sync>() {} traits::<lagtop::tui::picture::Shot>();
    let _: &Option<lagtop::tui::picture::ShotScreen> = &any::<&It>().screen;
    let _: &Option<std::sync::Arc<lagtop::playback::Timeline>> = &any::<&It>().timeline;
    let _: &(u16, u16,) = &any::<&It>().size;
    let _: &lagtop::tui::Look = &any::<&It>().look;
};

const _: fn() = || {
    use lagtop::tui::picture::ShotScreen as It;
    fn traits<T: Clone + std::fmt::Debug + Default + Eq + std::str::FromStr + PartialEq + Send + Sync>() {} traits::<lagtop::tui::picture::ShotScreen>();
    let _: lagtop::tui::picture::ShotScreen = It::renamed(any::<lagtop::tui::picture::ShotScreen>(), any::<fn(&lagtop::model::Name) -> lagtop::model::Name>());
};

const _: fn() = || {
    use lagtop::tui::picture::markdown as It;
    let _: String = lagtop::tui::picture::markdown(any::<&_>());
};

const _: fn() = || {
    use lagtop::tui::picture::plain as It;
    let _: String = lagtop::tui::picture::plain(any::<&_>());
};

const _: fn() = || {
    use lagtop::tui::picture::shoot as It;
    let _: Result<String, String> = lagtop::tui::picture::shoot(any::<Vec<lagtop::monitor::view::View>>(), any::<&lagtop::tui::picture::Shot>());
};

const _: fn() = || {
    use lagtop::tui::picture::svg as It;
    let _: String = lagtop::tui::picture::svg(any::<&[_]>(), any::<&lagtop::tui::Theme>(), any::<&str>());
};

const _: fn() = || {
    use lagtop::tui::run as It;
    let _: _ = lagtop::tui::run(any::<lagtop::source::Source>(), any::<lagtop::playback::Deck>(), any::<lagtop::monitor::Monitor>(), any::<lagtop::tui::Options>());
};

const _: fn() = || {
    use lagtop::tui::update as It;
    let _: Vec<lagtop::tui::Effect> = lagtop::tui::update(any::<&mut lagtop::tui::State>(), any::<lagtop::tui::Action>(), any::<std::time::Duration>());
};
