//! Converts a parsed file to a plan: resolves names, fills in defaults and checks numbers.

#![allow(missing_docs, reason = "an item has a comment only if its name and type do not say enough")]

pub(super) mod boot_choices;
pub(super) mod choices;
pub(super) mod claims;
pub(super) mod contacts;
pub(super) mod explore;
pub(super) mod invariant;
pub(super) mod measures;
pub(super) mod moments;
pub(super) mod names;
mod network;
pub(super) mod own_words;
pub(super) mod prices;
pub(super) mod rules;
pub(super) mod schedule;
mod show;
pub(super) mod work;

use crate::faults;
use crate::language::file;
use crate::language::schema::{Ask, At, Disk, File, SyncHoldsText, When};
use crate::plot::{ExpectationRole, without_plot};
use crate::text::diagnostic::{Checked, Mistake, Span};
use crate::text::syntax::Node;
use choices::Choice;
use claims::{Expectation, check_claim, check_label};
use contacts::Contacts;
use explore::Exploration;
use names::{Does, Names, RuleName, checked_name};
use pessimist_check::measures::OwnMeasure;
use pessimist_check::{Answer, Claim, Question};
use pessimist_condition::Condition;
use pessimist_kernel::{Action, DiskPlan, Keys, Plan, Rule, RuleId, SyncHolds, Topology, UNNAMED};
use pessimist_node::{
    Cluster, ClusterError, NodeId, SimSpan, SimTime, with_boot_choices, with_late_nodes, with_words,
};
use prices::Prices;
use rules::KindNames;
use std::collections::BTreeMap;

pub struct Resolved {
    pub file: File,
    pub plan: Plan,
    pub questions: Vec<Question>,
    pub choices: Vec<Vec<Choice>>,
    pub expect: Vec<Expectation>,
    pub invariant: Vec<Condition>,
    pub kinds: KindNames,
    pub exploration: Exploration,
    pub measures: Vec<OwnMeasure>,
    pub prices: Option<Prices>,
    pub contacts: Option<Contacts>,
    pub intro: Option<String>,
    pub lesson: Option<String>,
}

/// Resolves a whole scenario after its variant was applied.
pub fn resolve(root: &Node) -> Checked<Resolved> {
    let file = file::read(root).map_err(|mistake| claims::with_cure_for_holds(root, mistake))?;
    let cluster = cluster(&file)?;
    let words = own_words::resolve(&cluster, &file.words.clone().unwrap_or_default())?;
    let cluster = with_words(&cluster, words);
    let mut names = Names { cluster, rules: vec![], topology: Topology::default(), keys: None };
    names.rules = rule_names(&file, root)?;
    let mut plan = Plan::new(names.cluster.clone());
    bounds(&file, &mut plan)?;
    network::refuse_if_too_large(&names.cluster, root)?;
    names.topology = network::topology(&names, &file.network)?;
    (plan.link, plan.links) = network::links(&names, &file.network)?;
    plan.topology = names.topology.clone();
    let contacts = file.contacts.as_ref().map(|text| contacts::resolve(&names, &plan, text)).transpose()?;
    let contacts = contacts.map(|(cluster, contacts)| {
        plan.cluster = cluster;
        contacts
    });
    plan.cluster =
        with_late_nodes(&plan.cluster, late_nodes(&names, file.late.as_deref().unwrap_or_default(), root)?);
    let boot_choices = boot_choices::resolve(&names, file.boot_choices.as_deref().unwrap_or_default())?;
    plan.cluster = with_boot_choices(&plan.cluster, boot_choices);
    for (name, clock) in &file.clocks.0 {
        let clock = clock.plan();
        plan.clocks.extend(names.nodes(name)?.into_iter().map(|node| (node, clock)));
    }
    plan.disk = disk_plan(&file.disk, &DiskPlan::default());
    for (name, disk) in &file.disks.0 {
        let disk = disk_plan(disk, &plan.disk);
        plan.disks.extend(names.nodes(name)?.into_iter().map(|node| (node, disk.clone())));
    }
    for (name, span) in &file.service.0 {
        plan.service.extend(names.nodes(name)?.into_iter().map(|node| (node, *span)));
    }
    (plan.rules, plan.keys) = Entries(root).rules(&names, &file)?;
    all_reached(&file, plan.until)?;
    network::refuse_faults_if_too_large(&plan, &file)?;
    names.keys = names::keys(&plan);
    let questions = file.ask.iter().map(|ask| question(&names, ask, root)).collect::<Checked<_>>()?;
    let choices = file.ask.iter().zip(root.list("ask")).map(|(ask, entry)| match ask {
        Ask::Guess(guess) => choices::resolve(&names, entry, &guess.answer.value),
        Ask::Judge(_) => Ok(Vec::new()),
    });
    let choices = choices.collect::<Checked<_>>()?;
    let expect = expectations(&names, &file, root)?;
    let mut kinds = KindNames::from_file(&file);
    if let Some(text) = &file.schedule {
        plan.schedule = Some(schedule::resolve(&names, &plan, text, root)?);
        kinds.add_schedule(text);
    }
    let exploration = explore::resolve(&names, &plan, &file.explore, &expect, root)?;
    let measures = file.measures.as_ref().map_or(Ok(Vec::new()), |it| measures::resolve(&names, root, it))?;
    let prices = file.prices.as_ref().map(|prices| prices::resolve(&plan, prices)).transpose()?;
    file.show.iter().flatten().try_for_each(|shown| show::check(&names, shown))?;
    let invariant = invariant::resolve(&plan.cluster, file.prove.as_deref().unwrap_or_default())?;
    let lesson = own_words::paragraph(file.lesson.clone())?;
    let intro = own_words::paragraph(file.intro.clone())?;
    if let Some(schedule) = &mut plan.schedule {
        schedule.is_lenient = file.regression == Some(true);
    }

    Ok(Resolved {
        invariant,
        file,
        plan,
        questions,
        choices,
        expect,
        kinds,
        exploration,
        measures,
        prices,
        contacts,
        intro,
        lesson,
    })
}

