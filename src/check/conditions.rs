//! Conditions in claims, followed through a run.

use crate::claim::{Claim, Invariant, Since, State};
use crate::history::{History, Moment};
use crate::judge::Judge;
use crate::measures::table::COUNTED;
use crate::replicas::holdings;
use crate::verdict::{Finding, Miss};
use pessimist_condition::{Condition, Demand, Follower, Names, Need, Observed, Problem, Source, Step};
use pessimist_node::{Badge, Cluster, Event, EventId, Fact, Node, NodeId, SimTime, What, words_of};
use pessimist_trace::Instants;
use std::sync::Arc;

const STATES: &str = "the states of nodes, and a log has none, nor a trace whose run cannot be repeated";

/// Parses a condition of a claim. Names of keys and labels are not checked.
pub fn condition(text: &str, cluster: &Cluster) -> Result<Condition, Box<Problem>> {
    let measures = COUNTED.iter().map(|measure| measure.name()).collect();
    Condition::parse(text, &Names { cluster, keys: None, labels: None, measures })
}

/// The conditions that a judge follows.
///
/// A handler can declare several facts, and a condition is judged after the last of them.
#[derive(Clone, Debug)]
pub(super) struct Conditions {
    all: Arc<[Arc<Condition>]>,
    /// It follows those that facts can show.
    follower: Follower,
    /// The node of the last facts, and the event that caused them.
    handler: (Option<NodeId>, Option<EventId>),
    observed: Vec<Observed>,
}

impl Judge {
    /// Gives a judge the results for the conditions that read states. The judge itself sees only facts.
    pub fn set_observed(&mut self, observed: Vec<Observed>) {
        if let Some(conditions) = &mut self.conditions {
            conditions.observed = observed;
        }
    }

    pub fn observed(&self) -> &[Observed] {
        self.conditions.as_ref().map_or(&[], |conditions| &conditions.observed)
    }
}

/// Returns the text of the condition that a claim is about.
pub fn condition_of(claim: &Claim) -> Option<&str> {
    match claim {
        Claim::Always(Invariant { that, .. }) | Claim::Eventually { that: State::Meets(that), .. } => Some(that),
        _ => None,
    }
}

impl Judge {
    /// Returns whether a claim names a function that has raised an error in the run.
    pub fn has_failed_function(&self, claim: &Claim) -> bool {
        let observed = condition_of(claim).and_then(|text| self.observed_with_states(text));
        observed.is_some_and(|observed| observed.condition.is_function() && observed.steps.is_err())
    }

    /// Returns the needs of a claim's condition that have come up in the run, from the moment on at which the claim counts.
    pub fn needs(&self, claim: &Claim, end: SimTime) -> Vec<Need> {
        let (text, after) = match claim {
            Claim::Always(Invariant { that, after }) | Claim::Eventually { that: State::Meets(that), after, .. } => {
                (that, after)
            }
            _ => return Vec::new(),
        };
        let from = match after {
            None => Some(Moment::START),
            Some(Since::RunEnd) => Some(self.history.now()),
            Some(since) => self.history.moments(since).first().copied(),
        };
        from.zip(self.observe(text, end)).map_or(Vec::new(), |(from, observed)| observed.needs(from.event))
    }

    /// Returns the reasons why the condition of a claim may have said nothing in this run, although the claim is judged.
    pub fn doubts(&self, claim: &Claim, end: SimTime) -> Vec<String> {
        let unmet = self.needs(claim, end).into_iter().filter(|need| !need.is_met);
        unmet.filter(|need| need.demand == Demand::Remark).map(|need| need.lack).collect()
    }

    /// Returns the values that conditions can take from a judge at a time.
    pub fn measures_at(&self, time: SimTime) -> impl Source {
        Counts { history: &self.history, time }
    }
}

/// The values of measures at one moment.
struct Counts<'a> {
    history: &'a History,
    time: SimTime,
}

impl Source for Counts<'_> {
    fn time(&self) -> SimTime {
        self.time
    }

    fn measure(&self, name: &str) -> Option<u64> {
        let measure = COUNTED.iter().find(|measure| measure.name() == name)?;
        Some(self.history.count(*measure))
    }
}

impl Conditions {
    fn new(cluster: &Cluster, conditions: &[Arc<Condition>]) -> Self {
        let by_facts: Vec<_> = conditions.iter().filter(|it| it.beyond_facts().is_none()).cloned().collect();
        let follower = Follower::new(cluster, &by_facts);
        Conditions { all: conditions.into(), follower, handler: (None, None), observed: Vec::new() }
    }

