//! Groups that arrive ahead of their view.

use std::sync::Arc;

use super::*;
use crate::monitor::view::GroupView;

/// 100 groups. With each `shift`, every name gets the state of another group.
fn fleet(shift: usize) -> View {
    let view = incident::view();
    let renamed = |(number, group): (usize, &Arc<GroupView>)| {
        Arc::new(GroupView { id: format!("g{number:03}").into(), ..(**group).clone() })
    };
    View { groups: view.groups.iter().cycle().skip(shift).take(100).enumerate().map(renamed).collect(), ..view }
}

#[test]
fn they_free_the_old_groups_and_change_no_screen() {
    for keys in ["", "\n", "t", "/lagging\n", "p"] {
        let [mut streamed, mut whole] = [0; 2].map(|shift| Bench::with(fleet(shift), (120, 40)));
        streamed.go(keys);
        whole.go(keys);
        let (old, next) = (streamed.state.view.groups.iter().map(Arc::downgrade).collect::<Vec<_>>(), fleet(1));
        streamed.state.replace_off_screen(next.groups.clone());
        assert_eq!(streamed.screen(), whole.screen(), "{keys:?}");
        let kept = old.iter().filter(|group| group.strong_count() > 0).count();
        assert_eq!(kept, if keys == "p" { 100 } else { streamed.state.on_screen.len() }, "{keys:?}");
        for bench in [&mut streamed, &mut whole] {
            bench.act(Action::View(Box::new(next.clone())));
        }
        assert_eq!(streamed.screen(), whole.screen(), "{keys:?}");
    }
}
