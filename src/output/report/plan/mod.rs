//! `lagtop plan`: one group's current assignment next to another one, with the costs and gains of a switch. Works the
//! same from a cluster and from a saved input.

pub(crate) mod describe;
pub(crate) mod input;
mod json;
mod names;
mod settings;
mod text;

use std::borrow::Cow;

use crate::assign::TopicPartition;
use crate::assign::switch::Setup;
use crate::diagnosis::cause::lagtop_plan_command;
use crate::diagnosis::forecast::{Answered, Basis, Headroom, LagSum};
use crate::diagnosis::plan::{
    Answer, OptionRatingSettings, Options, PlanOption, PlanView, PlannedChange, Question, QuestionError,
};
use crate::metadata::edit::{Count, Edit};
use crate::metadata::what_if::{Foreseen, foresee};
use crate::model::{Name, name};
use crate::output::look::Charset;

pub(crate) use input::MemberDetails;
pub(crate) use input::Saved;
pub(crate) use names::MemberNames;

/// How a plan is printed. `--help` shows the comments on the variants.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum PlanFormat {
    /// For people.
    #[default]
    Table,
    /// For programs, and for --input: schema in docs/reference/snapshot-json.md.
    Json,
    /// For a ticket.
    Markdown,
    /// Consumer settings that apply the plan, for the Java assignor in examples/planned-assignor.
    Properties,
}

/// The answer to a question about a saved group.
#[derive(Debug)]
pub(crate) struct PlanReport<'a> {
    saved: &'a Saved,
    /// That of the saved group, at the input that the question asks about.
    basis: Cow<'a, Basis>,
    members: MemberDetails,
    now: Answered,
    answer: Answer,
    /// What the group can do, whatever the question.
    options: Options,
    setup: Setup,
    /// What the partitions that the question adds would do by themselves.
    by_itself: Option<Foreseen>,
    /// The answers if the group starts at earliest and at latest, in partitions without a commit.
    by_start: Option<Box<[Self; 2]>>,
    /// Whether the text has the statistics of both assignments.
    with_statistics: bool,
}

/// A partition that changes hands, or that is newly assigned.
struct Moved<'a> {
    topic: &'a Name,
    id: TopicPartition,
    from: Option<&'a Name>,
    to: &'a Name,
}

impl<'a> PlanReport<'a> {
    /// The report that answers a question.
    ///
    /// # Errors
    /// If the question makes no sense for this group.
    pub(crate) fn of(saved: &'a Saved, members: MemberDetails, question: &Question) -> Result<Self, QuestionError> {
        let scaled = saved.basis.for_traffic(question)?;
        let basis = &*scaled;
        let setup =
            basis.consumer_setup(basis.infer_library_if_unknown(members.program.unwrap_or_else(|| basis.program())));
        let terms = OptionRatingSettings { program: setup.program, drain_within: members.drain_within };
        // The answer and the list must have the same plan, and add their members to the same pools.
        let held = match (question.traffic, &members.held) {
            (Some(_), held) => basis.search_options_for_traffic(terms, held.as_ref().map_or(&[], |held| &held.limits)),
            (None, Some(held)) => held.clone(),
            (None, None) => basis.search_options(terms),
        };
        let mut answer = basis.answer_reusing_cached_plans(question, Some(&held), setup.program)?;
        answer.plan.notes.extend(answer.drawbacks.sentences(&|id| members.names.name(id).clone()));
        let by_itself = saved.metadata.as_ref().and_then(|(observation, reader)| {
            let count = |(topic, count): &(Name, u32)| Edit::Partitions {
                topic: topic.clone(),
                count: Count::To(*count as usize),
            };
            let edits: Vec<Edit> = question.partitions.iter().map(count).collect();
            foresee(observation, [reader.clone()], &edits).ok()?.groups.pop()
        });
        let diagnosed = if question.traffic.is_some() { None } else { members.options.clone() };
        let options = diagnosed.unwrap_or_else(|| {
            let options = basis.options(&held, terms);
            match basis.slow_member(&members.capacity_errors) {
                Some(slow) => options.with_slow_member_options(basis, &slow),
                None => options,
            }
        });
        // The cause of a backlog that only the question makes is known.
        let caveat = if question.traffic.is_some() && !saved.basis.has_backlog() { None } else { members.caveat };
        let options = options.with_move_limit(basis, question, (&held, terms)).with_caveat(caveat);
        let now = basis.now(&held.limits);
        Ok(Self {
            saved,
            basis: scaled,
            members,
            options,
            setup,
            now,
            answer,
            by_itself,
            by_start: None,
            with_statistics: false,
        })
    }

    /// Adds the answer for each of [`Saved::by_start`].
    pub(crate) fn with_starts(self, starts: &'a [Saved; 2]) -> Result<Self, QuestionError> {
        let [earliest, latest] = starts.each_ref().map(|saved| {
            let members = MemberDetails { held: None, options: None, is_start_unknown: false, ..self.members.clone() };
            Ok::<_, QuestionError>(
                Self::of(saved, members, &self.plan().question)?.with_statistics(self.with_statistics),
            )
        });
        Ok(Self { by_start: Some(Box::new([earliest?, latest?])), ..self })
    }