fn late_nodes(names: &Names, late: &[At<String>], root: &Node) -> Checked<Vec<NodeId>> {
    let nodes = late.iter().map(|name| names.nodes(name)).collect::<Checked<Vec<_>>>()?.concat();
    match late.first() {
        Some(first) if ["explore", "prove"].iter().any(|field| root.field(field).is_some()) => Err(first
            .mistake("in a search or a proof, all nodes run from the beginning")
            .label("remove the field late")),
        Some(first) if names.cluster.ids().all(|node| nodes.contains(&node)) => {
            Err(first.mistake("expected at least one node that is not late"))
        }
        _ => Ok(nodes),
    }
}

fn cluster(file: &File) -> Checked<Cluster> {
    let At { value: groups, span } = &file.cluster;
    if let Some((group, _)) = groups.0.iter().find(|(_, members)| members.is_empty()) {
        let mistake = group.mistake(format!("the group {:?} has no nodes", group.value));
        return Err(mistake.label("name at least one node, or remove the group"));
    }
    // Check the number of nodes before comparing all names with each other, because a file can contain a hundred
    // thousand names.
    let count: usize = groups.0.iter().map(|(_, members)| members.len()).sum();
    if count > Cluster::MAX_NODES {
        return Err(Mistake::says(ClusterError::TooMany(count).to_string()).at(span.clone()));
    }
    let named = groups
        .0
        .iter()
        .map(|(group, members)| (group.value.as_str(), members.iter().map(|member| member.value.as_str()).collect()));
    Cluster::new(named).map_err(|error| {
        let members = || groups.0.iter().flat_map(|(_, members)| members);
        let mistake = Mistake::says(error.to_string());
        match error {
            ClusterError::Twice(name) => {
                let mut spans = members().filter(|member| member.value == name).map(|member| member.span.clone());
                match (spans.next(), spans.next()) {
                    (Some(first), Some(second)) => mistake.at(second).related(first, "first here"),
                    _ => mistake.at(span.clone()),
                }
            }
            ClusterError::BadName(name) => {
                let name_span = members().find(|member| member.value == name).map_or(span, |member| &member.span);
                mistake.at(name_span.clone())
            }
            ClusterError::Empty => mistake.at(span.clone()).label("such as {\"replica\": [\"n1\", \"n2\"]}"),
            ClusterError::TooMany(_) => mistake.at(span.clone()),
        }
    })
}

