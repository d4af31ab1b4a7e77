//! Members that left or were removed, and came back: slow polls, sessions that ended, and restarts.

use std::time::Duration;

use crate::assign::client::Client;
use crate::cause::case::absences::{Absence, HOUR, RETURN_WINDOW};
use crate::cause::{Answers, Case, Evidence, Found, Remedy, Setting, Subject, longer_than};
use crate::model::figures::{and_more, duration, times};
use crate::model::{GroupKind, Name, millis};
use crate::rank::{Severity, Verdict};
use crate::rebalances::{DepartedMember, DepartureCause};
use crate::verdict::rules;
use crate::view::PartitionView;

/// The longest absence that a session timeout should bridge. While a member that is gone for good keeps its partitions,
/// nobody reads them.
const BRIDGED: Duration = RETURN_WINDOW;
/// The default of the broker's `group.consumer.max.session.timeout.ms`, and of the same for share and streams groups.
const LONGEST_SESSION: Duration = Duration::from_secs(60);
/// A series of evictions goes on for at least this long after the last one.
const SHORTEST_CALM: Duration = Duration::from_secs(90);
/// One member may be killed by accident during a rollout, but not this many in a row.
const KILLED_IN_A_ROW: usize = 3;

fn names(gone: &DepartedMember) -> [&Name; 2] {
    [&gone.who.client_id, &gone.who.host]
}

/// Whether a timeout is longer now than when a member left. Then the advice was followed.
fn was_raised(then: Option<Duration>, now: Option<Duration>) -> bool {
    then.zip(now).is_some_and(|(then, now)| now > then)
}

pub(crate) const SLOW_POLL: Remedy = Remedy {
    name: "slow_poll",
    source: "KIP-62",
    evidence: Evidence::Facts,
    answers: Answers::Slowness(&[
        &rules::STORM,
        &rules::REBALANCING,
        &rules::SILENT,
        &rules::STUCK,
        &rules::REPEATS,
        &rules::CRASH_LOOP,
        &rules::NO_MEMBERS,
        &rules::NO_OWNER,
        &rules::NOT_SUBSCRIBED,
        &rules::NEVER_CONSUMED,
        &rules::COMMITS_NOTHING,
        &rules::UNRESOLVED,
    ]),
    #[cfg(test)]
    docs: "Members exceeded their poll interval in the last hour, or the broker removed them because they did not join a \
           rebalance within it. It is the cause while that goes on. It is not given for one departure that also fits a \
           crash or that the group has got over, or after a \
           series has paused for three times its longest gap. A KIP-848 group gets time for two batches. If all \
           members went at once without more input, they were blocked, and no setting is advised. Figures: \
           `removed`, `longest_ms`, `limit_ms`. Settings: `max.poll.interval.ms`, `max.poll.records`.",
};

