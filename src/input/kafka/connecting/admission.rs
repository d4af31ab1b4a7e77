//! [`Admission`]: whether lagtop may open another connection to a cluster, or log in again. All clients of a process share
//! it, because a broker counts their connections together, and a directory their failed logins.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use tokio::time::Instant;

use super::address::Address;
use super::obstacle::ConnectionFailure;
use super::properties::Properties;
use crate::input::kafka::lock;

/// The pause after each refusal in a row. The last one repeats. After a shorter first one, librdkafka would not report
/// the next refusal.
const PAUSES: [Duration; 4] =
    [Duration::from_secs(30), Duration::from_secs(60), Duration::from_secs(240), Duration::from_secs(300)];
/// A refusal that comes later than this after the last one's pause begins a new row.
const ROW_ENDS_AFTER: Duration = Duration::from_secs(600);
/// For how long a refusal stays news after its pause. The next attempt renews it meanwhile, if there is one.
const GRACE: Duration = Duration::from_secs(15);
/// Credentials that were accepted this recently may be sent on several connections at once.
const PROVEN_FOR: Duration = Duration::from_secs(10);

/// Refusals in a row.
#[derive(Debug, Clone, Copy)]
pub(in crate::input::kafka) struct Refusal {
    /// When the first one came.
    pub since: Instant,
    /// When the next attempt may be made.
    until: Instant,
    count: usize,
}

impl Refusal {
    /// The row after one more refusal. Attempts that were already under way count as one.
    fn after(earlier: Option<Self>, pauses: &[Duration]) -> Self {
        let now = Instant::now();
        match earlier.filter(|earlier| now < earlier.until + ROW_ENDS_AFTER) {
            Some(earlier) if earlier.is_paused() => earlier,
            Some(Self { since, count, .. }) => {
                Self { since, until: now + pauses[count.min(pauses.len() - 1)], count: count + 1 }
            }
            None => Self { since: now, until: now + pauses[0], count: 1 },
        }
    }

    pub(in crate::input::kafka) fn is_paused(&self) -> bool {
        Instant::now() < self.until
    }

    fn is_news(&self) -> bool {
        Instant::now() < self.until + GRACE
    }
}

/// The connections to one address.
#[derive(Default)]
struct Door {
    seats: usize,
    refusal: Option<Refusal>,
}

#[derive(Default)]
enum Logins {
    #[default]
    Untried,
    Accepted(Instant),
    Refused(Refusal, ConnectionFailure),
}

#[derive(Default)]
pub(in crate::input::kafka) struct Admission {
    /// The bootstrap servers and the user.
    identity: [Option<String>; 2],
    /// A token locks no account, and the next one may be valid.
    uses_password: bool,
    doors: Mutex<BTreeMap<Address, Door>>,
    logins: Mutex<Logins>,
    login_turn: tokio::sync::Mutex<()>,
}

/// A client's presence at an address. It ends when this is dropped.
pub(in crate::input::kafka) struct Seat {
    admission: Arc<Admission>,
    address: Address,
}

impl Seat {
    /// Ends it because the connection broke. If none is left, what was refused meanwhile met an outage, and no limit.
    pub(in crate::input::kafka) fn lose(self) {
        if let Some(door) = lock(&self.admission.doors).get_mut(&self.address).filter(|door| door.seats == 1) {
            door.refusal = None;
        }
    }
}

impl Drop for Seat {
    fn drop(&mut self) {
        lock(&self.admission.doors).retain(|address, door| {
            door.seats -= usize::from(*address == self.address);
            door.seats > 0 || door.refusal.is_some()
        });
    }
}

impl Admission {
    pub(in crate::input::kafka) fn shared(properties: Properties<'_>) -> Arc<Self> {
        static INSTANCES: Mutex<Vec<Weak<Admission>>> = Mutex::new(Vec::new());
        let identity = ["bootstrap.servers", "sasl.username"].map(|name| properties.get(name).map(str::to_owned));
        let mut instances = lock(&INSTANCES);
        instances.retain(|admission| admission.strong_count() > 0);
        let known = instances.iter().filter_map(Weak::upgrade).find(|admission| admission.identity == identity);
        known.unwrap_or_else(|| {
            let uses_password = properties.get("sasl.password").is_some();
            let admission = Arc::new(Self { identity, uses_password, ..Self::default() });
            instances.push(Arc::downgrade(&admission));
            admission
        })
    }

    pub(in crate::input::kafka) fn seat(self: &Arc<Self>, address: &Address) -> Seat {
        lock(&self.doors).entry(address.clone()).or_default().seats += 1;
        Seat { admission: Arc::clone(self), address: address.clone() }
    }

    /// Takes note of a connection that could not be opened. Only beside one that is open does that suggest a limit.
    pub(in crate::input::kafka) fn connection_refused(&self, address: &Address) {
        if let Some(door) = lock(&self.doors).get_mut(address).filter(|door| door.seats > 0) {
            door.refusal = Some(Refusal::after(door.refusal, &PAUSES));
        }
    }

