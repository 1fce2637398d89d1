//! The check that a step depends only on its question.
//!
//! Another instance repeats steps. It has another history and another order of hash tables, so a step that depends on a global variable, a
//! clock, a random number or such an order has different results. Notes are not compared: printing must not change a verdict.
//! Neither is the order of a map, which often comes from a set and then does no harm. The instances that carry out steps all have the same
//! order of sets.
//!
//! This check needs no knowledge of the language. The libraries in `languages/` add what only they can see, such as forbidden functions
//! and changed global variables.

use crate::answer::{Answer, Step};
use crate::data::Data;
use crate::memory::{ByPrint, Folded};
use crate::node::ProgramNode;
use crate::pool::locked;
use crate::question::{Input, Question};
use crate::record::Record;
use crate::text::cut;
use pessimist_node::{Cluster, Effect, Fact};
use pessimist_trace::outline_of;
use std::hash::{Hash, Hasher};
use std::mem::discriminant;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

/// This many first questions are all repeated, and of the later ones, one in [`SAMPLE`]. Our choice: single runs of some seconds are checked
/// completely, and a sweep takes an eighth longer. After [`MANY`] questions without a difference, one in [`LATE_SAMPLE`] is enough.
const ALWAYS_REPEATED: u64 = 2000;
const SAMPLE: u128 = 16;
const MANY: u64 = 20_000;
const LATE_SAMPLE: u128 = 64;

/// A sample would miss rare paths through the code. So this many first steps of each [`shape`] are also repeated, up to a number of shapes.
/// Both are our choice.
const EACH_SHAPE: u32 = 8;
const MOST_SHAPES: usize = 500;

const HINT: &str = "look for global variables, clocks, random numbers, and loops over a set or a hash map";

/// Chooses the steps to repeat.
#[derive(Default)]
pub struct Sampler {
    asked: AtomicU64,
    /// The number of steps with each [`shape`].
    shapes: Mutex<ByPrint<u32>>,
}

impl Sampler {
    /// Returns whether to repeat a new step, whose question has this fingerprint.
    pub fn is_due(&self, question: &Question<'_>, print: u128, answer: &Answer) -> bool {
        let asked = self.asked.fetch_add(1, Ordering::Relaxed);
        let is_rare = match answer {
            // A step that asks for the clock is asked again with it, and can be repeated then.
            Answer::Failed(_) | Answer::Clock => return false,
            Answer::Done(step) => self.is_rare(shape(question, step)),
            Answer::Choose(_) => false,
        };
        is_rare || asked < ALWAYS_REPEATED || print.is_multiple_of(if asked < MANY { SAMPLE } else { LATE_SAMPLE })
    }

    /// Counts a step with this shape, and returns whether it is one of the first.
    fn is_rare(&self, shape: u128) -> bool {
        let mut shapes = locked(&self.shapes);
        if shapes.len() < MOST_SHAPES {
            shapes.entry(shape).or_default();
        }
        shapes.get_mut(&shape).filter(|count| **count < EACH_SHAPE).map(|count| *count += 1).is_some()
    }
}

/// Returns a hash of a step's handler, its new role, the names of the fields that it changes, and the kinds of its effects. Steps with
/// different shapes have usually taken different paths through the code.
fn shape(question: &Question<'_>, step: &Step) -> u128 {
    let mut hasher = Folded::default();
    match question.input {
        Input::Message(_, record) | Input::Timer(record) => record.name().hash(&mut hasher),
        Input::Operation(operation) => discriminant(&operation.op).hash(&mut hasher),
        Input::Condition(call) => call.name.hash(&mut hasher),
        Input::Boot(_) => {}
    }
    step.badge.role.hash(&mut hasher);
    if step.state.pickled().is_some() {
        // To name the fields would take longer than the step.
        (question.state.map(Record::key) == Some(step.state.key())).hash(&mut hasher);
    } else {
        let fields = step.state.fields().iter().zip(question.state.iter().flat_map(|state| state.fields().values()));
        fields.filter(|((_, now), before)| now != before).for_each(|((name, _), _)| name.hash(&mut hasher));
    }
    for effect in step.effects.iter().filter(is_compared) {
        discriminant(effect).hash(&mut hasher);
        match effect {
            Effect::Send { msg, .. } => msg.name().hash(&mut hasher),
            Effect::Observe(fact) => discriminant(fact).hash(&mut hasher),
            _ => {}
        }
    }
    hasher.finish().into()
}

fn is_compared(effect: &&Effect<ProgramNode>) -> bool {
    !matches!(effect, Effect::Observe(Fact::Note(_)))
}

