//! Remedies for members that left or were removed, and came back: slow polls, expired sessions, and restarts.

use std::time::Duration;

use crate::assign::Assignor;
use crate::assign::client::Client;
use crate::diagnosis::cause::attempts::{AttemptOutcome, Timeout};
use crate::diagnosis::cause::case::absences::{Absence, HOUR, MAX_TIME_AWAY_TO_COUNT_AS_REJOIN};
use crate::diagnosis::cause::figures::{Eviction, MembershipCause, Millis, WaitCause};
use crate::diagnosis::cause::setting::timeout_with_margin;
use crate::diagnosis::cause::{Case, Found, Setting, SupportingFactKind};
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{DepartedMember, DepartureCause};
use crate::model::figures::{capital, duration};
use crate::model::{GroupKind, Name, millis};

/// The longest time that a member may be away for lagtop to advise a session timeout that outlasts it. A longer timeout
/// is harmful, because a dead member's partitions stay unread until its session ends.
const MAX_ABSENCE_FOR_SESSION_ADVICE: Duration = MAX_TIME_AWAY_TO_COUNT_AS_REJOIN;
/// The default of the broker's `group.consumer.max.session.timeout.ms`, and of its equivalents for share and streams
/// groups.
const DEFAULT_MAX_SESSION_TIMEOUT: Duration = Duration::from_secs(60);
/// The shortest time without an eviction after which a series of evictions counts as over.
const QUIET_TIME_TO_END_EVICTION_SERIES: Duration = Duration::from_secs(90);
/// How many consecutive rebalances must replace a killed member before lagtop blames the rollout. One kill may be an
/// accident.
const MIN_KILLS_TO_BLAME_ROLLOUT: usize = 3;
/// The default of sarama's `Net.ReadTimeout`.
const DEFAULT_READ_TIMEOUT: Duration = Duration::from_secs(30);
/// How much longer than a rebalance a member must wait for the response to its join. Java's client adds as much.
const JOIN_RESPONSE_MARGIN: Duration = Duration::from_secs(5);

/// Adds the read timeout that a program needs for a longer poll interval or session. The coordinator answers a join only
/// when the slowest member has joined too, or its `timeout` has passed.
fn with_time_to_join(case: &Case<'_>, found: Found, timeout: Duration) -> Found {
    let needed = timeout + JOIN_RESPONSE_MARGIN;
    match case.program.settings.read_timeout {
        Some(name) if needed > DEFAULT_READ_TIMEOUT => found
            .with_appended_sentence(&format!("{name} limits a join too, so it must be at least {}.", duration(needed)))
            .with_setting(Setting::with_minimum_duration(name, needed)),
        _ => found,
    }
}

fn client_id_and_host(gone: &DepartedMember) -> [&Name; 2] {
    [&gone.who.client_id, &gone.who.host]
}

/// Whether a timeout is longer now than it was when a member left, which means that the user has followed the advice.
fn was_timeout_raised(case: &Case<'_>, kind: Timeout, absence: &Absence<'_>) -> bool {
    kind.of_departure(&absence.departed_member.why).zip(case.timeout(kind)).is_some_and(|(then, now)| now > then)
}