pub(in crate::cause) fn slow_poll(case: &Case<'_>) -> Option<Found> {
    let client = case.client;
    // aiokafka's rebalance timeout is not its poll interval.
    let limit_of = |absence: &Absence<'_>| absence.gone.why.rebalance_timeout.filter(|_| client != Client::Aiokafka);
    let unfixed = |absence: &&Absence<'_>| {
        absence.slow_poll
            && !case.follows_outage(absence.gone.why.verdict, absence.left)
            && !was_raised(limit_of(absence), case.rebalance_timeout())
    };
    let removed: Vec<&Absence<'_>> = case.absences.iter().filter(unfixed).collect();
    let worst = removed.iter().max_by_key(|absence| absence.batch_time())?;
    let (gone, busy, limit) = (worst.gone, worst.batch_time(), limit_of(worst));
    let pause = removed.windows(2).map(|pair| pair[1].left.since(pair[0].left)).max().unwrap_or_default();
    let calm = case.now.since(removed.last()?.left);
    // Smaller batches show in no setting, only in a series that ends.
    if removed.len() > 2 && !pause.is_zero() && calm > SHORTEST_CALM.max(3 * pause.max(busy)) {
        return None;
    }
    // One eviction that the group has got over is no reason to change a timeout.
    if removed.len() == 1 && case.judgement.severity > Severity::Warn {
        return None;
    }
    // A KIP-848 member may need two polls to give up a partition, and the same timeout limits that.
    let value = longer_than(if case.kind == GroupKind::Consumer { 2 * busy } else { busy });
    let dialect = client.dialect();
    let (name, who) =
        (dialect.poll_interval, format!("{}{}", case.name_of(&gone.who), and_more(distinct(&removed) - 1)));
    let less = dialect.poll_records.map_or_else(|| "do less work per poll".to_owned(), |name| format!("lower {name}"));
    // Batches do not grow too large for all members at the same moment, unless a burst fills them all.
    let follows_input = case.more_input().is_some();
    let is_outage = !follows_input
        && distinct(&removed) > 1
        && removed.iter().all(|it| it.left.since(removed[0].left) <= SHORTEST_CALM)
        && case
            .rebalances
            .list
            .iter()
            .any(|it| it.emptied && removed.iter().any(|gone| gone.rebalance.began == it.began));
    let found = if is_outage {
        let why = format!("All members were blocked at once for up to {}, and were evicted", duration(busy));
        Found::because(why, "Check what they waited for: a database or an API").figure("longest_ms", busy)
    } else if let Some(limit) = limit {
        let (to, now, took) = (duration(value), duration(limit), duration(busy));
        let (evidence, why) = if gone.why.missed_rebalance() {
            let why = format!("The broker removed {who}, which took up to {took} to rejoin; limit {now}");
            (format!("the broker removed {who}, which took up to {took} to join a rebalance"), why)
        } else {
            let why = format!("{who} probably took up to {took} between polls; limit {now}");
            (format!("{who} probably took up to {took} between two polls"), why)
        };
        Found::new(format!("Raise {name} to {to} (now {now}), or {less}: {evidence}."))
            .brief(why, format!("Raise {name} to {to}, or {less}"))
            .figure("longest_ms", busy)
            .figure("limit_ms", limit)
            .setting(Setting::longer(name, value).now(Some(millis(limit))))
    } else {
        // Members that go together have left once.
        let times = times(removed.chunk_by(|a, b| a.left == b.left).count());
        Found::new(format!(
            "Check the log of {who} for a poll timeout, then raise {name} or {less}: members left and came back {times}. \
             Restarts can look the same."
        ))
        .brief(
            format!("{who} left and came back {times}: slow polls or restarts"),
            format!("If the log shows a poll timeout, raise {name} or {less}"),
        )
        .setting(Setting::named(name))
    };
    let mut found = found.naming(names(gone)).figure("removed", removed.len());
    found.settings.extend(dialect.poll_records.filter(|_| !is_outage).map(Setting::named));
    // One eviction may be an accident. But after a burst, the next owner gets the same full batch.
    let is_series = removed.len() > 1
        || (follows_input && matches!(case.judgement.verdict, Verdict::Stopped | Verdict::Rebalancing));
    let goes_on = is_series && calm <= SHORTEST_CALM.max(3 * busy);
    Some(Found { secondary: !goes_on, ..found }.explained_by(case.more_input()))
}

pub(crate) const LONG_BATCH: Remedy = Remedy {
    name: "long_batch",
    source: "KIP-62",
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::SILENT, &rules::STUCK, &rules::REPEATS, &rules::UNRESOLVED]),
    #[cfg(test)]
    docs: "Members were evicted for slow polls, their poll interval was raised, and the last commit or rebalance is more \
           recent than the new interval. Figures: `longest_ms`, \
           `limit_ms`.",
};

pub(in crate::cause) fn long_batch(case: &Case<'_>) -> Option<Found> {
    let limit = case.rebalance_timeout()?;
    let cured =
        case.absences.iter().filter(|it| it.slow_poll && was_raised(it.gone.why.rebalance_timeout, Some(limit)));
    let longest = cured.map(Absence::batch_time).max()?;
    // A member's batch began with its last commit in any partition, or when it got its partitions.
    let silence_of =
        |member: usize| case.partitions.iter().filter(|it| it.owner == Some(member)).map(|it| it.signs.silent).min();
    let silent = case.owners(PartitionView::has_backlog).into_iter().filter_map(silence_of).max()?;
    let batch = silent.min(case.now.since(case.rebalances.list.first()?.ended));
    if batch > limit || !matches!(case.judgement.verdict, Verdict::Stopped | Verdict::Stalled) {
        return None;
    }
    let why = format!("Its batches took up to {}, and the poll interval is now {}", duration(longest), duration(limit));
    let found = Found::because(why, "Wait for the next commit: a restart would begin the batch again");
    let found = found.figure("longest_ms", longest).figure("limit_ms", limit);
    Some(found)
}

/// How many different clients these absences are about.
fn distinct(absences: &[&Absence<'_>]) -> usize {
    absences.iter().map(|absence| names(absence.gone)).collect::<std::collections::BTreeSet<_>>().len()
}

/// The absences for this reason that a session timeout could bridge, each with how long the member was silent.
fn bridgeable<'a>(case: &'a Case<'_>, reason: DepartureCause) -> Vec<(&'a Absence<'a>, Duration)> {
    let explained = |absence: &Absence<'_>| {
        let was_done = absence.rebalance.ends_a_run(Some(absence.back_after));
        let is_due_to_broker = case.follows_outage(absence.gone.why.verdict, absence.left);
        let is_cure = case.may_be_cure(absence.left);
        absence.slow_poll
            || if reason == DepartureCause::Crashed { absence.suspect || is_due_to_broker } else { was_done || is_cure }
    };
    let absences = case.absences.iter().filter(|absence| absence.cause(case.client) == reason && !explained(absence));
    let silent = absences.map(|absence| {
        let unnoticed = absence.gone.why.session_timeout.filter(|_| reason == DepartureCause::Crashed);
        (absence, unnoticed.unwrap_or_default() + absence.back_after)
    });
    silent.filter(|(_, silent)| *silent <= BRIDGED).collect()
}

