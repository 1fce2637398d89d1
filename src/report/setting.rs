//! Describes the setting of a scenario in words: nodes, network, the protocol's parameters, and faults that exist
//! from the start.

use pessimist_explain::internal::exact_span;
use pessimist_kernel::{Cable, Law, Link, Plan};
use pessimist_node::{ClockChange, DiskMode, Fault, Group, NodeId, SimSpan};
use pessimist_scenario::Scenario;
use pessimist_scenario::syntax::{self, Body, Kind, Node};
use pessimist_trace::internal::{count_of, spaced};
use pessimist_trace::{COLUMNS, spaced_units};

/// Maximum length of a description: two lines of a story.
const LONGEST: usize = 158;
/// Maximum length of lists and maps whose contents are shown. For longer ones the text only mentions them.
const LONG_LIST: usize = 3;

/// Describes nodes, network and parameters: `n1..n5, client c1; delay 1-5 ms, no loss; election 150-300 ms`.
pub fn in_words(scenario: &Scenario) -> String {
    if pessimist_scenario::internal::is_logged(scenario) {
        return format!("{}; times are those of the nodes' clocks", scenario.plan.cluster.names().join(" "));
    }
    let plan = &scenario.plan;
    let groups: Vec<String> = plan.cluster.groups().iter().map(|group| group_words(plan, group)).collect();
    let mut parts = vec![groups.join(", "), link_words(plan, ", no loss")];
    parts.extend(odd_links(plan));
    let cables = parts.len();
    parts.extend(cable_words(plan));
    parts.push(protocol_words(scenario, Detail::Whole));
    if parts.join("; ").len() > COLUMNS {
        // If the text does not fit on one line, leave out the default.
        parts[1] = link_words(plan, "");
    }
    let topology = &plan.topology;
    if parts.join("; ").len() > LONGEST && !topology.cables().is_empty() {
        parts[cables] = format!("{} cables between {} sites", topology.cables().len(), topology.sites().len());
    }
    let length = parts.join("; ").len();
    if let Some(protocol) = parts.last_mut().filter(|_| length > LONGEST) {
        *protocol = protocol_words(scenario, Detail::Heads);
    }
    while parts.len() > 2 && parts.join("; ").len() > LONGEST {
        parts.remove(2);
    }
    let mut text = parts.join("; ");
    if text.len() > LONGEST {
        text = text.chars().take(LONGEST - 4).collect::<String>() + " ...";
    }
    text
}

/// Introduces the nodes and the network: `Nodes: n1..n5 (replica), c1 (client). Network: delay 1-5 ms, no loss.`
pub fn introduction(scenario: &Scenario) -> String {
    let plan = &scenario.plan;
    if pessimist_scenario::internal::is_logged(scenario) {
        return format!("Nodes: {}.", in_words(scenario));
    }
    let group = |group: &Group| match member_words(plan, group) {
        names if names == group.name => names,
        names => format!("{names} ({})", group.name),
    };
    let groups: Vec<String> = plan.cluster.groups().iter().filter(|it| !it.members.is_empty()).map(group).collect();
    let network: Vec<String> = [link_words(plan, ", no loss")].into_iter().chain(odd_links(plan)).collect();
    format!("Nodes: {}. Network: {}.", groups.join(", "), network.join("; "))
}

fn group_words(plan: &Plan, group: &Group) -> String {
    let names = member_words(plan, group);
    if group.name == "replica" { names } else { format!("{} {names}", group.name) }
}

fn member_words(plan: &Plan, group: &Group) -> String {
    let names: Vec<&str> = group.members.iter().map(|&id| plan.cluster.name(id)).collect();
    match names.as_slice() {
        [first, .., last] if names.len() > 2 && is_row(&names) => format!("{first}..{last}"),
        names => names.join(" "),
    }
}

