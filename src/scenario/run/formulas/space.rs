//! Judges conditions in each state of a search.

use super::NameCheck;
use super::functions::{call, function_called};
use crate::run::states::{message, node_state};
use pessimist_check::watch::Watch;
use pessimist_condition::{Condition, Data, Demand, Evidence, Message, Need, Vocabulary};
use pessimist_kernel::search::{Action, Arrivals, Desk, Flaw, Machines, Print, Renumber, Space, Successors};
use pessimist_kernel::{Contents, Plan, Schedule};
use pessimist_node::{EventId, FunctionResult, GlobalState, Node, SortedMap, SortedSet};
use pessimist_trace::Selection;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

/// Maximum number of states whose marks a worker remembers, because many steps lead to the same state. Our choice: a few megabytes.
const REMEMBERED: usize = 1 << 16;

/// A space that also sets the mark of each invariant that is false in a state, and of each goal that is true in it.
pub struct WithConditions<N: Node> {
    space: Machines<N, Watch>,
    plan: Plan,
    config: N::Config,
    /// The invariants and then the goals, each with its mark.
    conditions: Vec<(u32, Arc<Condition>)>,
    invariants: usize,
    reads_states: bool,
    sees_messages: bool,
    names: NameCheck,
    vocabulary: Mutex<Vocabulary>,
    /// The evidence for each condition in all states so far.
    evidence: Mutex<Vec<Evidence>>,
    /// The first error that a function has raised.
    mistake: OnceLock<String>,
}

/// A worker's desk, with the values for its numbers.
struct Own {
    desk: Desk,
    machines: SortedMap<(usize, u32), Data>,
    messages: SortedMap<u32, Message>,
    marks: SortedMap<Print, u64>,
    /// The watchers whose facts the vocabulary has seen.
    watchers: SortedSet<u32>,
    evidence: Vec<Evidence>,
}

const FOREIGN: &str = "the desk belongs to this space";

fn own(desk: &mut Desk) -> &mut Own {
    desk.downcast_mut().expect(FOREIGN)
}

fn inner(desk: &Desk) -> &Desk {
    &desk.downcast_ref::<Own>().expect(FOREIGN).desk
}

fn looks_at_messages<N: Node>(condition: &Condition, config: &N::Config) -> bool {
    match condition.is_function() {
        true => function_called::<N>(config, condition.text()).is_some_and(|function| function.reads_messages),
        false => !condition.kinds().is_empty(),
    }
}

impl<N: Node> WithConditions<N> {
    /// Returns the space itself if there are no conditions. The first `invariants` of them must never be false, and the others are goals.
    pub fn around(
        mut space: Machines<N, Watch>,
        conditions: Vec<(u32, Arc<Condition>)>,
        invariants: usize,
        (plan, config): (&Plan, &N::Config),
        names: &NameCheck,
    ) -> Box<dyn Space> {
        if conditions.is_empty() {
            return Box::new(space);
        }

        let sees_messages = conditions.iter().any(|(_, condition)| looks_at_messages::<N>(condition, config));
        if sees_messages {
            space.take_every_arrival();
        }
        Box::new(WithConditions {
            space,
            plan: plan.clone(),
            config: config.clone(),
            reads_states: conditions.iter().any(|(_, condition)| condition.reads_states()),
            evidence: Mutex::new(conditions.iter().map(|(_, condition)| Evidence::new(condition)).collect()),
            conditions,
            invariants,
            sees_messages,
            names: names.clone(),
            vocabulary: Mutex::default(),
            mistake: OnceLock::new(),
        })
    }

    fn evidence(&self) -> MutexGuard<'_, Vec<Evidence>> {
        self.evidence.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the most serious need of a condition that no state has met.
    fn unmet_need(&self, index: usize) -> Option<Need> {
        let needs = self.evidence()[index].needs(&self.conditions[index].1, EventId(0));
        needs.into_iter().find(|need| !need.is_met && need.demand != Demand::Remark)
    }

    fn vocabulary(&self) -> MutexGuard<'_, Vocabulary> {
        self.vocabulary.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// An error counts as false, so that the search for a broken invariant ends at once.
    fn function_holds(&self, name: &str, contents: &Contents<'_, N, Watch>, state: &[u32]) -> bool {
        let function = function_called::<N>(&self.config, name).expect("the registry has checked the name");
        let (machines, messages) = contents.numbers(state);
        let messages =
            messages.into_iter().filter(|_| function.reads_messages).map(|it| contents.message(it)).collect();
        let state = GlobalState::new(&self.plan.cluster, |node| contents.machine(machines[node.index()]).0, messages);

        let result = call(&function, &state);
        if let FunctionResult::Failed(mistake) = &result {
            self.mistake.get_or_init(|| format!("the function {name} fails: {mistake}"));
        }
        result == FunctionResult::True
    }

    fn marks(&self, own: &mut Own, state: &[u32], print: Print) -> u64 {
        let contents = Contents::new(&self.space, &mut own.desk);
        let (number, watch) = contents.watcher(state);
        // Far fewer states differ in their facts than in their nodes.
        let key = if self.reads_states { print } else { number.into() };
        if let Some(marks) = own.marks.get(&key) {
            return *marks;
        }

        let known = watch.known().expect("the watch has these conditions");
        let (nodes, messages) = self.convert(&contents, state, &mut own.machines, &mut own.messages);
        let evidence_before = own.evidence.clone();
        let mut marks = 0;
        for (index, (mark, condition)) in self.conditions.iter().enumerate() {
            let holds = match condition.is_function() {
                true => Some(self.function_holds(condition.text(), &contents, state)),
                false => own.evidence[index].judge(condition, &mut known.world(condition, &nodes, &messages), known),
            };
            let is_goal = index >= self.invariants;
            marks |= u64::from(holds == Some(is_goal)) << mark;
        }
        if own.evidence != evidence_before {
            self.evidence().iter_mut().zip(&own.evidence).for_each(|(all, own)| all.join(own));
        }
        if known.has_node_facts() && own.watchers.insert(number) {
            self.plan.cluster.ids().for_each(|node| self.vocabulary().add_declared(node, known));
        }

        if own.marks.len() == REMEMBERED {
            own.marks.clear();
        }
        own.marks.insert(key, marks);
        marks
    }

