//! The snapshot for people, as text or for a ticket: a summary, a table of groups, what would help those in trouble,
//! then problems. Control characters in names are escaped.

use std::sync::Arc;

use super::Outcome;
use super::document::{self, Document, Item, Part, Title};
use crate::diagnosis::cause::Advice;
use crate::diagnosis::cause::catalog::SHARED_CAUSE;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::{Distance, Reason};
use crate::diagnosis::view::{Fold, FoldedBacklogs, GroupView, NO_GROUPS, View};
use crate::model::figures::plural;
use crate::output::look::{Look, text};
use crate::output::table::groups::{GroupRow, Groups};
use crate::output::table::members::{MemberRow, Members};
use crate::output::table::partitions::{PartitionRow, Partitions};
use crate::output::table::printed::Printed;
use crate::output::table::slices::{SliceRow, Slices, topics_of};
use crate::output::table::sorting::Sort;
use crate::output::wording::advice;
use crate::output::wording::folded;
use crate::output::wording::selection::{NO_READERS, may_read_selected_topics};
use crate::output::wording::shared_cause;

/// What a snapshot for people lists.
#[derive(Debug, Clone, Copy, Default)]
pub struct Contents {
    /// The members, topics and partitions of each group.
    pub partitions: bool,
    /// Leaves out the groups that read none of the selected topics.
    pub selects_topics: bool,
}

pub struct Snapshot<'a> {
    pub outcome: &'a Outcome,
    contents: Contents,
    /// The worst first, as on the screen.
    pub groups: Vec<&'a Arc<GroupView>>,
    look: Look,
}

fn has_no_trend_yet(group: &GroupView) -> bool {
    let reason = group.judgement.lead().map(|lead| lead.reason);
    matches!(reason, Some(Reason::Distance(Distance::NoTrend { .. } | Distance::WatchedShortly { .. })))
}

impl<'a> Snapshot<'a> {
    pub fn new(outcome: &'a Outcome, contents: Contents) -> Self {
        let groups = outcome.view.groups.iter().filter(|it| !contents.selects_topics || may_read_selected_topics(it));
        let groups = Sort::<Groups>::default().sorted(groups.map(|group| (group, GroupRow::of(group))));
        Self { outcome, contents, groups, look: Look::plain() }
    }

    /// The text for a terminal with these columns and rows. Without one, every group is one line with all columns.
    pub fn text(&self, terminal: Option<(usize, usize)>) -> String {
        let width = terminal.map(|(width, _)| width);
        let all_advice = self.all_advice(width);
        let fits = |text: &str| terminal.is_none_or(|(_, height)| text.lines().count() < height);
        let whole = self.listing(&self.groups, width, &all_advice);
        let Some((_, height)) = terminal.filter(|_| !fits(&whole) && !self.contents.partitions) else { return whole };
        let folds_stopped = Fold::FoundStopped.applies_to(self.backlogs(Fold::FoundStopped).groups);
        let has_row = |group: &&Arc<GroupView>| !(is_fine(group) || (folds_stopped && group.is_found_stopped()));
        let troubled: Vec<_> = self.groups.iter().copied().filter(has_row).collect();
        let folds = folds_stopped || (!troubled.is_empty() && self.groups.len() - troubled.len() > 1);
        let listed = if folds { &troubled } else { &self.groups };
        let folded = self.listing(listed, width, &all_advice);
        if fits(&folded) {
            return folded;
        }
        // A line is for the prompt.
        let room = height.saturating_sub(self.listing(listed, width, "").lines().count() + 1);
        self.listing(listed, width, &self.first_steps(width, room))
    }

    /// Each piece of advice in full.
    fn all_advice(&self, width: Option<usize>) -> String {
        let line = |(group, advice): (&GroupView, &Advice)| {
            let text = advice::text(advice);
            // A command stays on one line, so that it can be copied.
            let has_command = advice.command().is_some_and(|command| text.contains(command));
            paragraph(&format!("advice for {}: {text}", group.id), if has_command { None } else { width })
        };
        self.advice().map(line).collect()
    }

    /// The first step for as many of the worst groups as fit into `room` lines, and where the rest is.
    fn first_steps(&self, width: Option<usize>, room: usize) -> String {
        let mut all: Vec<_> = self.advice().collect();
        all.dedup_by_key(|(group, _)| &group.id);
        let mut out = String::new();
        for (group, advice) in &all {
            let step = paragraph(&format!("advice for {}: {}", group.id, advice::step(advice)), width);
            if out.lines().count() + step.lines().count() >= room {
                break;
            }
            out += &step;
        }
        out + if all.is_empty() { "" } else { "For all advice in full, add | less\n" }
    }

