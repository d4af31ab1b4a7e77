//! Spreads work on many groups over several threads, for results that the user is waiting for.

use std::num::NonZero;
use std::panic::resume_unwind;
use std::thread;

use crate::diagnosis::view::View;

/// Above this number of groups, work is spread over threads, and past commits are replayed in fewer steps.
pub(super) const MANY_GROUPS_THRESHOLD: usize = 200;
/// The most threads to use. The number is low because lagtop may share its machine with brokers or consumers.
const MAX_THREADS: usize = 4;

/// Splits `groups` into chunks, and runs `work` on each chunk in a thread of its own. Returns the results in order.
pub(super) fn map_chunks_in_parallel<G: Send, R: Send>(
    groups: &mut [G],
    work: impl Fn(&mut [G]) -> R + Sync,
) -> Vec<R> {
    if groups.len() <= MANY_GROUPS_THRESHOLD {
        return vec![work(groups)];
    }
    let threads = thread::available_parallelism().map_or(1, NonZero::get).min(MAX_THREADS);
    thread::scope(|scope| {
        let parts: Vec<_> =
            groups.chunks_mut(groups.len().div_ceil(threads)).map(|part| scope.spawn(|| work(part))).collect();
        parts.into_iter().map(|part| part.join().unwrap_or_else(|panic| resume_unwind(panic))).collect()
    })
}

impl View {
    /// Precomputes the proposed assignment and the advice of every group with a warning or worse, for reports that
    /// print them all.
    pub(crate) fn precompute_plans_and_advice(&self) {
        let mut troubled: Vec<_> = self.groups.iter().filter(|group| group.is_in_live_trouble()).collect();
        map_chunks_in_parallel(&mut troubled, |part| part.iter().for_each(|group| _ = (group.plan(), group.advice())));
    }
}
