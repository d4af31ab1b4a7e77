use super::*;

fn slow() -> DepartureEvidence {
    DepartureEvidence {
        quiet: Some(seconds(300)),
        rebalance_timeout: Some(seconds(300)),
        back_after: Some(seconds(72)),
        ..DepartureEvidence::default()
    }
}

impl Scene {
    /// A departure a minute after the others.
    fn went_later(&mut self, client: &str, cause: DepartureCause, why: &DepartureEvidence) {
        self.went(client, cause, why);
        let left = Arc::make_mut(Arc::make_mut(&mut self.rebalances.list).last_mut().unwrap());
        left.began = left.began.plus(seconds(60));
    }
}

#[test]
fn who_polls_too_late_needs_a_longer_interval_or_fewer_records() {
    let mut scene = Scene::new();
    scene.went("pay-1", DepartureCause::SlowPoll, &slow());
    assert_eq!(scene.says("slow_poll"), None, "once, and the group is fine");
    let shorter = DepartureEvidence { back_after: Some(seconds(5)), ..slow() };
    scene.went("pay-2", DepartureCause::SlowPoll, &shorter);
    let said = scene.says("slow_poll").unwrap();
    let expected = "pay-1 and 1 more probably took up to 6m12s between polls; limit 5m. Raise max.poll.interval.ms to \
                    7m30s, or lower max.poll.records.";
    assert_eq!(said, expected);
    assert_eq!(scene.value("max.poll.interval.ms").as_deref(), Some("450000"));
    let hidden =
        |advice: &Advice| advice.found.settings.iter().any(|setting| !setting.is_seen() && setting.now.is_none());
    assert!(scene.advice().iter().any(hidden), "max.poll.records is named, and its value is not known");
    scene.kind = GroupKind::Consumer;
    assert_eq!(scene.value("max.poll.interval.ms").as_deref(), Some("900000"), "two batches");
    scene.extras.rebalance_timeout = Some(seconds(900));
    assert_eq!(scene.advice(), [], "the advice was followed");
    // A crash fits the times as well.
    let mut scene = Scene::new();
    scene.went("pay-1", DepartureCause::CrashedOrSlowPoll, &slow());
    assert_eq!(scene.says("slow_poll"), None);
    scene.went("pay-1", DepartureCause::CrashedOrSlowPoll, &slow());
    scene.extras.program = Program::of_library(Client::Librdkafka);
    assert!(!scene.says("slow_poll").unwrap().contains("max.poll.records"), "librdkafka has none");
}

#[test]
fn a_short_absence_needs_a_longer_session() {
    let crashed = |back| DepartureEvidence {
        quiet: Some(seconds(46)),
        session_timeout: Some(seconds(45)),
        back_after: Some(seconds(back)),
        ..DepartureEvidence::default()
    };
    let mut scene = Scene::new();
    scene.went("pay-1", DepartureCause::Crashed, &crashed(7));
    assert_eq!(scene.says("session_timeout"), None, "once");
    scene.went_later("pay-1", DepartureCause::Crashed, &crashed(5));
    let said = scene.says("session_timeout").unwrap();
    assert!(said.starts_with("Raise session.timeout.ms to 1m30s (now 45s): pay-1 lost the session 2 times"), "{said}");
    assert!(said.ends_with("instead. A restarted member also needs a group.instance.id of its own."), "{said}");
    scene.extras.program = "connect".parse().unwrap();
    assert!(!advice_text(&scene.advice()[0]).contains("instance"), "all tasks would get the same id");
    (scene.extras.program, scene.kind) = (Program::JAVA, GroupKind::Consumer);
    assert!(scene.says("session_timeout").unwrap().contains("First raise the brokers'"));
    assert_eq!(scene.value("consumer.session.timeout.ms").as_deref(), Some("90000"));
    assert_eq!(scene.value("group.consumer.max.session.timeout.ms").as_deref(), Some("90000"), "the default is 1m");
    scene.kind = GroupKind::Streams;
    let said = scene.says("session_timeout").unwrap();
    assert!(said.contains("streams.session.timeout.ms") && !said.contains("group.instance.id"), "{said}");
    let mut scene = Scene::new();
    scene.went("pay-1", DepartureCause::Crashed, &crashed(600));
    scene.went_later("pay-1", DepartureCause::Crashed, &crashed(600));
    assert_eq!(scene.says("session_timeout"), None, "nobody would read its partitions for 10m");
}

#[test]
fn cooperative_members_that_never_leave_may_need_a_newer_librdkafka() {
    let mut scene = Scene::new();
    for (old, new) in [("pay-1", "pay-4"), ("pay-2", "pay-5"), ("pay-3", "pay-6")] {
        scene.went(old, DepartureCause::Crashed, &DepartureEvidence::default());
        let rebalance = Arc::make_mut(Arc::make_mut(&mut scene.rebalances.list).last_mut().unwrap());
        let successor = Arc::new(MemberIdentity { client_id: new.into(), ..MemberIdentity::default() });
        (rebalance.joined, rebalance.ended) = (Members { count: 1, list: vec![successor] }, rebalance.began);
    }
    for (library, assignor, names_upgrade) in [
        (Client::Librdkafka, "cooperative-sticky", true),
        (Client::Unknown, "cooperative-sticky", true),
        (Client::Librdkafka, "range", false),
        (Client::Java, "cooperative-sticky", false),
    ] {
        (scene.extras.program, scene.assignor) = (Program::of_library(library), Some(assignor.into()));
        let said = scene.says("session_timeout").unwrap();
        assert!(said.contains("SIGTERM") && said.contains("2.17 or later") == names_upgrade, "{library:?}: {said}");
    }
}