/// Returns the failure of a step whose repetition has failed, or has another result. `hint` is the program's own advice.
pub fn failure(first: &Answer, again: &Answer, cluster: &Cluster, hint: Option<&str>) -> Option<Answer> {
    let [one, other] = match (first, again) {
        _ if first == again => return None,
        (_, Answer::Failed(_)) => return Some(again.clone()),
        (Answer::Done(first), Answer::Done(again)) => difference(first, again, cluster)?,
        _ => [first, again].map(summary),
    };
    Some(Answer::failed(format!(
        "this step was carried out twice, with different results:\n  {}\n  {}\n\
         A step may depend only on its state and its input:\n{}",
        cut(&one, 100),
        cut(&other, 100),
        hint.unwrap_or(HINT)
    )))
}

/// Describes the kind of an answer.
pub fn summary(answer: &Answer) -> String {
    match answer {
        Answer::Choose(bound) => format!("it chooses among {bound} items"),
        Answer::Clock => "it reads the clock".to_owned(),
        Answer::Done(_) => "it ends".to_owned(),
        Answer::Failed(fault) => format!("it fails: {}", fault.text.replace('\n', "\n  ")),
    }
}

/// Returns whether two results have the same state, and the same effects in any order.
pub fn differ_only_in_order(first: &Step, again: &Step) -> bool {
    let mut left: Vec<_> = again.effects.iter().filter(is_compared).collect();
    let mut take = |effect| left.iter().position(|it| has_same_content(effect, it)).map(|index| left.remove(index));
    let has_all = first.effects.iter().filter(is_compared).all(|effect| take(effect).is_some());
    has_all && left.is_empty() && first.state.print() == again.state.print()
}

/// Describes the first field or effect in which two results differ, for each of them.
pub fn difference(first: &Step, again: &Step, cluster: &Cluster) -> Option<[String; 2]> {
    let states = [&first.state, &again.state];
    if first.state.key() != again.state.key() && first.state.print() != again.state.print() {
        let mut names = states.iter().flat_map(|state| state.fields().keys()).map(|name| name.as_str());
        let Some(name) = names.find(|name| first.state.field(name) != again.state.field(name)) else {
            return Some(states.map(|state| state.name().to_owned()));
        };
        return Some(different_parts(name, states.map(|state| state.field(name)), cluster));
    }
    let mut effects = [first, again].map(|step| step.effects.iter().filter(is_compared));
    loop {
        match effects.each_mut().map(Iterator::next) {
            [None, None] => return None,
            [Some(one), Some(other)] if has_same_content(one, other) => {}
            pair => return Some(pair.map(|effect| describe(effect, cluster))),
        }
    }
}

/// Returns whether two effects are equal, apart from the order of their maps.
fn has_same_content(one: &Effect<ProgramNode>, other: &Effect<ProgramNode>) -> bool {
    match (one, other) {
        (Effect::Send { to, msg }, Effect::Send { to: other_to, msg: other }) => {
            to == other_to && msg.print() == other.print()
        }
        (Effect::Write(write), Effect::Write(other)) => write.print() == other.print(),
        _ => one == other,
    }
}

/// Describes two values of a field. Long ones are shown without their middle, so this looks for the first item that differs.
fn different_parts(name: &str, values: [Option<&Data>; 2], cluster: &Cluster) -> [String; 2] {
    let shown =
        values.map(|value| value.map_or(format!("no {name}"), |it| format!("{name} = {}", outline_of(it, cluster))));
    if let [Some(Data::List(one)), Some(Data::List(other))] = values
        && shown[0] == shown[1]
    {
        let index = one.shared_with(other);
        return different_parts(
            &format!("{name}[{index}]"),
            [one, other].map(|list| list.from(index).next()),
            cluster,
        );
    }
    shown
}

fn describe(effect: Option<&Effect<ProgramNode>>, cluster: &Cluster) -> String {
    let shown = |record| outline_of(record, cluster);
    match effect {
        None => "no further effect".to_owned(),
        Some(Effect::Send { to, msg }) => format!("it sends {} {}", cluster.name(*to), shown(msg)),
        Some(Effect::SetTimer { timer, after }) => format!("it sets the timer {} to {after}", shown(timer)),
        Some(Effect::SetTimerBetween { timer, least, most }) => {
            format!("it sets the timer {} to between {least} and {most}", shown(timer))
        }
        Some(Effect::CancelTimer(timer)) => format!("it stops the timer {}", shown(timer)),
        Some(Effect::Write(write)) => format!("it writes {}", shown(write)),
        Some(Effect::Sync) => "it syncs".to_owned(),
        Some(Effect::Observe(fact)) => format!("it reports {}", outline_of(fact, cluster)),
    }
}
