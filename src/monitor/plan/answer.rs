//! From a [`Basis`] and a [`Question`] to a [`PlanView`].

use std::borrow::Cow;
use std::collections::HashMap;

use super::pauses::Pauses;
use super::view::{DrainView, Fit, MemberChange, PlanView, PlannedMember};
use super::{Basis, Question, QuestionError, ways};
use crate::assign::lag_balanced::{self, FrontierPoint};
use crate::assign::metrics::Metrics;
use crate::assign::moves::{Moves, Owner};
use crate::assign::{Assignment, Assignor, GroupInput, Protocol, what_if};
use crate::health::{Drain, Forecast, MemberForecast};
use crate::model::Name;

/// A plan, and the owner of each partition under it.
#[derive(Debug, Clone, PartialEq)]
pub struct Answer {
    pub plan: PlanView,
    /// The owners by topic of the basis and partition number, as indexes into [`PlanView::members`].
    owners: Vec<Vec<Option<u32>>>,
}

impl Answer {
    /// How many partitions a topic of the basis has, including those that the question adds.
    pub fn partitions(&self, topic: usize) -> usize {
        self.owners.get(topic).map_or(0, Vec::len)
    }

    /// The owner of a partition under the plan, as an index into [`PlanView::members`]. `topic` is an index into the
    /// basis.
    pub fn owner(&self, topic: usize, partition: i32) -> Option<usize> {
        let owner = *self.owners.get(topic)?.get(usize::try_from(partition).ok()?)?;
        owner.map(|owner| owner as usize)
    }
}

/// Figures for the current assignment.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Answered {
    pub metrics: Metrics,
    pub drains: DrainView,
    /// The forecast for each member of the basis.
    pub members: Vec<MemberForecast>,
}

/// What an assignor made of a group.
struct Solved {
    asked: GroupInput,
    assignment: Assignment,
    frontier: Vec<FrontierPoint>,
    moves: Moves,
    forecast: Forecast,
}

impl Basis {
    /// The current assignment. It is empty during a rebalance, and if the group has no topics.
    pub fn current(&self) -> Assignment {
        Assignment::current(&self.input)
    }

    /// Figures for the current assignment.
    pub fn now(&self) -> Answered {
        let current = self.current();
        let forecast = self.pace.forecast(&self.input, &current, 0);
        let ahead = self.pace.outlook(&self.input, &current, 0);
        Answered {
            metrics: Metrics::of(&self.input, &current),
            drains: DrainView::of(&forecast, None, ahead),
            members: forecast.members,
        }
    }

    /// Runs the assignor on the group as the question wants it.
    fn solve(&self, question: &Question) -> Result<Solved, QuestionError> {
        if self.assigns_tasks() {
            return Err(QuestionError::Tasks);
        }
        if question.max_moves.is_some() && question.assignor != Assignor::LagBalanced {
            return Err(QuestionError::MaxMoves(question.assignor));
        }
        let asked = self.asked(question)?;
        let (assignment, mut frontier) = assign(&asked, question)?;
        let moves = Moves::between(&asked, &assignment);
        for point in &mut frontier {
            point.moves += moves.forced.len() as u32;
        }
        let forecast = self.pace.forecast(&asked, &assignment, moves.count());
        Ok(Solved { asked, assignment, frontier, moves, forecast })
    }

    /// When the lag would be gone, without the rest of the answer.
    ///
    /// # Errors
    /// If the question makes no sense for this group.
    pub(super) fn drain(&self, question: &Question) -> Result<Drain, QuestionError> {
        Ok(self.solve(question)?.forecast.group.drain)
    }

    /// The answer to a question.
    ///
    /// # Errors
    /// If the question makes no sense for this group.
    pub fn answer(&self, question: &Question) -> Result<Answer, QuestionError> {
        let Solved { asked, assignment, frontier, moves, forecast } = self.solve(question)?;
        let metrics = Metrics::of(&asked, &assignment);
        let members = self.members(&asked, &metrics, &forecast, &moves);
        let places: HashMap<&Name, usize> =
            members.iter().enumerate().map(|(place, member)| (&member.id, place)).collect();
        let place = |member: usize| places.get(&asked.members[member].id).copied();
        let mut owners: Vec<Vec<Option<u32>>> =
            asked.topics.iter().map(|topic| vec![None; topic.count() as usize]).collect();
        for (member, held) in assignment.members.iter().enumerate() {
            let owner = place(member).map(|place| place as u32);
            for tp in held {
                owners[tp.topic as usize][tp.partition as usize] = owner;
            }
        }
        let rebalance = self.pace.rebalance.filter(|_| moves.count() > 0);
        let ahead = self.pace.outlook(&asked, &assignment, moves.count());
        let mut drains = DrainView::of(&forecast, rebalance, ahead);
        drains.last = drains.last.and_then(place);
        let pauses = self.pauses(question.assignor, moves.count());
        let doubt = self.approximation(question.assignor).map(|why| format!("approximate: {why}"));
        let plan = PlanView {
            approximate: doubt.is_some(),
            assignor: question.assignor,
            question: question.clone(),
            if_used: self.unknown_assignor().is_some(),
            notes: doubt.into_iter().chain(self.notes(question.assignor, &asked, &metrics, pauses)).collect(),
            pauses,
            fit: self.fit(question.assignor),
            hash_order: question.assignor.depends_on_hash_order(),
            moves: moves.count(),
            forced: moves.forced.len(),
            assumptions: self.assumptions_of(question, &drains),
            members,
            metrics,
            drains,
            frontier,
        };
        Ok(Answer { plan, owners })
    }

