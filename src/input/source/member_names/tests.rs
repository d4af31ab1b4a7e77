use super::*;
use crate::model::frame::Stamped;
use crate::model::{At, Description, Group, Member, Name, Progress, Snapshot};

/// A poll of the group `g`, whose members are given by id and host.
fn poll(members: &[(&str, &str)]) -> Snapshot {
    let member = |(id, host): &(&str, &str)| Member { id: (*id).into(), host: (*host).into(), ..Member::default() };
    let description = Description { members: members.iter().map(member).collect(), ..Description::default() };
    let group = Group { description: Some(description), ..Group::default() };
    let progress = Some(Progress { interval_ms: 2000, all_seen: true, ..Progress::default() });
    Snapshot { groups: [("g".into(), group)].into(), progress, ..Snapshot::default() }
}

fn sent(roster: &mut Roster, extent: Extent) -> Vec<String> {
    roster.names_to_send(extent).values().flatten().map(|(id, name)| format!("{id}={name}")).collect()
}

#[test]
fn a_list_reads_like_a_hosts_file_or_the_table_of_kubectl() {
    let text = "IP NAME\r\n10.0.0.1\tpay-1 alias # note\r\n<none> pending\r\n#10.0.0.2 old\r\n::1 local\r\n\
                10.0.0.3 on-node-a\r\n10.0.0.3 on-node-b\r\n10.0.0.1 pay-1\r\n10.0.0.4\r\n";
    let names = Names::parse(text).unwrap();
    let name_of = |host| names.by_address.get(&lookup::parse_address(host)?)?.as_ref().map(Name::raw);
    assert_eq!(
        ["/10.0.0.1", "a/::ffff:10.0.0.1", "/0:0:0:0:0:0:0:1%0", "/10.0.0.2", "/10.0.0.3", "/10.0.0.4"].map(name_of),
        [Some("pay-1"), Some("pay-1"), Some("local"), None, None, None]
    );
    assert!(matches!(Names::parse("pay-1 10.0.0.1\n"), Err(LookupError::NoNames)));
    assert!(Names::parse("# no pods yet\n").unwrap().by_address.is_empty());
}

#[test]
fn a_member_keeps_its_name_and_its_successor_at_that_address_gets_its_own() {
    let (mut roster, began) = (Roster::default(), Instant::now());
    let later = began + Duration::from_secs(30);
    roster.take(Names::parse("10.0.0.1 old-pod").unwrap(), began);
    roster.observe(&poll(&[("a", "/10.0.0.1")]), Extent::Full, began);
    assert_eq!(sent(&mut roster, Extent::Partial), ["a=old-pod"]);

    // The session of the first has not ended yet.
    roster.observe(&poll(&[("a", "/10.0.0.1"), ("b", "/10.0.0.1")]), Extent::Partial, later);
    roster.take(Names::parse("10.0.0.1 old-pod").unwrap(), began);
    assert!(sent(&mut roster, Extent::Partial).is_empty(), "that lookup began too early");
    roster.take(Names::parse("10.0.0.1 new-pod").unwrap(), later);
    assert_eq!(sent(&mut roster, Extent::Partial), ["b=new-pod"]);
    assert_eq!(sent(&mut roster, Extent::Full), ["a=old-pod", "b=new-pod"]);
}

#[test]
fn an_unknown_address_is_looked_up_three_times() {
    let (mut roster, now) = (Roster::default(), Instant::now());
    roster.observe(&poll(&[("a", "/10.0.0.9")]), Extent::Full, now);
    let is_wanted_after_lookup = [(); 3].map(|()| {
        roster.take(Names::parse("10.0.0.1 other").unwrap(), now);
        roster.wanted().next().is_some()
    });
    assert_eq!(is_wanted_after_lookup, [true, true, false]);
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
    assert_eq!(names[&Name::new("g")][&Name::new("a")].raw(), "pay-1");
}

#[tokio::test]
async fn a_report_waits_for_the_names() {
    let mut pass = named("command:echo 10.0.0.1 x");
    let progress = Some(Progress { all_seen: true, ..Progress::default() });
    let names = pass(Snapshot { progress, ..poll(&[("a", "/10.0.0.1")]) }).await.member_names;
    assert_eq!(names[&Name::new("g")][&Name::new("a")].raw(), "x");
}

#[test]
fn a_missing_file_is_an_error_at_once() {
    let error = Lookup::new("/no/such/file".parse().unwrap()).unwrap_err();
    assert!(error.to_string().starts_with("the file /no/such/file cannot be read"), "{error}");
}