    fn listing(&self, groups: &[&Arc<GroupView>], width: Option<usize>, advice: &str) -> String {
        let mut out: String = self.shared_causes().map(|cause| paragraph(&cause, width)).collect();
        out.push_str(&paragraph(&self.head_line(), width));
        out.extend(self.nothing().map(|words| paragraph(words, width)));
        out.push_str(&self.table(groups).text(width));
        if groups.len() < self.groups.len() && self.groups.iter().any(|group| is_fine(group)) {
            let folded = self.groups.iter().filter(|group| is_fine(group));
            let are = if folded.clone().all(|it| it.judgement.verdict == Verdict::Ok) {
                "OK"
            } else {
                "OK, empty or dormant"
            };
            out.push_str(&paragraph(
                &format!("{} more groups are {are}. To list them, add | less", folded.count()),
                width,
            ));
        }
        out.extend(self.folded_lines().map(|line| paragraph(&line, width)));
        for (group, tables) in self.details() {
            if self.groups.len() > 1 {
                out.extend(["\n", &paragraph(&group.id.safe(), width)]);
            }
            out.extend(tables.map(|table| format!("\n{}", table.text(width))));
        }
        let mut closing = advice.to_owned();
        closing
            .extend(self.outcome.view.problems.iter().map(|problem| paragraph(&format!("problem: {problem}"), width)));
        if self.groups.iter().any(|group| has_no_trend_yet(group)) {
            closing
                .push_str(&paragraph("For trends and causes, watch a live cluster for longer: --observe 30s", width));
        }
        closing.push_str(&super::samples::text(self.outcome, &self.look.zone, width));
        out + if self.contents.partitions && !closing.is_empty() { "\n" } else { "" } + &closing
    }

    pub(super) fn document(&self) -> Document {
        let mut parts: Vec<Part> = self.shared_causes().map(Part::Text).collect();
        parts.push(self.nothing().map_or_else(|| part(&self.table(&self.groups)), |it| Part::Text(it.to_owned())));
        for (group, tables) in self.details() {
            parts.push(Part::Heading(2, group.id.to_string()));
            parts.extend(tables.map(|table| part(&table)));
        }
        let of_group = |(group, advice): (&GroupView, &Advice)| Item {
            about: Some(group.id.to_string()),
            text: advice::text(advice),
        };
        let problems = self.outcome.view.problems.iter().map(|problem| problem.to_string().into()).collect();
        for (title, items) in [("Advice", self.advice().map(of_group).collect::<Vec<_>>()), ("Problems", problems)] {
            if !items.is_empty() {
                parts.extend([Part::Heading(2, title.to_owned()), Part::List(items)]);
            }
        }
        parts.extend(super::samples::parts(self.outcome, &self.look.zone));
        Document { title: self.head_line(), parts }
    }

    /// These groups, and then those that are gone, as they were last seen.
    fn table(&self, groups: &[&Arc<GroupView>]) -> Printed {
        let view = &self.outcome.view;
        let gone =
            self.outcome.gone.iter().map(|it| GroupRow { gone_for: Some(it.lasting(view)), ..GroupRow::of(&it.group) });
        Printed::of::<Groups>(groups.iter().map(|group| GroupRow::of(group)).chain(gone), view, &self.look)
    }

    /// The tables of each group's members, topics and partitions, if they were asked for.
    fn details(&self) -> impl Iterator<Item = (&GroupView, impl Iterator<Item = Printed>)> {
        let (view, look) = (&self.outcome.view, &self.look);
        self.groups.iter().filter(|_| self.contents.partitions).map(move |&group| {
            let members = Sort::<Members>::default().sorted(MemberRow::all(group).into_iter().map(|row| (row, row)));
            let topics = topics_of(group);
            let tables = [
                Printed::of::<Members>(members, view, look),
                Printed::of::<Slices>(topics.iter().map(SliceRow::of_group), view, look),
                Printed::of::<Partitions>(PartitionRow::all(group), view, look),
            ];
            (&**group, tables.into_iter().filter(|table| !table.columns.is_empty()))
        })
    }

