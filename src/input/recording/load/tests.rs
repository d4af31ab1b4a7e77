use std::io::Write;

use super::*;
use crate::model::frame::{FORMAT, Hello, Stamped};
use crate::model::{At, Listing, Snapshot};

const STARTED: Wall = Wall(1_700_000_000_000);
const POLLS_PER_BLOCK: usize = 3;

/// The bytes of four blocks, with a poll every second.
fn recording(with_checksums: bool) -> Vec<Vec<u8>> {
    let mut writer = TapeWriter::default();
    writer.push(&Frame::Hello(Hello { format: FORMAT, started: STARTED, ..Hello::default() })).unwrap();
    for poll in 0..4 * POLLS_PER_BLOCK {
        let at = At(1000 + 1000 * poll as i64);
        let listing = Some(Listing { observed_at: at, total: poll * poll, complete: true });
        let kind = if poll % POLLS_PER_BLOCK == 0 { Frame::Full } else { Frame::Partial };
        writer.push(&kind(Stamped { at, body: Snapshot { listing, ..Snapshot::default() } })).unwrap();
    }
    let mut blocks: Vec<Vec<u8>> = writer.finish().unwrap().pieces().map(|piece| piece.bytes).collect();
    let mut back = 0;
    for block in blocks.iter_mut().filter(|_| !with_checksums) {
        let ((head, length), mut older) = (Head::read(block).unwrap(), Vec::new());
        Head { previous: None, back, ..head }.write(&mut older).unwrap();
        block.splice(..length, older);
        back = block.len() as u64;
    }
    blocks
}

/// The frames that a player gets, without hellos, and the losses. A file and a pipe must agree on them.
fn play(bytes: &[u8]) -> (Vec<Frame>, Vec<Loss>) {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(bytes).unwrap();
    let Loaded { blocks, losses } = load(file, Verify::Fully).unwrap();
    assert_eq!(load_stream(Cursor::new(bytes.to_vec())).unwrap().losses, losses);
    let (mut frames, mut reached) = (Vec::new(), None);
    for block in Tape::of(blocks).into_blocks() {
        assert_eq!(block.started, STARTED);
        let mut stream = block.open(reached).unwrap();
        frames.extend(std::iter::from_fn(|| stream.next_frame().ok()?).filter(|frame| frame.at().is_some()));
        reached = stream.reached();
    }
    (frames, losses)
}

#[test]
#[ignore = "long: tries every byte"]
fn one_damaged_byte_changes_nothing_or_is_reported_and_costs_at_most_its_block() {
    let mut random = fastrand::Rng::with_seed(1);
    for blocks in [recording(true), recording(false)] {
        let intact = blocks.concat();
        let (expected, losses) = play(&intact);
        assert_eq!((expected.len(), losses), (4 * POLLS_PER_BLOCK, vec![]));
        let block_of_byte = blocks.iter().enumerate().flat_map(|(number, bytes)| vec![number; bytes.len()]);
        for (offset, block) in block_of_byte.enumerate() {
            let mask = if random.bool() { 1 << random.u8(..8) } else { random.u8(1..) };
            let mut bytes = intact.clone();
            bytes[offset] ^= mask;
            let (mut frames, losses) = play(&bytes);
            let case = format!("byte {offset} ^ {mask}: {losses:?}");
            assert!(frames == expected || !losses.is_empty(), "{case}");
            frames.retain(Frame::is_shown);
            assert!(frames.iter().eq(expected.iter().filter(|frame| frames.contains(frame))), "{case}");
            for (poll, lost) in expected.iter().enumerate().filter(|(_, frame)| !frames.contains(frame)) {
                let time = STARTED.at(lost.at().unwrap());
                let covers = |loss: &Loss| loss.after <= Some(time) && loss.before.is_none_or(|end| time < end);
                assert!(poll / POLLS_PER_BLOCK == block && losses.iter().any(covers), "poll {poll}, {case}");
            }
        }
    }
}

#[test]
fn a_missing_block_is_reported_with_its_span() {
    let mut blocks = recording(true);
    blocks.remove(1);
    let [after, before] = [3000, 7000].map(|at| Some(STARTED.at(At(at))));
    assert_eq!(play(&blocks.concat()).1, [Loss { after, before, cause: LossCause::BlocksMissing }]);
}

#[test]
fn repeated_blocks_are_played_once() {
    let blocks = recording(true);
    assert_eq!(play(&[blocks[..2].concat(), blocks.concat()].concat()), play(&blocks.concat()));
}
