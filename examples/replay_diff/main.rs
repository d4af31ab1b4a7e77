//! Replays recordings and demo scenes through two builds, and lists the polls at which they differ. Run it with
//! `tests/replay-diff`, which also builds the other revision's copy of it. So the form of a trace must stay the same.
//!
//! `replay_diff OTHER [INPUT...]` compares this build with the program `OTHER`. `replay_diff --trace INPUT` prints the
//! JSON snapshot after each poll, one a line. An input is a recording, or `demo:SCENE`.
#![allow(clippy::print_stdout)]

mod difference;

use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, anyhow, bail, ensure};
use lagtop::internal::diagnosis::Monitor;
use lagtop::internal::frame::Frame;
use lagtop::internal::model::Wall;
use lagtop::internal::recording::Stream;
use lagtop::internal::report::{Outcome, json};
use lagtop::internal::source::{Frames, Options, Scenario};
use serde_json::Value;

fn main() -> Result<ExitCode> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let (other, mut inputs) = match &arguments[..] {
        [flag, input] if flag == "--trace" => return trace(input).map(|()| ExitCode::SUCCESS),
        [other, inputs @ ..] => (Path::new(other), inputs.to_vec()),
        [] => bail!("run tests/replay-diff REVISION [RECORDING...]"),
    };
    inputs.extend(Scenario::all().map(|(scene, ..)| format!("demo:{scene}")));
    let (mut polls, mut differing) = (0, 0);
    for input in &inputs {
        let (all, different) = compare(other, input).with_context(|| input.clone())?;
        (polls, differing) = (polls + all, differing + different);
    }
    println!("{differing} of {polls} polls differ, in {} recordings and scenes", inputs.len());
    Ok(ExitCode::from(u8::from(differing > 0)))
}

/// Prints the differences. Returns the number of polls, and how many of them differ.
fn compare(other: &Path, input: &str) -> Result<(usize, usize)> {
    let start = |program: &Path| Command::new(program).args(["--trace", input]).stdout(Stdio::piped()).spawn();
    let mut children = [start(other)?, start(&std::env::current_exe()?)?];
    let [old, new] = children.each_mut().map(|child| child.stdout.take().map(|out| BufReader::new(out).lines()));
    let (mut old, mut new) = old.zip(new).context("no output")?;
    let (mut polls, mut differing) = (0, 0);
    loop {
        let lines = [old.next().transpose()?, new.next().transpose()?];
        if lines == [None, None] {
            break;
        }
        polls += 1;
        if lines[0] == lines[1] {
            continue;
        }
        let [old, new] = lines.map(|line| line.map_or(Ok(Value::Null), |line| serde_json::from_str(&line)));
        let (mut old, new) = (old?, new?);
        // Two releases differ in their version at every poll, which would bury the real differences.
        if let Some(version) = old.get_mut("version") {
            version.clone_from(&new["version"]);
        }
        let differences = difference::between(&old, &new);
        differing += usize::from(!differences.is_empty());
        for difference in differences {
            println!("{input} {} {difference}", new["taken_at"].as_str().unwrap_or("-"));
        }
    }
    for mut child in children {
        ensure!(child.wait()?.success(), "a build could not replay it");
    }
    Ok((polls, differing))
}

fn trace(input: &str) -> Result<()> {
    let (mut monitor, mut out) = (Monitor::default(), BufWriter::new(io::stdout().lock()));
    for frame in frames(input)? {
        let is_poll = matches!(frame, Frame::Full(_) | Frame::Partial(_));
        monitor.fold(frame);
        if is_poll {
            serde_json::to_writer(&mut out, &json::snapshot(&Outcome::of_past(monitor.view())))?;
            writeln!(out)?;
        }
    }
    Ok(out.flush()?)
}

fn frames(input: &str) -> Result<Vec<Frame>> {
    let Some(scene) = input.strip_prefix("demo:") else {
        let mut stream = Stream::open(File::open(input)?)?;
        // The last block of a killed recorder has no end.
        return Ok(std::iter::from_fn(|| stream.next_frame().ok().flatten()).collect());
    };
    let scenario = format!("{scene}@end").parse().map_err(|error| anyhow!("{error}"))?;
    let started = Wall(1_800_000_000_000);
    let mut demo = Frames::new(Options { scenario, started, history: Duration::from_secs(3600), ..Options::default() });
    Ok(std::iter::once(Frames::hello(started)).chain(demo.history().flatten()).collect())
}