pub(crate) const SESSION_TIMEOUT: Remedy = Remedy {
    name: "session_timeout",
    source: "KIP-345",
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::STORM, &rules::REBALANCING]),
    #[cfg(test)]
    docs: "Members lost their session in at least two rebalances of the last hour, and were back within 5 min. Until a \
           session ends, its partitions are not read. Crashes look the same, so the advice names them as the alternative. \
           A session that was lost with a broker does not count. If three members in a row lost it as their \
           successors joined, the application does not close its consumer. \
           Figures: `expired`, `longest_ms`, `session_ms`. Settings: `session.timeout.ms` \
           and `group.instance.id`, and for librdkafka `max.poll.interval.ms`. Other protocols have \
           `consumer.session.timeout.ms`, `share.session.timeout.ms` or `streams.session.timeout.ms`, which need \
           more than 1 min in `group.consumer.max.session.timeout.ms`, `group.share.max.session.timeout.ms` or \
           `group.streams.max.session.timeout.ms`.",
};

pub(in crate::cause) fn session_timeout(case: &Case<'_>) -> Option<Found> {
    let mut expired = bridgeable(case, DepartureCause::Crashed);
    expired.retain(|(absence, _)| !was_raised(absence.gone.why.session_timeout, case.session_timeout()));
    // One loss is no reason to change a timeout. Its eviction may even have rescued the member's partitions.
    let losses = expired.chunk_by(|(a, _), (b, _)| a.left == b.left).count();
    if losses < 2 {
        return None;
    }
    let (&Absence { gone, .. }, absence) = expired.iter().copied().max_by_key(|(_, absence)| *absence)?;
    let (session, (name, _)) = (gone.why.session_timeout?, session_setting(case)?);
    let (value, client) = (longer_than(absence), case.client);
    // Share and streams groups have no static members.
    let dynamic = gone.who.instance_id.is_none() && case.kind.is_consumer();
    let instance_id = client.dialect().instance_id.filter(|_| dynamic && !case.framework.hides_failures);
    let caveat = match instance_id {
        Some(instance_id) => Some(format!("A restarted member also needs a {instance_id} of its own.")),
        None if client == Client::KafkaJs => Some("kafkajs sends no heartbeat while a handler runs.".to_owned()),
        None => dynamic.then(|| "This does not help a member that restarted.".to_owned()),
    };
    let lost: Vec<&Absence<'_>> = expired.iter().map(|(absence, _)| *absence).collect();
    let who = format!("{}{}", case.name_of(&gone.who), and_more(distinct(&lost) - 1));
    let (to, now, back) = (duration(value), duration(session), duration(absence));
    let why = format!("{who} lost the session {}, and came back within {back}", times(losses));
    let found = Found::new(format!("Raise {name} to {to} (now {now}): {why}."))
        .adding("If the logs show crashes or memory limits, mend those instead.")
        .brief(why, format!("Raise {name} to {to}, unless the logs show crashes"));
    let found = caveat.iter().fold(found, |found, caveat| found.adding(caveat));
    let found = found.naming(names(gone)).figure("expired", expired.len()).about(Subject::Rebalances);
    let mut found =
        longer_session(case, found.figure("longest_ms", absence).figure("session_ms", session), gone, value)?;
    found.settings.extend(instance_id.map(Setting::named));
    Some(found)
}

/// A member that is killed sends no leave request, so its successor waits until its session has ended. A longer session
/// would only make that worse.
pub(in crate::cause) fn killed_in_rollout(case: &Case<'_>) -> Option<Found> {
    let recent = case.rebalances.list.iter().take_while(|rebalance| case.now.since(rebalance.ended) < HOUR);
    let killed = recent.filter(|rebalance| rebalance.gone.count > 0).map_while(|rebalance| {
        let (gone, successor) = (rebalance.gone.list.first()?, rebalance.joined.list.first()?);
        let is_replaced = gone.who.instance_id.is_none() && names(gone) != [&successor.client_id, &successor.host];
        (gone.why.verdict == DepartureCause::Crashed && is_replaced).then_some(rebalance.gone.count)
    });
    let killed: Vec<usize> = killed.collect();
    let members: usize = killed.iter().sum();
    let why = format!(
        "{members} members vanished without leaving as they were replaced, so the group waited for their sessions"
    );
    let found = Found::because(why, "Close the consumer when its process gets SIGTERM");
    (killed.len() >= KILLED_IN_A_ROW).then(|| found.figure("expired", members).about(Subject::Rebalances))
}

