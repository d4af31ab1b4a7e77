//! Writes wall clock times as text. People read them in a time zone that the caller passes. JSON has them in UTC.

use jiff::civil::{DateTime, Time};
use jiff::fmt::temporal::DateTimeParser;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};

use crate::model::Wall;

/// RFC 3339 in UTC with milliseconds. Returns `None` before 1970 and after the year 9999, since producers can write
/// any timestamp into a record.
pub fn rfc3339(wall: Wall) -> Option<String> {
    timestamp(wall).map(|timestamp| format!("{timestamp:.3}"))
}

fn timestamp(wall: Wall) -> Option<Timestamp> {
    Timestamp::from_millisecond(wall.0).ok().filter(|_| wall.0 >= 0)
}

/// The time zone in which people read times.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Zone(TimeZone);

impl Default for Zone {
    fn default() -> Self {
        Self(TimeZone::UTC)
    }
}

impl Zone {
    /// Creates a zone. An unknown time zone becomes UTC, and is shown as UTC.
    pub(crate) fn new(zone: TimeZone) -> Self {
        Self(if zone.is_unknown() { TimeZone::UTC } else { zone })
    }

    /// The zone's offset from UTC at that time, such as `+02`, `-03:30` or `UTC`.
    pub(crate) fn offset(&self, wall: Wall) -> String {
        let offset = self.at(wall).offset();
        if offset.seconds() == 0 { "UTC".to_owned() } else { offset.to_string() }
    }

    /// The time that a person means: a date with a time, a time of day, which is the one nearest to `near`, or seconds or
    /// milliseconds since the epoch. An offset or `UTC` after it overrides this zone.
    pub(crate) fn read(&self, text: &str, near: Wall) -> Option<Wall> {
        let text = text.trim();
        match (text.len(), text.parse::<i64>(), text.parse::<Timestamp>()) {
            (9..=10, Ok(seconds @ 0..), _) => return Some(Wall(seconds * 1000)),
            (12..=13, Ok(millis @ 0..), _) => return Some(Wall(millis)),
            (.., Ok(exact)) => return Some(Wall(exact.as_millisecond())),
            _ => {}
        }
        let Some(colon) = text.find(':') else { return self.read_civil(text, near).filter(|_| !text.contains('+')) };
        let suffix = text[colon..].trim_start_matches(|c: char| c.is_ascii_digit() || ":.,".contains(c));
        let mut civil = text[..text.len() - suffix.len()].to_owned();
        if text[..colon].bytes().rev().take_while(u8::is_ascii_digit).count() == 1 {
            civil.insert(colon - 1, '0');
        }
        let zone = match suffix.trim().to_uppercase().as_str() {
            "" => self.clone(),
            "Z" | "UTC" | "GMT" => Self::default(),
            offset => {
                let offset = Some(offset.trim_start_matches("UTC")).filter(|offset| offset.starts_with(['+', '-']))?;
                Self(DateTimeParser::new().parse_time_zone(offset).ok()?)
            }
        };
        zone.read_civil(&civil, near)
    }

    fn read_civil(&self, text: &str, near: Wall) -> Option<Wall> {
        let here = |at: DateTime| Some(Wall(at.to_zoned_datetime(self.0.clone()).ok()?.timestamp().as_millisecond()));
        if let Ok(date) = text.parse::<DateTime>() {
            return here(date);
        }
        let time: Time = text.parse().ok()?;
        let today = self.at(near).date();
        let days = [today.yesterday(), Ok(today), today.tomorrow()].into_iter().flatten();
        days.filter_map(|day| here(day.to_datetime(time))).min_by_key(|at| at.0.abs_diff(near.0))
    }

    /// Date and time for the name of a file: `20260704-031240`.
    pub(crate) fn file_name(&self, wall: Wall) -> String {
        self.at(wall).strftime("%Y%m%d-%H%M%S").to_string()
    }

    /// Date and offset: `2026-07-04 +02`.
    pub(crate) fn date(&self, wall: Wall) -> String {
        format!("{} {}", self.at(wall).strftime("%Y-%m-%d"), self.offset(wall))
    }

    /// Date, time and offset: `2026-07-04 03:12:40 +02`.
    pub(crate) fn moment(&self, wall: Wall) -> String {
        format!("{} {}", self.at(wall).strftime("%Y-%m-%d %H:%M:%S"), self.offset(wall))
    }

    /// The time of day, `03:12:40`. If the day differs from that of `now`, date and time, `07-04 03:12`. The offset
    /// follows only if it differs from that of `now`, which the screen shows once.
    pub(crate) fn time(&self, wall: Wall, now: Option<Wall>) -> String {
        let offset = |now: Wall| self.at(now).offset();
        let differs = now.is_some_and(|now| offset(now) != offset(wall));
        let time = self.clock(wall, now);
        if differs { format!("{time}{}", offset(wall)) } else { time }
    }

    /// The same in five cells: `03:12`, or the date `07-04` for another day than that of `now`. Just after midnight,
    /// a date would say nothing about the last hours, so those keep their time.
    pub(crate) fn minute(&self, wall: Wall, now: Option<Wall>) -> String {
        let at = self.at(wall);
        let today = now.is_none_or(|now| self.at(now).date() == at.date());
        let is_recent = now.is_some_and(|now| (0..6 * 3_600_000).contains(&now.0.saturating_sub(wall.0)));
        at.strftime(if today || is_recent { "%H:%M" } else { "%m-%d" }).to_string()
    }

