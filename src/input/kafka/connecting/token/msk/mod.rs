//! Tokens for Amazon MSK's IAM access control. A token is a presigned URL for the action `kafka-cluster:Connect`.
//!
//! `reqsign` finds the credentials as the AWS tools do. It presigns only with S3's `UNSIGNED-PAYLOAD`, and MSK's
//! signers hash the empty body, so the one URL is put together here.

mod host;

use std::collections::HashMap;
use std::path::PathBuf;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use percent_encoding::utf8_percent_encode;
use reqsign_aws_v4::constants::AWS_QUERY_ENCODE_SET;
use reqsign_aws_v4::{
    AssumeRoleCredentialProvider, Credential, DefaultCredentialProvider, EMPTY_STRING_SHA256, Profile, RequestSigner,
    SharedConfig,
};
use reqsign_core::hash::{hex_hmac_sha256, hex_sha256, hmac_sha256};
use reqsign_core::time::Timestamp;
use reqsign_core::{Context, Env, Error, OsEnv, ProvideCredential, ProvideCredentialChain, Signer};
use tracing::subscriber::NoSubscriber;

use super::{Token, TokenError};
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::connecting::properties::Properties;
use crate::model::Wall;
use host::Host;

const LIFETIME_SECONDS: i64 = 900;
const ALGORITHM: &str = "AWS4-HMAC-SHA256";
/// A profile with one of these keys has credentials of its own.
const CREDENTIAL_KEYS: [&str; 5] =
    ["aws_access_key_id", "credential_process", "role_arn", "sso_session", "sso_start_url"];

#[derive(PartialEq, Eq)]
pub(super) struct MskIam {
    region: String,
    profile: Option<String>,
    role_arn: Option<String>,
    /// It never changes, because MSK refuses a re-authentication by another principal.
    session_name: String,
}

impl MskIam {
    pub(super) fn new(properties: Properties<'_>) -> Result<Self, ConnectError> {
        let get = |name| properties.get(name).map(str::to_owned);
        let servers = properties.bootstrap()?;
        let region = get("lagtop.msk.region")
            .or_else(|| servers.iter().find_map(|server| region_of(server.host.raw())).map(str::to_owned))
            .or_else(|| ["AWS_REGION", "AWS_DEFAULT_REGION"].iter().find_map(|name| std::env::var(name).ok()))
            .filter(|region| !region.is_empty() && region.chars().all(|c| c.is_ascii_alphanumeric() || c == '-'))
            .ok_or_else(|| {
                ConnectError::client("MSK IAM needs the cluster's region: set AWS_REGION, as in eu-west-1")
            })?;
        Ok(Self {
            region,
            profile: get("lagtop.msk.profile"),
            role_arn: get("lagtop.msk.role.arn"),
            session_name: get("lagtop.msk.role.session.name").unwrap_or_else(|| "lagtop".to_owned()),
        })
    }

    /// Blocks while it looks for credentials.
    pub(super) fn token(&self) -> Result<Token, TokenError> {
        // The HTTP client's trace log has whole responses, with the credentials in them.
        let _no_log = tracing::subscriber::set_default(NoSubscriber::new());
        let failed = |error: &dyn std::error::Error| TokenError::Aws(error.to_string().into());
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let credential = runtime.map_err(|error| failed(&error))?.block_on(self.credential(Host::context(OsEnv)));
        credential.and_then(|credential| self.sign(&credential, Timestamp::now())).map_err(|error| failed(&error))
    }

    async fn credential(&self, context: Context) -> Result<Credential, Error> {
        let context = self.with_region_for_roles(context).await;
        let chain = self.providers(&context).await?;
        let found = if let Some(role) = &self.role_arn {
            self.assume_role(role, chain, &context).provide_credential(&context).await?
        } else {
            chain.provide_credential(&context).await?
        };
        found.ok_or_else(|| Error::credential_invalid("none were found"))
    }

    /// `reqsign` refuses a role with a `source_profile` unless the profile or a variable names a region for STS.
    async fn with_region_for_roles(&self, context: Context) -> Context {
        let config = self.profile.iter().fold(SharedConfig::new(), SharedConfig::with_profile);
        match config.load(&context).await {
            Ok(profile) if profile.get("source_profile").is_some() && profile.region().is_none() => {
                context.clone().with_env(WithRegion { context, region: self.region.clone() })
            }
            _ => context,
        }
    }