    /// The refusals of further connections at this address, during their pause and shortly after.
    pub(in crate::input::kafka) fn connection_refusal(&self, address: &Address) -> Option<Refusal> {
        lock(&self.doors).get(address)?.refusal.filter(Refusal::is_news)
    }

    /// Whether a connection that lagtop can do without must wait.
    pub(in crate::input::kafka) fn is_full(&self, address: &Address) -> bool {
        self.connection_refusal(address).is_some_and(|refusal| refusal.is_paused())
    }

    /// Waits until credentials may be sent. Credentials that may be wrong are tried by one connection at a time, which
    /// keeps the guard until it has told the outcome.
    pub(in crate::input::kafka) async fn turn_to_log_in(
        &self,
    ) -> Result<Option<tokio::sync::MutexGuard<'_, ()>>, ConnectionFailure> {
        let turn = self.login_turn.lock().await;
        if let Some(failure) = self.paused_login() {
            return Err(failure);
        }
        let is_proven = matches!(*lock(&self.logins), Logins::Accepted(at) if at.elapsed() < PROVEN_FOR);
        Ok((!is_proven).then_some(turn))
    }

    pub(in crate::input::kafka) fn login_accepted(&self) {
        *lock(&self.logins) = Logins::Accepted(Instant::now());
    }

    pub(in crate::input::kafka) fn login_refused(&self, failure: &ConnectionFailure) {
        let mut logins = lock(&self.logins);
        let earlier = if let Logins::Refused(refusal, _) = *logins { Some(refusal) } else { None };
        let pauses = if self.uses_password { &PAUSES[..] } else { &PAUSES[..1] };
        *logins = Logins::Refused(Refusal::after(earlier, pauses), failure.clone());
    }

    /// The refusal that forbids all logins now.
    pub(in crate::input::kafka) fn paused_login(&self) -> Option<ConnectionFailure> {
        match &*lock(&self.logins) {
            Logins::Refused(refusal, failure) if refusal.is_paused() => Some(failure.clone()),
            _ => None,
        }
    }

    /// Why the last login was refused, unless it was accepted.
    pub(in crate::input::kafka) fn refused_login(&self) -> Option<ConnectionFailure> {
        if let Logins::Refused(_, failure) = &*lock(&self.logins) { Some(failure.clone()) } else { None }
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    /// How many attempts are made in five minutes by a client that would try every second.
    async fn attempts(may_try: impl Fn() -> bool, refuse: impl Fn()) -> usize {
        let mut attempts = 0;
        for _ in 0..300 {
            if may_try() {
                attempts += 1;
                refuse();
            }
            tokio::time::advance(Duration::from_secs(1)).await;
        }
        attempts
    }

    fn wrong_password() -> ConnectionFailure {
        ConnectionFailure::lasting(0, "wrong", "check")
    }

    #[tokio::test(start_paused = true)]
    async fn the_pause_after_a_refused_connection_grows_to_minutes() {
        let (admission, address) = (Arc::new(Admission::default()), Address::new("h", 1));
        let _seat = admission.seat(&address);
        assert_eq!(attempts(|| !admission.is_full(&address), || admission.connection_refused(&address)).await, 3);
        assert!(admission.is_full(&address) && !admission.is_full(&Address::new("h", 2)));
        tokio::time::advance(PAUSES[3]).await;
        assert!(admission.connection_refusal(&address).is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn an_outage_is_no_limit() {
        let (admission, address) = (Arc::new(Admission::default()), Address::new("h", 1));
        let (first, second) = (admission.seat(&address), admission.seat(&address));
        admission.connection_refused(&address);
        first.lose();
        assert!(admission.is_full(&address));
        second.lose();
        admission.connection_refused(&address);
        assert!(!admission.is_full(&address));
    }

    #[tokio::test(start_paused = true)]
    async fn a_password_is_tried_less_often_than_a_token() {
        for (uses_password, expected) in [(true, 3), (false, 10)] {
            let admission = Admission { uses_password, ..Admission::default() };
            let refuse = || admission.login_refused(&wrong_password());
            assert_eq!(attempts(|| admission.paused_login().is_none(), refuse).await, expected);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn only_proven_credentials_are_sent_on_two_connections_at_once() {
        let admission = Admission::default();
        admission.login_accepted();
        let together = (admission.turn_to_log_in().await, admission.turn_to_log_in().await);
        assert!(matches!(together, (Ok(None), Ok(None))));
        tokio::time::advance(PROVEN_FOR).await;
        let first = admission.turn_to_log_in().await.unwrap();
        assert!(admission.turn_to_log_in().now_or_never().is_none());
        admission.login_refused(&wrong_password());
        drop(first);
        assert!(admission.turn_to_log_in().await.is_err());
    }
}