/// The setting for the session timeout, and the broker's cap on it if that is low by default. Members of classic groups
/// choose their timeout, and the others get it from their group.
fn session_setting(case: &Case<'_>) -> Option<(&'static str, Option<&'static str>)> {
    match case.kind {
        GroupKind::Classic | GroupKind::Other(_) => Some((case.client.dialect().session_timeout, None)),
        GroupKind::Consumer => Some(("consumer.session.timeout.ms", Some("group.consumer.max.session.timeout.ms"))),
        GroupKind::Share => Some(("share.session.timeout.ms", Some("group.share.max.session.timeout.ms"))),
        GroupKind::Streams => Some(("streams.session.timeout.ms", Some("group.streams.max.session.timeout.ms"))),
        GroupKind::ShareOrStreams | GroupKind::Unknown => None,
    }
}

/// Adds a longer session timeout, and what else must change for the broker and the client to accept it.
fn longer_session(case: &Case<'_>, found: Found, gone: &DepartedMember, value: Duration) -> Option<Found> {
    let (name, cap) = session_setting(case)?;
    let found = found.setting(Setting::longer(name, value).now(gone.why.session_timeout.map(millis)));
    let client = case.client;
    let poll_interval = gone.why.rebalance_timeout.filter(|_| matches!(client, Client::Librdkafka | Client::Unknown));
    Some(match (cap, poll_interval) {
        (Some(cap), _) if value > LONGEST_SESSION => found
            .adding(&format!("First raise the brokers' {cap} ({} by default).", duration(LONGEST_SESSION)))
            .setting(Setting::longer(cap, value)),
        (None, Some(interval)) if value > interval => {
            let name = client.dialect().poll_interval;
            found
                .adding(&format!("librdkafka needs {name} to be at least as long."))
                .setting(Setting::longer(name, value).now(Some(millis(interval))))
        }
        _ => found,
    })
}

pub(crate) const RESTARTS: Remedy = Remedy {
    name: "restarts",
    source: "KIP-345",
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::STORM, &rules::REBALANCING]),
    #[cfg(test)]
    docs: "At least two members shut down in the last hour, and were back within 5 min. A static member would keep \
           its partitions until its session ends. Not for one stop of the whole group, a job that was done, a \
           crash loop, restarts during a backlog, a group that is scaled down in steps, or Kafka Connect. Figures: `restarts`, `longest_ms`. Settings: `group.instance.id`, \
           `session.timeout.ms`, `consumer.session.timeout.ms`.",
};

pub(in crate::cause) fn restarts(case: &Case<'_>) -> Option<Found> {
    let instance_id = case.client.dialect().instance_id.filter(|_| case.kind.is_consumer())?;
    let is_static = case.members.iter().any(|member| member.instance_id.is_some());
    // One stop of the whole group is no habit, and an instance id would only hide a crash loop.
    let (first, last) = case.absences.first().zip(case.absences.last())?;
    let emptied = case.rebalances.list.iter().any(|rebalance| rebalance.emptied && rebalance.ended >= first.left);
    let stopped_once = emptied && last.left <= first.left.plus(first.back_after);
    if is_static || case.framework.hides_failures || stopped_once || case.absences.iter().any(Absence::is_crash_loop) {
        return None;
    }
    // A static member that is scaled away keeps its partitions until its session ends, and nobody reads them.
    if case.absences.windows(2).any(|pair| pair[1].is_next_step_down(&pair[0])) {
        return None;
    }
    let mut restarted = bridgeable(case, DepartureCause::Left);
    restarted.retain(|(absence, _)| absence.gone.who.instance_id.is_none());
    let (&Absence { gone, .. }, absence) =
        restarted.iter().copied().max_by_key(|(_, absence)| *absence).filter(|_| restarted.len() > 1)?;
    let (value, (name, _)) = (longer_than(absence), session_setting(case)?);
    // The session timeout that they have may be long enough.
    let longer = gone.why.session_timeout.is_none_or(|session| session < value) && !value.is_zero();
    let and = if longer { format!(", and {name} of at least {}", duration(value)) } else { String::new() };
    let text = format!(
        "Give each member a {instance_id} of its own{and}: {} restarts would have caused no rebalance.",
        restarted.len()
    );
    let found = Found::new(text).figure("restarts", restarted.len()).figure("longest_ms", absence);
    let found = found.setting(Setting::named(instance_id)).about(Subject::Rebalances);
    if longer { longer_session(case, found, gone, value) } else { Some(found) }
}
