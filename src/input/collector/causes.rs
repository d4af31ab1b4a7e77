//! Turns failed calls into problems: what is missing, why, and which permission or action would help.

use std::collections::BTreeMap;

use super::permissions::{Authorizer, Permission};
use crate::input::kafka::{Advertised, BrokerMap, CHECK_IAM_POLICY, CallError, ClientError, ErrorKind, Obstacle};
use crate::model::{At, Missing, Name, Problem, Scope};

/// The current problems. A problem ends when its fact can be read again.
#[derive(Debug, Default)]
pub(super) struct Problems {
    known: BTreeMap<(Scope, Missing), Problem>,
    changed: bool,
    authorizer: Authorizer,
}

impl Problems {
    pub(super) fn new(authorizer: Authorizer) -> Self {
        Self { authorizer, ..Self::default() }
    }

    /// Whose names of permissions the remedies use.
    pub(super) fn authorizer(&self) -> Authorizer {
        self.authorizer
    }

    /// Records that a fact could not be read. An existing problem keeps its `since`.
    pub(super) fn failed(&mut self, scope: Scope, missing: Missing, error: &CallError, now: At) {
        let cause = explain(&scope, error, self.authorizer);
        self.set(scope, missing, cause, now);
    }

    pub(super) fn set(&mut self, scope: Scope, missing: Missing, cause: Cause, now: At) {
        let key = (scope.clone(), missing.clone());
        let since = self.known.get(&key).map_or(now, |known| known.since);
        let Cause { text, remedy, lasting } = cause;
        let problem = Problem { scope, missing, cause: text, remedy, lasting, since };
        if self.known.get(&key) != Some(&problem) {
            self.changed = true;
            self.known.insert(key, problem);
        }
    }

    /// Ends a problem, because the fact could be read.
    pub(super) fn cleared(&mut self, scope: Scope, missing: &Missing) {
        self.changed |= self.known.remove(&(scope, missing.clone())).is_some();
    }

    /// Ends the problems with this fact in scopes where lagtop no longer asks for it.
    pub(super) fn retain(&mut self, missing: &Missing, asked: impl Fn(&Scope) -> bool) {
        let before = self.known.len();
        self.known.retain(|(scope, known), _| known != missing || asked(scope));
        self.changed |= self.known.len() != before;
    }

    /// Ends all problems of a group or topic that is no longer watched.
    pub(super) fn forget(&mut self, scope: &Scope) {
        let before = self.known.len();
        self.known.retain(|(known, _), _| known != scope);
        self.changed |= self.known.len() != before;
    }

    /// Whether any scope has a problem with this fact.
    pub(super) fn any(&self, missing: &Missing) -> bool {
        self.known.keys().any(|(_, known)| known == missing)
    }

    pub(super) fn get(&self, scope: Scope, missing: Missing) -> Option<&Problem> {
        self.known.get(&(scope, missing))
    }

    pub(super) fn all(&self) -> Vec<Problem> {
        self.known.values().cloned().collect()
    }

    /// All problems, if they changed since the last call.
    pub(super) fn take_changed(&mut self) -> Option<Vec<Problem>> {
        std::mem::take(&mut self.changed).then(|| self.all())
    }
}

/// Why a fact could not be read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Cause {
    pub text: Name,
    /// The permission or the action that would help.
    pub remedy: Option<String>,
    /// Retrying does not help until a person changes something.
    pub lasting: bool,
}

