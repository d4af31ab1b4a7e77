//! lagtop's own warnings. The dashboard shows them, since nothing else may write to the terminal while it is open.

use std::collections::VecDeque;
use std::fmt::{Debug, Write};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::SystemTime;

use tracing::field::{Field, Visit};
use tracing::{Event, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;

use crate::model::{Name, Wall};

/// The most warnings that are kept.
const KEPT: usize = 200;

/// A warning.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Logged {
    /// When it came last.
    pub wall: Wall,
    pub text: Name,
    /// How many times in a row it came.
    pub times: usize,
}

/// The newest warnings. All clones share them.
#[derive(Debug, Clone, Default)]
pub(crate) struct Journal(Arc<Mutex<Entries>>);

#[derive(Debug, Default)]
struct Entries {
    newest: VecDeque<Logged>,
    /// Something was added since the last look.
    news: bool,
}

impl Journal {
    /// All warnings, oldest first. `None` if there is no new one since the last call.
    pub(crate) fn news(&self) -> Option<Vec<Logged>> {
        let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        std::mem::take(&mut entries.news).then(|| entries.newest.iter().cloned().collect())
    }

    fn add(&self, wall: Wall, text: &str) {
        let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        entries.news = true;
        if let Some(last) = entries.newest.back_mut().filter(|last| last.text.raw() == text) {
            (last.wall, last.times) = (wall, last.times + 1);
            return;
        }
        if entries.newest.len() >= KEPT {
            entries.newest.pop_front();
        }
        entries.newest.push_back(Logged { wall, text: Name::new(text), times: 1 });
    }
}

impl<S: Subscriber> Layer<S> for Journal {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let mut text = Text::default();
        event.record(&mut text);
        self.add(Wall::from(SystemTime::now()), &text.0);
    }
}

/// The message of an event, followed by its other fields.
#[derive(Default)]
struct Text(String);

impl Visit for Text {
    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        // Writing to a string cannot fail.
        let _ = match field.name() {
            "message" => write!(self.0, "{value:?}"),
            name => write!(self.0, " {name}={value:?}"),
        };
    }
}

#[cfg(test)]
mod tests {
    use tracing_subscriber::layer::SubscriberExt;

    use super::*;

    #[test]
    fn warnings_are_kept_and_counted() {
        let journal = Journal::default();
        let subscriber = tracing_subscriber::registry().with(journal.clone());
        tracing::subscriber::with_default(subscriber, || {
            tracing::warn!("the collector ended");
            tracing::warn!("the collector ended");
            tracing::warn!(code = 3, "again");
        });
        let told: Vec<_> = journal.news().unwrap().iter().map(|one| (one.text.to_string(), one.times)).collect();
        assert_eq!(told, [("the collector ended".to_owned(), 2), ("again code=3".to_owned(), 1)]);
        assert_eq!(journal.news(), None);
        (0..KEPT + 5).for_each(|number| journal.add(Wall(0), &number.to_string()));
        assert_eq!(journal.news().unwrap().len(), KEPT);
    }
}