    fn assume_role(
        &self,
        arn: &str,
        source: DefaultCredentialProvider,
        context: &Context,
    ) -> AssumeRoleCredentialProvider {
        let sts = Signer::new(context.clone(), source, RequestSigner::new("sts", &self.region));
        AssumeRoleCredentialProvider::new(arn.to_owned(), sts)
            .with_role_session_name(self.session_name.clone())
            .with_region(self.region.clone())
            .with_regional_sts_endpoint()
    }

    /// Where to look for credentials. A named profile never gives way to the identity of the pod, the container or the
    /// instance. As in the AWS tools, keys in the environment override `AWS_PROFILE`, and that variable may name a
    /// profile that only sets the region or the output format.
    async fn providers(&self, context: &Context) -> Result<DefaultCredentialProvider, Error> {
        let all = DefaultCredentialProvider::builder();
        let of_variable = || context.env_var("AWS_PROFILE").filter(|name| !name.is_empty());
        let is_overridden = self.profile.is_none() && context.env_var("AWS_ACCESS_KEY_ID").is_some();
        // `reqsign` only assumes the role of a profile whose source is another profile.
        let needs_own_role = |profile: &Profile| {
            profile.get("role_arn").is_some() && profile.get("source_profile").is_none() && !is_overridden
        };
        let Some(name) = self.profile.clone().or_else(of_variable) else {
            // Keys in the environment need no profile, so a file that cannot be parsed is no error yet.
            return match SharedConfig::new().load(context).await {
                Ok(default) if needs_own_role(&default) => self.role_of_profile(&default, context).await,
                _ => Ok(all.build()),
            };
        };
        let profile = SharedConfig::new().with_profile(&name).load(context).await?;
        let has = |keys: &[&str]| keys.iter().any(|key| profile.get(key).is_some());
        if needs_own_role(&profile) {
            self.role_of_profile(&profile, context).await
        } else if has(&CREDENTIAL_KEYS) {
            let own = all.with_profile(name).no_web_identity().no_ecs().no_imds();
            Ok(if self.profile.is_some() { own.no_env() } else { own }.build())
        } else if self.profile.is_none() && (name == "default" || has(&["region", "output"])) {
            Ok(all.build())
        } else {
            Err(Error::config_invalid(format!("the profile \"{name}\" does not exist or has no credentials")))
        }
    }

    /// Assumes the role of a profile with the credentials of its `credential_source`.
    async fn role_of_profile(&self, profile: &Profile, context: &Context) -> Result<DefaultCredentialProvider, Error> {
        let (name, source) = (profile.name(), profile.get("credential_source").and_then(credential_source));
        let Some((arn, source)) = profile.get("role_arn").zip(source) else {
            return Err(Error::config_invalid(format!(
                "lagtop cannot assume the role of the profile \"{name}\": it needs source_profile, or a \
                 credential_source of Environment, Ec2InstanceMetadata or EcsContainer"
            )));
        };
        let mut role = self.assume_role(arn, source, context);
        if let Some(id) = profile.get("external_id") {
            role = role.with_external_id(id.to_owned());
        }
        if let Some(session) = profile.get("role_session_name") {
            role = role.with_role_session_name(session.to_owned());
        }
        // A chain would turn a refusal by STS into "none were found".
        let assumed = role.provide_credential(context).await.map_err(|error| {
            let role = format!("the role of the profile \"{name}\"");
            Error::credential_invalid(format!("{role} cannot be assumed with its credential_source: {error}"))
        })?;
        Ok(DefaultCredentialProvider::with_chain(ProvideCredentialChain::new().push(Assumed(assumed))))
    }