/// lagtop names this cause until no member has been evicted for three times the longest batch, and for at least 90 s.
/// After three or more evictions, the advice disappears once that calm also exceeds three times the longest gap between
/// them. It also disappears while the group recovers, 90 s after the last eviction. A single departure does not count
/// if it could be a crash, or if the group has recovered. For a KIP-848 group, the advised interval allows for two
/// batches. If all members left at once and the input did not rise, something blocked them, so lagtop advises no
/// setting.
pub(in crate::diagnosis::cause) fn slow_poll(case: &Case<'_>) -> Option<Found> {
    let client = case.program.library;
    // aiokafka's rebalance timeout is not its poll interval.
    let limit_of = |absence: &Absence<'_>| {
        if client == Client::Aiokafka { None } else { absence.departed_member.why.rebalance_timeout }
    };
    let unfixed = |absence: &&Absence<'_>| {
        absence.is_slow_poll_eviction
            && !case.may_broker_fault_explain_departure(absence.departed_member.why.verdict, absence.left_at)
            && !(limit_of(absence).is_some() && was_timeout_raised(case, Timeout::PollInterval, absence))
    };
    let removed: Vec<&Absence<'_>> = case.member_absences.iter().filter(unfixed).collect();
    let worst = removed.iter().max_by_key(|absence| absence.batch_duration_upper_bound())?;
    let (gone, busy, limit) = (worst.departed_member, worst.batch_duration_upper_bound(), limit_of(worst));
    let pause = removed.windows(2).map(|pair| pair[1].left_at.since(pair[0].left_at)).max().unwrap_or_default();
    let calm = case.now.since(removed.last()?.left_at);
    // Smaller batches show in no setting, only in a series that ends.
    if removed.len() > 2 && !pause.is_zero() && calm > QUIET_TIME_TO_END_EVICTION_SERIES.max(3 * pause.max(busy)) {
        return None;
    }
    // Under a backlog every batch is full. Members that drain it without an eviction have had their step. That
    // says nothing about a limit that only applies during a rebalance.
    let applies_to_each_batch = client != Client::Sarama && case.rebalances.ongoing.is_none();
    if applies_to_each_batch && calm > QUIET_TIME_TO_END_EVICTION_SERIES && case.is_recovery_confirmed() {
        return None;
    }
    // One eviction that the group has got over is no reason to change a timeout.
    if removed.len() == 1 && case.judgement.severity > Severity::Warn {
        return None;
    }
    // A KIP-848 member may need two polls to give up a partition, and the same timeout limits that.
    let value = timeout_with_margin(if case.kind == GroupKind::Consumer { 2 * busy } else { busy });
    let (name, batch_size) = (case.program.settings.poll_interval, case.program.settings.batch_size);
    let (worst_name, others) = (case.short_member_name(&gone.who), count_distinct_clients(&removed) - 1);
    let less = batch_size.map_or_else(|| "do less work per poll".to_owned(), |name| format!("lower {name}"));
    // Batches do not grow too large for all members at the same moment, unless a burst fills them all.
    let has_input_risen = case.produce_rate_rise_event().is_some();
    let is_outage = !has_input_risen
        && others > 0
        && removed.iter().all(|absence| absence.left_at.since(removed[0].left_at) <= QUIET_TIME_TO_END_EVICTION_SERIES)
        && case.rebalances.list.iter().any(|rebalance| {
            rebalance.emptied && removed.iter().any(|absence| absence.rebalance.began == rebalance.began)
        });
    let evictions = |eviction, longest: Option<Duration>, limit: Option<Duration>| MembershipCause::SlowPoll {
        removed: removed.len(),
        longest_ms: longest.map(Millis),
        limit_ms: limit.map(Millis),
        who: worst_name.clone(),
        others,
        eviction,
    };
    let found = if is_outage {
        let why = evictions(Eviction::AllAtOnce, Some(busy), None);
        Found::from_cause_and_action(why, "Check what they waited for: a database or an API")
    } else if let Some((raised_to, AttemptOutcome::DidNotHelp(_))) = case.last_raise_of(Timeout::PollInterval) {
        let why = evictions(Eviction::DespiteRaisedLimit, Some(busy), Some(raised_to));
        Found::from_cause_and_action(why, format!("Take a thread dump, to see whether it hangs; if not, {less}"))
    } else if let Some(limit) = limit {
        let has_missed_rebalance = gone.why.verdict == DepartureCause::MissedRebalance;
        let eviction = if has_missed_rebalance { Eviction::MissedRebalance } else { Eviction::LatePoll };
        let why = evictions(eviction, Some(busy), Some(limit));
        let found = match name {
            Some(name) => Found::from_cause_and_action(why, format!("Raise {name} to {}, or {less}", duration(value)))
                .with_setting(Setting::with_minimum_duration(name, value).with_current_value(Some(millis(limit)))),
            None => Found::from_cause_and_action(why, capital(&less)),
        };
        with_time_to_join(case, found, value)
    } else {
        // Members that go together have left once.
        let rounds = removed.chunk_by(|a, b| a.left_at == b.left_at).count();
        // This is a guess, so it must not hide a rhythm that it leaves unexplained, or that looks like crashes.
        let look_dead = 2 * removed.iter().filter(|absence| absence.kept_successor_waiting()).count() > removed.len();
        if case.rebalances.rhythm().is_some_and(|rhythm| 2 * rounds <= rhythm.rounds)
            || (look_dead && case.does_one_client_keep_failing())
        {
            return None;
        }
        let step = name.map_or_else(|| less.clone(), |name| format!("raise {name} or {less}"));
        let why = evictions(Eviction::Suspected { rounds }, None, None);
        let mut found = Found::from_cause_and_action(why, format!("If the log shows a poll timeout, {step}"));
        found.settings.extend(name.map(Setting::without_value));
        if let Some(read_timeout) = case.program.settings.read_timeout {
            found = found
                .with_appended_sentence(&format!("{read_timeout} limits a join too, so it must be longer still."))
                .with_setting(Setting::without_value(read_timeout));
        }
        found
    };
    let mut found = found.with_names_to_shorten(client_id_and_host(gone));
    if !is_outage {
        found = found.with_named_member((*gone.who).clone());
        found.settings.extend(batch_size.map(Setting::without_value));
    }
    // One eviction may be an accident. But after a burst, the next owner gets the same full batch.
    let is_series = removed.len() > 1
        || (has_input_risen && matches!(case.judgement.verdict, Verdict::Stopped | Verdict::Rebalancing));
    let goes_on = is_series && calm <= QUIET_TIME_TO_END_EVICTION_SERIES.max(3 * busy);
    Some(Found { is_secondary: !goes_on, ..found }.with_triggering_event(case.produce_rate_rise_event()))
}

