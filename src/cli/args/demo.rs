//! The arguments of `lagtop demo`, and of other commands with `--demo`.

use clap::Args as ClapArgs;

use super::common::Options;
use crate::input::source::demo::Scenario;

/// What the simulated cluster plays.
#[derive(Debug, Clone, Copy, Default, ClapArgs)]
pub struct Simulation {
    /// With --demo: what happens there, such as skew, or skew@30s to begin 30 seconds later, or skew@end; `lagtop demo
    /// --list` has them all.
    #[arg(long, value_name = "NAME[@TIME]", default_value_t, requires = "demo")]
    pub scenario: Scenario,
    /// With --demo: the seed of ids, offsets and small variations. The same seed gives the same figures.
    #[arg(long, value_name = "N", default_value_t = 1, requires = "demo")]
    pub seed: u64,
}

#[derive(Debug, ClapArgs)]
#[command(after_help = "Examples:\n  lagtop demo\n  lagtop demo --scenario storm\n  lagtop demo --list")]
pub struct Demo {
    /// Play the whole tour or one scene. skew@30s starts 30 seconds into the scene skew.
    #[arg(long, value_name = "NAME[@TIME]", default_value_t)]
    pub scenario: Scenario,
    /// List the scenarios.
    #[arg(long)]
    pub list: bool,
    /// Run the simulation this many times faster than real time, at most 60.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=60))]
    pub speed: u32,
    /// The seed of ids, offsets and small variations. The same seed gives the same figures.
    #[arg(long, value_name = "N", default_value_t = 1)]
    pub seed: u64,
    /// Leave out the captions that say what happens.
    #[arg(long)]
    pub no_captions: bool,
    #[command(flatten)]
    pub options: Options,
}