    /// Signature Version 4 with query parameters.
    fn sign(&self, credential: &Credential, now: Timestamp) -> Result<Token, Error> {
        let (host, time) = (format!("kafka.{}.amazonaws.com", self.region), now.format_iso8601());
        let scope = format!("{}/{}/kafka-cluster/aws4_request", now.format_date(), self.region);
        let sorted_parameters = [
            ("Action", Some("kafka-cluster:Connect".to_owned())),
            ("X-Amz-Algorithm", Some(ALGORITHM.to_owned())),
            ("X-Amz-Credential", Some(format!("{}/{scope}", credential.access_key_id))),
            ("X-Amz-Date", Some(time.clone())),
            ("X-Amz-Expires", Some(LIFETIME_SECONDS.to_string())),
            ("X-Amz-Security-Token", credential.session_token.clone()),
            ("X-Amz-SignedHeaders", Some("host".to_owned())),
        ];
        let pairs = sorted_parameters.into_iter().filter_map(|(name, value)| {
            Some(format!("{name}={}", utf8_percent_encode(&value?, &AWS_QUERY_ENCODE_SET)))
        });
        let query = pairs.collect::<Vec<_>>().join("&");
        let request = format!("GET\n/\n{query}\nhost:{host}\n\nhost\n{EMPTY_STRING_SHA256}");
        let string_to_sign = format!("{ALGORITHM}\n{time}\n{scope}\n{}", hex_sha256(&Host, request.as_bytes())?);
        let secret = format!("AWS4{}", credential.secret_access_key).into_bytes();
        let key =
            scope.split('/').try_fold(secret, |key, part| hmac_sha256(&Host, &key, part.as_bytes()).map(Vec::from))?;
        let signature = hex_hmac_sha256(&Host, &key, string_to_sign.as_bytes())?;
        let url = format!("https://{host}/?{query}&X-Amz-Signature={signature}&User-Agent=lagtop");
        let end =
            (now.as_second() + LIFETIME_SECONDS).min(credential.expires_in.map_or(i64::MAX, Timestamp::as_second));
        Ok(Token {
            text: URL_SAFE_NO_PAD.encode(url).into(),
            principal: "lagtop".to_owned(),
            expires_at: Wall(end * 1000),
        })
    }
}

/// The environment of a context, with `AWS_REGION` added.
#[derive(Debug)]
struct WithRegion {
    context: Context,
    region: String,
}

impl WithRegion {
    const VARIABLE: &str = "AWS_REGION";
}

impl Env for WithRegion {
    fn var(&self, name: &str) -> Option<String> {
        if name == Self::VARIABLE { Some(self.region.clone()) } else { self.context.env_var(name) }
    }

    fn vars(&self) -> HashMap<String, String> {
        self.context.env_vars().into_iter().chain([(Self::VARIABLE.to_owned(), self.region.clone())]).collect()
    }

    fn home_dir(&self) -> Option<PathBuf> {
        self.context.home_dir()
    }
}

/// The credentials of a role that was just assumed.
#[derive(Debug)]
struct Assumed(Option<Credential>);

impl ProvideCredential for Assumed {
    type Credential = Credential;

    async fn provide_credential(&self, _: &Context) -> Result<Option<Credential>, Error> {
        Ok(self.0.clone())
    }
}

/// The one place that the `credential_source` of a profile names.
fn credential_source(name: &str) -> Option<DefaultCredentialProvider> {
    let of_machine = DefaultCredentialProvider::builder().no_profile().no_sso().no_process().no_web_identity();
    match name {
        "Environment" => Some(of_machine.no_ecs().no_imds().build()),
        "EcsContainer" => Some(of_machine.no_env().no_imds().build()),
        "Ec2InstanceMetadata" => Some(of_machine.no_env().no_ecs().build()),
        _ => None,
    }
}

