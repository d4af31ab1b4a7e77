//! The key bindings: the defaults, changed by `[keys]` in the configuration file.

use std::collections::BTreeMap;

use crate::model::name::safe;
use crate::model::nearest::did_you_mean;
use crate::output::tui::keymap::action::UserAction;
use crate::output::tui::keymap::key::Key;
use crate::output::tui::keymap::{BINDINGS, Binding, Command, Place};

/// Default keys that a release left free or gave to another command. A file that binds them must stay valid.
const YIELDING_KEYS: [Key; 3] = [Key::Char(' '), Key::Char('v'), Key::Char('K')];

/// The keys of each command, in the order of the table.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Keymap {
    keys: Vec<Vec<Key>>,
    actions: Vec<UserAction>,
}

impl Default for Keymap {
    fn default() -> Self {
        Self { keys: BINDINGS.iter().map(|binding| binding.keys.to_vec()).collect(), actions: Vec::new() }
    }
}

impl Keymap {
    /// The default keys, with the user's own keys for some commands, by name. An empty list leaves a command without a
    /// key. Fails on an unknown command, and on a key that would do two things.
    pub(crate) fn with(own: &BTreeMap<String, Vec<Key>>) -> Result<Self, String> {
        let mut map = Self::default();
        for taken in own.values().flatten().filter(|key| YIELDING_KEYS.contains(key)) {
            map.keys.iter_mut().for_each(|keys| keys.retain(|key| key != taken));
        }
        for (name, keys) in own {
            let place = BINDINGS.iter().position(|binding| binding.name == name);
            let place = place.ok_or_else(|| {
                let near = did_you_mean(name, BINDINGS.iter().map(|binding| binding.name));
                format!("unknown command \"{}\"{near}", safe(name))
            })?;
            // Ctrl-C must always end the program.
            if BINDINGS[place].command == Command::Interrupt {
                return Err(format!("{name} keeps its key, Ctrl-C"));
            }
            map.keys[place].clone_from(keys);
        }
        let all: Vec<(Key, &Binding)> =
            map.all().flat_map(|(keys, one)| keys.iter().map(move |key| (*key, one))).collect();
        for (place, (key, one)) in all.iter().enumerate() {
            if let Some((_, other)) = all[..place].iter().find(|(other, _)| other == key) {
                let (one, other) = (one.name, other.name);
                let free = if own.contains_key(one) { other } else { one };
                return Err(format!(
                    "{key} is the key of both {one} and {other}; give {free} another key, or [] for none"
                ));
            }
        }
        Ok(map)
    }

    /// Adds the user's actions. Fails on a key that would do two things.
    pub(crate) fn with_actions(mut self, actions: Vec<UserAction>) -> Result<Self, String> {
        for action in actions {
            let (key, name) = (action.key, &action.name);
            if let Some(other) = self.binding(key).map(|binding| binding.name) {
                return Err(format!(
                    "{key} is the key of both the action {name} and {other}; choose another key, or move {other} in [keys]"
                ));
            }
            if let Some(other) = self.actions.iter().find(|other| other.key == key) {
                return Err(format!(
                    "{key} is the key of both the actions {} and {name}; choose another key",
                    other.name
                ));
            }
            self.actions.push(action);
        }
        Ok(self)
    }

    pub(crate) fn actions(&self) -> &[UserAction] {
        &self.actions
    }

    /// Every command with its keys.
    pub fn all(&self) -> impl Iterator<Item = (&[Key], &'static Binding)> {
        self.keys.iter().map(Vec::as_slice).zip(BINDINGS)
    }

    /// The binding of a key outside a prompt.
    pub(crate) fn binding(&self, key: Key) -> Option<&'static Binding> {
        self.all().find(|(keys, _)| keys.contains(&key)).map(|(_, binding)| binding)
    }

    /// The name of a command's first key, or an empty string if it has none.
    pub(crate) fn key(&self, command: Command) -> String {
        let keys = self.all().find(|(_, binding)| binding.command == command).and_then(|(keys, _)| keys.first());
        keys.map_or_else(String::new, ToString::to_string)
    }

    /// The commands that the footer may name at a place, each with its first key.
    pub(crate) fn hints(&self, place: Place) -> impl Iterator<Item = (Key, &Binding)> {
        let here = self.all().filter(move |(_, binding)| binding.hint.1.contains(&place));
        here.filter_map(|(keys, binding)| Some((*keys.first()?, binding)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn own(keys: &[(&str, &[&str])]) -> Result<Keymap, String> {
        let keys = keys.iter().map(|(name, keys)| {
            let keys = keys.iter().map(|key| key.parse().unwrap()).collect();
            ((*name).to_owned(), keys)
        });
        Keymap::with(&keys.collect())
    }

    #[test]
    fn no_key_means_two_things() {
        assert_eq!(Keymap::with(&BTreeMap::new()), Ok(Keymap::default()));
    }

    #[test]
    fn own_keys_replace_those_of_the_table() {
        let map = own(&[("filter", &["f", "F3"]), ("detail", &[])]).unwrap();
        let command = |key: &str| map.binding(key.parse().unwrap()).map(|binding| binding.command);
        assert_eq!((command("f"), command("F3"), command("/")), (Some(Command::Filter), Some(Command::Filter), None));
        assert_eq!(
            (command("d"), map.key(Command::Detail).as_str(), map.key(Command::Filter).as_str()),
            (None, "", "f")
        );
        assert!(map.hints(Place::Groups).any(|(key, binding)| key == Key::Char('f') && binding.hint.0 == "filter"));
        assert!(map.hints(Place::Groups).all(|(_, binding)| binding.hint.0 != "details"));
    }

    #[test]
    fn conflicts_and_slips_are_named() {
        let error = own(&[("filter", &["a"])]).unwrap_err();
        assert_eq!(
            error,
            "a is the key of both next-assignor and filter; give next-assignor another key, or [] for none"
        );
        assert!(own(&[("fliter", &["f"])]).unwrap_err().contains("did you mean filter?"));
        assert!(own(&[("interrupt", &["x"])]).unwrap_err().contains("Ctrl-C"));
        assert!(own(&[("quit", &["Ctrl-C"])]).unwrap_err().contains("interrupt"));
    }

    #[test]
    fn an_action_takes_no_key_that_is_in_use() {
        let action = |key: &str| UserAction::new(key.parse().unwrap(), "logs", &["less".to_owned()]).unwrap();
        let error = |keys: &[&str]| Keymap::default().with_actions(keys.iter().map(|key| action(key)).collect()).err();
        assert_eq!(error(&["F2", "F3"]), None);
        assert!(error(&["L"]).unwrap().starts_with("L is the key of both the action logs and log;"));
        assert!(error(&["F2", "F2"]).unwrap().contains("both the actions logs and logs"));
        assert!(own(&[("log", &[])]).unwrap().with_actions(vec![action("L")]).is_ok());
    }

    #[test]
    fn space_pauses_unless_the_user_binds_it() {
        let command = |map: &Keymap, key| map.binding(Key::Char(key)).map(|binding| binding.command);
        assert_eq!(command(&Keymap::default(), ' '), Some(Command::Pause));
        let map = own(&[("mark", &["v", "Space"])]).unwrap();
        assert_eq!((command(&map, ' '), command(&map, 'p')), (Some(Command::Mark), Some(Command::Pause)));
        assert_eq!(command(&own(&[("detail", &["v"])]).unwrap(), 'v'), Some(Command::Detail));
    }
}
