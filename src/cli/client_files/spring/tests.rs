use super::*;

const SERVERS: &str = "spring.kafka.bootstrap-servers";

/// What is read from the first of these files. `%` stands for [`SERVERS`].
fn read_files(files: &[(&str, &str)], variables: &str) -> Result<Application, String> {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in files {
        std::fs::write(folder.path().join(name), text.replace('%', SERVERS)).unwrap();
    }
    let variables: BTreeMap<_, _> = variables.split(' ').filter_map(|pair| pair.split_once('=')).collect();
    let path = folder.path().join(files[0].0);
    let bytes = std::fs::read(&path).unwrap();
    assert!(is_spring(&path, &bytes));
    read(&path, &bytes, Overrides::default(), &|name| variables.get(name).map(|it| (*it).to_owned()))
        .map_err(|error| error.to_string())
}

/// The values in the order of their keys, or the error.
fn values(files: &[(&str, &str)], variables: &str) -> String {
    let values = |it: Application| it.entries.into_iter().map(|entry| entry.value).collect::<Vec<_>>().join(" ");
    read_files(files, variables).map_or_else(|error| error, values)
}

fn of_yaml(text: &str, variables: &str) -> String {
    values(&[("application.yml", text)], variables)
}

#[test]
fn files_are_merged_in_springs_order() {
    let mut files = [
        ("application.yml", "%: base\nspring.profiles.group.live: prod,eu\nversion: @project.version@"),
        ("application-prod.yml", "\u{feff}%: prod\r\nspring.kafka.security.protocol: SSL\r\n"),
        ("application-eu.yml", "%: hidden"),
        ("application-eu.properties", "%[0]=a\n%[1]=b\n#---\nspring.config.activate.on-profile=x\n%=x"),
    ];
    for (active, expected) in
        [("", "base"), ("prod", "prod SSL"), ("eu,prod", "prod SSL"), ("live", "a,b SSL"), ("x,eu", "x")]
    {
        assert_eq!(values(&files, &format!("SPRING_PROFILES_ACTIVE={active}")), expected, "{active}");
    }
    for unsure in ["", "SPRING_PROFILES_ACTIVE=prdo"] {
        assert!(read_files(&files, unsure).unwrap().warnings[0].ends_with("chooses among: eu, prod"));
    }
    files.swap(0, 1);
    let Application { origins, warnings, .. } = read_files(&files, "SPRING_KAFKA_BOOTSTRAPSERVERS=v").unwrap();
    assert!(origins["security.protocol"].ends_with("application-prod.yml, line 2") && warnings.is_empty());
    assert_eq!(origins["bootstrap.servers"], "SPRING_KAFKA_BOOTSTRAPSERVERS");
}

#[test]
fn a_document_applies_if_its_expression_matches() {
    let with = |expression: &str| {
        of_yaml(
            &format!("%: off\n---\nspring.config.activate.on-profile: '{expression}'\n%: on"),
            "SPRING_PROFILES_ACTIVE=a,b",
        )
    };
    assert_eq!(["!c", "c,a", "c | b", "a & !(c | d)"].map(with), ["on"; 4]);
    assert_eq!(["!a", "a & c", "!(a&b)"].map(with), ["off"; 3]);
    for wrong in ["a & b | c", "(a", "a &", &"(".repeat(100_000)] {
        assert!(with(wrong).contains("line 3: write on-profile as"));
    }
}

#[test]
fn profiles_that_disagree_are_named_and_the_variable_chooses() {
    let text = "spring.profiles: dev\n%: ${UNSET}\n---\nspring.profiles: prod\n%: p:1";
    assert!(of_yaml(text, "").contains("its profiles disagree about bootstrap.servers: dev, prod. Choose one"));
    assert_eq!(of_yaml(text, "SPRING_PROFILES_ACTIVE=prod"), "p:1");
    assert!(of_yaml(text, "SPRING_PROFILES_ACTIVE=qa").ends_with("names none of its profiles: dev, prod"));
}

#[test]
fn placeholders_nest() {
    assert_eq!(of_yaml("%: ${A:${B:h}:${port-of.${C}}}\nportOf.c: 1", "C=c"), "h:1");
    assert_eq!(of_yaml("%: ${A:${UNSET}}\nspring.kafka.consumer.group-id: ${random.uuid}", "A=a"), "a");
    assert!(of_yaml(&format!("%: {}x{}", "${A:".repeat(999), "}".repeat(999)), "").contains("more than 64"));
}

#[test]
fn the_producers_login_stays_with_its_cluster() {
    let producer = "spring.kafka.producer: {bootstrap-servers: p, properties.sasl.jaas.config: login}";
    assert_eq!(of_yaml(&format!("%: c\n{producer}"), ""), "c");
    assert_eq!(of_yaml(producer, ""), "p login");
}

fn warnings(files: &[(&str, &str)], variables: &str) -> String {
    read_files(files, variables).unwrap().warnings.join("\n")
}

