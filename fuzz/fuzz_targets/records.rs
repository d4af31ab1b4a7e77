//! Decodes arbitrary bytes as coordinator records. A decoder may reject them, but must not panic or allocate memory
//! without a limit.
//!
//! The input is one byte with the length of the key, then the key, then the value. The modules are included by path, so
//! that librdkafka and OpenSSL need not be built with the sanitizer.

#![no_main]
#![allow(dead_code, unused_imports)]

#[path = "../../src/model/mod.rs"]
mod model;
#[path = "../../src/input"]
mod input {
    pub mod kafka {
        pub mod records;
    }
}

use input::kafka::records::consumer_protocol::{Assignment, Subscription, cooperative_sticky_generation};
use input::kafka::records::{Key, Value, peek_group, share_state};
use libfuzzer_sys::fuzz_target;

fuzz_target!(|data: &[u8]| {
    let Some((&length, rest)) = data.split_first() else { return };
    let (key, value) = rest.split_at(usize::from(length).min(rest.len()));
    let peeked = peek_group(key);
    if let Ok(key) = Key::decode(key) {
        if let Some(group) = key.group_id() {
            assert_eq!(peeked.as_deref(), Ok(group.raw()));
        }
        let _ = Value::decode(&key, Some(value));
    }
    if let Ok(key) = share_state::Key::decode(key) {
        let _ = share_state::Value::decode(&key, Some(value));
    }
    if let Ok(subscription) = Subscription::decode(value)
        && let Some(user_data) = subscription.user_data
    {
        let _ = cooperative_sticky_generation(&user_data.0);
    }
    let _ = Assignment::decode(value);
});
