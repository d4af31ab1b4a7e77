//! A list of hosts: lines as in /etc/hosts, or a table of `kubectl get pods`.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use crate::model::Name;

/// The longest name that DNS and Kubernetes allow.
const MAX_NAME_BYTES: usize = 253;
/// Without a restart, a pod in one of these states has ended. Its row keeps an address that another pod may have by now.
const ENDED: [&str; 7] =
    ["Completed", "ContainerStatusUnknown", "Error", "Evicted", "Failed", "OOMKilled", "Succeeded"];

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Host {
    pub name: Name,
    pub namespace: Option<Name>,
    /// `None` for a pod that has none yet.
    pub address: Option<IpAddr>,
    /// For how long it has existed at least.
    pub age: Duration,
}

impl Host {
    pub(super) fn new(name: &str, address: Option<IpAddr>) -> Self {
        Self { name: Name::new(name), namespace: None, address, age: Duration::ZERO }
    }
}

/// What one lookup has found.
#[derive(Debug, Default)]
pub(super) struct Names {
    /// `None` for an address with several names, as pods on the network of their node have.
    pub by_address: BTreeMap<IpAddr, Option<Host>>,
    /// Pods in several namespaces may have one name.
    pub by_name: BTreeMap<Name, Vec<Host>>,
    /// Whether it covers all addresses, and not only those in `by_address`.
    pub is_complete: bool,
}

/// The positions of the columns in a table with a title, as `-o custom-columns` prints it.
struct Columns {
    address: usize,
    name: usize,
    namespace: Option<usize>,
}

impl Columns {
    fn of_title(words: &[&str]) -> Option<Self> {
        let position = |title: &str| words.iter().position(|word| word.eq_ignore_ascii_case(title));
        Some(Self { address: position("IP")?, name: position("NAME")?, namespace: position("NAMESPACE") })
    }

    fn host(&self, words: &[&str]) -> Option<Host> {
        let namespace = self.namespace.and_then(|index| words.get(index)).map(Name::new);
        Some(Host { namespace, ..Host::new(words.get(self.name)?, pod_address(words.get(self.address)?).ok()?) })
    }
}

/// A row of `kubectl get pods -o wide`.
struct Pod {
    host: Host,
    has_ended: bool,
}

impl Pod {
    /// The row is known by its READY, such as `1/2`, so it needs no title: people filter these rows with grep.
    fn of_row(words: &[&str]) -> Option<Self> {
        let is_count = |text: &str| text.parse::<u32>().is_ok();
        let is_ready = |word: &&str| word.split_once('/').is_some_and(|(ready, all)| is_count(ready) && is_count(all));
        let (namespace, name, rest) = match words.split_at(words.iter().position(is_ready)?) {
            ([name], rest) => (None, name, rest),
            ([namespace, name], rest) => (Some(Name::new(namespace)), name, rest),
            _ => return None,
        };
        // RESTARTS may be `3 (5m ago)`.
        let ([_, status, restarts, _, "ago)", age, address, ..] | [_, status, restarts, age, address, ..]) = rest
        else {
            return None;
        };
        let host = Host {
            namespace,
            age: humantime::parse_duration(age).unwrap_or_default(),
            ..Host::new(name.trim_start_matches("pod/"), pod_address(address).ok()?)
        };
        Some(Self { host, has_ended: ENDED.contains(status) && *restarts == "0" })
    }
}

fn pod_address(word: &str) -> Result<Option<IpAddr>, std::net::AddrParseError> {
    if word == "<none>" { Ok(None) } else { word.parse().map(|address: IpAddr| Some(address.to_canonical())) }
}

/// An address as a list or a broker writes it. Java puts a name and a slash before it, and a zone after it.
pub(super) fn parse_address(text: &str) -> Option<IpAddr> {
    let address: IpAddr = text.rsplit('/').next()?.split('%').next()?.parse().ok()?;
    Some(address.to_canonical())
}

impl Names {
    /// Leaves out the lines that it does not understand, such as a shell's prompt. `None` if there are only such lines.
    /// The list has been as it is for `unchanged_for`.
    pub(super) fn parse(text: &str, unchanged_for: Duration) -> Option<Self> {
        let mut names = Self { is_complete: true, ..Self::default() };
        let (mut columns, mut has_rows, mut has_other_lines) = (None, false, false);
        for line in text.split(['\n', '\r']) {
            let words: Vec<&str> = line.split('#').next().unwrap_or_default().split_whitespace().collect();
            let Some(first) = words.first() else { continue };
            if let Some(title) = Columns::of_title(&words) {
                columns = Some(title);
                continue;
            }
            let host = match Pod::of_row(&words) {
                Some(Pod { has_ended: true, .. }) => {
                    has_rows = true;
                    continue;
                }
                Some(pod) => Some(pod.host),
                None => columns.as_ref().and_then(|columns| columns.host(&words)),
            };
            match host.or_else(|| Some(Host::new(words.get(1)?, Some(parse_address(first)?)))) {
                Some(host) => {
                    has_rows = true;
                    names.add(Host { age: host.age.saturating_add(unchanged_for), ..host });
                }
                None => has_other_lines = true,
            }
        }
        (has_rows || !has_other_lines).then_some(names)
    }