/// Returns whether names are numbered consecutively: `n1`, `n2`, `n3`.
fn is_row(names: &[&str]) -> bool {
    let stem = names[0].trim_end_matches(|c: char| c.is_ascii_digit());
    let number = |name: &&str| name.strip_prefix(stem)?.parse::<usize>().ok();
    let numbers: Option<Vec<usize>> = names.iter().map(number).collect();
    numbers.is_some_and(|numbers| numbers.windows(2).all(|pair| pair[0] + 1 == pair[1]))
}

/// Describes the usual link. `no_loss` is the end of the text if it loses nothing.
fn link_words(plan: &Plan, no_loss: &str) -> String {
    if let Some(schedule) = &plan.schedule {
        return format!("a fixed order, {} of 1 ms", count_of(schedule.steps.len(), "step"));
    }
    let link = &plan.link;
    let loss = if link.loss_ppm == 0 { no_loss.to_owned() } else { loss_words(link) };
    let within = if plan.topology.sites().is_empty() { "" } else { " within a site" };
    format!("delay {}{within}{loss}", law_words(&link.delay))
}

fn loss_words(link: &Link) -> String {
    format!(", loss {}.{:02}%", link.loss_ppm / 10_000, link.loss_ppm / 100 % 100)
}

fn law_words(law: &Law) -> String {
    match law {
        Law::Constant(span) => exact_span(*span),
        Law::Uniform(least, most) => between(&exact_span(*least), &exact_span(*most)),
        Law::Exponential(mean) => format!("exponential, mean {}", exact_span(*mean)),
        Law::LogNormal { median, sigma } => format!("log-normal, median {}, sigma {sigma}", exact_span(*median)),
        Law::Normal { mean, deviation } => {
            format!("normal, mean {}, deviation {}", exact_span(*mean), exact_span(*deviation))
        }
        Law::Pareto { scale, shape } => format!("Pareto from {}, shape {shape}", exact_span(*scale)),
        Law::Mixture(parts) => {
            let part = |(weight, law): &(u32, Law)| format!("{weight} parts {}", law_words(law));
            parts.iter().map(part).collect::<Vec<_>>().join(", ")
        }
        Law::Recorded(spans) => match (spans.iter().min(), spans.iter().max()) {
            (Some(least), Some(most)) => format!("as recorded, {}", between(&exact_span(*least), &exact_span(*most))),
            _ => "none".to_owned(),
        },
        Law::Sum(laws) => laws.iter().map(law_words).collect::<Vec<_>>().join(" and "),
    }
}

/// Describes the cables between sites: `optics dc-hub 500 us, transit hub-pacific 29-31 ms`.
fn cable_words(plan: &Plan) -> Option<String> {
    let name = |site: usize| &plan.topology.sites()[site].name;
    let cable = |cable: &Cable| {
        format!("{} {}-{} {}", cable.name, name(cable.ends.0), name(cable.ends.1), law_words(&cable.delay))
    };
    let cables: Vec<String> = plan.topology.cables().iter().map(cable).collect();
    (!cables.is_empty()).then(|| format!("cables {}", cables.join(", ")))
}

/// Describes the links that differ from the others, each pair of nodes once.
fn odd_links(plan: &Plan) -> Option<String> {
    let mut descriptions: Vec<String> = Vec::new();
    let usual = |from, to| match plan.topology.delay(from, to) {
        Some(delay) => Link { delay, ..plan.link.clone() },
        None => plan.link.clone(),
    };
    for (&(from, to), link) in plan.links.iter().filter(|((from, to), link)| **link != usual(*from, *to)) {
        let back = plan.links.get(&(to, from));
        if back == Some(link) && to < from {
            continue;
        }
        let arrow = if back == Some(link) { "-" } else { ">" };
        let loss = if link.loss_ppm == plan.link.loss_ppm { String::new() } else { loss_words(link) };
        let (from, to) = (plan.cluster.name(from), plan.cluster.name(to));
        descriptions.push(format!("{from}{arrow}{to} {}{loss}", law_words(&link.delay)));
    }
    match descriptions.len() {
        0 => None,
        1..=LONG_LIST => Some(descriptions.join(", ")),
        count => Some(format!("{count} links differ from the others")),
    }
}