/// Maximum duration of a run. A node's clock counts nanoseconds in a signed 64-bit integer, which covers 292 years,
/// and may also be wrong.
const CENTURY: SimSpan = SimSpan::seconds(100 * 365 * 86_400);

/// Checks and sets the limits of a run.
fn bounds(file: &File, plan: &mut Plan) -> Checked<()> {
    if let Some(until) = &file.until {
        if until.value == SimSpan::ZERO {
            let mistake = until.mistake("until must be longer than 0");
            return Err(mistake.note("until is the virtual duration of the run, such as \"3s\""));
        }
        if until.value > CENTURY {
            return Err(until.mistake("a run can last at most a hundred years"));
        }
        plan.until = SimTime(until.value.0);
    }
    if let Some(events) = &file.events {
        if events.value == 0 {
            return Err(events.mistake("events must be at least 1"));
        }
        plan.max_events = events.value;
    }
    if let Some(inbox) = &file.inbox {
        plan.inbox = inbox.value as usize;
    }
    plan.seed = file.seed.unwrap_or(0);
    plan.sync_holds = match file.sync_holds {
        SyncHoldsText::Node => SyncHolds::Node,
        SyncHoldsText::Handler => SyncHolds::Handler,
    };
    Ok(())
}

fn disk_plan(disk: &Disk, base: &DiskPlan) -> DiskPlan {
    DiskPlan {
        sync: disk.sync.as_ref().map_or_else(|| base.sync.clone(), |law| law.0.clone()),
        mode: disk.mode.unwrap_or(base.mode),
    }
}

