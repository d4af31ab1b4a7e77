//! The assertion of the jwt-bearer grant, from librdkafka's `sasl.oauthbearer.assertion.*` properties. Its files are read
//! for each request, since a platform may rotate them.

use std::collections::BTreeMap;
use std::fs::File;
use std::time::SystemTime;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use openssl::ecdsa::EcdsaSig;
use openssl::error::ErrorStack;
use openssl::hash::MessageDigest;
use openssl::pkey::PKey;
use openssl::sign::Signer;
use serde::Deserialize;
use serde_json::{Map, Value};

use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::connecting::properties::Properties;
use crate::input::kafka::connecting::token::MAX_FILE_BYTES;
use crate::model::Name;
use crate::support::text_file;

const PREFIX: &str = "sasl.oauthbearer.assertion.";
/// librdkafka's defaults: for how many seconds an assertion is valid after it was made, and before.
const VALID_AFTER: u64 = 300;
const VALID_BEFORE: u64 = 60;
/// The length of each of the two numbers in an ES256 signature (RFC 7518, section 3.4).
const P256_BYTES: i32 = 32;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(in crate::input::kafka) enum AssertionError {
    #[error("{PREFIX}{property} cannot be read: {cause}")]
    Unreadable { property: &'static str, cause: Name },
    #[error("{PREFIX}jwt.template.file is not JSON with a header and a payload")]
    Template,
    #[error("the assertion cannot be signed by {0:?} with this PEM key and passphrase")]
    Key(Algorithm),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
pub(in crate::input::kafka) enum Algorithm {
    RS256,
    ES256,
}

/// It has no `Debug`, because it may hold a key.
#[derive(PartialEq, Eq)]
pub(super) struct Assertion {
    /// The properties, without [`PREFIX`].
    settings: BTreeMap<String, String>,
    algorithm: Algorithm,
    valid_after: u64,
    valid_before: u64,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Template {
    header: Map<String, Value>,
    payload: Map<String, Value>,
}

impl Assertion {
    pub(super) fn of(properties: Properties<'_>) -> Result<Self, ConnectError> {
        let name = |short: &str| format!("{PREFIX}{short}");
        if ["file", "private.key.file", "private.key.pem"].iter().all(|source| properties.get(&name(source)).is_none())
        {
            return Err(ConnectError::client(format!("jwt-bearer needs {PREFIX}file or {PREFIX}private.key.file")));
        }
        let algorithm = match properties.get(&name("algorithm")).map(|it| it.trim().to_uppercase()).as_deref() {
            None | Some("RS256") => Algorithm::RS256,
            Some("ES256") => Algorithm::ES256,
            Some(_) => return Err(ConnectError::property(&name("algorithm"), "write RS256 or ES256")),
        };
        let own =
            properties.0.iter().filter_map(|(key, value)| Some((key.strip_prefix(PREFIX)?.into(), value.clone())));
        Ok(Self {
            settings: own.collect(),
            algorithm,
            valid_after: properties.number(&name("claim.exp.seconds"))?.unwrap_or(VALID_AFTER),
            valid_before: properties.number(&name("claim.nbf.seconds"))?.unwrap_or(VALID_BEFORE),
        })
    }

    pub(super) fn jwt(&self) -> Result<String, AssertionError> {
        if let Some(ready) = self.read("file")? {
            return Ok(ready.trim().to_owned());
        }
        let settings = Properties(&self.settings);
        let template = self.read("jwt.template.file")?.map(|text| serde_json::from_str(&text)).transpose();
        let Template { mut header, mut payload } = template.map_err(|_| AssertionError::Template)?.unwrap_or_default();
        header.extend([("alg".to_owned(), serde_json::json!(self.algorithm)), ("typ".to_owned(), "JWT".into())]);
        let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
        let times = [
            ("iat", now),
            ("exp", now.saturating_add(self.valid_after)),
            ("nbf", now.saturating_sub(self.valid_before)),
        ];
        payload.extend(times.map(|(claim, time)| (claim.to_owned(), time.into())));
        for claim in ["aud", "iss", "sub"] {
            payload.extend(settings.get(&format!("claim.{claim}")).map(|value| (claim.to_owned(), value.into())));
        }
        if settings.flag("claim.jti.include") == Some(true) {
            let id = uuid::Builder::from_random_bytes(fastrand::u128(..).to_le_bytes()).into_uuid();
            payload.insert("jti".to_owned(), id.to_string().into());
        }
        let text = [header, payload].map(|part| URL_SAFE_NO_PAD.encode(Value::Object(part).to_string())).join(".");
        let key = match settings.get("private.key.pem") {
            Some(pem) => pem.to_owned(),
            None => self.read("private.key.file")?.unwrap_or_default(),
        };
        let signature = self.sign(&text, &key).map_err(|_| AssertionError::Key(self.algorithm))?;
        Ok(format!("{text}.{}", URL_SAFE_NO_PAD.encode(signature)))
    }

    fn sign(&self, text: &str, pem: &str) -> Result<Vec<u8>, ErrorStack> {
        let passphrase = Properties(&self.settings).get("private.key.passphrase").unwrap_or_default();
        let key = PKey::private_key_from_pem_passphrase(pem.as_bytes(), passphrase.as_bytes())?;
        let signature = Signer::new(MessageDigest::sha256(), &key)?.sign_oneshot_to_vec(text.as_bytes())?;
        match self.algorithm {
            Algorithm::RS256 => key.rsa().map(|_| signature),
            Algorithm::ES256 => {
                let pair = EcdsaSig::from_der(&signature)?;
                Ok([pair.r().to_vec_padded(P256_BYTES)?, pair.s().to_vec_padded(P256_BYTES)?].concat())
            }
        }
    }

    fn read(&self, property: &'static str) -> Result<Option<String>, AssertionError> {
        let read = |path| text_file::read(File::open(path)?, MAX_FILE_BYTES);
        let text = Properties(&self.settings).get(property).map(read).transpose();
        text.map_err(|cause| AssertionError::Unreadable { property, cause: cause.to_string().into() })
    }
}

#[cfg(test)]
mod tests {
    use openssl::bn::BigNum;
    use openssl::ec::{EcGroup, EcKey};
    use openssl::nid::Nid;

    use super::*;

    #[test]
    fn an_es256_assertion_has_the_claims_of_its_template_and_a_plain_signature() {
        let key = EcKey::generate(&EcGroup::from_curve_name(Nid::X9_62_PRIME256V1).unwrap()).unwrap();
        let template = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&template, r#"{"header": {"kid": "k"}, "payload": {"iss": "old", "team": "pay"}}"#).unwrap();
        let pem = String::from_utf8(key.private_key_to_pem().unwrap()).unwrap();
        let jwt = |algorithm| {
            let path = template.path().to_str().unwrap();
            let all = [
                ("private.key.pem", &*pem),
                ("algorithm", algorithm),
                ("claim.iss", "new"),
                ("jwt.template.file", path),
            ];
            Assertion::of(Properties(&all.map(|(key, value)| (format!("{PREFIX}{key}"), value.into())).into()))
                .unwrap()
                .jwt()
        };
        assert_eq!(jwt("RS256"), Err(AssertionError::Key(Algorithm::RS256)));
        let jwt = jwt("ES256").unwrap();
        let parts: Vec<Vec<u8>> = jwt.split('.').map(|part| URL_SAFE_NO_PAD.decode(part).unwrap()).collect();
        let [header, claims] = [0, 1].map(|index| serde_json::from_slice::<Value>(&parts[index]).unwrap());
        assert_eq!([&header["alg"], &header["kid"], &claims["iss"], &claims["team"]], ["ES256", "k", "new", "pay"]);
        assert_eq!(claims["exp"].as_u64().unwrap() - claims["nbf"].as_u64().unwrap(), 360);
        let [r, s] = [&parts[2][..32], &parts[2][32..]].map(|number| BigNum::from_slice(number).unwrap());
        let digest = openssl::sha::sha256(jwt.rsplit_once('.').unwrap().0.as_bytes());
        assert!(EcdsaSig::from_private_components(r, s).unwrap().verify(&digest, &key).unwrap());
    }
}
