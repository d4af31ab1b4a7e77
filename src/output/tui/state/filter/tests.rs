use proptest::prelude::*;

use super::*;

struct Row(&'static [(Field, &'static str)]);

impl Searched for Row {
    fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool {
        self.0.iter().any(|(of, text)| *of == field && is(text))
    }

    fn is_in_trouble(&self) -> bool {
        self.has(Field::Verdict, &|verdict| verdict == "LAGGING")
    }
}

/// A row with a single text.
struct Text<'a>(&'a str);

impl Searched for Text<'_> {
    fn has(&self, field: Field, is: &dyn Fn(&str) -> bool) -> bool {
        field == Field::Group && is(self.0)
    }

    fn is_in_trouble(&self) -> bool {
        false
    }
}

fn finds(filter: &str, text: &str) -> bool {
    Filter::new(filter).accepts(&Text(text))
}

#[test]
fn smart_case_gaps_and_negation() {
    let cases = [
        ("bill", "Billing", true),
        ("Bill", "billing", false),
        ("Bill", "Billing", true),
        ("!bill", "Billing", false),
        ("!bill", "audit", true),
        ("", "x", true),
        ("!", "x", true),
        ("组", "a组b", true),
        ("é", "CAFÉ", true),
        ("longer", "lon", false),
        ("bill*", "billing-eu", true),
        ("bill*", "old-billing", false),
        ("*-eu", "billing-eu", true),
        ("b?lling", "billing", true),
        ("a.c", "abc", false),
        ("^order", "order-app", true),
        ("^order", "reorder", false),
        ("order.*", "order-app", true),
        ("^(a|b)-app$", "b-app", true),
        ("*.*", "prod.billing", true),
        ("group=prod.*", "production", false),
        ("ledger|fraud", "fraud-check", true),
        ("ledger|fraud", "billing", false),
        ("!ledger|fraud", "fraud-check", false),
        ("ledger|", "billing", false),
        ("group=bill|audit", "billing", false),
        ("group=billing|audit", "billing", true),
        ("bill eu", "billing-eu", true),
        ("bill us", "billing-eu", false),
        ("bill !eu", "billing-eu", false),
        ("group:bill", "billing", true),
        ("GROUP:bill", "billing", true),
        ("group=bill", "billing", false),
        ("group=billing", "billing", true),
        ("group=", "billing", true),
        ("topic:bill", "billing", false),
        ("!topic:bill", "billing", true),
        ("data:forward", "data:forwarder", true),
    ];
    for (filter, text, shown) in cases {
        assert_eq!(finds(filter, text), shown, "{filter:?} on {text}");
    }
}

#[test]
fn more_letters_narrow_a_filter() {
    for (before, text, narrows) in [
        ("", "b", true),
        ("b", "bi", true),
        ("bill ", "bill e", true),
        ("bill", "bil", false),
        ("storm", "storm:", false),
        ("!b", "!bi", false),
        ("idle:n", "idle:no", false),
        ("a*", "a*b", false),
        ("!a b", "!a bc", true),
    ] {
        assert_eq!(Filter::new(text).narrows(before), narrows, "{before:?} then {text:?}");
    }
}

#[test]
fn a_term_looks_in_its_field_and_a_word_everywhere() {
    let row = Row(&[
        (Field::Group, "billing"),
        (Field::Topic, "payments"),
        (Field::Topic, "refunds"),
        (Field::Host, "10.0.3.17"),
        (Field::Verdict, "LAGGING"),
        (Field::Idle, "idle"),
    ]);
    for shown in [
        "pay",
        "topic:pay",
        "topic:pay host:10.0.3",
        "verdict:lag",
        "lagging",
        "idle:",
        "idle:yes",
        "!storm:",
        "storm:no",
        "!idle:no",
        "topic=refunds",
        "!topic=refund",
    ] {
        assert!(Filter::new(shown).accepts(&row), "{shown}");
    }
    for hidden in ["topic:bill", "storm:", "idle:no", "!idle:", "!topic:", "topic:pay host:10.1", "client:pay"] {
        assert!(!Filter::new(hidden).accepts(&row), "{hidden}");
    }
    let all = texts(&row).unwrap();
    for word in ["pay", "LAGGING", "lagging", "10.0.3", "bill pay", "!pay", "s\nr", "pays"] {
        let filter = Filter::new(word);
        assert_eq!(filter.finds_in(&row, || Some(&all), &|_| false), filter.finds(&row), "{word:?}");
    }
    assert_eq!(texts(&Text("组")), None);
    let trouble = Filter { only_trouble: true, ..Filter::new("pay") };
    assert!(trouble.accepts(&row) && !trouble.accepts(&Text("pay")));
    assert_eq!(
        (trouble.words().as_str(), trouble.with_text("").words().as_str()),
        ("only trouble, pay", "only trouble")
    );
}

#[test]
fn what_was_found_is_marked() {
    let marked = |filter: &str, text: &str| -> Vec<String> {
        let marks = Filter::new(filter).marks(Field::Group, text);
        marks.into_iter().map(|mark| text[mark].to_owned()).collect()
    };
    assert_eq!(marked("l", "Billing"), ["ll"]);
    assert_eq!(marked("bill*eu", "billing-eu"), ["bill", "eu"]);
    assert_eq!(marked("ing lin", "billing"), ["ling"]);
    assert_eq!(marked("topic:bill !x group:g", "billing"), ["g"]);
    assert!(marked("", "billing").is_empty());
}

#[test]
fn a_text_that_is_too_long_finds_nothing() {
    assert!(!finds(&"é".repeat(1 << 20), "é"));
}

proptest! {
    #[test]
    fn a_word_is_a_part_whatever_it_is(text in "\\PC{0,12}", word in "[a-z.+(\\[组]{1,3}") {
        prop_assert_eq!(finds(&word, &text), text.to_lowercase().contains(&word));
        prop_assert_eq!(finds(&format!("!{word}"), &text), !finds(&word, &text));
        let longer = text + &word;
        prop_assert!(finds(&word, &longer));
    }

    #[test]
    fn terms_are_anded(text in "[abc]{0,6}", one in "[abc]{1,2}", other in "!?[abc]{1,2}") {
        prop_assert_eq!(finds(&format!("{one} {other}"), &text), finds(&one, &text) && finds(&other, &text));
    }

    #[test]
    fn gaps_are_those_of_globs(text in "[abc/]{0,6}", glob in "[abc*?]{0,3}[*?][abc*?]{0,3}") {
        let built = globset::GlobBuilder::new(&glob).build().unwrap().compile_matcher();
        prop_assert_eq!(finds(&glob, &text), built.is_match(&text), "{}", glob);
    }

    #[test]
    fn marks_are_in_order_and_within_the_text(filter in "\\PC{0,12}", text in "\\PC{0,12}") {
        let mut end = 0;
        for mark in Filter::new(filter).marks(Field::Group, &text) {
            prop_assert!(mark.start >= end && !text[mark.clone()].is_empty());
            end = mark.end;
        }
    }
}
