//! The story for a diagram: its moments by importance, each with the words that an arrow does not show.

use super::moments::{Class, Moment};
use super::page::{HINGE, Page, TURN, ranking};
use super::says::{Says, Trouble, effects, words_beside_arrows};
use super::{Posed, Sign, Story, Teller};
use crate::beats::{Beat, Caption, CaptionKind, Importance};
use pessimist_node::{AppliedRule, EventId, Fact, Fault, Outcome, Rule, RuleUse, SharedSort, SortedSet};
use pessimist_trace::{EventKind, Trace, as_sentence, called, event_text, own_fault_words, plain, result_words};

impl Story<'_> {
    /// Returns the chosen moments, the most important first. Each comes with those of its causes that no earlier one has.
    pub fn beats(&self) -> Vec<Beat> {
        let Story { teller, page } = self;
        let repeated = teller.repeated_rules(page);
        let ranked = ranking(teller, &page.sections).into_iter().filter(|index| page.chosen.contains(index));

        let (mut beats, mut asides, mut taken) = (Vec::new(), Vec::new(), SortedSet::new());
        for index in ranked {
            let moment = &teller.moments[index];
            if page.asides.contains(&index) && moment.class != Class::Breach {
                let text =
                    |says: &Says| teller.caption(index, Sign::None, says.sentence(teller.run.trace, moment.at));
                asides.push(Beat { captions: moment.aside.iter().map(text).collect(), ..Beat::default() });
            }
            if taken.contains(&index) {
                continue;
            }

            let mut beat =
                Beat { importance: teller.importance(moment, repeated.contains(&index)), ..Beat::default() };
            for member in teller.with_causes(index, &taken) {
                taken.insert(member);
                teller.add_moment(member, page, repeated.contains(&member), &mut beat);
            }
            beats.push(beat);
        }

        beats.extend(asides);
        beats.shared_sort_by_key(|beat| beat.importance);
        beats
    }
}

impl Teller<'_> {
    /// The event that answers a question is a hinge, and a rule that the scenario asks for is a turning point where it says something new.
    fn importance(&self, moment: &Moment, is_repeated: bool) -> Importance {
        let answers = |posed: &Posed| {
            posed.asked.shown.is_some_and(|shown| shown == moment.at || moment.covers.contains(&shown))
        };
        let is_asked_for =
            |applied: &AppliedRule| self.input.rules.iter().any(|it| it.rank.is_some() && it.applied == *applied);
        match moment.weight {
            HINGE.. => Importance::Hinge,
            _ if moment.is_cause() && self.input.questions.iter().any(answers) => Importance::Hinge,
            TURN.. => Importance::TurningPoint,
            _ if !is_repeated && stated_rules(moment).any(is_asked_for) => Importance::TurningPoint,
            _ => Importance::Detail,
        }
    }

    /// Adds the events and the words of a moment. `is_repeated`: an earlier moment has stated its rule.
    fn add_moment(&self, index: usize, page: &Page, is_repeated: bool, beat: &mut Beat) {
        let trace = self.run.trace;
        let closed = self.with_end(&self.moments[index], page);
        let moment = closed.as_ref().unwrap_or(&self.moments[index]);

        // Answers stand below the diagram, and its lanes show that nodes start.
        if moment.class == Class::Answer || matches!(moment.says[..], [Says::Boot(_)]) {
            return;
        }

        if moment.named {
            beat.events.push(moment.at);
            beat.events.extend(moment.covers.iter().filter(|event| trace.fault(**event).is_some()));
        }

        let rules: Vec<&AppliedRule> = stated_rules(moment).filter(|_| !is_repeated).collect();
        for part in moment.parts() {
            let caption = |text| Caption { event: part.at, ..self.caption(index, moment.mark, text) };
            beat.captions.extend(main_sentence(trace, &part, &rules).map(caption));
        }

        for says in &moment.below {
            match says {
                Says::Quorum(replies) => beat.events.extend(replies),
                Says::Rule(_) if is_repeated => {}
                _ => beat.captions.push(self.caption(index, Sign::None, says.sentence(trace, moment.at))),
            }
        }
    }

    fn caption(&self, index: usize, sign: Sign, text: String) -> Caption {
        let moment = &self.moments[index];
        let kind = match (moment.asks(), &moment.says[0]) {
            (Some(number), _) => CaptionKind::Question(number),
            (_, Says::Trouble(Trouble::FromStart { .. })) => CaptionKind::Opening,
            _ if !moment.named => CaptionKind::Summary { is_timed: moment.timed },
            _ if moment.class == Class::Breach => CaptionKind::Verdict,
            _ if is_one_of_lost_copies(self.run.trace, moment.at) => CaptionKind::Effect,
            _ => CaptionKind::Sentence(sign),
        };
        Caption { event: moment.at, order: index, kind, text: plain(&text) }
    }

    /// Returns the moments whose rules an earlier one has stated with the same words, apart from names and values. A rule is stated
    /// again where it decides a verdict, and in a verbose story.
    fn repeated_rules(&self, page: &Page) -> SortedSet<usize> {
        let trace = self.run.trace;
        let decides = |moment: &Moment| {
            self.input.breaches.iter().any(|breach| {
                trace.get(breach.at()).is_some() && trace.handler_of(breach.at()) == trace.handler_of(moment.at)
            })
        };

        let mut stated: Vec<(Rule, RuleUse, Vec<&str>)> = Vec::new();
        let mut repeated = SortedSet::new();
        for &index in page.chosen.iter().filter(|_| !self.input.verbose) {
            let moment = &self.moments[index];
            let mut shapes: Vec<_> =
                stated_rules(moment).map(|it| (it.rule, it.usage, shape(trace, &it.reason))).collect();
            let has_rules = !shapes.is_empty();
            shapes.retain(|shape| !stated.contains(shape));

            let is_telling_break = moment.mark == Sign::Trouble && moment.weight >= HINGE;
            if has_rules && shapes.is_empty() && !decides(moment) && !is_telling_break {
                repeated.insert(index);
            }
            stated.extend(shapes);
        }
        repeated
    }
}