/// Members were evicted for slow polls, their poll interval was raised, and the new interval has not yet passed since
/// the last commit or rebalance. Or the client commits only after a whole fetch, as franz-go and KafkaJS do, and a
/// burst explains why it has not committed for over a minute.
pub(in crate::diagnosis::cause) fn wait_for_long_batch(case: &Case<'_>) -> Option<Found> {
    let limit = case.rebalance_timeout()?;
    let cured = case
        .member_absences
        .iter()
        .filter(|absence| absence.is_slow_poll_eviction && was_timeout_raised(case, Timeout::PollInterval, absence));
    let longest = cured.map(Absence::batch_duration_upper_bound).max()?;
    // A member's batch began with its last commit in any partition, or when it got its partitions.
    let silence_of = |member: usize| {
        case.partitions
            .iter()
            .filter(|partition| partition.owner == Some(member))
            .map(|partition| partition.signs.silent)
            .min()
    };
    let silent =
        case.owners_of_matching_partitions(PartitionView::has_backlog).into_iter().filter_map(silence_of).max()?;
    let batch = silent.min(case.now.since(case.rebalances.list.first()?.ended));
    if batch > limit || !matches!(case.judgement.verdict, Verdict::Stopped | Verdict::Stalled) {
        return None;
    }
    let why = WaitCause::LongBatch { longest_ms: Millis(longest), limit_ms: Millis(limit) };
    Some(Found::from_cause_and_action(why, "Wait for the next commit: a restart would begin the batch again"))
}

/// Counts the different clients, by client id and host, among these absences.
fn count_distinct_clients(absences: &[&Absence<'_>]) -> usize {
    absences
        .iter()
        .map(|absence| client_id_and_host(absence.departed_member))
        .collect::<std::collections::BTreeSet<_>>()
        .len()
}

/// Returns the absences of members that left for the given reason, and that a longer session timeout could have
/// bridged. Each comes with how long the member sent no heartbeat.
fn absences_fixable_by_longer_session<'a>(
    case: &'a Case<'_>,
    reason: DepartureCause,
) -> Vec<(&'a Absence<'a>, Duration)> {
    let explained = |absence: &Absence<'_>| {
        let was_done = absence.rebalance.ends_scheduled_job_run(Some(absence.time_until_rejoin));
        let is_due_to_broker =
            case.may_broker_fault_explain_departure(absence.departed_member.why.verdict, absence.left_at);
        let is_cure = case.may_be_fix_attempt_at(absence.left_at);
        absence.is_slow_poll_eviction
            || if reason == DepartureCause::Crashed {
                absence.may_be_slow_poll_eviction || is_due_to_broker
            } else {
                was_done || is_cure
            }
    };
    let absences = case
        .member_absences
        .iter()
        .filter(|absence| absence.departure_cause(case.program.library) == reason && !explained(absence));
    let silent = absences.map(|absence| {
        let unnoticed =
            if reason == DepartureCause::Crashed { absence.departed_member.why.session_timeout } else { None };
        (absence, unnoticed.unwrap_or_default() + absence.time_until_rejoin)
    });
    silent.filter(|(_, silent)| *silent <= MAX_ABSENCE_FOR_SESSION_ADVICE).collect()
}