    /// Returns the nodes and the messages of a state, as far as conditions read them. The maps have those that were converted before.
    fn convert(
        &self,
        contents: &Contents<'_, N, Watch>,
        state: &[u32],
        known_nodes: &mut SortedMap<(usize, u32), Data>,
        known_messages: &mut SortedMap<u32, Message>,
    ) -> (Vec<Data>, Vec<Message>) {
        let cluster = &self.plan.cluster;
        if !self.reads_states {
            return (vec![Data::None; cluster.len()], Vec::new());
        }

        let (machines, messages) = contents.numbers(state);
        let nodes = cluster.ids().zip(machines).map(|(node, number)| {
            let convert = || {
                let (state, disk, timers) = contents.machine(*number);
                let record =
                    node_state::<N>(node, (state, disk, &timers), &self.config, cluster, Selection::whole()).record;
                self.vocabulary().add_state(node, &record);
                record
            };
            known_nodes.entry((node.index(), *number)).or_insert_with(convert).clone()
        });
        let messages = messages.into_iter().filter(|_| self.sees_messages).map(|number| {
            let convert = || {
                let (from, to, msg) = contents.message(number);
                let message = message::<N>(from, to, msg, cluster);
                self.vocabulary().add_message(&message);
                message
            };
            known_messages.entry(number).or_insert_with(convert).clone()
        });
        (nodes.collect(), messages.collect())
    }
}

impl<N: Node> Space for WithConditions<N> {
    fn start(&self) -> (Vec<u32>, Print, u64) {
        let (state, print, marks) = self.space.start();
        let mut desk = self.desk();
        // A panic at a boot leaves no whole state.
        let more = if self.flaw(&desk).is_some() { 0 } else { self.marks(own(&mut desk), &state, print) };
        (state, print, marks | more)
    }

    fn starts(&self) -> u64 {
        self.space.starts()
    }

    fn nth_start(&self, desk: &mut Desk, number: u64) -> (Vec<u32>, Print, u64) {
        let own = own(desk);
        let (state, print, marks) = self.space.nth_start(&mut own.desk, number);
        let more = self.marks(own, &state, print);
        (state, print, marks | more)
    }

    fn start_as_the_run_does(&mut self) {
        self.space.start_as_the_run_does();
    }

    fn take_every_arrival(&mut self) {
        self.space.take_every_arrival();
    }

    fn sees_messages(&self) -> bool {
        self.sees_messages
    }

    fn desk(&self) -> Desk {
        Box::new(Own {
            desk: self.space.desk(),
            machines: SortedMap::new(),
            messages: SortedMap::new(),
            marks: SortedMap::new(),
            watchers: SortedSet::new(),
            evidence: self.evidence().clone(),
        })
    }

    fn expand(&self, desk: &mut Desk, state: &[u32], arrivals: Arrivals, next: &mut Successors) {
        let (own, first) = (own(desk), next.len());
        self.space.expand(&mut own.desk, state, arrivals, next);
        for index in first..next.len() {
            let marks = self.marks(own, next.state(index), next.prints[index]);
            next.marks[index] |= marks;
        }
    }

    fn canonical(&self, desk: &mut Desk, state: &[u32]) -> Print {
        self.space.canonical(&mut own(desk).desk, state)
    }

    fn alike(&self) -> Vec<String> {
        self.space.alike()
    }

    fn settle(&mut self, desks: Vec<Desk>) -> Vec<Renumber> {
        self.space.settle(desks.into_iter().map(|desk| desk.downcast::<Own>().expect(FOREIGN).desk).collect())
    }

    fn schedule(&self, start: u64, path: &[(Vec<u32>, Action)], desk: &mut Desk) -> Schedule {
        self.space.schedule(start, path, &mut own(desk).desk)
    }

    fn achieved(&self, desk: &Desk, state: &[u32]) -> u64 {
        self.space.achieved(inner(desk), state)
    }

    fn flaw<'a>(&'a self, desk: &'a Desk) -> Option<&'a Flaw> {
        self.space.flaw(inner(desk))
    }

    fn looked_at_clocks(&self) -> u64 {
        self.space.looked_at_clocks()
    }

    fn sizes(&self) -> [u64; 4] {
        self.space.sizes()
    }

    fn unknown_name(&self) -> Option<String> {
        if let Some(mistake) = self.mistake.get() {
            return Some(mistake.clone());
        }
        self.conditions.iter().enumerate().find_map(|(index, (_, condition))| {
            let wrong_type =
                self.unmet_need(index).filter(|need| need.demand == Demand::Always).map(|need| need.lack);
            let mistake = self.names.mistake::<N>(condition, &self.vocabulary(), &self.plan, &self.config);
            Some(format!("{condition}: {}", mistake.or(wrong_type)?))
        })
    }

    fn unjudged_invariants(&self) -> Vec<(usize, String)> {
        (0..self.invariants).filter_map(|index| Some((index, self.unmet_need(index)?.lack))).collect()
    }
}
