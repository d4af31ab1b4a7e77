//! Parsers for the values of flags and of the configuration file. Their errors say what to write instead.

use std::net::Ipv6Addr;
use std::time::Duration;

use ratatui::style::Color;

use super::error::UsageError;
use crate::model::frame::order::History;
use crate::model::millis;
use crate::model::name::safe;

/// The shortest interval that does not burden a cluster.
const SHORTEST: Duration = Duration::from_millis(500);

/// The longest time to wait, and the longest history to keep.
const DAY: Duration = Duration::from_hours(24);

/// A poll interval.
pub(super) fn interval(text: &str) -> Result<Duration, String> {
    let interval = time(text, "2s, 500ms or 1m")?;
    if interval < SHORTEST {
        return Err("the shortest interval is 500ms".to_owned());
    }
    Ok(interval)
}

/// How far back a history reaches.
pub(super) fn keep(text: &str) -> Result<Duration, String> {
    let keep = time(text, "1h, 30m or 6h")?;
    if !(Duration::from_secs(60)..=DAY).contains(&keep) {
        return Err(with_months_hint("at least 1m, at most 24h", text));
    }
    Ok(keep)
}

/// A threshold.
pub(super) fn longer_than(text: &str) -> Result<Duration, String> {
    let threshold = time(text, "30s, 5m or 1h")?;
    if threshold < Duration::from_secs(1) {
        return Err("at least 1s".to_owned());
    }
    Ok(threshold)
}

pub(super) fn wait(text: &str) -> Result<Duration, String> {
    let wait = time(text, "30s, 5m or 1h")?;
    if wait > DAY {
        return Err(with_months_hint("at most 24h", text));
    }
    Ok(wait)
}

fn time(text: &str, such_as: &str) -> Result<Duration, String> {
    humantime::parse_duration(text).map_err(|error| format!("{error} (write {such_as})"))
}

/// A warning if a time has the unit `M`, which people type for minutes.
pub(super) fn months_warning(text: &str) -> Option<String> {
    let has_months = text.split(|c: char| !c.is_ascii_alphabetic()).any(|unit| unit == "M");
    has_months.then(|| format!("M means months; for minutes, write {}", safe(&text.replace('M', "m"))))
}

fn with_months_hint(limit: &str, text: &str) -> String {
    months_warning(text).map_or_else(|| limit.to_owned(), |hint| format!("{limit} ({hint})"))
}

/// The meaning of `true`, `no`, `1` and the like.
pub(super) fn switch(text: &str) -> Option<bool> {
    match text.to_ascii_lowercase().as_str() {
        "1" | "true" | "yes" | "on" => Some(true),
        "0" | "false" | "no" | "off" => Some(false),
        _ => None,
    }
}

/// The most members that a question adds or removes, and the most partitions that it gives a topic.
const MOST: i32 = 10_000;

pub(super) fn members(text: &str) -> Result<i32, String> {
    let signed = text.starts_with(['+', '-']);
    let count = text.parse::<i32>().ok().filter(|count| signed && *count != 0 && count.abs() <= MOST);
    count.ok_or_else(|| format!("write +2 for two more, -1 for one fewer; at most {MOST}"))
}

pub(super) fn partitions(text: &str) -> Result<(String, u32), String> {
    let parsed = text.rsplit_once('=').and_then(|(topic, count)| Some((topic.to_owned(), count.parse().ok()?)));
    let sane = parsed.filter(|(topic, count)| !topic.is_empty() && (1..=MOST.unsigned_abs()).contains(count));
    sane.ok_or_else(|| format!("write TOPIC=12; at most {MOST} partitions"))
}

/// A number of records, also as screens show it: `10k`, `1.5M`.
pub(super) fn records(text: &str) -> Result<u64, String> {
    let parser = parse_size::Config::new().with_byte_suffix(parse_size::ByteSuffix::Deny);
    // 10.000 is ten thousand in much of the world.
    let is_ambiguous = text.contains('.') && text.ends_with(|c: char| c.is_ascii_digit());
    let count = text.parse().ok().or_else(|| parser.parse_size(text).ok().filter(|_| !is_ambiguous));
    count.ok_or_else(|| "write a number of records such as 10000 or 10k".to_owned())
}

/// An amount of space, in bytes.
pub(super) fn bytes(text: &str) -> Result<u64, String> {
    let size = parse_size::parse_size(text).ok().filter(|size| *size >= 1_000_000);
    size.ok_or_else(|| "write 500MB, 1.5GB or 1GiB; at least 1MB".to_owned())
}

/// `ADVERTISED=REACHABLE`, two addresses with ports.
pub(super) fn broker_mapping(text: &str) -> Result<String, String> {
    let is_address = |text: &str| {
        let has_port = text.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
        has_port && !text.contains([',', '/', '=']) && check_servers(text).is_ok()
    };
    match text.split_once('=').map(|(advertised, reachable)| (advertised.trim(), reachable.trim())) {
        Some((advertised, reachable)) if is_address(advertised) && is_address(reachable) => {
            Ok(format!("{advertised}={reachable}"))
        }
        _ => Err("write two addresses with ports, such as kafka-0.internal:9092=localhost:19092".to_owned()),
    }
}

