//! Sites, the cables between them, and the routes of messages.
//!
//! Routes are calculated once, before the run. The best route has the shortest mean delay, then the fewest cables, then the first cable by
//! name. Routes never change: if a cable is cut, messages do not take another route, as on a network whose routers learn of the cut slowly
//! or have no other route. So the cut of a cable affects exactly the pairs of nodes whose route uses it.

use crate::random::law::Law;
use pessimist_node::{NodeId, SortedMap};
use petgraph::algo::dijkstra;
use petgraph::graph::{NodeIndex, UnGraph};
use petgraph::visit::EdgeRef;

/// The sites of the nodes, and the cables between them. It is empty if a plan has no sites; then each pair of nodes has a separate link.
#[derive(Clone, Debug, Default)]
pub struct Topology {
    sites: Vec<Site>,
    cables: Vec<Cable>,
    at: SortedMap<NodeId, usize>,
    /// The route between two sites that have nodes: its cables, in order. Sites without a route between them have no entry.
    ways: SortedMap<(usize, usize), Vec<usize>>,
}

/// A site, such as a data centre. A site without nodes is a switch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Site {
    pub name: String,
    pub nodes: Vec<NodeId>,
}

/// A cable between two sites, for both directions.
#[derive(Clone, Debug, PartialEq)]
pub struct Cable {
    pub name: String,
    /// The positions of both ends in the list of sites.
    pub ends: (usize, usize),
    pub delay: Law,
}

impl Topology {
    /// Calculates the routes. Panics if a cable ends at a site that does not exist.
    pub fn new(sites: Vec<Site>, cables: Vec<Cable>) -> Self {
        let mut graph = UnGraph::<(), usize>::default();
        let vertices: Vec<NodeIndex> = sites.iter().map(|_| graph.add_node(())).collect();
        for (index, cable) in cables.iter().enumerate() {
            graph.add_edge(vertices[cable.ends.0], vertices[cable.ends.1], index);
        }
        // Each cable adds a cost of 1, which is less than the smallest possible difference in delay, one nanosecond.
        let cost = |cable: usize| (u128::from(cables[cable].delay.mean().0) << 32) + 1;
        let mut ways = SortedMap::new();
        let used = |index: &usize| !sites[*index].nodes.is_empty();
        for to in (0..sites.len()).filter(used) {
            let left = dijkstra(&graph, vertices[to], None, |edge| cost(*edge.weight()));
            for from in (0..sites.len()).filter(used).filter(|from| sites[*from].name < sites[to].name) {
                let (mut here, mut way) = (vertices[from], vec![]);
                while here != vertices[to] {
                    let on_the_way = graph.edges(here).filter(|edge| {
                        let beyond = left.get(&edge.target());
                        beyond.map(|beyond| beyond + cost(*edge.weight())) == left.get(&here).copied()
                    });
                    let best = on_the_way.min_by_key(|edge| &cables[*edge.weight()].name);
                    let Some(best) = best.filter(|_| left.contains_key(&here)) else { break };
                    way.push(*best.weight());
                    here = best.target();
                }
                if here == vertices[to] {
                    let back = way.iter().rev().copied().collect();
                    ways.insert((from, to), way);
                    ways.insert((to, from), back);
                }
            }
        }
        let at = sites.iter().enumerate().flat_map(|(index, site)| site.nodes.iter().map(move |node| (*node, index)));
        Topology { at: at.collect(), ways, sites, cables }
    }

    pub fn sites(&self) -> &[Site] {
        &self.sites
    }

    pub fn cables(&self) -> &[Cable] {
        &self.cables
    }

    /// Returns the cables of the route between two nodes of different sites, or `None` if there is no route or a node has no site.
    pub fn way(&self, from: NodeId, to: NodeId) -> Option<&[usize]> {
        Some(self.ways.get(&(*self.at.get(&from)?, *self.at.get(&to)?))?)
    }

    /// Returns the delay of a message between nodes of different sites, which is the sum of the delays of all cables on its route.
    pub fn delay(&self, from: NodeId, to: NodeId) -> Option<Law> {
        Some(Law::sum(self.way(from, to)?.iter().map(|cable| self.cables[*cable].delay.clone()).collect()))
    }

    /// Returns two sites that have nodes but no route between them, if there are any.
    pub fn apart(&self) -> Option<(&Site, &Site)> {
        let used = || self.sites.iter().enumerate().filter(|(_, site)| !site.nodes.is_empty());
        let mut pairs = used().flat_map(|one| used().map(move |other| (one, other)));
        let apart = pairs.find(|((one, _), (other, _))| one < other && !self.ways.contains_key(&(*one, *other)));
        apart.map(|((_, one), (_, other))| (one, other))
    }

    /// Returns the pairs of nodes whose route uses a cable.
    pub fn through_cable(&self, cable: usize) -> Vec<(NodeId, NodeId)> {
        self.pairs(|way| way.contains(&cable))
    }

    /// Returns the pairs of nodes whose route starts at, ends at or passes a site.
    pub fn through_site(&self, site: usize) -> Vec<(NodeId, NodeId)> {
        let touches = |cable: &usize| {
            let (one, other) = self.cables[*cable].ends;
            one == site || other == site
        };
        self.pairs(|way| way.iter().any(touches))
    }

