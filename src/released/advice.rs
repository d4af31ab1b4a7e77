//! The released path of `monitor::advice`.

use crate::health::Reason;
pub use crate::monitor::advice::{
    Advice, Figure, Found, Limit, Member, Needed, Partition, Plan, Planner, REMEDIES, Remedy, Retention, Setting,
    Situation, UNSEEN,
};
use crate::monitor::advice::{Context, advise_in};
use crate::monitor::assessment::Ground;

/// The advice for a group whose client is not known, the root cause first.
pub fn advise(situation: &Situation<'_>) -> Vec<Advice> {
    let mut context = Context::default();
    // Without an assessment, only the findings say that the input has stopped.
    for finding in &situation.judgement.reasons {
        if let Reason::Remark(remark) = finding.reason
            && let Some(lasting) = remark.silence()
        {
            context.assessment.ground = Ground::InputStopped(lasting);
        }
    }
    advise_in(situation, &context)
}