/// Explains a background error of the client and suggests an action. The error's text is librdkafka's:
/// `HOST:PORT/ID: cause (in state UP)`.
///
/// The problem is lasting if a broker refuses the login or the TLS handshake, or if the server does not speak Kafka. It
/// is also lasting if the connection was closed twice at the same early step, which happens when only one side speaks
/// TLS or SASL. (A broker that shuts down closes connections, too, but then accepts no new ones.)
pub(super) fn of_connection(error: &ClientError, authorizer: Authorizer) -> Cause {
    let raw = error.text.raw();
    let has = |part: &str| raw.contains(part);
    let told = raw.rsplit_once(" (in state ").map_or(raw, |(told, _)| told).replacen("/bootstrap: ", ": ", 1);
    let who = told.split_once(": ").map_or("", |(who, _)| who);
    if let Some(Obstacle { cause, remedy, lasting }) = error.obstacle.clone() {
        // A broker that shuts down closes a connection, too, but not two in the same way.
        let lasting = lasting || error.kind.is_login() || (error.again && has("Disconnected"));
        return Cause { text: Name::from(cause), remedy: Some(remedy), lasting };
    }
    if let Some(advertised) = &error.advertised
        && let Some(cause) = of_advertised(error.kind, raw, advertised)
    {
        return cause;
    }
    let closed = has("Disconnected");
    let foreign = has("Invalid response size");
    let (text, remedy) = match error.kind {
        ErrorKind::Login if authorizer == Authorizer::MskIam && !has("OAUTHBEARER token") => {
            (None, Some(CHECK_IAM_POLICY))
        }
        ErrorKind::Login if has("OAUTHBEARER token") => (None, Some("check --token-command, or the token")),
        ErrorKind::Login => {
            (None, Some("authentication failed: check sasl.mechanism, sasl.username and sasl.password"))
        }
        // librdkafka blames only the authority, but OpenSSL does not say whether the authority or the name is wrong.
        ErrorKind::Tls if has("certificate verify failed") => {
            let text = format!(
                "{who}: the broker's certificate cannot be verified: it is for another name, or no authority in \
                 ssl.ca.location has signed it"
            );
            let act = "TLS failed: connect by a name in the broker's certificate, or check ssl.ca.location";
            (Some(text), Some(act))
        }
        ErrorKind::Tls => {
            let act = "TLS failed: check security.protocol, ssl.ca.location and the name in the broker's certificate";
            (None, Some(act))
        }
        ErrorKind::UnknownHost => (None, Some("check the host name in the bootstrap servers")),
        _ if has("SSL handshake failed") || has("SSL_HANDSHAKE") => {
            (None, Some("TLS failed: check security.protocol; it may be a plaintext port"))
        }
        _ if has("Connection refused") => (None, Some("nothing listens there: check host and port")),
        _ if foreign => {
            let text = format!("{who}: the server does not speak Kafka, or needs TLS");
            (Some(text), Some("check host, port and security.protocol"))
        }
        // librdkafka blames a broker older than 0.10, but those are no longer in use.
        _ if has("ApiVersionRequest failed") => {
            let text = format!("{who}: accepted the connection but does not answer");
            (Some(text), Some("the broker hangs or is overloaded, or this is not a Kafka port"))
        }
        _ if closed && has("APIVERSION_QUERY") => {
            let text = format!("{who}: closed the connection at the first request");
            (Some(text), Some("check security.protocol: it may want TLS, or is no Kafka port"))
        }
        _ if closed && has("in state UP") => (
            Some(format!("{who}: closed the connection")),
            Some("if this lasts, check security.protocol: it may want SASL"),
        ),
        _ if has("security.protocol") => (None, Some("check security.protocol: TLS and plaintext ports differ")),
        _ => (None, None),
    };
    let text = Name::from(text.unwrap_or(told));
    let lasting = error.kind.is_login() || foreign || (closed && error.again);
    Cause { text, remedy: remedy.map(str::to_owned), lasting }
}

/// The cause if a broker is unreachable at its advertised address, though the bootstrap server answered.
fn of_advertised(kind: ErrorKind, raw: &str, advertised: &Advertised) -> Option<Cause> {
    let Advertised { broker, address } = advertised;
    let why = match kind {
        ErrorKind::UnknownHost => "that name cannot be resolved from here",
        _ if raw.contains("Connection refused") => "nothing listens there (Connection refused)",
        _ if raw.contains("Connect to ") || raw.contains("setup timed out") => "it cannot be reached from here",
        _ => return None,
    };
    let text = format!("the bootstrap server answered; broker {broker} advertises {address}, and {why}");
    let remedy = BrokerMap::default().remedy(*broker, &address.parse().ok()?);
    Some(Cause { text: Name::from(text), remedy: Some(remedy), lasting: false })
}