/// Returns a name for every rule: faults first, then the workload, then questions, in the order of the plan.
///
/// An entry without a label is named after its action, not after its position or time. So its random draws stay the
/// same when another entry is added or when its time changes. Such names begin with `~`, which labels cannot contain,
/// and are used only for random draws.
fn rule_names(file: &File, root: &Node) -> Checked<Vec<RuleName>> {
    let entries = Entries(root);
    let mut spans: BTreeMap<String, Span> = BTreeMap::new();
    let mut spent: BTreeMap<String, u32> = BTreeMap::new();
    let mut name = |when: When, does: Does, content: String| -> Checked<RuleName> {
        let key = match when.label {
            Some(label) => {
                checked_name(label, "a label")?;
                if let Some(first) = spans.insert(label.value.clone(), label.span.clone()) {
                    let mistake = label.mistake(format!("two entries have the label {:?}", label.value));
                    return Err(mistake.related(first, "first here"));
                }
                label.value.clone()
            }
            None => {
                let content = format!("{UNNAMED}{content}");
                let count = spent.entry(content.clone()).or_insert(0);
                *count += 1;
                if *count == 1 { content } else { format!("{content} #{count}") }
            }
        };
        let label = when.label.map(|label| label.value.clone());
        Ok(RuleName { label, key, does, lasts: when.lasting.is_some() })
    };
    let mut names = vec![];
    for (index, fault) in file.faults.iter().enumerate() {
        names.push(name(fault.when(), faults::hits(&fault.r#do.value), entries.content("faults", index, &["do"]))?);
    }
    for (index, work) in file.workload.iter().enumerate() {
        names.push(name(work.when(), Does::Operation, entries.content("workload", index, &["by", "op"]))?);
    }
    for (index, ask) in file.ask.iter().enumerate() {
        names.push(name(ask.when(), Does::Question, entries.content("ask", index, &["text"]))?);
    }
    Ok(names)
}

/// The entries of the file's lists as nodes, for the positions and contents that the types do not keep.
struct Entries<'a>(&'a Node);

impl Entries<'_> {
    fn span(&self, list: &str, index: usize) -> Span {
        self.0.list(list).get(index).map_or(0..0, Node::head)
    }

    fn content(&self, list: &str, index: usize, fields: &[&str]) -> String {
        let entry = self.0.list(list).get(index);
        let parts = fields.iter().filter_map(|field| entry?.field(field)).map(|field| field.value.canonical());
        parts.collect::<Vec<_>>().join(" ")
    }

    fn rules(&self, names: &Names, file: &File) -> Checked<(Vec<Rule>, BTreeMap<RuleId, Keys>)> {
        let (mut rules, mut keys) = (vec![], BTreeMap::new());
        for (index, fault) in file.faults.iter().enumerate() {
            let action = faults::action(names, &fault.r#do)?;
            rules.push(rule(names, rules.len(), fault.when(), self.span("faults", index), action, &fault.r#do.span)?);
        }
        for (index, work) in file.workload.iter().enumerate() {
            let span = self.span("workload", index);
            let (action, drawn) = work::asked(names, work, &span)?;
            keys.extend(drawn.map(|drawn| (rules.len(), drawn)));
            rules.push(rule(names, rules.len(), work.turns(), span.clone(), action, &span)?);
        }
        for (index, ask) in file.ask.iter().enumerate() {
            let span = self.span("ask", index);
            rules.push(rule(names, rules.len(), ask.when(), span.clone(), Action::Ask(index), &span)?);
        }
        no_circle(&rules, file)?;
        Ok((rules, keys))
    }
}

fn rule(names: &Names, id: usize, when: When, entry: Span, action: Action, what: &Span) -> Checked<Rule> {
    let (trigger, after) = rules::trigger(names, &when, entry)?;
    let lasting = when.lasting.map(|law| law.value.0.clone());
    let rule = Rule { label: Some(names.rules[id].key.clone()), trigger, after, lasting, action };
    rules::check(&rule, &when, what)?;
    Ok(rule)
}

/// Returns the triggers of all entries, in the order of the plan.
fn whens(file: &File) -> impl Iterator<Item = When<'_>> {
    let faults = file.faults.iter().map(|fault| fault.when());
    faults.chain(file.workload.iter().map(|work| work.when())).chain(file.ask.iter().map(|ask| ask.when()))
}

/// Rejects entries that can only happen after the end of the run.
fn all_reached(file: &File, until: SimTime) -> Checked<()> {
    match whens(file).flat_map(|when| [when.at, when.from]).flatten().find(|at| SimTime(at.value.0) > until) {
        None => Ok(()),
        Some(late) => {
            let end = SimSpan(until.0);
            let mistake = late.mistake(format!("the run is over by then: it ends at {end}"));
            Err(match &file.until {
                Some(until) => mistake.related(until.span.clone(), "the end"),
                None => {
                    let longer = late.value + end;
                    mistake.note(format!("write  until: \"{longer}\"  for a longer run"))
                }
            })
        }
    }
}

/// Rejects faults and operations that wait for each other in a cycle, because none of them would ever happen.
fn no_circle(rules: &[Rule], file: &File) -> Checked<()> {
    for (start, when) in whens(file).enumerate() {
        let mut at = start;
        for _ in 0..rules.len() {
            match rules::waits_for(&rules[at]) {
                Some(next) => at = next,
                None => break,
            }
            if at == start {
                let mistake = Mistake::says("this waits for itself, directly or through others: it never happens");
                let span = when.on.map_or(0..0, |on| on.span.clone());
                return Err(mistake.at(span));
            }
        }
    }
    Ok(())
}

fn question(names: &Names, ask: &Ask, root: &Node) -> Checked<Question> {
    match ask {
        Ask::Guess(guess) => {
            let answer = guess.answer.value.clone();
            if let Answer::Whether(claim) = &answer {
                check_claim(names, root, &At { value: claim.clone(), span: guess.answer.span.clone() })?;
            }
            check_label(names, root, &guess.answer.span, answer.label())?;
            Ok(Question::Guess { text: guess.text.clone(), answer, because: guess.because.clone() })
        }
        Ask::Judge(judge) => {
            check_claim(names, root, &judge.claim)?;
            let seeds = judge.seeds.value;
            if !(1..=1_000_000).contains(&seeds) {
                return Err(judge.seeds.mistake("seeds is the number of runs to judge, from 1 to 1000000"));
            }
            let (text, claim) = (judge.text.clone(), judge.claim.value.clone());
            Ok(Question::Judge { text, claim, seeds, because: judge.because.clone() })
        }
    }
}

fn expectations(names: &Names, file: &File, root: &Node) -> Checked<Vec<Expectation>> {
    let expectation = |(at, entry): (&At<Claim>, &Node)| {
        check_claim(names, root, at)?;
        let text = without_plot(entry).canonical();
        Ok(Expectation {
            claim: at.value.clone(),
            span: at.span.clone(),
            text,
            role: ExpectationRole::from_entry(entry),
        })
    };
    file.expect.iter().zip(root.list("expect")).map(expectation).collect()
}
