//! Why no broker can be reached. It is reported at once, not after a call's deadline.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::task::JoinHandle;

use super::LATELY;
use super::causes::{self, Cause, Problems};
use super::permissions::Authorizer;
use crate::input::kafka::{ClientError, ClientErrors, reach, server_address};
use crate::model::frame::{Frame, Stamped};
use crate::model::{Missing, Scope, Snapshot};
use crate::support::clock::Clock;

/// The longest time for each step on the way to a broker. Reports wait for the cause.
const STEP: Duration = Duration::from_millis(1500);

/// Background errors while no broker has answered yet.
pub(super) struct Trouble {
    pub errors: ClientErrors,
    pub clock: Clock,
    pub properties: BTreeMap<String, String>,
    pub told: Option<ClientError>,
    /// The closer look at an error. It goes on while the future of `next` is dropped and made again.
    pub looking: Option<JoinHandle<()>>,
}

impl Trouble {
    /// The next new error, as a frame. The first full snapshot replaces it.
    pub(super) async fn next(&mut self) -> Frame {
        loop {
            if let Some(looking) = &mut self.looking {
                let _ = looking.await;
                self.looking = None;
                if let Some(error) = self.errors.newest(LATELY) {
                    return self.frame(causes::of_connection(&error, Authorizer::of(&self.properties)));
                }
            }
            let newest = self.errors.newest(LATELY);
            let known = |error: &Option<ClientError>| error.as_ref().map(|error| (error.text.clone(), error.again));
            if known(&newest) != known(&self.told)
                && let Some(error) = newest.clone()
            {
                self.told = newest;
                let (errors, properties) = (self.errors.clone(), self.properties.clone());
                self.looking = Some(tokio::task::spawn_blocking(move || look(&errors, &error, &properties)));
                continue;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    fn frame(&self, cause: Cause) -> Frame {
        let mut problems = Problems::default();
        let now = self.clock.now();
        problems.set(Scope::Cluster, Missing::Connection, cause, now);
        let body = Snapshot { problems: problems.take_changed(), ..Snapshot::default() };
        Frame::Partial(Stamped { at: now, body })
    }
}

/// Finds out why there is an error. librdkafka only says where it gave up, so this tries the same way step by step.
fn look(errors: &ClientErrors, error: &ClientError, properties: &BTreeMap<String, String>) {
    // These say more than the steps before a login can show.
    let text = error.text.raw();
    let is_explained = error.obstacle.is_some() || error.advertised.is_some();
    if is_explained || text.contains("uthentication failed") || text.contains("OAUTHBEARER token") {
        return;
    }
    let given = properties.get("bootstrap.servers").map_or("", String::as_str);
    let first = || server_address(given.split(',').next().unwrap_or_default());
    let address = error.address().map_or_else(first, str::to_owned);
    if let Some(obstacle) = reach(&address, properties, STEP).obstacle() {
        errors.explain(error, obstacle.clone());
    }
}