/// Members lost their session in at least two rebalances of the last hour, and were back within 5 min. It is given only
/// until the timeout has been raised once. Until a silent member's session ends, nobody reads its partitions. A session
/// that was lost with a broker does not count. If three members in a row lost their session while their successors
/// joined, the application does not close its consumer.
pub(in crate::diagnosis::cause) fn session_timeout(case: &Case<'_>) -> Option<Found> {
    let mut expired = absences_fixable_by_longer_session(case, DepartureCause::Crashed);
    // A longer session also lengthens each stop after a real crash, so one try is enough.
    if case.last_raise_of(Timeout::Session).is_some() {
        return None;
    }
    expired.retain(|(absence, _)| {
        absence.could_outlast_longer_session() && !was_timeout_raised(case, Timeout::Session, absence)
    });
    // One loss is no reason to change a timeout. Its eviction may even have rescued the member's partitions.
    let losses = expired.chunk_by(|(a, _), (b, _)| a.left_at == b.left_at).count();
    if losses < 2 {
        return None;
    }
    let (&Absence { departed_member: gone, .. }, absence) =
        expired.iter().copied().max_by_key(|(_, absence)| *absence)?;
    let (session, (name, _)) = (gone.why.session_timeout?, session_timeout_and_cap_names(case)?);
    let (value, client) = (timeout_with_margin(absence), case.program.library);
    // Share and streams groups have no static members.
    let dynamic = gone.who.instance_id.is_none() && case.kind.is_consumer();
    let instance_id = if dynamic { case.program.settings.instance_id } else { None };
    let caveat = match instance_id {
        Some(instance_id) => Some(format!("A restarted member also needs a {instance_id} of its own.")),
        None if client == Client::KafkaJs => Some("kafkajs sends no heartbeat while a handler runs.".to_owned()),
        None => dynamic.then(|| "This does not help a member that restarted.".to_owned()),
    };
    let lost: Vec<&Absence<'_>> = expired.iter().map(|(absence, _)| *absence).collect();
    let why = MembershipCause::ExpiredSessions {
        expired: expired.len(),
        longest_ms: Millis(absence),
        session_ms: Millis(session),
        who: case.short_member_name(&gone.who),
        others: count_distinct_clients(&lost) - 1,
        rounds: losses,
    };
    let (to, now) = (duration(value), duration(session));
    let found = Found::default()
        .with_cause_in_text(&format!("Raise {name} to {to} (now {now}): "), why.clone(), ".")
        .with_appended_sentence("If the logs show crashes or memory limits, mend those instead.")
        .with_cause_and_action_summary(why, format!("Raise {name} to {to}, unless the logs show crashes"));
    let found = caveat.iter().fold(found, |found, caveat| found.with_appended_sentence(caveat));
    let found = found
        .with_names_to_shorten(client_id_and_host(gone))
        .with_named_member((*gone.who).clone())
        .with_supporting_fact_kind(SupportingFactKind::Rebalances);
    let mut found = with_longer_session_timeout(case, found, gone, value)?;
    found.settings.extend(instance_id.map(Setting::without_value));
    Some(found)
}

/// Advises closing the consumer on SIGTERM if a rollout kills its members. A killed member sends no leave request, so
/// its successor waits for the session to end, and a longer session timeout would make that worse.
pub(in crate::diagnosis::cause) fn advise_graceful_shutdown(case: &Case<'_>) -> Option<Found> {
    let recent = case.rebalances.list.iter().take_while(|rebalance| case.now.since(rebalance.ended) < HOUR);
    let killed = recent.filter(|rebalance| rebalance.gone.count > 0).map_while(|rebalance| {
        let (gone, successor) = (rebalance.gone.list.first()?, rebalance.joined.list.first()?);
        let is_replaced =
            gone.who.instance_id.is_none() && client_id_and_host(gone) != [&successor.client_id, &successor.host];
        (gone.why.verdict == DepartureCause::Crashed && is_replaced).then_some(rebalance.gone.count)
    });
    let killed: Vec<usize> = killed.collect();
    let why = MembershipCause::KilledInRollout { expired: killed.iter().sum() };
    let close = "Close the consumer when its process gets SIGTERM";
    // Before librdkafka 2.17, a cooperative member sends no LeaveGroup if it closes without partitions, or without a
    // rebalance callback (confluentinc/librdkafka#5613). No request shows a client's version.
    let is_cooperative = case.assignor() == Some(Assignor::CooperativeSticky);
    let old_versions = "With cooperative-sticky, older versions may not leave when they close.";
    let found = match case.program.library {
        Client::Librdkafka if is_cooperative => {
            Found::from_cause_and_action(why, format!("{close}, and use librdkafka 2.17 or later"))
                .with_appended_sentence(old_versions)
        }
        Client::Unknown if is_cooperative => Found::from_cause_and_action(why, close)
            .with_appended_sentence(&format!("If it uses librdkafka, use 2.17 or later. {old_versions}")),
        _ => Found::from_cause_and_action(why, close),
    };
    (killed.len() >= MIN_KILLS_TO_BLAME_ROLLOUT)
        .then(|| found.with_supporting_fact_kind(SupportingFactKind::Rebalances))
}

