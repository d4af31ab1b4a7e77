use super::*;
use crate::model::frame::Stamped;
use crate::model::{At, Description, Group, Member, Name, Progress, Snapshot};
use crate::model::{Departure, Event, EventMember, FoundBy, GroupKind, GroupState, What};

/// A poll of the group `g`, whose members are given by id and host.
fn poll(members: &[(&str, &str)]) -> Snapshot {
    let member = |(id, host): &(&str, &str)| Member { id: (*id).into(), host: (*host).into(), ..Member::default() };
    let description = Description { members: members.iter().map(member).collect(), ..Description::default() };
    let group = Group { description: Some(description), ..Group::default() };
    let progress = Some(Progress { interval_ms: 2000, all_seen: true, ..Progress::default() });
    Snapshot { groups: [("g".into(), group)].into(), progress, ..Snapshot::default() }
}

fn sent(roster: &mut Roster, extent: Extent) -> Vec<String> {
    let names = roster.names_to_send(extent, Instant::now());
    names.values().flatten().map(|(id, name)| format!("{id}={}", name.label())).collect()
}

fn list(text: &str) -> Arc<Names> {
    Arc::new(Names::parse(text, Duration::ZERO).unwrap())
}

#[test]
fn a_member_keeps_its_name_and_its_successor_at_that_address_gets_its_own() {
    let (mut roster, began) = (Roster::default(), Instant::now());
    let later = began + Duration::from_secs(30);
    roster.take(list("10.0.0.1 old-pod"), began);
    roster.observe(&poll(&[("a", "/10.0.0.1")]), Extent::Full, began);
    assert_eq!(sent(&mut roster, Extent::Partial), ["a=old-pod"]);

    // The session of the first has not ended yet.
    roster.observe(&poll(&[("a", "/10.0.0.1"), ("b", "/10.0.0.1")]), Extent::Partial, later);
    roster.take(list("10.0.0.1 old-pod"), began);
    assert!(sent(&mut roster, Extent::Partial).is_empty(), "that lookup began too early");
    roster.take(list("10.0.0.1 new-pod"), later);
    assert_eq!(sent(&mut roster, Extent::Partial), ["b=new-pod"]);
    assert_eq!(sent(&mut roster, Extent::Full), ["a=old-pod", "b=new-pod"]);
}

#[test]
fn an_unknown_address_is_looked_up_three_times() {
    let (mut roster, now) = (Roster::default(), Instant::now());
    roster.observe(&poll(&[("a", "/10.0.0.9")]), Extent::Full, now);
    let is_wanted_after_lookup = [(); 3].map(|()| {
        roster.take(list("10.0.0.1 other"), now);
        roster.wanted().next().is_some()
    });
    assert_eq!(is_wanted_after_lookup, [true, true, false]);
}

const PODS: &str = "\
    edge gateway-0 1/1 Running 0 9d 10.0.0.9 node
    shop pay-0     1/1 Running 0 9d 10.0.0.1 node
    shop pay-1     1/1 Running 0 9d 10.0.0.2 node
    test pay-1     1/1 Running 0 9d 10.0.0.3 node
    shop cart-x7k2 1/1 Running 0 9d 10.0.0.4 node
    shop kafka     1/1 Running 0 9d 10.0.0.5 node
    shop newcomer  1/1 Running 0 1m 10.0.0.6 node";