/// The region in the name of an MSK broker.
fn region_of(host: &str) -> Option<&str> {
    let mut labels = host.trim_end_matches(".cn").strip_suffix(".amazonaws.com")?.rsplit('.');
    labels.next().filter(|_| labels.next().is_some_and(|service| service.starts_with("kafka")))
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use reqsign_core::{HttpSend, StaticEnv};
    use secrecy::ExposeSecret;
    use ureq::http::{Request, Response};

    use super::*;
    use crate::input::kafka::connecting::properties::parse;

    fn source(more: &str) -> MskIam {
        MskIam::new(Properties(&parse(&format!("lagtop.msk.region=eu-west-1;{more}")))).unwrap()
    }

    /// The signatures are those of AWS's aws-msk-iam-sasl-signer-python 1.0.2 for the same inputs.
    #[test]
    fn tokens_equal_those_of_the_aws_signer() {
        for (session_token, signature) in [
            (None, "ec22109be10da6a59782886e5fa277e464ca839643faf4e3d000314f13cd96d7"),
            (Some("a/b+c==".to_owned()), "2c73170fc37debe29111f4dcf8e2cb4244f3a0f8ee71d85087ccd89215d22053"),
        ] {
            let (access_key_id, secret_access_key) = ("AKIDEXAMPLE".to_owned(), "example/secret".to_owned());
            let credential = Credential { access_key_id, secret_access_key, session_token, expires_in: None };
            let token = source("").sign(&credential, Timestamp::from_second(1_798_169_192).unwrap()).unwrap();
            let url = String::from_utf8(URL_SAFE_NO_PAD.decode(token.text.expose_secret()).unwrap()).unwrap();
            assert!(url.starts_with("https://kafka.eu-west-1.amazonaws.com/?Action=kafka-cluster%3AConnect&"), "{url}");
            assert!(url.contains(&format!("&X-Amz-Signature={signature}&")), "{url}");
            assert_eq!(token.expires_at, Wall(1_798_170_092_000));
        }
    }

    /// Answers every request in this process, as STS does for a pod's web identity, or for the keys `OFENV`.
    #[derive(Debug)]
    struct Sts;

    impl HttpSend for Sts {
        async fn http_send(&self, request: Request<Bytes>) -> Result<Response<Bytes>, Error> {
            let (action, key) = match request.headers().get("authorization") {
                None => ("AssumeRoleWithWebIdentity", "OFPOD"),
                Some(signed) if signed.to_str().unwrap().contains("=OFENV/") => ("AssumeRole", "OFROLE0000000000"),
                Some(_) => return Err(Error::unexpected("denied")),
            };
            Ok(Response::new(Bytes::from(format!(
                "<{action}Response><{action}Result><Credentials>\
                 <AccessKeyId>{key}</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>\
                 <Expiration>2999-01-01T00:00:00Z</Expiration>\
                 </Credentials></{action}Result></{action}Response>",
            ))))
        }
    }

    #[tokio::test]
    async fn a_named_profile_never_gives_way_to_another_identity() {
        const KEYS: &str = "AWS_ACCESS_KEY_ID=OFENV;AWS_SECRET_ACCESS_KEY=s";
        let file = tempfile::NamedTempFile::new().unwrap();
        let profiles = "[profile prod]\naws_access_key_id=OFPROFILE\naws_secret_access_key=s\n\
                        [profile broken]\ncredential_process=false\n[profile bare]\nregion=eu-west-1\n\
                        [profile role]\nrole_arn=arn:aws:iam::123456789012:role/msk\ncredential_source=Environment\n\
                        [profile web]\nrole_arn=arn:aws:iam::123456789012:role/msk\nweb_identity_token_file=f\n";
        std::fs::write(&file, profiles).unwrap();
        let pod = format!(
            "AWS_EC2_METADATA_DISABLED=true;AWS_REGION=eu-west-1;AWS_ROLE_ARN=arn:aws:iam::123456789012:role/pod;\
             AWS_WEB_IDENTITY_TOKEN_FILE={0};AWS_CONFIG_FILE={0}",
            file.path().display()
        );
        for (profile, variables, expected) in [
            ("", "", "OFPOD"),
            ("", KEYS, "OFENV"),
            ("prod", KEYS, "OFPROFILE"),
            ("prodd", "", "\"prodd\" does not exist"),
            ("broken", KEYS, "none were found"),
            ("role", KEYS, "OFROLE"),
            ("role", "", "credential"),
            ("web", "", "the profile \"web\": it needs source_profile"),
            ("bare", "", "has no credentials"),
            ("", "AWS_PROFILE=prod", "OFPROFILE"),
            ("", "AWS_PROFILE=prodd", "\"prodd\" does not exist"),
            ("", "AWS_PROFILE=broken", "none were found"),
            ("", "AWS_PROFILE=bare", "OFPOD"),
        ] {
            let envs = parse(&format!("{pod};{variables}")).into_iter().collect();
            let context = Host::context(StaticEnv { home_dir: None, envs }).with_http_send(Sts);
            let found = source(&format!("lagtop.msk.profile={profile}")).credential(context).await;
            let found = found.map_or_else(|error| error.to_string(), |found| found.access_key_id);
            assert!(found.contains(expected), "{profile} {variables}: {found}");
        }
    }

    /// Answers every request in this process, as a container's endpoint and as STS. The key of an assumed role names the
    /// key that asked for it, and the first word of the region that was asked.
    #[derive(Debug)]
    struct ContainerAndSts;

    const CONTAINER_URL: &str = "http://127.0.0.1:1/credentials";

    impl HttpSend for ContainerAndSts {
        async fn http_send(&self, request: Request<Bytes>) -> Result<Response<Bytes>, Error> {
            if request.uri() == CONTAINER_URL {
                let keys = r#"{"AccessKeyId": "OFTASK", "SecretAccessKey": "s", "Token": "t", "Expiration": "2999-01-01T00:00:00Z"}"#;
                return Ok(Response::new(Bytes::from(keys)));
            }
            let region = request.uri().host().unwrap().strip_prefix("sts.").unwrap()[..2].to_uppercase();
            let signed = request.headers()["authorization"].to_str().unwrap();
            let key = signed.split_once("Credential=").unwrap().1.split('/').next().unwrap();
            Ok(Response::new(Bytes::from(format!(
                "<AssumeRoleResponse><AssumeRoleResult><Credentials>\
                 <AccessKeyId>ROLE{key}IN{region}0000</AccessKeyId><SecretAccessKey>s</SecretAccessKey>\
                 <SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>\
                 </Credentials></AssumeRoleResult></AssumeRoleResponse>",
            ))))
        }
    }

    #[tokio::test]
    async fn a_role_works_in_the_default_profile_and_without_a_region() {
        const ROLE: &str = "role_arn=arn:aws:iam::123456789012:role/msk";
        const KEYS: &str = "AWS_ACCESS_KEY_ID=OFENV;AWS_SECRET_ACCESS_KEY=s";
        let base = "[profile base]\naws_access_key_id=OFBASE\naws_secret_access_key=s";
        let of_container = format!("[default]\n{ROLE}\ncredential_source=EcsContainer");
        let of_profile = format!("{base}\n[default]\n{ROLE}\nsource_profile=base");
        for (profiles, profile, variables, expected) in [
            (&*of_container, "", "", "ROLEOFTASKINEU0000"),
            (&of_container, "", "AWS_PROFILE=default", "ROLEOFTASKINEU0000"),
            (&of_container, "", KEYS, "OFENV"),
            ("[default]\nregion=us-east-2", "", "", "OFTASK"),
            ("[default", "", KEYS, "OFENV"),
            (&of_profile, "", "", "ROLEOFBASEINEU0000"),
            (&of_profile.replace("[default]", "[profile msk]"), "msk", "", "ROLEOFBASEINEU0000"),
            (&format!("{of_profile}\nregion=us-east-2"), "", "", "ROLEOFBASEINUS0000"),
            (&of_profile, "", "AWS_DEFAULT_REGION=us-east-2", "ROLEOFBASEINUS0000"),
        ] {
            let file = tempfile::NamedTempFile::new().unwrap();
            std::fs::write(&file, profiles).unwrap();
            let all_variables = format!(
                "AWS_EC2_METADATA_DISABLED=true;AWS_CONTAINER_CREDENTIALS_FULL_URI={CONTAINER_URL};AWS_CONFIG_FILE={};{variables}",
                file.path().display()
            );
            let envs = parse(&all_variables).into_iter().collect();
            let context = Host::context(StaticEnv { home_dir: None, envs }).with_http_send(ContainerAndSts);
            let found = source(&format!("lagtop.msk.profile={profile}")).credential(context).await;
            let found = found.map_or_else(|error| error.to_string(), |found| found.access_key_id);
            assert_eq!(found, expected, "{profiles} {variables}");
        }
    }

    #[test]
    fn a_broker_names_its_region() {
        assert_eq!(region_of("b-1.prod.abc.c2.kafka.eu-west-1.amazonaws.com"), Some("eu-west-1"));
        assert_eq!(region_of("boot-a.c1.kafka-serverless.cn-north-1.amazonaws.com.cn"), Some("cn-north-1"));
        assert_eq!((region_of("lb.us-east-1.elb.amazonaws.com"), region_of("localhost")), (None, None));
    }
}