/// Checks that these are addresses of brokers.
pub(super) fn check_servers(servers: &str) -> Result<(), UsageError> {
    // `USER:PASSWORD@HOST`, or another setting in the same text.
    let bad =
        |server: &str| UsageError::Bootstrap(safe(if server.contains(['@', '=']) { "…" } else { server }).into_owned());
    for server in servers.split(',') {
        let server = server.trim();
        let address = server.rsplit_once("://").map_or(server, |(_, address)| address);
        let (host, port) = match address.rsplit_once(':') {
            // An IPv6 address in brackets may have no port.
            Some((host, port)) if !port.ends_with(']') => (host, Some(port)),
            _ => (address, None),
        };
        let bad_port = port.is_some_and(|port| port.parse::<u16>().map_or(true, |port| port == 0));
        let bracketed = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
        let is_ipv6 = |host: &str| host.split('%').next().is_some_and(|host| host.parse::<Ipv6Addr>().is_ok());
        if is_ipv6(address) || is_ipv6(host) {
            return Err(UsageError::Brackets(safe(server).into_owned()));
        }
        let bad_host = bracketed.map_or(host.contains([':', '[', ']']), |host| !is_ipv6(host));
        if host.is_empty() || bad_host || bad_port || host.contains(char::is_whitespace) {
            return Err(bad(server));
        }
    }
    Ok(())
}

/// How far back the coordinator log is read.
pub(super) fn history(text: &str) -> Result<History, String> {
    if text == "all" {
        return Ok(History::All);
    }
    let back = time(text, "6h, 30m or all")?;
    Ok(History::Last(millis(back)))
}

pub(super) fn colour(text: &str) -> Result<Color, String> {
    text.parse().map_err(|_| "write a colour such as red, light-blue or #ff8800".to_owned())
}

/// The columns and rows of a picture, from a text such as `120x40`.
pub(super) fn size(text: &str) -> Result<(u16, u16), String> {
    let size = text.split_once('x').and_then(|(columns, rows)| Some((columns.parse().ok()?, rows.parse().ok()?)));
    let sane = size.filter(|(columns, rows)| (20..=500).contains(columns) && (5..=200).contains(rows));
    sane.ok_or_else(|| "write 120x40: 20 to 500 columns, 5 to 200 rows".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn members_are_signed_and_partitions_have_a_topic() {
        assert_eq!((members("+2"), members("-1")), (Ok(2), Ok(-1)));
        for bad in ["2", "0", "+0", "-", "+x", "+10001", ""] {
            assert!(members(bad).unwrap_err().contains("write +2"), "{bad}");
        }
        assert_eq!(partitions("a=b=12"), Ok(("a=b".to_owned(), 12)));
        for bad in ["12", "=12", "t=", "t=0", "t=-1", "t=10001"] {
            assert!(partitions(bad).unwrap_err().contains("write TOPIC=12"), "{bad}");
        }
    }

    #[test]
    fn addresses_are_checked() {
        for servers in
            ["", "host:port", "host:0", "host:70000", ":9092", "a b:1", "one:1,,two:2", "[::1", "[::g]:1", "a:b:1"]
        {
            assert!(matches!(check_servers(servers), Err(UsageError::Bootstrap(_))), "{servers}");
        }
        for servers in ["::1:29096", "::1:9092", "::1", "PLAINTEXT://fe80::1%eth0:9092", "a:1,2001:db8::2:9092"] {
            let error = check_servers(servers).unwrap_err().to_string();
            assert!(error.contains("needs brackets, such as [::1]:9092"), "{servers}: {error}");
        }
        for servers in
            ["host", "host:9092", "PLAINTEXT://host:9092", "[::1]:9092", "[::1]", "[fe80::1%eth0]:1", "a:1,b:2"]
        {
            assert!(check_servers(servers).is_ok(), "{servers}");
        }
    }

    #[test]
    fn records_may_be_written_as_screens_show_them() {
        assert_eq!(["10000", "10k", "1.5M", "10_000"].map(records), [10_000, 10_000, 1_500_000, 10_000].map(Ok));
        for bad in ["", "-1", "10.000", "10kB", "many"] {
            assert!(records(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn sizes_have_a_unit() {
        assert_eq!(["1.5GB", "1GiB"].map(bytes), [1_500_000_000, 1 << 30].map(Ok));
        assert_eq!(["500MB", "2 gb", "1T"].map(bytes), [500_000_000, 2_000_000_000, 1_000_000_000_000].map(Ok));
        for bad in ["", "500", "MB", "0MB", "-1GB", "99999999999999999999GB", "9999999999TB", "5 miles"] {
            assert!(bytes(bad).unwrap_err().contains("write 500MB"), "{bad}");
        }
    }

    #[test]
    fn intervals_have_a_floor_and_bad_ones_say_how() {
        assert_eq!(interval("1m"), Ok(Duration::from_secs(60)));
        assert_eq!(interval("500ms"), Ok(Duration::from_millis(500)));
        assert!(interval("100ms").unwrap_err().contains("shortest interval"));
        assert!(interval("soon").unwrap_err().contains("write 2s"));
    }
}
