//! Guesses which name the user meant by one that does not exist.

/// Names that are less similar than this are different names.
const ALIKE: f64 = 0.7;

/// The name that is most similar to what the user typed, or `None` if none is similar.
pub(crate) fn nearest<'a>(typed: &str, names: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let typed = typed.to_lowercase();
    let alike = names.into_iter().map(|name| (strsim::jaro(&typed, name), name));
    alike.filter(|(how, _)| *how > ALIKE).max_by(|(a, _), (b, _)| a.total_cmp(b)).map(|(_, name)| name)
}

/// Whether the user typed a part of `name`, or misspelt the name or one of its parts between dots.
pub(crate) fn resembles(typed: &str, name: &str) -> bool {
    let (typed, name) = (typed.to_lowercase(), name.to_lowercase());
    let slips = (typed.len() / 4).min(2);
    let is_slip =
        |part: &str| part.len().abs_diff(typed.len()) <= slips && strsim::damerau_levenshtein(&typed, part) <= slips;
    !typed.is_empty() && (name.contains(&typed) || is_slip(&name) || name.split('.').any(is_slip))
}

/// Text to append to an error, such as `; did you mean range?`, or nothing.
pub(crate) fn did_you_mean<'a>(typed: &str, names: impl IntoIterator<Item = &'a str>) -> String {
    nearest(typed, names).map_or_else(String::new, |name| format!("; did you mean {name}?"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slip_is_understood_and_another_word_is_not() {
        let names = ["default", "light", "mono", "high-contrast"];
        for (typed, meant) in [
            ("ligth", Some("light")),
            ("Monno", Some("mono")),
            ("contrast", Some("high-contrast")),
            ("x", None),
            ("", None),
        ] {
            assert_eq!(nearest(typed, names), meant, "{typed}");
        }
        assert_eq!(did_you_mean("defualt", names), "; did you mean default?");
        assert_eq!(did_you_mean("zzz", names), "");
    }
}
