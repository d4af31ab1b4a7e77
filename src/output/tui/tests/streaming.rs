//! Groups that arrive ahead of their view, and breakdowns that follow it.

use std::sync::Arc;

use super::*;
use crate::diagnosis::view::GroupView;
use crate::output::tui::state::breakdown::Summing;

/// With each `shift`, every name gets the state of another group.
fn fleet(groups: usize, shift: usize) -> View {
    let view = incident::view();
    let renamed = |(number, group): (usize, &Arc<GroupView>)| {
        Arc::new({
            let mut view = (**group).clone();
            view.id = format!("g{number:04}").into();
            view
        })
    };
    View { groups: view.groups.iter().cycle().skip(shift).take(groups).enumerate().map(renamed).collect(), ..view }
}

#[test]
fn they_free_the_old_groups_and_change_no_screen() {
    for keys in ["", "\n", "t", "/lagging\n", "p"] {
        let [mut streamed, mut whole] = [0; 2].map(|shift| Bench::with(fleet(100, shift), (120, 40)));
        streamed.go(keys);
        whole.go(keys);
        let (old, next) = (streamed.state.view.groups.iter().map(Arc::downgrade).collect::<Vec<_>>(), fleet(100, 1));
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

#[test]
fn a_large_breakdown_is_added_up_elsewhere_and_follows_its_groups() {
    let [mut deferred, mut inline] = [0; 2].map(|shift| Bench::with(fleet(3000, shift), (120, 40)));
    deferred.state.summing = Summing::Due;
    deferred.go("H");
    let hosts = deferred.state.begin_summing().unwrap();
    deferred.go("t");
    deferred.state.take_summed(hosts());
    assert!(deferred.text().contains("Adding up"));

    let topics = deferred.state.begin_summing().unwrap();
    let mut next = fleet(3000, 0);
    next.groups.remove(0);
    inline.go("t");
    for bench in [&mut deferred, &mut inline] {
        bench.act(Action::View(Box::new(next.clone())));
    }
    deferred.state.take_summed(topics());
    let groups = |bench: &Bench| bench.state.slices.0.iter().map(|slice| slice.groups.clone()).collect::<Vec<_>>();
    assert_eq!(groups(&deferred), groups(&inline));

    let newer = deferred.state.begin_summing().unwrap();
    deferred.state.take_summed(newer());
    deferred.act(Action::Tick);
    assert_eq!(deferred.screen(), inline.screen());
    assert!(deferred.state.begin_summing().is_none());
}