#[test]
fn what_may_change_a_connection_is_a_warning_and_without_one_an_error() {
    for (line, variable, named) in [
        ("spring.config.import: [a.yml]", "", "a.yml cannot be read"),
        (
            "spring.config.import: optional:configserver:http://u:hunter2@h",
            "",
            "line 2: lagtop does not follow spring.config.import",
        ),
        ("spring.cloud.stream.kafka.binder.jaas.options.password: hunter2", "", "spring.cloud.stream"),
        ("spring.cloud.stream.kafka.binder.brokers: b", "", "spring.cloud.stream"),
        ("spring.profiles.include: ${UNSET}", "", "line 2: a ${…} has no value"),
        ("", "SPRING_APPLICATION_JSON={}", "SPRING_APPLICATION_JSON"),
        ("", "JAVA_OPTS=-Dspring.profiles.active=prod", "JAVA_OPTS"),
    ] {
        let text = format!("%: a\n{line}");
        assert_eq!(of_yaml(&text, variable), "a");
        let error = read_files(&[("application.yml", &format!("server.port: 80\n{line}"))], variable).err().unwrap();
        for said in [warnings(&[("application.yml", &text)], variable), error] {
            assert!(said.contains(named) && !said.contains("hunter2"), "{said}");
        }
    }
}

#[test]
fn what_surely_changes_it_is_refused_with_keys_that_work() {
    for line in [
        "spring.kafka.ssl.bundle: b",
        "spring.kafka.jaas.enabled: true",
        "spring.cloud.stream.kafka.binder.configuration.security.protocol: SSL",
    ] {
        let error = of_yaml(&format!("%: a\n{line}"), "");
        let (_, keys) = error.split_once("kafka.properties: ").unwrap();
        let pasted = keys.replace(" and", ",").replace(", ", "=v\n") + "=v";
        assert_eq!(values(&[("kafka.properties", &pasted)], ""), "v v v v v v");
    }
    assert_eq!(of_yaml("%: a\nspring.kafka: {jaas.enabled: true, properties.sasl.jaas.config: own}", ""), "a own");
}

#[test]
fn an_import_overrides_its_importer_once_and_follows_the_profiles() {
    let files = [
        (
            "application.yml",
            "%: ${HOSTS}\nspring.config.import: optional:file:absent.yml,classpath:.env[.properties],b.yml",
        ),
        (".env", "HOSTS=of-env"),
        ("b.yml", "spring.config.import: ./b.yml\n---\nspring.config: {activate.on-profile: eu, import: c.yml}"),
        ("b-prod.yml", "%: of-variant"),
        ("c.yml", "%: of-nested"),
    ];
    let with = |profile: &str| values(&files, &format!("SPRING_PROFILES_ACTIVE={profile}"));
    assert_eq!(["default", "prod", "eu"].map(with), ["of-env", "of-variant", "of-nested"]);
    assert_eq!(warnings(&files, "SPRING_PROFILES_ACTIVE=default"), "");
}

#[test]
fn a_file_in_another_format_is_named_in_a_warning() {
    let xml = r#"<?xml version="1.0"?><properties><entry key="%">b:1</entry></properties>"#;
    for (import, other, text, expected) in [
        ("a.xml", "a.xml", xml, "a.xml is XML"),
        ("optional:a[.xml]", "a", xml, "a is XML"),
        ("a.json", "a.json", r#"{"%": "b:1"}"#, "a.json is JSON"),
        ("", "application.xml", xml, "application.xml is XML"),
    ] {
        let files = [("application.yml", &*format!("%: a:1\nspring.config.import: {import}")), (other, text)];
        let warnings = warnings(&files, "");
        assert!(warnings.contains(expected) && warnings.contains("may connect differently"), "{other}: {warnings}");
        assert_eq!(values(&files, ""), "a:1");
    }
}

#[test]
fn a_sibling_that_wins_and_a_default_address_are_named() {
    let with = |text| warnings(&[("application.yml", "%: a"), ("application.properties", text)], "");
    assert!(with("%=b").contains("application.properties overrides bootstrap.servers of "));
    assert_eq!(with("%=a"), "");
    let files = [("application.yml", "%: ${KAFKA:localhost}")];
    assert!(warnings(&files, "").ends_with("line 1: KAFKA is not set, so the file gives its default address"));
    assert_eq!(warnings(&files, "KAFKA=k"), "");
}

#[test]
fn too_many_files_are_refused() {
    let profiles: Vec<String> = (0..17).map(|number| number.to_string()).collect();
    let names: Vec<String> = profiles.iter().map(|profile| format!("application-{profile}.yml")).collect();
    let files: Vec<_> = names.iter().map(|name| (&**name, "%: a")).collect();
    assert!(values(&files, &format!("SPRING_PROFILES_ACTIVE={}", profiles.join(","))).contains("more than 16 files"));
}

#[test]
fn neither_an_empty_sibling_nor_a_bootstrap_file_goes_unmentioned() {
    let with = |sibling| warnings(&[("application.yml", "%: dev"), sibling], "SPRING_PROFILES_ACTIVE=prod");
    assert!(with(("application-prod.yml", "")).contains("prod, which has no settings"));
    assert!(with(("application.yaml", "a: [")).contains("application.yaml"));
    assert!(with(("bootstrap.yml", "spring.cloud.vault.host: v")).contains("a bootstrap file"));
    assert_eq!(with(("bootstrap.yml", "spring.cloud.config: {enabled: false, uri: u}")), "");
}
