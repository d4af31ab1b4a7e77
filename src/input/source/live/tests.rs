use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

use super::*;
use crate::input::source::availability::Availability;
use crate::model::frame::{FORMAT, Hello, encode};
use crate::model::{Problem, Snapshot};
use crate::support::journal::Journal;

#[tokio::test]
async fn a_frozen_collector_is_replaced_and_the_user_is_told() {
    let (file, mut hello) = (tempfile::NamedTempFile::new().unwrap(), Vec::new());
    encode(&Frame::Hello(Hello { format: FORMAT, ..Hello::default() }), &mut hello).unwrap();
    std::fs::write(&file, hello).unwrap();
    let command = ["sh", "-c", "cat \"$0\"; kill -STOP $$", &file.path().to_string_lossy()].map(str::to_owned);
    let mut source = start(Launch { command: command.into(), settings: Settings::default() });
    let mut next = async || match tokio::time::timeout(Duration::from_secs(600), source.inputs.recv()).await {
        Ok(Some(Input::Frame(frame))) => frame,
        other => panic!("{other:?}"),
    };
    assert!(matches!(next().await, Frame::Hello(_)));
    tokio::time::pause();
    let message = Availability::default().observe(&next().await).unwrap().to_string();
    assert!(message.ends_with("the collector was silent for 1m30s, so lagtop replaces it"), "{message}");
    tokio::time::resume();
    while !matches!(next().await, Frame::Hello(_)) {}
    source.end().await;
}

#[tokio::test]
async fn a_line_without_end_takes_little_memory() {
    let endless = tokio::io::repeat(b'x').take(100 << 20);
    let mut said = BufReader::new(std::io::Cursor::new(b"one\n\ntwo\n".to_vec()).chain(endless));
    for expected in ["one", "", "two"] {
        assert_eq!(next_line(&mut said).await.as_deref(), Some(expected.as_bytes()));
    }
    let last = next_line(&mut said).await.unwrap();
    assert_eq!((last.len(), last.capacity() <= 2 * LONGEST_LINE), (LONGEST_LINE, true));
    assert_eq!(next_line(&mut said).await, None);
}

/// A shell script as a collector that cannot change its selection. `$0` is a file with its hello and a full snapshot.
async fn older_collector(script: &str, folder: &std::path::Path) -> Source {
    let (path, mut frames) = (folder.join("frames"), Vec::new());
    encode(&Frame::Hello(Hello { format: FORMAT, ..Hello::default() }), &mut frames).unwrap();
    encode(&Frame::Full(Stamped { at: At(1), body: Snapshot::default() }), &mut frames).unwrap();
    std::fs::write(&path, frames).unwrap();
    let command = ["sh", "-c", script, &path.to_string_lossy()].map(str::to_owned);
    let mut source = start(Launch { command: command.into(), settings: Settings::default() });
    assert!(!next_snapshot_announces_a_change(&mut source).await);
    source
        .orders
        .send(Order::Settings(Settings { groups: vec!["a*".to_owned()], ..Settings::default() }))
        .await
        .unwrap();
    source
}

async fn next_snapshot_announces_a_change(source: &mut Source) -> bool {
    loop {
        match tokio::time::timeout(Duration::from_secs(600), source.inputs.recv()).await {
            Ok(Some(Input::Frame(Frame::Full(full)))) => {
                return full.body.problems.iter().flatten().any(Problem::is_reselection);
            }
            Ok(Some(Input::Frame(Frame::Hello(_) | Frame::Partial(_)))) => {}
            other => panic!("{other:?}"),
        }
    }
}

#[tokio::test]
async fn an_older_collector_keeps_its_selection_and_the_user_is_told_to_upgrade() {
    let journal = Journal::default();
    let _log = tracing_subscriber::registry().with(journal.clone()).set_default();
    let folder = tempfile::tempdir().unwrap();
    let script = r#"echo started >>"$0.starts"; cat "$0"; grep -q poll_now; cat "$0"; cat >/dev/null"#;
    let mut source = older_collector(script, folder.path()).await;
    source.orders.send(Order::PollNow).await.unwrap();
    assert!(!next_snapshot_announces_a_change(&mut source).await);
    source.end().await;
    assert_eq!(std::fs::read_to_string(folder.path().join("frames.starts")).unwrap(), "started\n");
    let warnings = format!("{:?}", journal.news());
    assert!(warnings.contains("the selection is unchanged") && warnings.contains("upgrade it"), "{warnings}");
}
