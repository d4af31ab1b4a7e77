//! Several clusters in one command: a plain one, one with TLS and a login, and ones that cannot be read.
#![allow(clippy::unwrap_used)]

use crate::connecting::secured;
use crate::support::terminal::Terminal;
use crate::support::{assert_matches_schema, group, lagtop, run, shared};

#[test]
fn each_cluster_has_its_own_login_and_one_that_fails_hides_no_other() {
    let (plain, secured) = (shared(), secured());
    plain.create_topic("fleet.t", 1);
    plain.produce("fleet.t", 0, 40);
    plain.commit_standalone("fleet.g", &[("fleet.t", 0, 3)]);
    let login = |name: &str, password: &str| {
        format!(
            "[profile.{name}]\nbootstrap-server = '{}'\ngroups = ['secured.g']\n[profile.{name}.properties]\n\
             security.protocol = 'sasl_ssl'\nssl.ca.location = '{}'\nsasl.mechanism = 'PLAIN'\nsasl.username = 'ann'\n\
             sasl.password = '{password}'\n",
            secured.bootstrap_of("BOTH"),
            secured.authority().display()
        )
    };
    let open = format!("[profile.a-plain]\nbootstrap-server = '{}'\n", plain.bootstrap());
    let owner = "[[profile.a-plain.thresholds.group]]\nmatch = 'fleet.g'\nowner = 'pay'\n";
    let profiles = [
        open,
        "groups = ['fleet.g']\n".to_owned(),
        owner.to_owned(),
        login("a-tls", "right"),
        login("refused", "wrong"),
    ];
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, profiles.concat() + &login("typed", "prompt")).unwrap();
    let config = ["--config", file.path().to_str().unwrap()];

    let ran = run(lagtop(&config).args(["snapshot", "-P", "a-*", "-P", "refused", "--format", "json"]));
    let printed = ran.json();
    assert_matches_schema("clusters_output", std::slice::from_ref(&printed));
    let [first, second, third] = &printed["clusters"].as_array().unwrap()[..] else { panic!("{ran:?}") };
    let lags = [group(&first["snapshot"], "fleet.g"), group(&second["snapshot"], "secured.g")].map(|it| &it["lag"]);
    assert_eq!(lags, [37, 0]);
    assert!(ran.code == Some(1) && third["error"].as_str().unwrap().contains("could not be read"), "{ran:?}");

    let selected =
        run(lagtop(&config).args(["snapshot", "-P", "a-plain", "--owner", "pay", "--format", "json"])).json();
    assert_eq!(group(&selected, "fleet.g")["owner"], "pay");

    let mut terminal = Terminal::start(&[&config[..], &["-P", "a-plain,refused,typed"]].concat(), (120, 30), &[]);
    terminal.shows("profile typed, sasl.password: ");
    terminal.hides_input();
    terminal.press("right\r");
    // The header names the profiles, too.
    let row = |text: &str, name: &str| text.lines().skip(1).find(|it| it.contains(name)).unwrap_or_default().to_owned();
    terminal.wait("a row for each", |text| {
        row(text, "refused ").contains("ERROR") && ["a-plain ", "typed "].iter().all(|it| row(text, it).contains(" 0 "))
    });
    terminal.press("G\r");
    terminal.shows("Esc all clusters");
    terminal.press("q");
    terminal.shows("3 clusters");
    terminal.press("q");
    assert_eq!(terminal.ended(), 1, "one cluster was never read");
    terminal.wait("the earlier screen, and the cause below it", |text| {
        text.contains("profile typed, ") && text.replace('\n', "").contains("sasl.password)")
    });
}
