//! Measures every assignor at the sizes of `tests/vectors/java_timings.md`: from 10 members × 100 partitions to 1,000 ×
//! 10,000, with one topic and with twenty, for a new group and after one member has left.
//!
//! `cargo bench --bench assign` runs everything. `docs/reference/assignors.md` has a table of medians, and explains how it is
//! made.

use std::hint::black_box;

use criterion::{Criterion, criterion_group, criterion_main};
use lagtop::assign::{
    Assignor, GroupInput, MemberInput, TopicInput, TopicPartition, cooperative_sticky, lag_balanced, lag_based, range,
    roundrobin, server_range, share_simple, sticky, uniform,
};
use lagtop::internal::diagnosis::{Basis, Pace, Question};
use lagtop::internal::model::Name;
use uuid::Uuid;

const SIZES: [(u32, u32); 4] = [(10, 100), (100, 1_000), (500, 2_000), (1_000, 10_000)];

/// A new group in which every member subscribes to every topic. Lag is very uneven, and the same in every run.
fn group(members: u32, partitions: u32, topics: u32) -> GroupInput {
    let mut seed = 0x9e37_79b9_7f4a_7c15u64;
    let mut lag = || {
        seed ^= seed << 13;
        seed ^= seed >> 7;
        seed ^= seed << 17;
        (seed >> 44) >> (seed % 17)
    };
    let topic = |t: u32| {
        let count = partitions / topics;
        TopicInput {
            name: Name::new(format!("topic-{t:02}")),
            id: Some(Uuid::from_u64_pair(0x1234_5678_9abc_def0 ^ u64::from(t), u64::from(t) << 7 | 1)),
            partitions: Some(count),
            lags: (0..count).map(|_| lag()).collect(),
            ..TopicInput::default()
        }
    };
    let topics: Vec<TopicInput> = (0..topics).map(topic).collect();
    let member = |m: u32| MemberInput {
        id: Name::new(format!("consumer-orders-{m}-2f6c1c1e-5d3f-4a0e-9f2b-{m:012x}")),
        topics: (0..topics.len() as u32).collect(),
        ..MemberInput::default()
    };
    GroupInput { members: (0..members).map(member).collect(), topics, ..GroupInput::default() }
}

/// The same group later: it has the partitions that `assignor` assigned, and its last member has left.
fn one_left(mut group: GroupInput, assignor: Assignor) -> GroupInput {
    if let Ok(plan) = assignor.assign(&group) {
        for (member, owned) in group.members.iter_mut().zip(plan.members) {
            member.owned = owned;
            member.generation = Some(7);
        }
    }
    group.members.pop();
    group
}

/// A range assignment over all partitions: the typical starting point when someone looks for a better one.
fn skewed(mut group: GroupInput) -> GroupInput {
    let share = group.topics.iter().map(TopicInput::count).sum::<u32>() / group.members.len() as u32;
    let all = (0..group.topics.len() as u32)
        .flat_map(|topic| {
            (0..group.topics[topic as usize].count()).map(move |p| TopicPartition { topic, partition: p })
        })
        .collect::<Vec<_>>();
    for (member, owned) in group.members.iter_mut().zip(all.chunks(share.max(1) as usize)) {
        member.owned = owned.to_vec();
    }
    group
}

/// The group after ten minutes of Zipf inputs that take 80 % of the capacity of its members, which differ by ±20 %.
fn with_rates(mut input: GroupInput) -> Basis {
    let mut random = fastrand::Rng::with_seed(1);
    let capacity = input.members.iter().map(|member| (member.id.clone(), 80.0 + 40.0 * random.f64())).collect();
    let mut pace = Pace { capacity, ..Pace::default() };
    let mut rates = |topic: &TopicInput| (0..topic.count()).map(|_| f64::from(random.u8(1..=32)).powf(-0.6)).collect();
    let rates: Vec<Vec<f64>> = input.topics.iter().map(&mut rates).collect();
    let scale = 0.8 * pace.capacity.values().sum::<f64>() / rates.iter().flatten().sum::<f64>();
    let rate = |tp: &TopicPartition| scale * rates[tp.topic as usize][tp.partition as usize];
    for member in &input.members {
        let behind = 600.0 * (1.0 - pace.capacity[&member.id] / member.owned.iter().map(rate).sum::<f64>()).max(0.0);
        for tp in &member.owned {
            input.topics[tp.topic as usize].lags[tp.partition as usize] = (rate(tp) * behind) as u64;
        }
    }
    pace.written = rates.iter().map(|rates| rates.iter().map(|rate| Some(scale * rate)).collect()).collect();
    pace.backlog = input.topics.iter().map(|topic| topic.lags.clone()).collect();
    Basis { input, pace, ..Basis::default() }
}

fn bench(c: &mut Criterion, name: &str, size: &str, group: &GroupInput, run: impl Fn(&GroupInput) -> usize) {
    c.bench_function(&format!("{name}/{size}"), |b| b.iter(|| run(black_box(group))));
}

fn assignors(c: &mut Criterion) {
    for topics in [1, 20] {
        for (members, partitions) in SIZES {
            let size = format!("{topics}x{members}x{partitions}");
            let new = group(members, partitions, topics);
            bench(c, "range", &size, &new, |g| range::assign(g).len());
            bench(c, "roundrobin", &size, &new, |g| roundrobin::assign(g).map_or(0, |plan| plan.len()));
            bench(c, "sticky", &size, &new, |g| sticky::assign(g).map_or(0, |plan| plan.len()));
            bench(c, "cooperative-sticky", &size, &new, |g| cooperative_sticky::round(g).map_or(0, |round| round.1));
            bench(c, "uniform", &size, &new, |g| uniform::assign(g).map_or(0, |plan| plan.len()));
            bench(c, "server-range", &size, &new, |g| server_range::assign(g).map_or(0, |plan| plan.len()));
            bench(c, "simple", &size, &new, |g| share_simple::assign(g).map_or(0, |plan| plan.len()));
            bench(c, "lag-based", &size, &new, |g| lag_based::assign(g).len());
            bench(c, "lag-balanced", &size, &new, |g| lag_balanced::assign(g).len());

            let left = one_left(new.clone(), Assignor::Sticky);
            bench(c, "sticky, one left", &size, &left, |g| sticky::assign(g).map_or(0, |plan| plan.len()));
            bench(c, "cooperative-sticky, one left", &size, &left, |g| {
                cooperative_sticky::round(g).map_or(0, |round| round.1)
            });
            let left = one_left(new.clone(), Assignor::Uniform);
            bench(c, "uniform, one left", &size, &left, |g| uniform::assign(g).map_or(0, |plan| plan.len()));
            let basis = with_rates(skewed(new.clone()));
            bench(c, "lag-balanced, by rates", &size, &new, |_| {
                basis.answer(&Question::default()).map_or(0, |it| it.plan.moves)
            });
            bench(c, "lag-balanced, from ranges", &size, &skewed(new), |g| lag_balanced::assign(g).len());
        }
    }
}

criterion_group!(benches, assignors);
criterion_main!(benches);
