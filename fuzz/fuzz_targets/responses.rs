//! Decodes arbitrary bytes as the responses that lagtop has its own decoders for, in all versions. A decoder may
//! reject them, but must not panic or allocate memory without a limit.

#![no_main]
#![allow(dead_code, unused_imports)]

#[path = "../../src/model/mod.rs"]
mod model;
#[path = "../../src/input"]
mod input {
    pub mod kafka {
        #[path = "wire/messages/mod.rs"]
        mod messages;
        pub mod records;

        pub fn decode(bytes: &[u8]) {
            let mut reader = records::Reader::new(bytes);
            reader.set_flexible(true);
            let _ = messages::offset_fetch::decode(&mut reader.clone(), drop);
            for version in [0, 1] {
                let _ = messages::share_offsets::decode(&mut reader.clone(), version);
                let _ = messages::streams_group::decode(&mut reader.clone(), version);
            }
        }
    }
}

libfuzzer_sys::fuzz_target!(|data: &[u8]| input::kafka::decode(data));
