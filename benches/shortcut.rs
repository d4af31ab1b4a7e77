//! Compares moments that are reached over the shortcut with the same moments after every poll:
//! `cargo bench --bench shortcut -- RECORDING [MINUTES]`. It fails if trouble looks fine.
#![allow(clippy::print_stdout)]

use std::fs::File;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use lagtop::internal::diagnosis::{Monitor, Severity, View};
use lagtop::internal::frame::Frame;
use lagtop::internal::recording::Stream;
use serde_json::Value;

#[derive(Debug, Default)]
struct Tally {
    groups: usize,
    same: usize,
    in_trouble: usize,
    looked_fine: usize,
}

impl Tally {
    fn compare(&mut self, recording: &str, view: &View, after: Duration) -> Result<()> {
        let (at, begun) = (format!("+{}ms", after.as_millis()), Instant::now());
        let printed = Command::new(env!("CARGO_BIN_EXE_lagtop"))
            .args(["snapshot", recording, "--format", "json", "--at", &at])
            .output()?;
        println!("minute {}: {:.1?}", after.as_secs() / 60, begun.elapsed());
        let snapshot: Value = serde_json::from_slice(&printed.stdout)?;
        for row in snapshot["groups"].as_array().context("no groups")? {
            let group = view.groups.iter().find(|group| row["group"] == group.id.raw()).context("another group")?;
            let (severity, verdict) = group.judgement.rank();
            let expected =
                [Some(severity.name()), Some(verdict.word()), group.advice().first().map(|advice| advice.remedy)];
            let found = [&row["severity"], &row["verdict"], &row["advice"][0]["remedy"]].map(Value::as_str);
            self.groups += 1;
            self.same += usize::from(found == expected);
            self.in_trouble += usize::from(severity <= Severity::Warn);
            self.looked_fine += usize::from(severity <= Severity::Warn && matches!(found[0], Some("ok" | "note")));
            if found != expected {
                println!("  {}: {found:?} instead of {expected:?}", group.id);
            }
        }
        Ok(())
    }
}

fn main() -> Result<()> {
    let mut arguments = std::env::args().skip(1).filter(|argument| argument != "--bench");
    let Some(recording) = arguments.next() else {
        println!("skipped: name a recording of some hours");
        return Ok(());
    };
    let step = Duration::from_secs(60 * arguments.next().map_or(Ok(59), |minutes| minutes.parse())?);
    let (mut stream, mut monitor, mut tally) =
        (Stream::open(File::open(&recording)?)?, Monitor::default(), Tally::default());
    let (mut first, mut due) = (None, step);
    while let Ok(Some(frame)) = stream.next_frame() {
        if let Frame::Full(poll) | Frame::Partial(poll) = &frame
            && poll.at.since(*first.get_or_insert(poll.at)) > due
        {
            tally.compare(&recording, &monitor.view(), due)?;
            due += step;
        }
        monitor.fold(frame);
    }
    println!("{tally:?}");
    ensure!(tally.groups > 0 && tally.looked_fine == 0, "nothing was compared, or trouble looked fine");
    Ok(())
}
