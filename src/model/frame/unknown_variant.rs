//! Reads enum values that only a newer writer knows. `--collector` lets the two ends of a stream differ in version.

use std::cell::Cell;
use std::fmt;

use serde::de::value::StrDeserializer;
use serde::de::{DeserializeSeed, EnumAccess, Error, IgnoredAny, VariantAccess, Visitor};

/// The variant that stands in for an unknown one: the one that claims least.
fn fallback(name: &str) -> &'static str {
    match name {
        "Evidence" => "admin",
        "Level" => "warning",
        "LogGap" => "failed",
        "NoPast" => "other",
        "Scope" => "cluster",
        _ => "unknown",
    }
}

/// Passes an enum on to `visitor`, with the fallback in place of an unknown variant.
pub(super) struct WithFallback<'a, V> {
    pub visitor: V,
    pub name: &'static str,
    pub variants: &'static [&'static str],
    /// Set when decoding fails because the enum has no fallback.
    pub unsupported: &'a Cell<bool>,
}

impl<'de, V: Visitor<'de>> Visitor<'de> for WithFallback<'_, V> {
    type Value = V::Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.visitor.expecting(f)
    }

    fn visit_enum<A: EnumAccess<'de>>(self, access: A) -> Result<V::Value, A::Error> {
        let (variant, payload) = access.variant::<&str>()?;
        if self.variants.contains(&variant) {
            return self.visitor.visit_enum(Known { variant, payload });
        }
        let fallback = fallback(self.name);
        if !self.variants.contains(&fallback) {
            self.unsupported.set(true);
            return Err(A::Error::unknown_variant(variant, self.variants));
        }
        // This fails, without reading anything, if the variant has no payload.
        let _ = payload.newtype_variant::<IgnoredAny>();
        self.visitor.visit_enum(StrDeserializer::new(fallback))
    }
}

/// A variant whose name was already read.
struct Known<'de, P> {
    variant: &'de str,
    payload: P,
}

impl<'de, P: VariantAccess<'de>> EnumAccess<'de> for Known<'de, P> {
    type Error = P::Error;
    type Variant = P;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, P), P::Error> {
        Ok((seed.deserialize(StrDeserializer::<P::Error>::new(self.variant))?, self.payload))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::model::frame::{Decoder, Frame, FrameError};
    use crate::model::{Probe, Probes};

    /// Decodes frames, given as kind and body, after a hello.
    fn decode(frames: &[(u8, Value)]) -> Result<Vec<Frame>, FrameError> {
        let mut decoder = Decoder::default();
        let stamped = frames.iter().map(|(kind, body)| (*kind, json!({ "at": 1, "body": body })));
        for (kind, frame) in [(1, json!({ "format": 1 }))].into_iter().chain(stamped) {
            let payload = rmp_serde::to_vec(&frame).unwrap();
            decoder.push(&[&(payload.len() as u32 + 1).to_be_bytes()[..], &[kind], &payload].concat());
        }
        std::iter::from_fn(|| decoder.next_frame().transpose()).skip(1).collect()
    }

    fn future_values() -> [Value; 2] {
        [json!("unseen"), json!({ "unseen": { "with": [1, 2] } })]
    }

    #[test]
    fn an_unknown_event_is_skipped_but_a_damaged_one_is_an_error() {
        let event = |what: Value| (4, json!({ "group": "g", "wall": 1, "log": [0, 0], "what": what }));
        for future in future_values() {
            assert_eq!(decode(&[event(future), event(json!("group_gone"))]).unwrap().len(), 1);
        }
        assert!(decode(&[event(json!({ "assignment_epoch": { "epoch": "seven" } }))]).is_err());
    }

    #[test]
    fn unknown_values_claim_nothing() {
        let frames = |[unknown, evidence, log_gap, scope, level, no_past]: [Value; 6], gap: Value| {
            let description = json!({ "state": unknown, "evidence": evidence, "log_gap": log_gap });
            let snapshot = json!({
                "groups": { "g": { "kind": unknown, "listed_state": unknown, "description": description } },
                "topics": { "t": { "presence": unknown } },
                "problems": [{ "scope": scope, "missing": "racks", "cause": "c", "since": 0 }],
            });
            let note = json!({ "level": level, "text": "t", "gap": gap });
            decode(&[(2, snapshot), (5, note), (7, json!({ "unknown": { "t": no_past } }))]).unwrap()
        };
        let fallbacks = ["unknown", "admin", "failed", "cluster", "warning", "other"].map(Value::from);
        let expected = frames(fallbacks, Value::Null);
        for future in future_values() {
            assert_eq!(frames(std::array::from_fn(|_| future.clone()), future), expected);
        }
    }

    #[test]
    fn an_unknown_probe_is_left_out() {
        let probes = json!({ "at": 1, "topics": { "t": { "0": "unseen", "1": "nothing_to_read" } } });
        let probes: Probes = serde_json::from_value(probes).unwrap();
        assert_eq!([0, 1].map(|partition| probes.get(&"t".into(), partition)), [None, Some(Probe::NothingToRead)]);
    }
}