    fn pairs(&self, wanted: impl Fn(&[usize]) -> bool) -> Vec<(NodeId, NodeId)> {
        let all = self.at.keys().flat_map(|from| self.at.keys().map(move |to| (*from, *to)));
        all.filter(|(from, to)| self.way(*from, *to).is_some_and(&wanted)).collect()
    }

    /// Describes a cable: `cable optics (dc - hub)`.
    pub fn cable_words(&self, cable: usize) -> String {
        let Cable { name, ends: (one, other), .. } = &self.cables[cable];
        format!("cable {name} ({} - {})", self.sites[*one].name, self.sites[*other].name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_node::{Cluster, SimSpan};

    /// Builds a topology from the names of sites, and from cables as (name, both ends, milliseconds). Each site has one node, or none if
    /// its name begins with `-`.
    fn topology(sites: &[&str], cables: &[(&str, usize, usize, u64)]) -> (Vec<NodeId>, Topology) {
        let mut names = vec![];
        let used = sites.iter().filter(|site| !site.starts_with('-'));
        names.extend(used.map(|site| format!("n-{site}")));
        let cluster = Cluster::new([("replica", names.iter().map(String::as_str).collect())]).unwrap();
        let site = |name: &&str| {
            let nodes = cluster.find(&format!("n-{name}")).into_iter().collect();
            Site { name: name.trim_start_matches('-').to_owned(), nodes }
        };
        let cable = |&(name, one, other, ms): &(&str, usize, usize, u64)| Cable {
            name: name.to_owned(),
            ends: (one, other),
            delay: Law::Constant(SimSpan::millis(ms)),
        };
        let topology = Topology::new(sites.iter().map(site).collect(), cables.iter().map(cable).collect());
        (cluster.ids().collect(), topology)
    }

    fn names<'a>(topology: &'a Topology, way: &[usize]) -> Vec<&'a str> {
        way.iter().map(|cable| topology.cables[*cable].name.as_str()).collect()
    }

    #[test]
    fn the_route_is_the_fastest_and_not_the_one_with_the_fewest_cables() {
        let cables = [("direct", 0, 1, 10), ("out", 0, 2, 4), ("in", 2, 1, 5)];
        let (nodes, topology) = topology(&["a", "b", "-hub"], &cables);
        let way = topology.way(nodes[0], nodes[1]).unwrap();
        assert_eq!(names(&topology, way), ["out", "in"]);
        assert_eq!(names(&topology, topology.way(nodes[1], nodes[0]).unwrap()), ["in", "out"]);
        assert_eq!(topology.delay(nodes[0], nodes[1]), Some(Law::Constant(SimSpan::millis(9))));
        assert_eq!(topology.way(nodes[0], nodes[0]), None);
    }

    #[test]
    fn equally_fast_routes_are_ordered_by_number_of_cables_and_then_by_name() {
        let cables = [("z", 0, 1, 10), ("y", 0, 1, 10), ("out", 0, 2, 5), ("in", 2, 1, 5)];
        let (nodes, topology) = topology(&["a", "b", "-hub"], &cables);
        assert_eq!(names(&topology, topology.way(nodes[0], nodes[1]).unwrap()), ["y"]);
        assert_eq!(names(&topology, topology.way(nodes[1], nodes[0]).unwrap()), ["y"]);
        assert_eq!(topology.through_cable(0), []);
    }

    #[test]
    fn routes_do_not_contain_loops_of_cables_without_delay() {
        let cables = [("a", 0, 2, 0), ("b", 2, 3, 0), ("c", 3, 0, 0), ("d", 3, 1, 0)];
        let (nodes, topology) = topology(&["a", "b", "-x", "-y"], &cables);
        assert_eq!(names(&topology, topology.way(nodes[0], nodes[1]).unwrap()), ["c", "d"]);
    }

    #[test]
    fn a_cable_carries_exactly_the_pairs_whose_route_uses_it() {
        let cables = [("optics", 0, 1, 1), ("transit", 1, 2, 30)];
        let (nodes, topology) = topology(&["dc", "hub", "pacific"], &cables);
        let [dc, hub, pacific] = [nodes[0], nodes[1], nodes[2]];
        let optics = [(dc, hub), (dc, pacific), (hub, dc), (pacific, dc)];
        assert_eq!(topology.through_cable(0), optics);
        assert_eq!(topology.through_site(0), optics);
        assert_eq!(topology.through_site(1).len(), 6, "all routes pass the hub, so its failure cuts all of them");
        assert_eq!(topology.cable_words(1), "cable transit (hub - pacific)");
        assert_eq!(topology.apart(), None);
    }

    #[test]
    fn sites_without_a_route_between_them_are_reported() {
        let (nodes, topology) = topology(&["a", "b", "c"], &[("ab", 0, 1, 1)]);
        let (one, other) = topology.apart().unwrap();
        assert_eq!((one.name.as_str(), other.name.as_str()), ("a", "c"));
        assert_eq!(topology.way(nodes[0], nodes[2]), None);
    }
}
