//! The field `prove`: conditions that together are an inductive invariant. The first one is the promise.

use super::claims::underlined;
use crate::language::schema::At;
use crate::text::diagnostic::{Checked, Mistake};
use crate::text::syntax::{Kind, Node};
use crate::{Diagnostic, Scenario};
use pessimist_condition::Condition;
use pessimist_node::Cluster;

pub fn resolve(cluster: &Cluster, texts: &[At<String>]) -> Checked<Vec<Condition>> {
    let parse = |text: &At<String>| {
        Condition::parse_for_proof(&text.value, cluster)
            .map_err(|problem| underlined(&problem, &text.value, text.span.clone()))
    };
    texts.iter().map(parse).collect()
}

/// Returns the conditions in a file, each with the number of its line. `#` begins a comment, and an indented line continues the one before.
pub fn conditions_in(text: &str) -> Vec<(usize, String)> {
    let mut conditions: Vec<(usize, usize, String)> = Vec::new();
    for (index, line) in text.lines().enumerate() {
        let indent = line.len() - line.trim_start().len();
        let condition = line.split('#').next().unwrap_or_default().split_whitespace().collect::<Vec<_>>().join(" ");
        match conditions.last_mut() {
            _ if condition.is_empty() => {}
            Some((_, first_indent, before)) if indent > *first_indent => *before += &format!(" {condition}"),
            _ => conditions.push((index + 1, indent, condition)),
        }
    }
    conditions.into_iter().map(|(line, _, condition)| (line, condition)).collect()
}

impl Scenario {
    /// Returns the scenario with one more node in a group. Its name is that of the group's last node, with the next free number.
    pub fn with_another_node(&self, group: &str) -> Result<Scenario, Diagnostic> {
        let cluster = &self.plan.cluster;
        let Some(last) = cluster.group(group).last() else {
            let groups = cluster.groups().iter().map(|group| group.name.as_str());
            return Err(
                self.diagnostic(Mistake::says(format!("this scenario has no group {group:?}")).one_of(group, groups))
            );
        };
        let stem = cluster.name(*last).trim_end_matches(|letter: char| letter.is_ascii_digit());
        let mut names = (cluster.group(group).len() + 1..).map(|number| format!("{stem}{number}"));
        let name = names.find(|name| cluster.find(name).is_none()).expect("there are enough numbers");
        let mut tree = self.tree.clone();
        if let Some(Kind::Map(groups)) = tree.field_mut("cluster").map(|field| &mut field.value.kind)
            && let Some((key, members)) =
                groups.iter_mut().find(|(key, _)| matches!(&key.kind, Kind::Text(text) if text == group))
            && let Kind::List(members) = &mut members.kind
        {
            members.push(Node { kind: Kind::Text(name), ..key.clone() });
        }
        let mut larger = Scenario::parse(&self.name, &tree.pretty(), None)?;
        larger.variant.clone_from(&self.variant);
        Ok(larger)
    }
}
