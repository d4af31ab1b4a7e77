//! Plays a stream from a pipe as it arrives.

use std::io::Read;
use std::time::Duration;

use tokio::sync::mpsc;

use super::{Input, Source};
use crate::input::recording::{RecordingError, Stream};
use crate::model::Name;
use crate::model::frame::Order;

/// Starts to read a stream.
pub(crate) fn start(input: impl Read + Send + 'static) -> Source {
    let (inputs, receiver) = mpsc::channel(64);
    let (orders, mut ignored) = mpsc::channel(64);
    // This needs a thread, since reading blocks while a pipe is silent.
    std::thread::spawn(move || {
        let failure = read(input, &inputs).err().map(|error| Name::from(error.to_string()));
        if inputs.blocking_send(Input::Ended { failure }).is_ok() {
            // Keep the source open as long as its view is on screen.
            while !inputs.is_closed() {
                std::thread::sleep(Duration::from_millis(200));
            }
        }
    });
    tokio::spawn(async move { while ignored.recv().await.is_some_and(|order| order != Order::Stop) {} });
    Source { inputs: receiver, orders }
}

fn read(input: impl Read + Send + 'static, inputs: &mpsc::Sender<Input>) -> Result<(), RecordingError> {
    let mut stream = Stream::open(input)?;
    while let Some(frame) = stream.next_frame()? {
        if inputs.blocking_send(Input::Frame(frame)).is_err() {
            break;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::frame::{FORMAT, Frame, Hello, Stamped, encode};
    use crate::model::{At, Snapshot};
    use std::io::Cursor;

    fn recording(cut: usize) -> Vec<u8> {
        let mut bytes = Vec::new();
        encode(&Frame::Hello(Hello { format: FORMAT, ..Hello::default() }), &mut bytes).unwrap();
        for at in [1_000, 61_000] {
            encode(&Frame::Full(Stamped { at: At(at), body: Snapshot::default() }), &mut bytes).unwrap();
        }
        bytes.truncate(bytes.len() - cut);
        bytes
    }

    async fn all(mut source: Source) -> Vec<Input> {
        let mut out = Vec::new();
        while let Some(input) = source.inputs.recv().await {
            let ended = matches!(input, Input::Ended { .. });
            out.push(input);
            if ended {
                break;
            }
        }
        out
    }

    #[tokio::test]
    async fn the_end_is_told() {
        let inputs = all(start(Cursor::new(recording(0)))).await;
        assert_eq!((inputs.len(), &inputs[3]), (4, &Input::Ended { failure: None }));
    }

    #[tokio::test]
    async fn a_cut_recording_plays_to_the_cut_and_says_so() {
        let inputs = all(start(Cursor::new(recording(3)))).await;
        assert_eq!(inputs.len(), 3);
        let Input::Ended { failure: Some(cause) } = &inputs[2] else { panic!("{inputs:?}") };
        assert!(cause.raw().contains("ends inside a frame"), "{cause}");
    }

    #[tokio::test]
    async fn what_is_no_recording_is_named() {
        let inputs = all(start(Cursor::new(b"hello world, not frames".to_vec()))).await;
        let [Input::Ended { failure: Some(cause) }] = &inputs[..] else { panic!("{inputs:?}") };
        assert!(cause.raw().contains("not a stream of lagtop frames"), "{cause}");
    }
}
