//! [`Edit`]: a hypothetical change of a topic or of a broker, as text such as `partitions:orders=+4`.

use std::fmt;
use std::str::FromStr;

use crate::model::Name;
use crate::model::name::safe;

/// A hypothetical change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Edit {
    /// The topic gets more partitions.
    Partitions {
        topic: Name,
        count: Count,
    },
    /// Replicas move from one broker to another.
    Move {
        what: Replicas,
        from: i32,
        to: i32,
    },
    /// The partition has these replicas, in this order.
    Replicas {
        topic: Name,
        partition: i32,
        replicas: Vec<i32>,
    },
    /// The partition has another leader.
    Leader {
        topic: Name,
        partition: i32,
        to: i32,
    },
    /// The broker is restarted with another `broker.rack`, or without one.
    Rack {
        broker: i32,
        rack: Option<Name>,
    },
    /// The broker is stopped and unregistered.
    Unregister {
        broker: i32,
    },
    /// The topic is created.
    Create {
        topic: Name,
        partitions: usize,
    },
    Delete {
        topic: Name,
    },
}

/// A number of partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Count {
    /// This many more.
    More(usize),
    /// This many in all.
    To(usize),
}

/// The replicas that move.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Replicas {
    /// Those of a whole topic or, if no topic has this name, of a partition such as `orders-0`.
    Of(Name),
    All,
}

/// How each change is written, and what it means. Help and documentation list them.
pub const FORMS: [(&str, &str); 8] = [
    ("partitions:TOPIC=+N", "the topic gets N more partitions (=N: N in all)"),
    ("move:TOPIC-PARTITION=FROM:TO", "a replica moves between these brokers; move:TOPIC, move:*: all that FROM has"),
    ("replicas:TOPIC-PARTITION=1,2,3", "the partition has these replicas, in this order"),
    ("leader:TOPIC-PARTITION=BROKER", "another replica leads the partition"),
    ("rack:BROKER=RACK", "the broker restarts with this broker.rack (nothing after =: without one)"),
    ("unregister:BROKER", "the broker is stopped and unregistered"),
    ("create:TOPIC=N", "the topic is created with N partitions"),
    ("delete:TOPIC", "the topic is deleted"),
];

/// The most partitions that a change may ask for.
const MOST: usize = 10_000;

/// Several changes in one text, separated by spaces.
///
/// # Errors
/// If one of them is none, with what to write instead.
pub fn edits(text: &str) -> Result<Vec<Edit>, String> {
    // An empty text gets the list of forms.
    if text.trim().is_empty() {
        Edit::from_str("").map(|edit| vec![edit])
    } else {
        text.split_whitespace().map(str::parse).collect()
    }
}

impl FromStr for Edit {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (what, rest) = text.split_once(':').unwrap_or((text, ""));
        let (subject, value) = rest.split_once('=').map_or((rest, None), |(subject, value)| (subject, Some(value)));
        let form = FORMS.iter().map(|(form, _)| *form).find(|form| form.split(':').next() == Some(what));
        let Some(form) = form else {
            let forms: Vec<&str> = FORMS.iter().map(|(form, _)| *form).collect();
            return Err(format!("\"{}\" is no change; write one of {}", safe(text), forms.join("  ")));
        };
        parsed(what, subject, value)
            .filter(|_| !subject.is_empty())
            .ok_or_else(|| format!("\"{}\": write {form}", safe(text)))
    }
}