    /// Judges the conditions as of the last event, if this event is not part of the same handler.
    pub fn settle<N: Node>(&mut self, event: &Event<'_, N>, history: &History) {
        let goes_on = match event.what {
            What::Fact(_) => (event.node, event.cause) == self.handler,
            // A message can also be lost much later, where it should arrive.
            What::Send { .. } | What::Lost { .. } => event.time == history.now().time,
            _ => false,
        };
        if !goes_on {
            let Moment { event, time } = history.now();
            self.follower.settle(event, &Counts { history, time });
        }
    }

    pub fn badge(&mut self, node: NodeId, badge: &Badge) {
        self.follower.badge(node, badge);
    }

    pub fn event<N: Node>(&mut self, event: &Event<'_, N>, history: &History) {
        self.handler = match event.what {
            What::Fact(_) => (event.node, event.cause),
            What::Send { .. } | What::Lost { .. } => self.handler,
            _ => (event.node, Some(event.id)),
        };
        let counts = Counts { history, time: event.time };
        self.follower.event(event, &counts);

        // A claim can count from the end of a labelled operation on.
        if let What::Fact(Fact::Returned { operation, .. } | Fact::TimedOut { operation }) = event.what
            && history.operation(*operation).is_some_and(|operation| operation.label.is_some())
        {
            self.follower.refresh(event.id, &counts);
        }
    }
}

impl Judge {
    /// Also follows these conditions, so that claims can use them. Call this before the run begins.
    pub fn following(mut self, conditions: &[Arc<Condition>]) -> Self {
        self.conditions = (!conditions.is_empty()).then(|| Box::new(Conditions::new(&self.cluster, conditions)));
        self
    }

    fn observed_with_states(&self, text: &str) -> Option<&Observed> {
        self.observed().iter().find(|observed| observed.condition.text().trim() == text.trim())
    }

    /// Returns the course of a condition in the run; `None` if nobody has followed it.
    pub(crate) fn observe(&self, text: &str, end: SimTime) -> Option<Observed> {
        if let Some(observed) = self.observed_with_states(text) {
            return Some(observed.clone());
        }
        let follower = &self.conditions.as_ref()?.follower;
        let index = follower.conditions().position(|known| known.text().trim() == text.trim())?;
        let now = self.history.now();
        Some(follower.observed(index, now.event, &self.measures_at(end.max(now.time))))
    }

    fn condition_called(&self, text: &str) -> Option<&Condition> {
        self.conditions.as_ref()?.all.iter().map(|known| &**known).find(|known| known.text().trim() == text.trim())
    }

    /// Returns the moments at which a condition changed between true, false and unknown; `None` if they are not known.
    fn condition_steps(&self, text: &str, end: SimTime) -> Option<Vec<Step>> {
        self.observe(text, end)?.steps.ok()
    }

    /// Returns the scenario's own words for a condition.
    pub(crate) fn condition_words(&self, text: &str) -> Option<&str> {
        words_of(&self.cluster).conditions.get(text).map(String::as_str)
    }

    /// Returns the values in a condition at the end of the run, unless it has none or is told in words.
    pub(crate) fn last_values(&self, text: &str, end: SimTime) -> Option<String> {
        if self.condition_words(text).is_some() {
            return None;
        }
        let values = self.condition_steps(text, end)?.last()?.values.to_string();
        (!values.is_empty()).then_some(values)
    }

    /// Returns the finding for a condition that has a mistake, or that needs more than the judge knows.
    pub(crate) fn unjudged_condition(&self, text: &str) -> Option<Finding> {
        let why = match self.observed_with_states(text) {
            Some(observed) => observed.steps.clone().err()?,
            None => format!("{} needs {STATES}", self.condition_called(text)?.beyond_facts()?),
        };
        Some(Finding::undecided(format!("{text}: cannot be judged: {why}")))
    }