    /// The same in a sentence, always with the offset: `03:12:40 +02`.
    pub(crate) fn time_and_offset(&self, wall: Wall, now: Option<Wall>) -> String {
        format!("{} {}", self.clock(wall, now), self.offset(wall))
    }

    fn clock(&self, wall: Wall, now: Option<Wall>) -> String {
        let at = self.at(wall);
        let today = now.is_none_or(|now| self.at(now).date() == at.date());
        at.strftime(if today { "%H:%M:%S" } else { "%m-%d %H:%M" }).to_string()
    }

    /// Times before 1970 or after the year 9999 become the nearest time that can be written.
    fn at(&self, wall: Wall) -> ZonedDateTime {
        let last = if wall.0 < 0 { Timestamp::UNIX_EPOCH } else { Timestamp::MAX };
        timestamp(wall).unwrap_or(last).to_zoned_datetime(self.0.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 2023-11-14T22:13:20.123Z.
    const NIGHT: Wall = Wall(1_700_000_000_123);
    const HOUR: i64 = 3_600_000;

    fn zone(posix: &str) -> Zone {
        Zone::new(TimeZone::posix(posix).unwrap())
    }

    #[test]
    fn json_has_utc() {
        assert_eq!(rfc3339(NIGHT).as_deref(), Some("2023-11-14T22:13:20.123Z"));
        assert_eq!(rfc3339(Wall(0)).as_deref(), Some("1970-01-01T00:00:00.000Z"));
        for none in [-1, i64::MIN, i64::MAX, 253_402_300_800_000] {
            assert_eq!(rfc3339(Wall(none)), None, "{none}");
        }
    }

    #[test]
    fn moments_name_their_offset() {
        for (posix, written) in [
            ("CET-1CEST,M3.5.0,M10.5.0/3", "2023-11-14 23:13:20 +01"),
            ("NST3:30NDT,M3.2.0,M11.1.0", "2023-11-14 18:43:20 -03:30"),
            ("JST-9", "2023-11-15 07:13:20 +09"),
            ("GMT0BST,M3.5.0/1,M10.5.0", "2023-11-14 22:13:20 UTC"),
        ] {
            assert_eq!(zone(posix).moment(NIGHT), written);
        }
        assert_eq!(Zone::default().moment(NIGHT), "2023-11-14 22:13:20 UTC");
        assert_eq!(Zone::new(TimeZone::unknown()).moment(NIGHT), "2023-11-14 22:13:20 UTC");
        assert_eq!(Zone::default().moment(Wall(i64::MIN)), "1970-01-01 00:00:00 UTC");
        assert!(zone("JST-9").moment(Wall(i64::MAX)).starts_with("9999-12-31 "));
    }

    #[test]
    fn another_day_is_that_of_the_zone() {
        let tokyo = zone("JST-9");
        let midnight = Wall(NIGHT.0 - 8 * HOUR);
        assert_eq!(tokyo.time(NIGHT, None), "07:13:20");
        assert_eq!(tokyo.time(midnight, Some(NIGHT)), "11-14 23:13");
        assert_eq!(Zone::default().time(midnight, Some(NIGHT)), "14:13:20");
    }

    #[test]
    fn a_time_of_day_is_the_nearest_one() {
        let tokyo = zone("JST-9");
        // 07:13:20 there.
        let read = |text: &str| tokyo.read(text, NIGHT).map(|at| tokyo.moment(at));
        for (text, meant) in [
            ("07:00", "2023-11-15 07:00:00 +09"),
            ("23:30:05", "2023-11-14 23:30:05 +09"),
            ("7:00", "2023-11-15 07:00:00 +09"),
            ("23:30+01:00", "2023-11-15 07:30:00 +09"),
            ("17:30:00 -05", "2023-11-15 07:30:00 +09"),
            ("2023-11-15 0:26 UTC", "2023-11-15 09:26:00 +09"),
            ("1700000000", "2023-11-15 07:13:20 +09"),
            ("1700000000123", "2023-11-15 07:13:20 +09"),
            ("18:00", "2023-11-15 18:00:00 +09"),
            ("2023-11-01 03:12", "2023-11-01 03:12:00 +09"),
            ("2023-11-14T22:13:20Z", "2023-11-15 07:13:20 +09"),
        ] {
            assert_eq!(read(text).as_deref(), Some(meant), "{text}");
        }
        for none in ["", "soon", "25:00", "7", "7:00 CET", "7:00 pm", "ä:"] {
            assert_eq!(read(none), None, "{none}");
        }
        assert_eq!(tokyo.file_name(NIGHT), "20231115-071320");
    }

    #[test]
    fn an_hour_that_comes_twice_is_told_apart() {
        let berlin = zone("CET-1CEST,M3.5.0,M10.5.0/3");
        // Both 2023-10-29T00:30Z and 01:30Z are 02:30 there.
        let (first, second) = (Wall(1_698_539_400_000), Wall(1_698_539_400_000 + HOUR));
        assert_eq!(berlin.time(second, Some(second)), "02:30:00");
        assert_eq!(berlin.time(first, Some(second)), "02:30:00+02");
        assert_eq!(berlin.time_and_offset(first, Some(second)), "02:30:00 +02");
        assert_eq!((berlin.offset(first), berlin.offset(second)), ("+02".to_owned(), "+01".to_owned()));
    }

    #[test]
    fn the_hours_before_midnight_keep_their_time() {
        let hour = |hour: i64| Wall(hour * 3_600_000);
        assert_eq!([23, 12].map(|it| Zone::default().minute(hour(it), Some(hour(25)))), ["23:00", "01-01"]);
    }
}