    pub(crate) fn with_statistics(self, with_statistics: bool) -> Self {
        Self { with_statistics, ..self }
    }

    fn instruction(&self, change: &PlannedChange) -> Option<String> {
        change.assignor_switch_instruction(self.setup, |more_members| {
            let (command, asked) = (lagtop_plan_command(None, &self.saved.group, more_members), &self.plan().question);
            let command = command? + &asked.traffic.map_or_default(|traffic| format!(" --traffic {traffic}"));
            match asked.max_moves {
                Some(moves) if usize::try_from(asked.members) == Ok(more_members) => {
                    Some(format!("{command} --max-moves {moves}"))
                }
                _ => Some(command),
            }
        })
    }

    /// A change, with the short name of the member that it is about.
    fn label(&self, option: &PlanOption) -> String {
        let mut option = option.clone();
        if let PlannedChange::Without(member) | PlannedChange::Replace(member) = &mut option.change {
            *member = self.members.names.name(member).clone();
        }
        option.label()
    }

    /// A change with its effect and its setting.
    fn option(&self, option: &PlanOption) -> String {
        let setting = self.instruction(&option.change).map(|setting| format!("; set {setting}"));
        format!("{}: {}{}", self.label(option), option.describe_effect(), setting.unwrap_or_default())
    }

    /// The report as text.
    ///
    /// # Errors
    /// If it cannot be written as JSON.
    pub(crate) fn print(&self, format: PlanFormat) -> serde_json::Result<String> {
        Ok(match format {
            PlanFormat::Table => text::document(self, Charset::Ascii).plain(),
            PlanFormat::Markdown => text::document(self, Charset::Unicode).markdown(),
            PlanFormat::Properties => self.properties(),
            PlanFormat::Json => name::safe_json(&serde_json::to_string_pretty(&json::plan(self))?).into_owned() + "\n",
        })
    }

    fn plan(&self) -> &PlanView {
        &self.answer.plan
    }

    /// The lag of the member at `index` under the current assignment; `None` for a member that the question adds.
    fn member_lag_now(&self, index: usize) -> Option<LagSum> {
        let basis = &self.saved.basis;
        let is_lower_bound = basis.pace.lacks_lag_of(&basis.input.members.get(index)?.owned);
        Some(LagSum { records: self.now.metrics.loads.get(index)?.lag, is_lower_bound })
    }

    /// How much input the group can take now and under the plan, if it has no backlog or the question is about its input.
    fn headroom(&self) -> Option<(Headroom, Option<Headroom>)> {
        if self.basis.has_backlog() && self.plan().question.traffic.is_none() {
            return None;
        }
        let pace = &self.basis.pace;
        Some((pace.headroom(&self.basis.current_member_loads())?, pace.headroom(&self.answer.loads())))
    }

    /// The busiest member's share of the input now and under the plan; `None` unless the group has input and no backlog.
    fn highest_input_shares(&self) -> Option<[f64; 2]> {
        let Basis { input, pace, .. } = &*self.basis;
        let total = pace.total_input();
        if self.basis.has_backlog() || self.has_unknown_lag() || !self.basis.knows_all_write_rates() || total <= 0.0 {
            return None;
        }
        let mut planned = vec![0.0; self.plan().members.len()];
        for (topic, rates) in pace.written.iter().enumerate() {
            for (partition, rate) in (0..).zip(rates) {
                if let Some((owner, rate)) = self.answer.owner(topic, partition).zip(*rate) {
                    planned[owner] += rate;
                }
            }
        }
        let now = input.members.iter().filter_map(|member| pace.total_write_rate(&member.owned)).fold(0.0, f64::max);
        Some([now, planned.into_iter().fold(0.0, f64::max)].map(|busiest| busiest / total))
    }

    fn has_unknown_lag(&self) -> bool {
        !self.saved.basis.pace.unknown_lags.is_empty()
    }

    /// The moves, in the order of topics and partitions.
    fn moves(&self) -> Vec<Moved<'_>> {
        let input = &self.saved.basis.input;
        let mut before: Vec<Vec<Option<&Name>>> =
            input.topics.iter().map(|topic| vec![None; topic.count() as usize]).collect();
        let present = input.members.iter().map(|member| (&member.id, &member.owned));
        for (id, owned) in present.chain(input.departed.iter().map(|gone| (&gone.id, &gone.owned))) {
            for tp in owned.iter().filter(|tp| input.exists(**tp)) {
                before[tp.topic as usize][tp.partition as usize] = Some(id);
            }
        }
        let mut moves = Vec::new();
        for (place, topic) in input.topics.iter().enumerate() {
            // A question may ask for more partitions than there are.
            for partition in 0..self.answer.partitions(place) as u32 {
                let owner = self.answer.owner(place, partition as i32);
                let Some(to) = owner.and_then(|owner| self.plan().members.get(owner)) else { continue };
                let from = before[place].get(partition as usize).copied().flatten();
                if from != Some(&to.id) {
                    moves.push(Moved {
                        topic: &topic.name,
                        id: TopicPartition { topic: place as u32, partition },
                        from,
                        to: &to.id,
                    });
                }
            }
        }
        moves
    }
}