/// The names for stable classic groups. Each member is `GROUP,ADDRESS,CLIENT-ID`, and may add `,INSTANCE-ID@RACK`.
fn names_of(members: &[impl AsRef<str>]) -> Vec<String> {
    let mut snapshot = Snapshot::default();
    for (number, member) in members.iter().enumerate() {
        let words: Vec<&str> = member.as_ref().splitn(4, ',').collect();
        let (instance_id, rack) = words.get(3).and_then(|word| word.split_once('@')).unzip();
        let group = snapshot.groups.entry(words[0].into()).or_default();
        group.kind = GroupKind::Classic;
        let description = group.description.get_or_insert_default();
        description.state = GroupState::Stable;
        description.members.push(Member {
            id: number.to_string().into(),
            host: format!("/10.0.0.{}", words[1]).into(),
            client_id: words[2].into(),
            instance_id: instance_id.map(Name::new),
            rack: rack.map(Name::new),
            ..Member::default()
        });
    }
    let (mut roster, now) = (Roster::default(), Instant::now());
    roster.observe(&snapshot, Extent::Full, now);
    roster.take(list(PODS), now);
    let names = roster.names_to_send(Extent::Full, now).into_values().flat_map(std::collections::BTreeMap::into_values);
    names.map(|found| format!("{} in {}", found.label(), found.namespace.unwrap_or("?".into()))).collect()
}

#[test]
fn behind_a_gateway_ids_name_the_pod_and_the_others_connect_via_it() {
    let of_kafka_go = "g,9,cart@cart-x7k2 (github.com/segmentio/kafka-go)";
    assert_eq!(
        names_of(&[of_kafka_go, "g,9,app,pay-0-2@", "g,9,pay-1", "g,9,kafka-python-2", "g,9,gateway-0"]),
        ["cart-x7k2 in shop", "pay-0 in shop", "pay-1 in ?", "via gateway-0 in edge", "gateway-0 in edge"]
    );
    assert_eq!(names_of(&["g,77,cart-x7k2"]), ["cart-x7k2 in shop"], "a sidecar's address is in no list");
}

#[test]
fn a_number_in_a_client_id_is_not_that_of_a_pod() {
    assert_eq!(names_of(&["pay,4,consumer-pay-1"]), ["cart-x7k2 in shop"]);
    assert_eq!(names_of(&["g,1,pay-0", "g,1,pay-1", "g,3,pay-1"]), ["pay-0 in shop", "pay-0 in shop", "pay-1 in test"]);
}

#[test]
fn an_address_is_a_gateways_only_if_its_members_evidently_run_apart() {
    let in_groups = |count: usize| (0..count).map(|group| format!("g{group},9,rdkafka")).collect::<Vec<_>>();
    let (own, via) = ("gateway-0 in edge", "via gateway-0 in edge");
    assert_eq!(names_of(&["g,9,consumer-g-1", "g,9,consumer-g-2", "g,9,rdkafka", "g,9,rdkafka"]), [own; 4]);
    assert_eq!(names_of(&in_groups(10)), [own; 10]);
    assert_eq!(names_of(&in_groups(11)), [via; 11]);
    assert_eq!(names_of(&["g,9,consumer-g-1", "g,9,consumer-g-1", "h,9,rdkafka"]), [via; 3]);
    assert_eq!(names_of(&["g,9,app,a@east", "g,9,app,b@west"]), [via; 2]);
}

#[test]
fn a_crashed_member_beside_its_successor_is_no_sign_of_a_gateway() {
    let (mut roster, now) = (Roster::default(), Instant::now());
    let mut both = poll(&[("dead", "/10.0.0.4"), ("next", "/10.0.0.4")]);
    let members = both.groups.values_mut().flat_map(|group| &mut group.description).flat_map(|it| &mut it.members);
    members.for_each(|member| member.client_id = "consumer-g-1".into());
    roster.observe(&both, Extent::Full, now);
    roster.take(list(PODS), now);
    assert_eq!(sent(&mut roster, Extent::Partial), ["dead=cart-x7k2", "next=cart-x7k2"]);
    let after_any_session = roster.names_to_send(Extent::Partial, now + Duration::from_secs(120));
    assert_eq!(after_any_session[&Name::new("g")][&Name::new("next")].found_by, FoundBy::SharedAddress);
}

