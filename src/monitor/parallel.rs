//! Work on many groups at once, while someone waits for it.

use crate::rank::Severity;
use crate::view::View;
use std::num::NonZero;
use std::panic::resume_unwind;
use std::thread;

/// Fewer groups are not worth a thread.
pub(super) const MANY_GROUPS: usize = 200;
/// lagtop may share its machine with what it watches.
const MAX_THREADS: usize = 4;

/// Returns the result for each part, in their order.
pub(super) fn in_parts<G: Send, R: Send>(groups: &mut [G], work: impl Fn(&mut [G]) -> R + Sync) -> Vec<R> {
    if groups.len() <= MANY_GROUPS {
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
    /// Makes the plans and the advice of the groups in trouble, for an output that shows them all.
    pub(crate) fn prepare(&self) {
        let mut troubled: Vec<_> = self.groups.iter().filter(|it| it.judgement.severity <= Severity::Warn).collect();
        in_parts(&mut troubled, |part| part.iter().for_each(|group| _ = (group.plan(), group.advice())));
    }
}