/// Formats a range, and writes the unit once if it is the same: `1-5 ms`.
fn between(least: &str, most: &str) -> String {
    match (least.split_once(' '), most.split_once(' ')) {
        (Some((least, unit)), Some((_, same))) if unit == same => format!("{least}-{most}"),
        _ => format!("{least} to {most}"),
    }
}

/// Describes the protocol's parameters: `election 150-300 ms, heartbeat 50 ms`. Returns the protocol's name if all
/// have defaults.
fn protocol_words(scenario: &Scenario, detail: Detail) -> String {
    let parts = syntax::parse(&scenario.protocol.text()).map_or(Vec::new(), |node| parameters(&node, detail));
    if parts.is_empty() { words(&scenario.protocol.name) } else { parts.join(", ") }
}

/// The level of detail for a parameter that is a word with fields.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Detail {
    /// The word and its fields: `failover majority (of monitor, suspect 500 ms)`.
    Whole,
    /// Only the word: `failover majority`.
    Heads,
}

fn parameters(node: &Node, detail: Detail) -> Vec<String> {
    let mut parts = Vec::new();
    for field in node.fields() {
        let name = words(&field.name);
        match &field.value.kind {
            Kind::Record(Body::Fields(_)) => parts.extend(parameters(&field.value, detail)),
            Kind::Word(word, None) if word == "true" => parts.push(name),
            Kind::Word(word, None) if word == "false" => parts.push(format!("no {name}")),
            _ => parts.push(format!("{name} {}", value_words(&field.value, detail))),
        }
    }
    parts
}

fn value_words(node: &Node, detail: Detail) -> String {
    let several =
        |values: &[Node]| values.iter().map(|value| value_words(value, detail)).collect::<Vec<_>>().join(" ");

    match &node.kind {
        Kind::Text(text) => spaced_units(text),
        Kind::Number(number) => number.clone(),
        Kind::Word(word, None) => words(word),
        Kind::Word(word, Some(Body::Values(values))) if values.len() <= LONG_LIST => {
            format!("{} {}", words(word), several(values)).trim_end().to_owned()
        }
        Kind::Word(word, Some(Body::Fields(_))) => match (parameters(node, detail), detail) {
            (fields, Detail::Whole) if !fields.is_empty() => format!("{} ({})", words(word), fields.join(", ")),
            _ => words(word),
        },
        Kind::Record(Body::Values(values)) if values.len() == 2 => {
            between(&value_words(&values[0], detail), &value_words(&values[1], detail))
        }
        Kind::List(values) if values.len() <= LONG_LIST => several(values),
        _ => "given".to_owned(),
    }
}

/// Converts names such as `max_batch` and `CommitsOldTerm` to lower-case words.
fn words(name: &str) -> String {
    name.split(['_', ' ']).map(spaced).collect::<Vec<_>>().join(" ")
}

/// Returns the faults that exist from the start: unreliable disks, wrong clocks and slow nodes.
pub fn from_start(plan: &Plan) -> Vec<Fault> {
    let mut amiss = Vec::new();
    let has_disk = |node: &NodeId| plan.cluster.group_of(*node).name != "client";
    for node in plan.cluster.ids().filter(has_disk) {
        let mode = plan.disks.get(&node).unwrap_or(&plan.disk).mode;
        if mode != DiskMode::Loses {
            amiss.push(Fault::Disk(node, mode));
        }
    }
    for (&node, clock) in &plan.clocks {
        if clock.rate_ppb != 0 {
            amiss.push(Fault::Clock(node, ClockChange::Rate(clock.rate_ppb)));
        }
        if clock.offset_ns != 0 {
            amiss.push(Fault::Clock(node, ClockChange::Step(clock.offset_ns)));
        }
    }
    let slow = plan.service.iter().filter(|(_, span)| **span > SimSpan::ZERO);
    amiss.extend(slow.map(|(&node, &span)| Fault::Slow(node, span)));
    amiss
}