#[test]
fn a_member_that_has_left_gets_the_name_of_a_pod_that_was_there_then() {
    let (mut roster, now) = (Roster::default(), Instant::now());
    roster.observe(&poll(&[("brief", "/10.0.0.6")]), Extent::Partial, now);
    roster.observe(&poll(&[]), Extent::Partial, now);
    for (id, host, minutes_ago) in [("crashed", "/10.0.0.4", 4), ("replaced", "/10.0.0.6", 4), ("old", "/10.0.0.4", 11)]
    {
        let member = EventMember { id: id.into(), host: host.into(), ..EventMember::default() };
        let what = What::MemberGone(Box::new(Departure { member, ..Departure::default() }));
        let event = Event { group: "g".into(), wall: Wall(0), log: (0, 0), what };
        roster.observe_event(&event, Duration::from_mins(minutes_ago), now);
    }
    roster.take(list(PODS), now);
    assert_eq!(sent(&mut roster, Extent::Partial), ["brief=newcomer", "crashed=cart-x7k2"]);
    assert_eq!(roster.wanted().count(), 0);
}

/// A source with these names, and a function that passes a snapshot through it.
fn named(source: &str) -> impl AsyncFnMut(Snapshot) -> Snapshot + use<> {
    let ((sender, inputs), (orders, _)) = (mpsc::channel(1), mpsc::channel(1));
    let lookup = Lookup::new(source.parse().unwrap());
    let mut source = Source { inputs, orders }.with_member_names(Some(lookup.unwrap()), |warning| panic!("{warning}"));
    async move |body| {
        sender.send(Input::Frame(Frame::Partial(Stamped { at: At(0), body }))).await.unwrap();
        let Some(Input::Frame(Frame::Partial(snapshot))) = source.inputs.recv().await else { panic!("no snapshot") };
        snapshot.body
    }
}

#[tokio::test]
async fn polls_pass_while_a_lookup_hangs_and_its_names_follow() {
    let folder = tempfile::tempdir().unwrap();
    let list = folder.path().join("list");
    let script = format!("until [ -s {0} ]; do sleep 0.05; done; cat {0}", list.display());
    let mut pass = named(&format!("command:sh -c '{script}'"));
    for _ in 0..3 {
        assert!(pass(poll(&[("a", "/10.0.0.1")])).await.member_names.is_empty());
    }
    std::fs::write(list, "10.0.0.1 pay-1\n").unwrap();
    let names = loop {
        match pass(poll(&[("a", "/10.0.0.1")])).await.member_names {
            names if names.is_empty() => tokio::time::sleep(Duration::from_millis(20)).await,
            names => break names,
        }
    };
    assert_eq!(names[&Name::new("g")][&Name::new("a")].name.raw(), "pay-1");
}

#[tokio::test]
async fn a_report_waits_for_the_names() {
    let mut pass = named("command:echo 10.0.0.1 x");
    let progress = Some(Progress { all_seen: true, ..Progress::default() });
    let names = pass(Snapshot { progress, ..poll(&[("a", "/10.0.0.1")]) }).await.member_names;
    assert_eq!(names[&Name::new("g")][&Name::new("a")].name.raw(), "x");
}

#[test]
fn a_missing_file_is_an_error_at_once() {
    let error = Lookup::new("/no/such/file".parse().unwrap()).unwrap_err();
    assert!(error.to_string().starts_with("the file /no/such/file cannot be read"), "{error}");
}

#[tokio::test]
async fn a_pipe_is_read_once_for_all_lookups_and_profiles() {
    use std::io::Write;
    use std::os::fd::AsRawFd;

    let [full, empty] = ["10.0.0.1 pay-1\n", ""].map(|text| {
        let (reader, mut writer) = std::io::pipe().unwrap();
        writer.write_all(text.as_bytes()).unwrap();
        reader
    });
    let open = |pipe: &std::io::PipeReader| Lookup::new(format!("/dev/fd/{}", pipe.as_raw_fd()).parse().unwrap());
    for lookup in [open(&full).unwrap(), open(&full).unwrap()] {
        assert!(lookup.run([].into()).await.unwrap().by_name.contains_key("pay-1"));
    }
    assert!(matches!(open(&empty), Err(LookupError::NoNames)));
}