/// The name of the group's session timeout setting, and of the broker setting that caps it if that cap is low by
/// default. Members of classic groups choose their own timeout; other members get it from the group's configuration.
fn session_timeout_and_cap_names(case: &Case<'_>) -> Option<(&'static str, Option<&'static str>)> {
    match case.kind {
        GroupKind::Classic | GroupKind::Other(_) => Some((case.program.settings.session_timeout?, None)),
        GroupKind::Consumer => Some(("consumer.session.timeout.ms", Some("group.consumer.max.session.timeout.ms"))),
        GroupKind::Share => Some(("share.session.timeout.ms", Some("group.share.max.session.timeout.ms"))),
        GroupKind::Streams => Some(("streams.session.timeout.ms", Some("group.streams.max.session.timeout.ms"))),
        GroupKind::ShareOrStreams | GroupKind::Unknown => None,
    }
}

/// Adds the advice to raise the session timeout to `value`, and any other setting that must rise for the broker and the
/// client to accept it.
fn with_longer_session_timeout(case: &Case<'_>, found: Found, gone: &DepartedMember, value: Duration) -> Option<Found> {
    let (name, cap) = session_timeout_and_cap_names(case)?;
    let found = found.with_setting(
        Setting::with_minimum_duration(name, value).with_current_value(gone.why.session_timeout.map(millis)),
    );
    let client = case.program.library;
    let may_be_librdkafka = matches!(client, Client::Librdkafka | Client::Unknown);
    Some(match (cap, gone.why.rebalance_timeout) {
        (Some(cap), _) if value > DEFAULT_MAX_SESSION_TIMEOUT => found
            .with_appended_sentence(&format!(
                "First raise the brokers' {cap} ({} by default).",
                duration(DEFAULT_MAX_SESSION_TIMEOUT)
            ))
            .with_setting(Setting::with_minimum_duration(cap, value)),
        (None, Some(interval)) if may_be_librdkafka && value > interval => {
            let name = case.program.settings.poll_interval?;
            found
                .with_appended_sentence(&format!("librdkafka needs {name} to be at least as long."))
                .with_setting(Setting::with_minimum_duration(name, value).with_current_value(Some(millis(interval))))
        }
        _ => with_time_to_join(case, found, value),
    })
}

/// At least two members shut down in the last hour, and were back within 5 min. The remedy does not apply to a single
/// stop of the whole group, a job that had finished, a crash loop, restarts during a backlog, a group that is scaled
/// down in steps, or Kafka Connect.
pub(in crate::diagnosis::cause) fn advise_static_membership(case: &Case<'_>) -> Option<Found> {
    if !case.kind.is_consumer() {
        return None;
    }
    let instance_id = case.program.settings.instance_id?;
    let is_static = case.members.iter().any(|member| member.instance_id.is_some());
    // One stop of the whole group is no habit, and an instance id would only hide a crash loop.
    let (first, last) = case.member_absences.first().zip(case.member_absences.last())?;
    let emptied = case.rebalances.list.iter().any(|rebalance| rebalance.emptied && rebalance.ended >= first.left_at);
    let stopped_once = emptied && last.left_at <= first.left_at.plus(first.time_until_rejoin);
    if is_static || stopped_once || case.member_absences.iter().any(Absence::is_crash_loop) {
        return None;
    }
    // A static member that is scaled away keeps its partitions until its session ends, and nobody reads them.
    if case.member_absences.windows(2).any(|pair| pair[1].is_next_scale_in_step(&pair[0])) {
        return None;
    }
    let mut restarted = absences_fixable_by_longer_session(case, DepartureCause::Left);
    restarted.retain(|(absence, _)| absence.departed_member.who.instance_id.is_none());
    if restarted.len() < 2 {
        return None;
    }
    let (&Absence { departed_member: gone, .. }, absence) =
        restarted.iter().copied().max_by_key(|(_, absence)| *absence)?;
    let (value, (name, _)) = (timeout_with_margin(absence), session_timeout_and_cap_names(case)?);
    // The session timeout that they have may be long enough.
    let longer = gone.why.session_timeout.is_none_or(|session| session < value) && !value.is_zero();
    let and = if longer { format!(", and {name} of at least {}", duration(value)) } else { String::new() };
    let text = format!(
        "Give each member a {instance_id} of its own{and}: {} restarts would have caused no rebalance.",
        restarted.len()
    );
    let found =
        Found::new(text).about(MembershipCause::Restarts { restarts: restarted.len(), longest_ms: Millis(absence) });
    let found = found
        .with_setting(Setting::without_value(instance_id))
        .with_supporting_fact_kind(SupportingFactKind::Rebalances);
    if longer { with_longer_session_timeout(case, found, gone, value) } else { Some(found) }
}
