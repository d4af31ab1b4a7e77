//! The groups whose commits are late although nothing is wrong.

use crate::diagnosis::cause::Case;
use crate::diagnosis::evidence::RetryTopic;
use crate::diagnosis::verdict::rules;

#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::cause) enum ExpectedDelay {
    /// The consumer delays the records of a retry topic on purpose.
    RetryTopic,
    /// The consumer stores its real position elsewhere, and only copies it to Kafka from time to time. That is a target
    /// group of MirrorMaker 2, or a job of Flink.
    CommitsTrail,
}

impl Case<'_> {
    pub(in crate::diagnosis::cause) fn expected_delay(&self) -> Option<ExpectedDelay> {
        let reasons = &self.judgement.reasons;
        let worst = reasons.iter().find_map(|finding| self.partitions.get(finding.partition?));
        if self.program.runs_user_code && worst.is_some_and(|partition| RetryTopic::of(&partition.topic).is_some()) {
            return Some(ExpectedDelay::RetryTopic);
        }
        let is_standalone = reasons.iter().any(|finding| *finding.reason.rule_definition() == rules::STANDALONE);
        // Commits that trail the work do not explain a partition that has never had one.
        (is_standalone && worst.is_none_or(|partition| partition.commit.is_some()))
            .then_some(ExpectedDelay::CommitsTrail)
    }
}
