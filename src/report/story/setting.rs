//! Describes the setting of a scenario in words: nodes, network, the protocol's parameters, and faults that exist
//! from the start.

use pessimist_explain::exact_span;
use pessimist_kernel::{Cable, Law, Link, Order, Plan, starting_clock};
use pessimist_node::{ClockChange, DiskMode, Fault, Group, NodeId, SimSpan};
use pessimist_scenario::{Scenario, syntax};
use pessimist_trace::{called, count_of, listed};

/// Maximum length of the protocol's settings: a line and a half of a story.
const LONGEST: usize = 120;
/// Maximum number of links or cables that are described. If there are more, the text only counts them.
const LONG_LIST: usize = 3;

/// Describes nodes, network and protocol. The protocol is written as in the scenario, because its settings are not English words.
pub fn in_words(scenario: &Scenario) -> String {
    if scenario.is_unread() {
        return format!("{}; the network and the settings are not known", scenario.plan.cluster.names().join(" "));
    }
    if scenario.is_logged() {
        return format!("{}; times are those of the nodes' clocks", scenario.plan.cluster.names().join(" "));
    }
    format!("{} Protocol: {}.", introduction(scenario), protocol_text(scenario))
}

/// Introduces the nodes and the network: `Nodes: n1..n5 (replica), c1 (client). Network: delay 1-5 ms, no loss.`
pub fn introduction(scenario: &Scenario) -> String {
    let plan = &scenario.plan;
    if scenario.is_logged() || scenario.is_unread() {
        return format!("Nodes: {}.", in_words(scenario));
    }
    let group = |group: &Group| match member_words(plan, group) {
        names if names == group.name => names,
        names => format!("{names} ({})", group.name),
    };
    let groups: Vec<String> = plan.cluster.groups().iter().filter(|it| !it.members.is_empty()).map(group).collect();
    let network: Vec<String> =
        [link_words(plan)].into_iter().chain(odd_links(plan)).chain(cable_words(plan)).collect();
    format!("Nodes: {}. Network: {}.", groups.join(", "), network.join("; "))
}

/// Returns the scenario's own introduction, if it has one. Pictures and commands use the names of nodes. So the text ends with each name
/// that is not a word of the node's noun: `Here c1 is the customer.`
pub fn own_introduction(scenario: &Scenario) -> Option<String> {
    let (intro, cluster) = (scenario.intro()?, &scenario.plan.cluster);
    let renamed = cluster.ids().map(|node| (called(cluster, node), cluster.name(node)));
    let renamed = renamed.filter(|(noun, name)| !spaced_words(noun).contains(&spaced_words(name)));
    let pairs: Vec<String> = renamed.map(|(noun, name)| format!("{name} is {noun}")).collect();
    Some(if pairs.is_empty() { intro.to_owned() } else { format!("{intro} Here {}.", listed(&pairs)) })
}

/// Returns the words of a text in lower case, each between spaces. The `s` of `Ann's` is not a word.
fn spaced_words(text: &str) -> String {
    let text = text.to_lowercase().replace("'s ", " ");
    format!(" {} ", text.replace(|letter: char| !letter.is_alphanumeric(), " "))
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

/// Describes the usual link.
fn link_words(plan: &Plan) -> String {
    if let Some(schedule) = &plan.schedule {
        return format!("a fixed order, {} of 1 ms", count_of(schedule.steps.len(), "step"));
    }
    let link = &plan.link;
    let within = if plan.topology.sites().is_empty() { "" } else { " within a site" };
    let mut words = format!("delay {}{within}", law_words(&link.delay));

    words += &if link.loss_ppm == 0 { ", no loss".to_owned() } else { share_words("loss", link.loss_ppm) };
    if link.duplicate_ppm > 0 {
        words += &share_words("duplicates", link.duplicate_ppm);
    }
    if link.order == Order::Fifo {
        words += ", FIFO";
    } else if link.reorder_ppm > 0 {
        words += &share_words("reordering", link.reorder_ppm);
    }
    words
}

fn share_words(name: &str, ppm: u32) -> String {
    format!(", {name} {} %", f64::from(ppm) / 1e4)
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

/// Describes the cables between sites: `optics (dc to hub) 500 us`.
fn cable_words(plan: &Plan) -> Option<String> {
    let name = |site: usize| &plan.topology.sites()[site].name;
    let cable = |cable: &Cable| {
        format!("{} ({} to {}) {}", cable.name, name(cable.ends.0), name(cable.ends.1), law_words(&cable.delay))
    };
    let cables: Vec<String> = plan.topology.cables().iter().map(cable).collect();
    match cables.len() {
        0 => None,
        1..=LONG_LIST => Some(format!("cables {}", cables.join(", "))),
        count => Some(format!("{count} cables between {} sites", plan.topology.sites().len())),
    }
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
        let (from_word, to_word) = if back == Some(link) { ("between", "and") } else { ("from", "to") };
        let loss =
            if link.loss_ppm == plan.link.loss_ppm { String::new() } else { share_words("loss", link.loss_ppm) };
        let (from, to) = (plan.cluster.name(from), plan.cluster.name(to));
        descriptions.push(format!("{from_word} {from} {to_word} {to} {}{loss}", law_words(&link.delay)));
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

/// Returns the protocol as the scenario writes it, on one line; only its name if that is too long.
fn protocol_text(scenario: &Scenario) -> String {
    let pretty = syntax::parse(&scenario.protocol.text()).map_or_else(|_| String::new(), |node| node.pretty());
    let lines = pretty.lines().map(str::trim).collect::<Vec<_>>().join(" ");
    match lines.replace("( ", "(").replace(", )", ")").trim_end_matches("()") {
        text if (1..=LONGEST).contains(&text.len()) => text.to_owned(),
        _ => scenario.protocol.name.clone(),
    }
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
    for &node in plan.clocks.keys() {
        let clock = starting_clock(plan, node);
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
