//! The keys of the simulated records. What a partition receives beyond its usual rate comes from one customer.

use fastrand::Rng;

use super::facts::RECORD;
use super::topic::Topic;
use crate::model::sample::{ReadRecord, Sample, SampleRequest, SampledRecords};

const SAMPLED_RECORDS: i64 = 1000;
const CUSTOMERS: u32 = 400;

pub(super) fn sample(topics: &[Topic], request: SampleRequest) -> Sample {
    let topic = topics.iter().find(|topic| topic.name == request.topic);
    let Some((topic, log)) = topic.and_then(|topic| Some((topic, topic.logs.get(request.partition as usize)?))) else {
        return Sample { request, records: Err("the partition does not exist".into()) };
    };
    let record = |offset: i64| {
        let mut rng = Rng::with_seed(offset as u64);
        let is_usual = rng.u64(..log.rate.max(1)) < topic.role.rate;
        let customer = 1000 * request.partition as u32 + if is_usual { rng.u32(..CUSTOMERS) } else { 417 };
        ReadRecord {
            offset,
            time: None,
            bytes: rng.i64(RECORD / 2..RECORD * 3 / 2) as usize,
            key: Some(format!("customer-{customer:05}").into_bytes()),
            header_names: vec!["traceparent".to_owned()],
        }
    };
    let newest: Vec<ReadRecord> = (log.start.max(log.end - SAMPLED_RECORDS)..log.end).map(record).collect();
    let at_commit = request.commit.filter(|commit| *commit < log.end).map(|commit| record(commit.max(log.start)));
    Sample { records: Ok(SampledRecords::of(at_commit.as_ref(), &newest)), request }
}