    /// Returns the finding for a claim, unless its condition has lacked the evidence for it. All claims about conditions pass here.
    pub(crate) fn unless_without_evidence(&self, claim: &Claim, finding: Finding, end: SimTime) -> Finding {
        let Some(text) = condition_of(claim).filter(|_| finding.is_about_values()) else { return finding };
        let Some(Need { lack, demand, .. }) = self.needs(claim, end).into_iter().find(|need| !need.is_met) else {
            return finding;
        };

        let name = self.condition_words(text).map_or(text.to_owned(), |words| format!("\"{words}\""));
        let has_words = self.condition_words(text).is_some();
        match demand {
            Demand::Always => Finding::undecided(format!("{name}: cannot be judged: {lack}")),
            Demand::ForAnyPass => finding.lacking(claim, &name, &(lack + &self.hint_about_values(text)), demand),
            Demand::IfTrue if !finding.is_broken() => {
                finding.lacking(claim, &name, &format!("{lack}; to say that there is none, write  = 0"), demand)
            }
            // The words of a scenario replace all remarks about the condition.
            _ if has_words => finding,
            Demand::IfTrue => finding.lacking(claim, &name, &lack, demand),
            Demand::OfManyRuns | Demand::Remark => finding.with_remark(&lack),
        }
    }

    /// Returns the likely cause of a missing value, as the end of a sentence.
    fn hint_about_values(&self, text: &str) -> String {
        let reads_states = self.condition_called(text).is_some_and(Condition::reads_states);
        if reads_states && self.observed_with_states(text).is_none() {
            return format!("; a field needs {STATES}");
        }
        self.omission_in_applied().map_or(String::new(), |omission| format!("; {omission}"))
    }

    /// Returns the reason why a value in a condition is unknown since some event, if nodes disagree about it.
    fn dispute_about(&self, text: &str) -> Option<String> {
        let (key, id) = self.conditions.as_ref()?.follower.known().dispute(self.condition_called(text)?)?;
        let why = format!("one node has committed T{} and another has aborted it", id.0);
        Some(format!("undecided, because {why}, so {key} is not known"))
    }

    /// Returns the moments at which a condition becomes true, or is not true any more.
    pub(super) fn meeting_steps(&self, text: &str) -> Option<holdings::Steps> {
        let steps = self.condition_steps(text, self.history.now().time)?;
        Some(steps.iter().map(|step| (moment(step), step.holds == Some(true))).collect())
    }

    /// Judges a condition that must never be false.
    pub(super) fn find_always(&self, invariant: &Invariant, end: SimTime) -> Finding {
        let Invariant { that, after } = invariant;
        if let Some(finding) = self.unjudged_condition(that) {
            return finding;
        }
        let from = match after {
            None => Moment::START,
            Some(since) => match self.history.moments(since).first() {
                Some(moment) => *moment,
                None => return Finding::never(&since.to_string()),
            },
        };
        let Some(steps) = self.condition_steps(that, end) else {
            return Finding::undecided(format!("{that}: not followed in this run"));
        };
        // The last step before the first moment that matters still counts.
        let begins = steps.iter().rposition(|step| step.event <= from.event).unwrap_or(0);
        let steps = &steps[begins..];
        let clock = |step: &Step| Instants::until(end).clock(step.time.max(from.time)).trim_start().to_owned();
        let words = self.condition_words(that);
        if let Some(broken) = steps.iter().find(|step| step.holds == Some(false)) {
            // After the last event only time passes, so no event is to blame.
            let event = (broken.time <= self.history.now().time).then(|| broken.event.max(from.event));
            let place = event.map_or("the end of the run".to_owned(), |event| event.to_string());
            let is_false = format!("is false at {} ({place})", clock(broken));
            let text = match words {
                Some(words) => format!("\"{words}\" {is_false}"),
                None if broken.values.is_empty() => format!("{that} {is_false}"),
                None => format!("{that} {is_false}: {}", broken.values),
            };
            return Finding::missed(Miss::False(event), text, event);
        }
        if let Some(dispute) = self.dispute_about(that) {
            return Finding::undecided(format!("{}: {dispute}", words.unwrap_or(that)));
        }
        match (steps.iter().find(|step| step.holds == Some(true)), words) {
            (Some(_), Some(words)) if after.is_none() => Finding::held(words.to_owned(), None),
            (Some(first), Some(words)) => Finding::held(format!("{words}, from {} on", clock(first)), None),
            (None, Some(words)) => Finding::nothing("", &format!("\"{words}\" was never known")),
            (Some(first), None) => Finding::held(format!("{that} from {} on", clock(first)), None),
            (None, None) => Finding::nothing("", &format!("{that} was never known")),
        }
    }
}

fn moment(step: &Step) -> Moment {
    Moment { event: step.event, time: step.time }
}