#[test]
fn restarts_need_static_members() {
    let left = |session| DepartureEvidence {
        back_after: Some(seconds(41)),
        session_timeout: Some(seconds(session)),
        ..DepartureEvidence::default()
    };
    let mut scene = Scene::new();
    scene.went("pay-1", DepartureCause::Left, &left(45));
    assert_eq!(scene.says("restarts"), None, "once");
    scene.went("pay-2", DepartureCause::Left, &left(45));
    let said = scene.says("restarts").unwrap();
    assert!(
        said.contains("group.instance.id of its own, and session.timeout.ms of at least 50s: 2 restarts"),
        "{said}"
    );
    let mut scene = Scene::new();
    scene.went("pay-1", DepartureCause::Left, &left(60));
    scene.went("pay-2", DepartureCause::Left, &left(60));
    assert!(!scene.says("restarts").unwrap().contains("session.timeout.ms"), "it is long enough");
}

#[test]
fn a_sole_member_that_is_back_at_once_has_restarted_even_if_nothing_waited() {
    let is_advised = [3, 120].map(|away| {
        let mut scene = Scene::new();
        let why = DepartureEvidence { back_after: Some(seconds(away)), lag_waiting: Some(false), ..Default::default() };
        for minutes_later in [0, 5] {
            scene.went("pay-1", DepartureCause::Left, &why);
            let left = Arc::make_mut(Arc::make_mut(&mut scene.rebalances.list).last_mut().unwrap());
            (left.emptied, left.began) = (true, left.began.plus(seconds(60 * minutes_later)));
        }
        scene.says("restarts").is_some()
    });
    assert_eq!(is_advised, [true, false]);
}

#[test]
fn a_longer_session_is_one_that_the_client_accepts() {
    let mut scene = Scene::new();
    let (session_timeout, rebalance_timeout) = (Some(seconds(10)), Some(seconds(60)));
    let why = DepartureEvidence { rebalance_timeout, session_timeout, ..slow() };
    scene.went("a", DepartureCause::Crashed, &why);
    scene.went_later("a", DepartureCause::Crashed, &why);
    scene.extras.program = Program::of_library(Client::Librdkafka);
    assert_eq!(scene.value("session.timeout.ms").as_deref(), Some("120000"));
    assert_eq!(scene.value("max.poll.interval.ms").as_deref(), Some("120000"));
    scene.extras.program = Program::of_library(Client::KafkaJs);
    let said = scene.says("session_timeout").unwrap();
    assert!(said.contains("sessionTimeout") && !said.contains("instance"), "{said}");
    scene.extras.session_timeout = Some(seconds(120));
    assert_eq!(scene.advice(), [], "the advice was followed");
}

#[test]
fn evictions_stay_the_cause_when_retention_comes_near() {
    let mut scene = Scene::new();
    for client in ["pay-1", "pay-2"] {
        scene.went(client, DepartureCause::SlowPoll, &DepartureEvidence { back_after: Some(seconds(400)), ..slow() });
    }
    let near_loss = crate::diagnosis::verdict::Position::NearLoss { time: seconds(600) };
    scene.finds(Verdict::Lagging, Severity::Critical, near_loss, 0);
    assert_eq!(scene.remedies(), ["retention", "slow_poll"]);
    assert_eq!(scene.advice()[1].cause_provenance(), Some(CauseProvenance::Observed));
}

#[test]
fn only_a_batch_size_that_exists_and_is_safe_to_lower_is_advised() {
    let mut scene = Scene::new();
    scene.went("pay-1", DepartureCause::SlowPoll, &slow());
    scene.went("pay-2", DepartureCause::SlowPoll, &slow());
    for (program, step) in [
        ("aiokafka", "lower max_poll_records"),
        ("faststream", "do less work per poll"),
        ("telegraf", "do less work per poll"),
    ] {
        scene.extras.program = program.parse().unwrap();
        let said = scene.says("slow_poll").unwrap().to_lowercase();
        assert!(said.contains(step), "{program}: {said}");
    }
}

#[test]
fn sarama_needs_a_read_timeout_that_outlasts_a_join() {
    let mut scene = Scene::new();
    scene.extras.program = "sarama".parse().unwrap();
    scene.went("pay-1", DepartureCause::MissedRebalance, &slow());
    scene.went("pay-2", DepartureCause::MissedRebalance, &slow());
    assert_eq!(scene.value("Consumer.Group.Rebalance.Timeout").as_deref(), Some("450000"));
    assert_eq!(scene.value("Net.ReadTimeout").as_deref(), Some("455000"));
    let statement = scene.extras.program.statement("Net.ReadTimeout", "455000");
    assert_eq!(statement, "config.Net.ReadTimeout = 455000 * time.Millisecond");
    scene.extras.program = "bento".parse().unwrap();
    assert!(!scene.says("slow_poll").unwrap().contains("ReadTimeout"), "Bento raises it by itself");

    for (back_after, read_timeout) in [(2, None), (30, Some("55000"))] {
        let mut scene = Scene::new();
        scene.extras.program = "sarama".parse().unwrap();
        let crashed = DepartureEvidence {
            quiet: Some(seconds(11)),
            session_timeout: Some(seconds(10)),
            back_after: Some(seconds(back_after)),
            ..DepartureEvidence::default()
        };
        scene.went("pay-1", DepartureCause::Crashed, &crashed);
        scene.went_later("pay-1", DepartureCause::Crashed, &crashed);
        assert!(scene.says("session_timeout").unwrap().contains("needs a config.Version of 2.3"));
        assert_eq!(scene.value("Net.ReadTimeout").as_deref(), read_timeout);
    }
}
