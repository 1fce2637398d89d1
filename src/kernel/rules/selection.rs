//! The choice of the nodes and links that a rule affects: by name, by role or at random.

use super::triggers::{Aspect, Firing};
use crate::environment::Environment;
use crate::plan::{LinkSelector, NodeSelector};
use pessimist_node::{Links, NodeId};
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};

impl Environment {
    /// Returns the node that a selector currently stands for, even if that node is down or paused. Returns `None` if there is no such node.
    pub fn select(&mut self, firing: Firing, selector: &NodeSelector) -> Option<NodeId> {
        self.select_able(firing, selector, &|_| true)
    }

    /// Does the same as [`Environment::select`], but if the selector allows several nodes, chooses only from those for which `able` is
    /// true.
    pub fn select_able(
        &mut self,
        firing: Firing,
        selector: &NodeSelector,
        able: &dyn Fn(NodeId) -> bool,
    ) -> Option<NodeId> {
        let cluster = self.plan.cluster.clone();
        let mut candidates: Vec<NodeId> = match selector {
            NodeSelector::Node(node) => return Some(*node),
            NodeSelector::Same(other) => return self.rules[*other].hit,
            NodeSelector::Itself => return firing.node,
            NodeSelector::Leader => return self.leader.map(|(_, node)| node),
            NodeSelector::LeaderOf(group) => {
                let leaders = cluster.group(group).iter().filter_map(|node| Some((*self.leaders.get(node)?, *node)));
                return leaders.max().map(|(_, node)| node);
            }
            NodeSelector::AFollower => {
                let leader = self.leader.map(|(_, node)| node)?;
                cluster.group_of(leader).members.iter().copied().filter(|&node| node != leader).collect()
            }
            NodeSelector::Random => self.servers(),
            NodeSelector::AnyOf(group) | NodeSelector::Each(group) => cluster.group(group).to_vec(),
        };
        candidates.retain(|node| able(*node));
        candidates.choose(&mut self.rule_draw(firing.rule, Aspect::Who)).copied()
    }

    fn servers(&self) -> Vec<NodeId> {
        let groups = self.plan.cluster.groups().iter().filter(|group| group.name != CLIENTS);
        groups.flat_map(|group| group.members.iter().copied()).collect()
    }

    /// Returns the links that a selector currently stands for, or `None` if it refers to a node that does not exist now.
    pub fn select_links(&mut self, firing: Firing, selector: &LinkSelector) -> Option<Links> {
        let pairs = self.select_pairs(firing, selector)?;
        let topology = &self.plan.topology;
        let carrier = match selector {
            LinkSelector::Cable(cable) => Some(topology.cable_words(*cable).into()),
            LinkSelector::Site(site) => Some(format!("site {}", topology.sites()[*site].name).into()),
            _ => None,
        };
        Some(Links { pairs, carrier })
    }

    fn select_pairs(&mut self, firing: Firing, selector: &LinkSelector) -> Option<Vec<(NodeId, NodeId)>> {
        let cluster = self.plan.cluster.clone();
        let all: Vec<NodeId> = cluster.ids().collect();
        let around = |node: NodeId| all.clone().into_iter().filter(move |&other| other != node);
        let links = match selector {
            LinkSelector::OneWay(from, to) => {
                vec![(self.select(firing, from)?, self.select(firing, to)?)]
            }
            LinkSelector::Between(one, other) => {
                let (one, other) = (self.select(firing, one)?, self.select(firing, other)?);
                vec![(one, other), (other, one)]
            }
            LinkSelector::Around(node) => {
                let node = self.select(firing, node)?;
                around(node).flat_map(|other| [(node, other), (other, node)]).collect()
            }
            LinkSelector::Into(node) => {
                let node = self.select(firing, node)?;
                around(node).map(|other| (other, node)).collect()
            }
            LinkSelector::OutOf(node) => {
                let node = self.select(firing, node)?;
                around(node).map(|other| (node, other)).collect()
            }
            LinkSelector::Sides(sides) => across(sides),
            LinkSelector::All => all.iter().flat_map(|&from| around(from).map(move |to| (from, to))).collect(),
            LinkSelector::MinorityWith(node) => {
                let (node, others) = self.shuffled_group(firing, node)?;
                let size = (others.len() / 2).saturating_sub(1);
                split(node, others, size)
            }
            LinkSelector::MajorityWith(node) => {
                let (node, others) = self.shuffled_group(firing, node)?;
                let size = others.len().div_ceil(2);
                split(node, others, size)
            }
            LinkSelector::Bridge(node) => {
                let (_, mut others) = self.shuffled_group(firing, node)?;
                let right = others.split_off(others.len() / 2);
                across(&[others, right])
            }
            LinkSelector::RandomSides => {
                let (node, others) = self.shuffled_group(firing, &NodeSelector::Random)?;
                let size = self.rule_draw(firing.rule, Aspect::Size).random_range(0..others.len().max(1));
                split(node, others, size)
            }
            LinkSelector::Cable(cable) => self.plan.topology.through_cable(*cable),
            LinkSelector::Site(site) => self.plan.topology.through_site(*site),
        };
        Some(links.into_iter().filter(|(from, to)| from != to).collect())
    }

    /// Returns a node, and the other nodes of its group in random order.
    fn shuffled_group(&mut self, firing: Firing, selector: &NodeSelector) -> Option<(NodeId, Vec<NodeId>)> {
        let node = self.select(firing, selector)?;
        let cluster = self.plan.cluster.clone();
        let group = cluster.group_of(node).members.iter().copied();
        let mut others: Vec<NodeId> = group.filter(|&other| other != node).collect();
        others.shuffle(&mut self.rule_draw(firing.rule, Aspect::Order));
        Some((node, others))
    }
}

/// Name of the group of clients, which random faults never affect.
pub const CLIENTS: &str = "client";

/// Returns all links between nodes of different sides, in both directions.
fn across(sides: &[Vec<NodeId>]) -> Vec<(NodeId, NodeId)> {
    let mut links = Vec::new();
    for (index, side) in sides.iter().enumerate() {
        for other in &sides[index + 1..] {
            links.extend(side.iter().flat_map(|&a| other.iter().flat_map(move |&b| [(a, b), (b, a)])));
        }
    }
    links
}

/// Returns the links between two sides: `node` with the first `size` of `others`, and the rest of `others`.
fn split(node: NodeId, mut others: Vec<NodeId>, size: usize) -> Vec<(NodeId, NodeId)> {
    let rest = others.split_off(size.min(others.len()));
    others.insert(0, node);
    across(&[others, rest])
}
