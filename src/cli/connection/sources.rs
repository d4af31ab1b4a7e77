//! The parts of a connection that can be given in several ways. If a layer names a source for one, the other sources in
//! the layers below do not apply: each client would pick among them, or add them up, by rules of its own.

use crate::cli::property::is_one_of;

/// One way to give a part.
struct Source {
    /// The property that chooses it.
    chosen_by: &'static str,
    /// Properties that mean something only with it.
    details: &'static [&'static str],
}

const fn only(chosen_by: &'static str) -> Source {
    Source { chosen_by, details: &[] }
}

/// Trust in every certificate.
const UNVERIFIED: Source = Source { chosen_by: "", details: &["enable.ssl.certificate.verification"] };

const TRUST: &[Source] = &[only("ssl.ca.location"), only("ssl.ca.pem"), UNVERIFIED];
const TRUST_FOR_OIDC: &[Source] = &[only("https.ca.location"), only("https.ca.pem")];
/// A key may come from another layer than its certificate. If it is not the certificate's key, the client does not start.
const CERTIFICATE: &[Source] =
    &[only("ssl.certificate.location"), only("ssl.certificate.pem"), only("ssl.keystore.location")];
const KEY: &[Source] = &[only("ssl.key.location"), only("ssl.key.pem"), only("ssl.keystore.location")];
const TOKEN: &[Source] = &[
    only("sasl.oauthbearer.token"),
    only("sasl.oauthbearer.token.command"),
    Source { chosen_by: "lagtop.msk.iam", details: &["lagtop.msk."] },
    Source { chosen_by: "enable.sasl.oauthbearer.unsecure.jwt", details: &["sasl.oauthbearer.config"] },
    Source {
        chosen_by: "sasl.oauthbearer.method",
        details: &[
            "https.ca.",
            "lagtop.oauth.",
            "sasl.oauthbearer.assertion.",
            "sasl.oauthbearer.client.",
            "sasl.oauthbearer.config",
            "sasl.oauthbearer.grant.type",
            "sasl.oauthbearer.metadata.",
            "sasl.oauthbearer.scope",
            "sasl.oauthbearer.token.endpoint.url",
        ],
    },
];

impl Source {
    fn has(&self, key: &str) -> bool {
        key == self.chosen_by || is_one_of(self.details, key)
    }
}

/// The sources that some layers have chosen.
pub(super) struct Chosen(Vec<&'static str>);

impl Chosen {
    const PARTS: [&[Source]; 5] = [TRUST, TRUST_FOR_OIDC, CERTIFICATE, KEY, TOKEN];

    pub(super) fn of<'a>(get: impl Fn(&str) -> Option<&'a str>) -> Self {
        let is_on = |value: &str| !["default", "false", "f", "0"].iter().any(|off| value.eq_ignore_ascii_case(off));
        let choices = Self::PARTS.into_iter().flatten().map(|source| source.chosen_by);
        Self(choices.filter(|key| get(key).is_some_and(is_on)).collect())
    }

    /// Whether a property of a lower layer belongs to a source that has been replaced.
    pub(super) fn replaces(&self, key: &str) -> bool {
        Self::PARTS.into_iter().any(|part| {
            let mut chosen = self.among(part).peekable();
            chosen.peek().is_some()
                && !chosen.any(|source| source.has(key))
                && part.iter().any(|source| source.has(key))
        })
    }

    pub(super) fn has_trust(&self) -> bool {
        self.among(TRUST).next().is_some()
    }

    pub(super) fn has_identity(&self) -> bool {
        self.among(CERTIFICATE).next().is_some() && self.among(KEY).next().is_some()
    }

    fn among(&self, part: &'static [Source]) -> impl Iterator<Item = &'static Source> {
        part.iter().filter(|source| self.0.contains(&source.chosen_by))
    }
}