    /// Why there is no table, unless the message on stderr says it.
    fn nothing(&self) -> Option<&'static str> {
        let Outcome { view, gone, .. } = self.outcome;
        match view.listing {
            _ if !gone.is_empty() || !self.groups.is_empty() => None,
            _ if !view.groups.is_empty() => Some(NO_READERS),
            listing => listing.is_some_and(|listing| listing.total == 0 && listing.complete).then_some(NO_GROUPS),
        }
    }

    pub(super) fn shared_causes(&self) -> impl Iterator<Item = String> {
        shared_cause::lines(&self.outcome.view.shared_causes()).into_iter().map(|line| format!("shared cause: {line}"))
    }

    /// What would help the groups in trouble. A shared cause stands once, at the top.
    pub(super) fn advice(&self) -> impl Iterator<Item = (&GroupView, &Advice)> {
        let troubled = self.groups.iter().filter(|group| group.is_in_live_trouble());
        let all = troubled.flat_map(|group| group.advice().iter().map(move |advice| (&***group, advice)));
        all.filter(|(_, advice)| !advice.is_from_remedy(&SHARED_CAUSE))
    }

    fn backlogs(&self, fold: Fold) -> FoldedBacklogs {
        FoldedBacklogs::among(self.groups.iter().map(|group| &***group), fold)
    }

    /// The unread records of the groups whose rows a terminal may have no room for.
    pub(super) fn folded_lines(&self) -> impl Iterator<Item = String> {
        Fold::ALL.into_iter().filter_map(|fold| {
            let all = self.backlogs(fold);
            let line = folded::backlogs(fold, all, &self.look);
            match fold {
                Fold::FoundStopped => fold.applies_to(all.groups).then_some(line),
                Fold::Dormant => (all.groups > 0).then(|| format!("{line}. Set aside with --exclude-group")),
            }
        })
    }

    pub(super) fn head_line(&self) -> String {
        let Outcome { view: View { cluster, listing, .. }, gone, complete, .. } = self.outcome;
        let dormant = self.groups.iter().filter(|group| group.is_dormant()).count();
        let parts = [
            Some(cluster.name.to_string()),
            cluster.simulated.then(|| "SIMULATED".to_owned()),
            cluster.brokers().map(|brokers| plural(brokers, "broker")),
            listing.map(|listing| format!("{} of {} groups", self.groups.len(), listing.total)),
            (dormant > 0).then(|| format!("{dormant} dormant")),
            (!gone.is_empty()).then(|| format!("{} gone", gone.len())),
            (!complete).then(|| "INCOMPLETE".to_owned()),
        ];
        parts.into_iter().flatten().collect::<Vec<_>>().join("  ")
    }
}

pub(super) fn paragraph(words: &str, width: Option<usize>) -> String {
    width.map_or_else(|| words.to_owned(), |width| text::wrap(words, width.saturating_sub(2)).join("\n  ")) + "\n"
}

/// Whether a group needs no row of its own on a terminal that is too small for all.
pub(super) fn is_fine(group: &GroupView) -> bool {
    group.is_dormant() || (group.judgement.severity == Severity::Ok && !group.is_falling_behind())
}