impl Moment {
    /// Divides a moment with several faults of one instant, because each has its own row.
    fn parts(&self) -> Vec<Moment> {
        let fault_of =
            |says: &Says| if let Says::Trouble(Trouble::Strikes { event, .. }) = says { Some(*event) } else { None };
        let parts = self.says.chunk_by(|_, next| fault_of(next).is_none());
        parts
            .map(|says| Moment { at: fault_of(&says[0]).unwrap_or(self.at), says: says.to_vec(), ..self.clone() })
            .collect()
    }
}

fn stated_rules(moment: &Moment) -> impl Iterator<Item = &AppliedRule> {
    moment.says.iter().chain(&moment.below).filter_map(|says| match says {
        Says::Rule(applied) => Some(applied),
        _ => None,
    })
}

/// Returns the words of a reason that are neither values nor names of nodes.
fn shape<'a>(trace: &Trace, reason: &'a str) -> Vec<&'a str> {
    let cluster = trace.cluster();
    let is_name = |word: &str| cluster.ids().any(|node| cluster.name(node) == word || called(cluster, node) == word);
    let unquoted = reason.split('"').step_by(2).flat_map(|part| part.split([' ', ',', ':', ';', '.']));
    unquoted.filter(|word| !word.is_empty() && word.chars().all(char::is_alphabetic) && !is_name(word)).collect()
}

/// Returns the sentence of a moment, unless the arrow and the short words of its row say as much. `rules` are those that it states.
fn main_sentence(trace: &Trace, moment: &Moment, rules: &[&AppliedRule]) -> Option<String> {
    let sentence = |text: String| as_sentence(trace.cluster(), &text);
    let is_stamped_call = trace.operation(moment.at).is_some()
        && effects(trace, moment.at).any(|effect| trace.fact(effect).is_some_and(is_bare_stamp));

    match &moment.says[..] {
        [Says::Step(_) | Says::Requests(_)] if is_stamped_call => None,
        [Says::Broken { names, .. }] => {
            Some(Says::Broken { names: names.clone(), headline: None }.sentence(trace, moment.at))
        }
        _ if moment.is_cause() && is_one_of_lost_copies(trace, moment.at) => {
            own_fault_words(trace, trace.fault(moment.at)?).map(|own| sentence(own.to_string()))
        }
        [Says::Step(step)] => {
            let is_in_rule = |fact: &Fact| rules.iter().any(|applied| applied.fact.as_ref() == Some(fact));
            words_beside_arrows(trace, *step, &|fact| is_in_rule(fact) || is_bare_stamp(fact)).map(sentence)
        }
        [Says::Rule(_)] if rules.is_empty() => {
            trace.fact(moment.at).filter(|fact| !is_bare_stamp(fact)).map(|_| sentence(event_text(trace, moment.at)))
        }
        [Says::Declares(event)] if trace.fact(*event).is_some_and(is_bare_stamp) => None,
        _ if trace.fact(moment.at).is_some() && moment.is_cause() && only_ends_its_call(trace, moment.at) => None,
        [Says::Declares(event)] if trace.record(*event).kind() == EventKind::Deliver => None,
        _ => Some(moment.words(trace)),
    }
}

/// Returns whether an event only says that a call is done, in the step that has made the call.
fn only_ends_its_call(trace: &Trace, event: EventId) -> bool {
    let Some(Fact::Returned { operation, outcome: outcome @ Outcome::Ok(_) }) = trace.fact(event) else {
        return false;
    };
    let is_at_once = trace.operation(trace.handler_of(event)).is_some_and(|record| record.operation.id == *operation);
    is_at_once && !result_words(trace, *operation, outcome).1
}

/// Returns whether a fact is a stamp of no operation. Its row names the event, and says whether it sends or receives.
fn is_bare_stamp(fact: &Fact) -> bool {
    matches!(fact, Fact::Stamped { operation: None, .. })
}

/// Returns whether an event loses a message, and another copy is lost too. One row shows them all.
fn is_one_of_lost_copies(trace: &Trace, event: EventId) -> bool {
    let is_drop = trace.fault(event).is_some_and(|record| matches!(record.fault, Fault::Drop(..)));
    let Some(send) = trace.record(event).cause().filter(|_| is_drop || trace.loss(event).is_some()) else {
        return false;
    };

    let is_lost_copy = |other: &EventId| {
        *other != send
            && trace.name(*other) == trace.name(send)
            && trace.end_of(*other).is_some_and(|end| trace.loss(end).is_some())
    };
    effects(trace, trace.handler_of(send)).any(|other| is_lost_copy(&other))
}