    /// Whether the group could use an assignor.
    pub fn fit(&self, assignor: Assignor) -> Fit {
        match self.protocol {
            Some(protocol) if !assignor.protocols().contains(&protocol) => Fit::NotThisProtocol,
            None => Fit::NotThisProtocol,
            Some(_) if assignor == Assignor::Simple => Fit::BuiltIn,
            Some(_) if assignor.is_built_in() && self.client().setting(assignor).is_some() => Fit::BuiltIn,
            Some(_) => Fit::OwnClass,
        }
    }

    /// The group with the changes that the question asks for.
    fn asked(&self, question: &Question) -> Result<GroupInput, QuestionError> {
        let mut asked = self.input.clone();
        for id in &question.without {
            asked = what_if::without_member(&asked, id.raw())?;
        }
        for (topic, count) in &question.partitions {
            asked = what_if::with_partitions(&asked, topic.raw(), *count)?;
        }
        let by = question.members.unsigned_abs() as usize;
        Ok(match question.members {
            ..0 => what_if::with_fewer_members(&asked, by)?,
            0 => asked,
            _ => what_if::with_more_members(&asked, by),
        })
    }

    fn notes(&self, assignor: Assignor, asked: &GroupInput, metrics: &Metrics, pauses: Option<Pauses>) -> Vec<String> {
        let mut notes = ways::notes(assignor, asked, metrics, self.protocol);
        notes.extend(pauses.map(Pauses::words));
        notes.extend(self.unknown_assignor().map(|own| {
            format!("the group's assignor {own} is unknown to lagtop; this is the plan if it used {assignor}")
        }));
        notes
    }

    /// All members of the basis, followed by new ones.
    fn members(&self, asked: &GroupInput, metrics: &Metrics, forecast: &Forecast, moves: &Moves) -> Vec<PlannedMember> {
        let mut gained = vec![0; asked.members.len()];
        let mut lost = vec![0; asked.members.len()];
        let mut departed = vec![0; asked.departed.len()];
        for moved in moves.voluntary.iter().chain(&moves.forced) {
            gained[moved.to as usize] += 1;
            match moved.from {
                Owner::Member(from) => lost[from as usize] += 1,
                Owner::Former(from) => departed[from as usize] += 1,
            }
        }
        for (_, to) in &moves.taken {
            gained[*to as usize] += 1;
        }
        let mut known: HashMap<&Name, PlannedMember> = HashMap::with_capacity(asked.members.len());
        let all = asked.members.iter().zip(&metrics.loads).zip(&forecast.members).enumerate();
        for (place, ((member, load), drain)) in all {
            let planned = PlannedMember {
                id: member.id.clone(),
                presence: MemberChange::New,
                partitions: load.partitions as usize,
                lag: load.lag,
                gained: gained[place],
                lost: lost[place],
                drain: *drain,
            };
            known.insert(&member.id, planned);
        }
        let lost_by =
            |id: &Name| asked.departed.iter().position(|gone| gone.id == *id).map_or(0, |gone| departed[gone]);
        let mut members: Vec<PlannedMember> = Vec::with_capacity(known.len());
        for member in &self.input.members {
            members.push(match known.remove(&member.id) {
                Some(planned) => PlannedMember { presence: MemberChange::Stays, ..planned },
                None => PlannedMember {
                    id: member.id.clone(),
                    presence: MemberChange::Leaves,
                    lost: lost_by(&member.id),
                    ..PlannedMember::default()
                },
            });
        }
        members.extend(asked.members.iter().filter_map(|member| known.remove(&member.id)));
        members
    }

    fn assumptions_of(&self, question: &Question, drains: &DrainView) -> Vec<String> {
        let reset = Some(self.reset.words().to_owned()).filter(|_| !self.uncommitted.is_empty());
        let mut assumptions: Vec<String> = reset.into_iter().chain(self.assumptions.iter().cloned()).collect();
        if drains.group.assumed {
            let DrainView { measured, of, .. } = drains;
            assumptions.push(format!("unmeasured members count as the median ({measured} of {of} measured)"));
        }
        if question.members > 0 {
            assumptions.push("new members subscribe to the same topics as most members".to_owned());
        }
        if !question.partitions.is_empty() {
            assumptions.push("new partitions are empty and receive nothing".to_owned());
        }
        assumptions
    }
}

/// Runs the assignor. A coordinator leaves topics that do not exist out of subscriptions, so its assignors never see
/// them.
fn assign(asked: &GroupInput, question: &Question) -> Result<(Assignment, Vec<FrontierPoint>), QuestionError> {
    if question.assignor == Assignor::LagBalanced {
        let plan = lag_balanced::plan(asked, question.max_moves);
        return Ok((plan.assignment, plan.frontier));
    }
    let by_client = question.assignor.protocols().contains(&Protocol::Classic);
    let missing = |topic: &u32| asked.topics.get(*topic as usize).is_none_or(|topic| topic.partitions.is_none());
    let asked = if by_client || !asked.members.iter().flat_map(|member| &member.topics).any(missing) {
        Cow::Borrowed(asked)
    } else {
        let mut existing = asked.clone();
        for member in &mut existing.members {
            member.topics.retain(|topic| !missing(topic));
        }
        Cow::Owned(existing)
    };
    Ok((question.assignor.assign(&asked)?, Vec::new()))
}