    fn add(&mut self, host: Host) {
        if host.name.raw().len() > MAX_NAME_BYTES {
            return;
        }
        if let Some(address) = host.address {
            let known = self.by_address.entry(address).or_insert_with(|| Some(host.clone()));
            known.take_if(|known| (&known.name, &known.namespace) != (&host.name, &host.namespace));
        }
        self.by_name.entry(host.name.clone()).or_default().push(host);
    }

    /// The hosts with the longest name that is this id, or whole words of it: `pay-7d4b9` for `billing@pay-7d4b9-0`.
    pub(super) fn named_in(&self, id: &str) -> Option<&[Host]> {
        // Anyone chooses the id, and the work below grows with the square of its length.
        let id = &id[..id.floor_char_boundary(MAX_NAME_BYTES)];
        let marks = || id.match_indices(|c: char| !c.is_alphanumeric());
        let starts = [0].into_iter().chain(marks().map(|(at, mark)| at + mark.len()));
        let ends: Vec<usize> = marks().map(|(at, _)| at).chain([id.len()]).collect();
        let parts = starts.flat_map(|start| ends.iter().filter_map(move |end| id.get(start..*end)));
        // A name such as `kafka` or `billing-db` is in many ids by chance. A generated one is not.
        let is_generated = |name: &str| name.contains(|c: char| c.is_ascii_digit()) || name.matches('-').count() > 1;
        let found = parts.filter_map(|part| self.by_name.get_key_value(part));
        let telling = found.filter(|(name, _)| name.raw() == id || is_generated(name.raw()));
        telling.max_by_key(|(name, _)| name.raw().len()).map(|(_, hosts)| hosts.as_slice())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each address with its namespace and name.
    fn read(text: &str) -> Option<String> {
        let entry = |(address, host): (&IpAddr, &Option<Host>)| {
            let Some(Host { name, namespace, .. }) = host else { return format!("{address}=?") };
            format!("{address}={}{name}", namespace.as_ref().map_or_default(|namespace| format!("{namespace}/")))
        };
        Some(Names::parse(text, Duration::ZERO)?.by_address.iter().map(entry).collect::<Vec<_>>().join(" "))
    }

    #[test]
    fn a_list_reads_like_a_hosts_file() {
        let text = "IP NAME\r\n10.0.0.1\tpay-1 alias # note\r\n<none> pending\r\n#10.0.0.2 old\r\n::1 local\r\n\
                    10.0.0.3 on-node-a\r\n10.0.0.3 on-node-b\r\n10.0.0.1 pay-1\r\n10.0.0.4\r\n";
        assert_eq!(read(text).unwrap(), "10.0.0.1=pay-1 10.0.0.3=? ::1=local");
        let of_broker = ["/10.0.0.1", "a/::ffff:10.0.0.1", "/0:0:0:0:0:0:0:1%0"].map(parse_address);
        assert_eq!(of_broker, ["10.0.0.1", "10.0.0.1", "::1"].map(|address| address.parse().ok()));
        assert_eq!(read("pay-1 10.0.0.1\n"), None);
        assert_eq!(read("# no pods yet\n").unwrap(), "");
    }

    #[test]
    fn the_tables_of_kubectl_are_read_with_their_namespaces() {
        let title = "NAME    READY   STATUS    RESTARTS   AGE   IP   NODE   NOMINATED NODE   READINESS GATES";
        let rows = [
            "pay-1   1/1     Running            0             5d3h   10.0.0.1   node-a     <none>   <none>",
            "pay-2   0/2     CrashLoopBackOff   7 (45s ago)   19m    10.0.0.2   node-a     <none>   <none>",
            "pay-3   0/1     ContainerCreating  0             2s     <none>     10.9.0.1   <none>   <none>",
            "job-x   0/1     Completed          0             2d     10.0.0.1   node-a     <none>   <none>",
        ];
        let table = format!("$ kubectl get pods -o wide\n{title}\n{}", rows.join("\n"));
        assert_eq!(read(&table).unwrap(), "10.0.0.1=pay-1 10.0.0.2=pay-2");
        let of_all = format!("shop {}", rows.join("\nshop "));
        assert_eq!(read(&of_all).unwrap(), "10.0.0.1=shop/pay-1 10.0.0.2=shop/pay-2");
        assert_eq!(read(&format!("NAMESPACE {title}\n{of_all}")), read(&of_all));
        assert_eq!(read("NAMESPACE NAME IP\nshop pay-1 10.0.0.1").unwrap(), "10.0.0.1=shop/pay-1");
        assert_eq!(read("NAME READY STATUS RESTARTS AGE\npay-1 1/1 Running 3 (5m ago) 2d"), None, "without -o wide");
    }
}