pub(super) fn part(table: &Printed) -> Part {
    let mut rows: Vec<Vec<document::Cell>> = Vec::new();
    let mut head = Vec::new();
    for column in &table.columns {
        head.push(if column.is_right { Title::Figures } else { Title::Text }(column.title.clone()));
        rows.resize(column.texts().count(), Vec::new());
        rows.iter_mut().zip(column.texts()).for_each(|(row, text)| row.push(text.into()));
    }
    if head.is_empty() { Part::Text(String::new()) } else { Part::Table(document::Table { head, rows }) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::evidence::{LagTotals, PartitionView, TimeLag};
    use crate::diagnosis::forecast::MemberView;
    use crate::diagnosis::verdict::{Finding, Judgement, Readers, Reason};
    use crate::model::{At, Listing, Name};

    const WHY: &str = "no member owns this partition; backlog 7 (t-1 and 1 more)";

    /// A stopped group, and healthy ones that read nothing.
    fn outcome(id: &str, healthy: usize) -> Outcome {
        let partition = |partition| PartitionView { topic: Name::new("t"), partition, ..PartitionView::default() };
        let (verdict, severity) = (Verdict::Stopped, Severity::Critical);
        let reason = Reason::from(Readers::NoOwner { lag: 7.into() });
        let reasons = vec![Finding { verdict, severity, reason, partition: Some(1), count: 2 }];
        let member = MemberView { id: Name::new("m-1"), client_id: Name::new("m"), ..MemberView::default() };
        let mut stopped = GroupView::named(id);
        stopped.members = vec![member];
        stopped.partitions = vec![partition(0), partition(1)];
        stopped.partition_judgements = vec![Judgement::default(); 2];
        stopped.totals = LagTotals { lag: 7, known: 2, doubtful: 7, abandoned: 1, ..LagTotals::default() };
        stopped.time_lag = TimeLag::MoreThan(std::time::Duration::from_secs(4));
        stopped.judgement = Judgement { verdict, severity, completeness: 1.0, reasons };
        let ok = |number| {
            let mut group = GroupView::named(&format!("ok-{number}"));
            group.judgement = Judgement { verdict: Verdict::Ok, severity: Severity::Ok, ..Judgement::default() };
            group.described_at = Some(At(0));
            group.progress_read = true;
            group
        };
        Outcome::of_past(View {
            groups: (0..healthy).map(ok).chain([stopped]).map(Arc::new).collect(),
            ..View::default()
        })
    }

    fn words(text: &str) -> String {
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    fn printed(outcome: &Outcome) -> String {
        Snapshot::new(outcome, Contents::default()).text(None)
    }

    #[test]
    fn an_empty_list_says_what_brokers_leave_out() {
        let text = |total, complete| {
            let listing = Some(Listing { total, complete, ..Listing::default() });
            printed(&Outcome::of_past(View { listing, ..View::default() }))
        };
        assert!(text(0, true).contains("DESCRIBE"));
        assert!(!text(0, false).contains("DESCRIBE") && !text(3, true).contains("DESCRIBE"));
    }

    #[test]
    fn text_and_markdown_have_the_same_cells() {
        let outcome = outcome("组", 0);
        let text = words(&printed(&outcome));
        assert!(
            text.contains("STOPPED 组 ") && text.contains("<=7 >=4.0s 1 abandoned") && text.ends_with(WHY),
            "{text}"
        );
        assert!(
            Snapshot::new(&outcome, Contents::default())
                .document()
                .markdown()
                .contains("| \\<=7 | \\>=4.0s | 1 abandoned |")
        );
    }

    #[test]
    fn an_old_lag_is_marked_as_on_screen() {
        let mut outcome = outcome("g", 0);
        Arc::make_mut(&mut outcome.view.groups[0]).totals = LagTotals { stale: 2, last: 460, ..LagTotals::default() };
        assert!(printed(&outcome).contains(" 460? "), "{}", printed(&outcome));
    }

    #[test]
    fn every_width_keeps_the_whole_reason_and_the_name_comes_before_optional_columns() {
        for id in ["prod.notifications.email-sender.v1".to_owned(), "组".repeat(70)] {
            let outcome = outcome(&id, 0);
            for width in 40..250 {
                let table = Snapshot::new(&outcome, Contents::default()).text(Some((width, 50)));
                assert!(table.lines().all(|line| text::width(line) <= width), "{width}:\n{table}");
                assert!(words(&table).ends_with(WHY), "{table}");
                assert!(
                    table.contains(&id) || (width < text::width(&id) + 25 && !table.contains("MEMBERS")),
                    "{table}"
                );
            }
        }
    }

    #[test]
    fn healthy_groups_fold_only_if_the_trouble_would_scroll_away() {
        let outcome = outcome("g", 30);
        let text = |terminal| Snapshot::new(&outcome, Contents::default()).text(terminal);
        let short = text(Some((120, 24)));
        assert!(
            short.contains("30 more groups are OK") && short.contains("STOPPED") && !short.contains("ok-"),
            "{short}"
        );
        assert!(
            [text(Some((120, 50))), text(None)]
                .iter()
                .all(|text| text.contains("ok-29") && !text.contains("more groups"))
        );
    }

    #[test]
    fn partitions_and_members_are_listed_on_request_and_topics_select_groups() {
        let outcome = outcome("g", 2);
        let snapshot = Snapshot::new(&outcome, Contents { partitions: true, selects_topics: true });
        for text in [snapshot.text(None), snapshot.document().markdown()] {
            assert!(["m-1", "t-0", "COMMIT"].iter().all(|it| text.contains(it)) && !text.contains("ok-"), "{text}");
        }
    }
}
