//! The time that a backlog takes to drain, or why no such time is given.

use std::fmt;
use std::time::Duration;

/// Why there is no drain time although there is a backlog.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum NoDrain {
    /// No consumer commits.
    Stopped,
    /// A commit does not move.
    Stalled,
    /// A commit moved back, and the rate since then is not known yet.
    Rewound,
    /// Part of the lag is not known.
    NotKnown,
    /// The lag is only an upper bound, because some of its offsets may have no record.
    UpperBound,
    /// The rates vary too much, or have just changed.
    Uncertain,
}

/// How long a lag takes to drain.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Drain {
    /// There is no backlog.
    Done,
    In(Duration),
    /// Records arrive at least as fast as they can be consumed.
    Never,
    /// No drain time is given, for the enclosed reason.
    None(NoDrain),
    #[default]
    Unknown,
}

impl Drain {
    /// Replaces the drain time by [`Drain::None`] if the caller passes a reason to hide it. `Unknown` always stays, and
    /// `Done` is replaced only if the reason is that part of the lag is unknown.
    #[must_use]
    pub(crate) fn withheld(self, why: Option<NoDrain>) -> Self {
        match (self, why) {
            (Self::In(_) | Self::Never, Some(why)) | (Self::Done, Some(why @ NoDrain::NotKnown)) => Self::None(why),
            _ => self,
        }
    }
}

impl NoDrain {
    /// Parses a name that [`Self::name`] returned. An unknown name, from a later version, gives `Uncertain`.
    pub(crate) fn from_json_name(name: &str) -> Self {
        let reasons = [Self::Stopped, Self::Stalled, Self::Rewound, Self::NotKnown, Self::UpperBound];
        reasons.into_iter().find(|reason| reason.name() == name).unwrap_or(Self::Uncertain)
    }

    /// The name in JSON.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Stopped => "stopped",
            Self::Stalled => "stalled",
            Self::Rewound => "rewound",
            Self::NotKnown => "not_known",
            Self::UpperBound => "upper_bound",
            Self::Uncertain => "uncertain",
        }
    }
}

impl fmt::Display for NoDrain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Stopped => "no consumer commits",
            Self::Stalled => "a commit does not move",
            Self::Rewound => "a commit moved back; its rate since then is not known yet",
            Self::NotKnown => "part of the lag is unknown",
            Self::UpperBound => "the lag is an upper bound",
            Self::Uncertain => "the rates are not steady enough for a forecast",
        })
    }
}

/// The forecast of when one member will have drained its backlog.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct MemberForecast {
    pub drain: Drain,
    /// Whether the member's highest consume rate is assumed instead of measured, which makes the drain time an
    /// estimate.
    pub assumed: bool,
}

impl MemberForecast {
    /// Returns this forecast without its drain time if the caller passes a reason to hide that time.
    #[must_use]
    pub(crate) fn withheld(self, why: Option<NoDrain>) -> Self {
        let drain = self.drain.withheld(why);
        Self { drain, assumed: self.assumed && !matches!(drain, Drain::None(_)) }
    }
}

impl fmt::Display for Drain {
    /// Formats the drain time, as in `0s`, `48s`, `2m10s`, `14m`, `6h05m`, `4d4h`, `never`, `none` or `unknown`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = match self {
            Self::Done => return f.pad("0s"),
            Self::Never => return f.pad("never"),
            Self::None(_) => return f.pad("none"),
            Self::Unknown => return f.pad("unknown"),
            Self::In(time) => time,
        };
        // Round up, since the lag is not gone before that.
        let seconds = time.as_secs() + u64::from(time.subsec_nanos() > 0);
        // From 10 minutes on, no seconds are shown. The screens round to the nearest minute, too.
        let seconds = if (600..3600).contains(&seconds) { seconds + 30 } else { seconds };
        let minutes = seconds / 60;
        f.pad(&match seconds {
            0..60 => format!("{seconds}s"),
            60..600 if seconds.is_multiple_of(60) => format!("{minutes}m"),
            60..600 => format!("{minutes}m{:02}s", seconds % 60),
            600..3600 => format!("{minutes}m"),
            3600..86_400 => format!("{}h{:02}m", minutes / 60, minutes % 60),
            _ => format!("{}d{}h", minutes / 1440, minutes % 1440 / 60),
        })
    }
}

impl fmt::Display for MemberForecast {
    /// The drain time, with `~` before an estimate.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.assumed { f.pad(&format!("~{}", self.drain)) } else { self.drain.fmt(f) }
    }
}

/// When a group will have drained its lag, and how evenly the lag is spread over the members until then.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct DrainView {
    /// The forecast for the last member to finish, including the time of a rebalance if one is needed.
    pub group: MemberForecast,
    /// The index of the member that finishes last.
    pub last: Option<usize>,
    /// The number of members whose capacity is measured. The capacity of the other members is assumed.
    pub measured: usize,
    /// The number of members that the forecast covers.
    pub of: usize,
    /// The expected duration of a needed rebalance, which is included in the group's drain time.
    pub rebalance: Option<Duration>,
    /// The forecast lag of the members in 10 minutes and in an hour; `None` if there is no forecast.
    pub ahead: [Option<Outlook>; 2],
}

/// The lag of the members some time ahead, if records keep arriving and members keep reading as fast as now.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Outlook {
    /// The largest lag of any member in records, excluding records that only wait for the next regular commit.
    pub largest_lag: u128,
    /// The largest lag of a member divided by the mean lag; `None` if no member has a lag.
    pub over_mean: Option<f64>,
    /// Whether the forecast rests on a member's capacity that is assumed, not measured.
    pub assumed: bool,
}

impl DrainView {
    /// Explains why there is no finite drain time, as in `m3 receives more than its capacity`. The function `called`
    /// turns a member's index into its display name.
    pub(crate) fn why(&self, called: impl Fn(usize) -> String) -> Option<String> {
        let last = self.last.map(called);
        match (self.group.drain, last) {
            (Drain::Never, Some(member)) if self.group.assumed => {
                Some(format!("{member} receives more than similar members can consume"))
            }
            (Drain::Never, Some(member)) => Some(format!("{member} receives more than its capacity")),
            (Drain::Unknown, _) if self.measured == 0 => Some("the members' capacity is not measured yet".into()),
            (Drain::Unknown, Some(member)) => Some(format!("how much {member} receives is unknown")),
            (Drain::Unknown, None) => Some("a partition with lag is unassigned".into()),
            (Drain::None(why), _) => Some(why.to_string()),
            (Drain::Never | Drain::Done | Drain::In(_), _) => None,
        }
    }
}