fn parsed(what: &str, subject: &str, value: Option<&str>) -> Option<Edit> {
    let topic = || Name::new(subject);
    let broker = |text: &str| text.parse::<i32>().ok().filter(|id| *id >= 0);
    let count = |text: &str| text.parse::<usize>().ok().filter(|count| (1..=MOST).contains(count));
    Some(match (what, value) {
        ("partitions", Some(value)) => {
            let count = match value.strip_prefix('+') {
                Some(more) => Count::More(count(more)?),
                None => Count::To(count(value)?),
            };
            Edit::Partitions { topic: topic(), count }
        }
        ("move", Some(value)) => {
            let (from, to) = value.split_once(':')?;
            let what = if subject == "*" { Replicas::All } else { Replicas::Of(topic()) };
            Edit::Move { what, from: broker(from)?, to: broker(to)? }
        }
        ("replicas", Some(value)) => {
            let (topic, partition) = partition(subject)?;
            let replicas = value.split(',').map(broker).collect::<Option<Vec<i32>>>()?;
            let twice = replicas.iter().enumerate().any(|(place, id)| replicas[..place].contains(id));
            return (!twice).then_some(Edit::Replicas { topic, partition, replicas });
        }
        ("leader", Some(value)) => {
            let (topic, partition) = partition(subject)?;
            Edit::Leader { topic, partition, to: broker(value)? }
        }
        ("rack", Some(rack)) => {
            Edit::Rack { broker: broker(subject)?, rack: (!rack.is_empty()).then(|| Name::new(rack)) }
        }
        ("unregister", None) => Edit::Unregister { broker: broker(subject)? },
        ("create", Some(value)) => Edit::Create { topic: topic(), partitions: count(value)? },
        ("delete", None) => Edit::Delete { topic: topic() },
        _ => return None,
    })
}

/// Splits `orders-0` into the topic and the number of the partition.
pub(super) fn partition(text: &str) -> Option<(Name, i32)> {
    let (topic, number) = text.rsplit_once('-')?;
    let number = number.parse().ok().filter(|number| *number >= 0)?;
    (!topic.is_empty()).then(|| (Name::new(topic), number))
}

impl fmt::Display for Edit {
    /// The same text that it is read from.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Partitions { topic, count: Count::More(more) } => write!(f, "partitions:{topic}=+{more}"),
            Self::Partitions { topic, count: Count::To(count) } => write!(f, "partitions:{topic}={count}"),
            Self::Move { what: Replicas::All, from, to } => write!(f, "move:*={from}:{to}"),
            Self::Move { what: Replicas::Of(what), from, to } => write!(f, "move:{what}={from}:{to}"),
            Self::Replicas { topic, partition, replicas } => {
                let replicas: Vec<String> = replicas.iter().map(i32::to_string).collect();
                write!(f, "replicas:{topic}-{partition}={}", replicas.join(","))
            }
            Self::Leader { topic, partition, to } => write!(f, "leader:{topic}-{partition}={to}"),
            Self::Rack { broker, rack } => {
                write!(f, "rack:{broker}={}", rack.as_ref().map_or_else(String::new, Name::to_string))
            }
            Self::Unregister { broker } => write!(f, "unregister:{broker}"),
            Self::Create { topic, partitions } => write!(f, "create:{topic}={partitions}"),
            Self::Delete { topic } => write!(f, "delete:{topic}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_are_written_as_they_are_read() {
        for text in [
            "partitions:orders=+4",
            "partitions:orders=12",
            "move:orders-0=1:4",
            "move:*=3:4",
            "replicas:or-ders-0=1,2,4",
            "leader:orders-0=2",
            "rack:3=c",
            "rack:3=",
            "unregister:3",
            "create:orders-eu=6",
            "delete:orders",
        ] {
            assert_eq!(text.parse::<Edit>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn the_documentation_has_every_form() {
        let page = include_str!("../../docs/reference/metadata-hash.md");
        for (form, _) in FORMS {
            assert!(page.contains(&format!("| `{form}` |")), "{form}");
        }
    }

    #[test]
    fn slips_get_the_right_form() {
        for (text, form) in [
            ("partitions:orders", "write partitions:TOPIC=+N"),
            ("partitions:orders=+0", "write partitions:TOPIC=+N"),
            ("partitions:=+1", "write partitions:TOPIC=+N"),
            ("rack:c=3", "write rack:BROKER=RACK"),
            ("replicas:orders-0=1,1", "write replicas:TOPIC-PARTITION=1,2,3"),
            ("leader:orders=2", "write leader:TOPIC-PARTITION=BROKER"),
            ("unregister:3=c", "write unregister:BROKER"),
            ("orders=+4", "is no change; write one of partitions:TOPIC=+N"),
            ("\x1b[2J", "\"\\x1b[2J\" is no change"),
        ] {
            let error = text.parse::<Edit>().unwrap_err();
            assert!(error.contains(form), "{text}: {error}");
        }
    }
}
