//! Which log an offset belongs to. A new topic id begins a new log, and so does an end that falls.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::LogHistory;
use crate::diagnosis::tuning::{COMPLETE, MAX_INPUT_RISE_AFTER_TRUNCATION};
use crate::model::At;

/// A part of a topic id: enough to tell two topics of the same name apart. State files store it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct TopicTag(u32);

impl From<Uuid> for TopicTag {
    fn from(id: Uuid) -> Self {
        Self(id.as_u128() as u32)
    }
}

/// Where the records of a log begin to differ from those of the log before it. A truncated log has grown again by the time
/// that lagtop reads its end, so there are only bounds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct NewLog {
    pub earliest_first_offset: i64,
    pub latest_first_offset: i64,
    /// Where the old log ended, if it was truncated. `None` if the topic was recreated.
    pub truncated_end: Option<i64>,
}

impl NewLog {
    pub(super) const RECREATED: Self = Self { earliest_first_offset: 0, latest_first_offset: 0, truncated_end: None };

    /// Both changes as one.
    pub(crate) fn followed_by(self, next: Self) -> Self {
        Self {
            earliest_first_offset: self.earliest_first_offset.min(next.earliest_first_offset),
            latest_first_offset: self.latest_first_offset.min(next.latest_first_offset),
            truncated_end: next.truncated_end.and(self.truncated_end),
        }
    }
}

impl LogHistory {
    /// Notes the id of the log's topic. Another id than before begins a new log.
    pub(in crate::diagnosis::evidence::logs) fn set_topic_id(&mut self, id: Uuid) {
        if self.topic_tag.replace(id.into()).is_some_and(|before| before != id.into()) {
            self.renewed(NewLog::RECREATED);
        }
    }

    pub(crate) fn topic_tag(&self) -> Option<TopicTag> {
        self.topic_tag
    }

    /// How the log differs from the one before; `None` if lagtop has seen no other.
    pub(crate) fn last_replacement(&self) -> Option<NewLog> {
        self.last_replacement.as_deref().copied()
    }

    /// The log whose end has fallen to `end`. Producers may have sent all that they held back since the old one last grew.
    pub(super) fn truncated_to(&self, end: i64, at: At) -> NewLog {
        let old_end = self.newest_end();
        let written_since = old_end.and_then(|old_end| {
            let grew_at = self.write_time_of(old_end - 1)?.latest;
            let rate =
                self.produce_rate_in_window_ending_at(COMPLETE, grew_at).or_else(|| self.produced(Duration::ZERO))?;
            Some((MAX_INPUT_RISE_AFTER_TRUNCATION * rate.per_second * at.since(grew_at).as_secs_f64()).ceil() as i64)
        });
        let start = self.newest_start().map_or(0, |(_, start)| start.min(end));
        let earliest_first_offset = written_since.map_or(start, |written| end.saturating_sub(written).max(start));
        NewLog { earliest_first_offset, latest_first_offset: end, truncated_end: old_end }
    }
}
