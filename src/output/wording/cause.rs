//! The causes of a rebalance in little room. Members have the names that tables and advice give them; the details page
//! has their ids and all evidence.

use crate::diagnosis::rebalances::{
    Cause, CauseKind, DepartureCause, GroupEvent, GroupEventKind, MemberIdentity, Ongoing, Rebalance, in_words,
};
use crate::diagnosis::view::{GroupView, View};
use crate::model::Name;
use crate::model::figures::and_more;
use crate::output::look::{Look, text};

/// The widths to try for a member's name.
const NAME_WIDTHS: [usize; 3] = [40, 24, 16];

pub(crate) const REJOINED: &str = "rejoined after an outage";

/// The fullest wording of the causes that fits into `width` cells, or else the shortest.
pub(crate) fn fitted(group: &GroupView, causes: &[Cause], beside: &[Cause], width: usize, look: &Look) -> String {
    let rename = |causes: &[Cause], name_width| -> Vec<Cause> {
        causes.iter().map(|cause| renamed(group, cause, name_width, look)).collect()
    };
    let mut words = in_words(&rename(causes, NAME_WIDTHS[0]), &rename(beside, NAME_WIDTHS[0]));
    for name_width in NAME_WIDTHS {
        if text::width(&words) <= width || causes.is_empty() {
            break;
        }
        let short: Vec<String> = rename(causes, name_width).iter().map(without_evidence).collect();
        words = short.join("; ");
        if text::width(&words) > width && short.len() > 1 {
            words = format!("{},{}", short[0], and_more(short.len() - 1));
        }
    }
    words
}

/// The same for a rebalance that has ended.
pub(crate) fn of_finished(group: &GroupView, rebalance: &Rebalance, width: usize, look: &Look) -> String {
    if group.has_rejoined_after_outage(rebalance) {
        rejoined(rebalance, |who| look.name(&group.short_member_name(who), NAME_WIDTHS[1]))
    } else {
        fitted(group, &rebalance.causes, &rebalance.beside, width, look)
    }
}

/// An event as `lagtop events` prints it. Only the group's view knows whether a rebalance followed an outage.
pub(crate) fn of_event(event: &GroupEvent, view: &View) -> String {
    match &event.what {
        GroupEventKind::Rebalance(rebalance)
            if view.group(&event.group).is_some_and(|group| group.has_rejoined_after_outage(rebalance)) =>
        {
            rejoined(rebalance, ToString::to_string)
        }
        other => other.to_string(),
    }
}

fn rejoined(rebalance: &Rebalance, name: impl Fn(&MemberIdentity) -> String) -> String {
    let Some(first) = rebalance.gone.list.first() else { return format!("the same members {REJOINED}") };
    format!("{}{} {REJOINED}", name(&first.who), and_more(rebalance.gone.count - 1))
}

/// The member that an ongoing rebalance waits for and, if there is room, why it began.
pub(crate) fn of_ongoing(group: &GroupView, ongoing: &Ongoing, width: usize, look: &Look) -> String {
    let causes = |width| fitted(group, &ongoing.causes, &ongoing.beside, width, look);
    let [first, rest @ ..] = ongoing.waits_for.as_slice() else { return causes(width) };
    let name = look.name(&group.short_member_name(&first.who), NAME_WIDTHS[0]);
    let waiting = format!("waiting for {name}{}", and_more(rest.len()));
    let room = width.saturating_sub(text::width(&waiting) + 2);
    let causes = causes(room);
    if (1..=room).contains(&text::width(&causes)) { format!("{waiting}; {causes}") } else { waiting }
}

/// The cause with a member that is printed as its name alone.
fn renamed(group: &GroupView, cause: &Cause, width: usize, look: &Look) -> Cause {
    cause.with_member_display_name(|who| Name::new(look.name(&group.short_member_name(who), width)))
}

fn without_evidence(cause: &Cause) -> String {
    let CauseKind::Left { first, members: 1, why } = &cause.kind else { return cause.to_string() };
    let what = match why.verdict {
        DepartureCause::Left if why.was_away => "did not come back in time",
        DepartureCause::Left => "probably shut down",
        DepartureCause::Crashed => "probably crashed",
        DepartureCause::MissedRebalance => "was removed: it rejoined too late",
        DepartureCause::SlowPoll => "probably polled too late",
        DepartureCause::CrashedOrSlowPoll => "probably crashed or polled late",
        DepartureCause::CannotTell => "left, cause unknown",
    };
    format!("{first} {what}")
}