/// The cause in plain words, and the permission or action that would help.
pub(super) fn explain(scope: &Scope, error: &CallError, authorizer: Authorizer) -> Cause {
    let as_told = || Cause { text: Name::new(error.to_string()), remedy: None, lasting: false };
    let needs = |permission, resource: &str| Some(authorizer.remedy(permission, resource));
    let describe_scope = || match scope {
        Scope::Topic(name) | Scope::Partition(name, _) => needs(Permission::DescribeTopic, &format!("topic {name}")),
        Scope::Group(name) => needs(Permission::DescribeGroup, &format!("group {name}")),
        Scope::Cluster | Scope::Broker(_) => needs(Permission::DescribeCluster, "the cluster"),
    };
    // The native client names the address and the cause. librdkafka has only a general text, with "Local: " in it.
    let explanation = match error {
        CallError::Code { text, .. } if !text.raw().contains("Local: ") => Some(text.raw()),
        _ => None,
    };
    let (cause, remedy) = match error.kind() {
        ErrorKind::CoordinatorLoading => ("the coordinator is loading the group", None),
        ErrorKind::CoordinatorMoved => ("the group's coordinator is not available or has moved", None),
        ErrorKind::TopicDenied => match scope {
            Scope::Group(_) => {
                ("not authorized to describe its topics", needs(Permission::DescribeTopic, "its topics"))
            }
            _ => ("not authorized to describe the topic", describe_scope()),
        },
        ErrorKind::GroupDenied => ("not authorized to describe the group", describe_scope()),
        ErrorKind::ClusterDenied => ("not authorized on the cluster", describe_scope()),
        ErrorKind::LeaderMoved => ("the partition has no leader, or it has just moved", None),
        ErrorKind::UnknownHost | ErrorKind::Disconnected if explanation.is_some() => {
            (explanation.unwrap_or_default(), None)
        }
        ErrorKind::UnknownHost => {
            ("the host name cannot be resolved", Some("check the bootstrap server's name".to_owned()))
        }
        ErrorKind::Disconnected => ("no connection to the broker", None),
        ErrorKind::Timeout | ErrorKind::Login | ErrorKind::Tls | ErrorKind::Other => return as_told(),
    };
    Cause { text: Name::new(cause), remedy, lasting: error.is_denied() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code(code: i32) -> CallError {
        CallError::Code { code, text: Name::new("Broker: text") }
    }

    fn error(kind: ErrorKind, text: &str, again: bool) -> ClientError {
        ClientError { kind, text: Name::new(text), again, advertised: None, obstacle: None }
    }

    #[test]
    fn a_problem_keeps_its_since_and_is_told_once() {
        let mut problems = Problems::default();
        let scope = Scope::Group(Name::new("g"));
        problems.failed(scope.clone(), Missing::Commits, &code(30), At(5));
        let told = problems.take_changed().unwrap();
        assert_eq!(
            told[0].to_string(),
            "group g: no commits: not authorized to describe the group (needs DESCRIBE on group g)"
        );
        problems.failed(scope.clone(), Missing::Commits, &code(30), At(9));
        assert_eq!(problems.take_changed(), None);
        assert_eq!(problems.all()[0].since, At(5));
        problems.cleared(scope, &Missing::Commits);
        assert_eq!(problems.take_changed(), Some(Vec::new()));
    }

    #[test]
    fn what_nobody_is_asked_for_any_more_is_no_problem() {
        let mut problems = Problems::default();
        for (broker, missing) in [(1, Missing::LogEnds), (2, Missing::LogEnds), (2, Missing::Commits)] {
            problems.failed(Scope::Broker(broker), missing, &code(-195), At(5));
        }
        problems.retain(&Missing::LogEnds, |scope| *scope == Scope::Broker(1));
        let left: Vec<String> =
            problems.all().iter().map(|left| format!("{} {}", left.scope, left.missing())).collect();
        assert_eq!(left, ["broker 1 end offsets", "broker 2 commits"]);
    }

    #[test]
    fn causes_of_the_client_lose_their_noise() {
        let cause = |kind, text: &str| {
            let cause = of_connection(&error(kind, text, false), Authorizer::Acls);
            (cause.text.raw().to_owned(), cause.remedy.unwrap_or_default())
        };
        let (text, act) = cause(
            ErrorKind::Disconnected,
            "h:1/bootstrap: Connect to ipv4#1.2.3.4:1 failed: Connection refused (in state CONNECT)",
        );
        assert_eq!(text, "h:1: Connect to ipv4#1.2.3.4:1 failed: Connection refused");
        assert!(act.contains("check host and port"), "{act}");
        let (text, _) = cause(
            ErrorKind::Other,
            "h:1/bootstrap: Receive failed: Invalid response size 1213486160 (0..100000000): increase x",
        );
        assert_eq!(text, "h:1: the server does not speak Kafka, or needs TLS");
        let hangs = "h:1/2: ApiVersionRequest failed: Local: Timed out: probably due to broker version < 0.10 (see x)";
        assert_eq!(cause(ErrorKind::Disconnected, hangs).0, "h:1/2: accepted the connection but does not answer");
        let (_, act) = cause(ErrorKind::Disconnected, "h:1/2: Disconnected: by peer (in state APIVERSION_QUERY)");
        assert!(act.contains("security.protocol"), "{act}");
        assert_eq!(
            cause(ErrorKind::Disconnected, "1/1 brokers are down"),
            ("1/1 brokers are down".into(), String::new())
        );
    }

    #[test]
    fn an_advertised_address_that_does_not_work_is_named_with_its_broker() {
        let cause = |kind, text: &str| {
            let advertised = Some(Advertised { broker: 1, address: "inner:9092".to_owned() });
            let cause = of_connection(&ClientError { advertised, ..error(kind, text, false) }, Authorizer::Acls);
            (cause.text.raw().to_owned(), cause.remedy.unwrap_or_default())
        };
        let (text, act) =
            cause(ErrorKind::UnknownHost, "inner:9092/1: Failed to resolve 'inner:9092': Name or service not known");
        let said =
            "the bootstrap server answered; broker 1 advertises inner:9092, and that name cannot be resolved from here";
        assert_eq!(text, said);
        assert!(act.contains("--broker-map inner:9092=HOST:PORT"), "{act}");
        let (text, _) =
            cause(ErrorKind::Disconnected, "inner:9092/1: Connect to ipv4#1.2.3.4:9092 failed: Connection refused");
        assert!(
            text.ends_with("broker 1 advertises inner:9092, and nothing listens there (Connection refused)"),
            "{text}"
        );
        // If the connection was up before, the address is right.
        assert!(!cause(ErrorKind::Disconnected, "inner:9092/1: Disconnected (in state UP)").0.contains("advertises"));
    }

    #[test]
    fn a_refused_iam_login_names_the_action_that_allows_it() {
        let refused = error(ErrorKind::Login, "h:1/1: SASL authentication error: Access denied", false);
        let remedy = |authorizer| of_connection(&refused, authorizer).remedy.unwrap();
        assert!(remedy(Authorizer::MskIam).contains("kafka-cluster:Connect"));
        assert!(remedy(Authorizer::Acls).contains("sasl.password"));
    }

    #[test]
    fn unknown_codes_show_the_brokers_text() {
        let cause = explain(&Scope::Cluster, &code(77), Authorizer::Acls);
        assert_eq!(cause, Cause { text: Name::new("Broker: text (77)"), remedy: None, lasting: false });
    }

    #[test]
    fn what_only_a_person_can_change_lasts() {
        assert!(
            explain(&Scope::Cluster, &code(31), Authorizer::Acls).lasting
                && !explain(&Scope::Cluster, &code(14), Authorizer::Acls).lasting
        );
        let lasts = |kind, text, again| of_connection(&error(kind, text, again), Authorizer::Acls).lasting;
        assert!(lasts(ErrorKind::Login, "text", false) && lasts(ErrorKind::Tls, "text", false));
        assert!(!lasts(ErrorKind::Disconnected, "text", true));
        let closed = "h:1/bootstrap: Disconnected (in state SSL_HANDSHAKE)";
        assert!(!lasts(ErrorKind::Disconnected, closed, false) && lasts(ErrorKind::Disconnected, closed, true));
        assert!(lasts(ErrorKind::Other, "h:1: Receive failed: Invalid response size 1213486160", false));
    }
}
