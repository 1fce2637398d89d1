//! Divides the picture: a compact table of the nodes, a ring or a curve if the scenario asks for one, and the space-time diagram below.
//!
//! The rows depend on the size of the panel and on samples of the whole run, so that nodes seldom move while a run is played. A row
//! grows for a value that no sample has seen.

use super::pieces::{BAR, BETWEEN, Moment, TIMER, is_essential, lines_needed, pieces};

use crate::text::line_width;
use pessimist_node::{Badge, Cluster, Group, SimSpan};
use pessimist_report::{Detail, Gauge, Kind, log_of};
use pessimist_trace::width;
use ratatui::layout::Rect;

/// The room that the nodes of a run need, found in samples.
#[derive(Clone, Debug, Default)]
pub struct Needs {
    pub nodes: Vec<NodeNeeds>,
    /// The width of the widest role with its term.
    role: usize,
    pub has_terms: bool,
    /// The name of the timer that the first node with a timer shows.
    pub timer: Option<String>,
    pub longest_timer: SimSpan,
    longest_log: u64,
    has_arrows: bool,
    pub has_curve: bool,
}

#[derive(Clone, Debug, Default)]
pub struct NodeNeeds {
    /// For each sample, the kinds and widths of the node's pieces, without its log.
    samples: Vec<Vec<(Kind, usize)>>,
    pub has_log: bool,
    pub has_timer: bool,
}

/// Minimum width of a role that has a term, because samples seldom catch a candidate: `candidate 9`.
const ROLE_WITH_TERM: usize = 11;
/// Width of `crashing`.
const LEAST_ROLE: usize = 8;
/// Maximum width of a name; longer names are cut.
pub const NAME_AT_MOST: usize = 12;

/// Describes a role with its term, in capitals if the node leads: `LEADER 3`.
pub fn role_and_term(badge: &Badge) -> String {
    let term = badge.term.map_or(String::new(), |term| format!(" {term}"));
    let role = if badge.leads { badge.role.to_uppercase() } else { badge.role.to_owned() };
    format!("{role}{term}")
}

impl Needs {
    pub fn new(nodes: usize) -> Self {
        Needs { nodes: vec![NodeNeeds::default(); nodes], role: LEAST_ROLE, ..Needs::default() }
    }

    /// Adds a sample of a node.
    pub fn add(&mut self, node: usize, badge: Option<&Badge>, gauges: &[Gauge], moment: Moment) {
        if let Some(badge) = badge {
            self.has_terms |= badge.term.is_some();
            let least = if badge.term.is_some() { ROLE_WITH_TERM } else { 0 };
            self.role = self.role.max(width(&role_and_term(badge))).max(least);
        }
        let timer = gauges.iter().find(|gauge| gauge.kind == Kind::Timer);
        self.timer = self.timer.take().or(timer.map(|timer| timer.text.clone()));
        if let Some(Detail::Countdown { from, until, .. }) = timer.and_then(|timer| timer.detail.as_ref()) {
            self.longest_timer = self.longest_timer.max(until.since(*from));
        }
        // A block takes about twice the room of a term.
        let length = log_of(gauges).map_or(0, |log| if log.is_chain { 2 * log.last } else { log.last });
        self.longest_log = self.longest_log.max(length);
        self.has_arrows |= gauges.iter().any(|gauge| gauge.kind == Kind::Arrows);
        let needs = &mut self.nodes[node];
        needs.has_timer |= timer.is_some_and(|timer| Some(&timer.text) == self.timer.as_ref());
        needs.has_log |= log_of(gauges).is_some();
        self.add_widths(node, gauges, moment);
    }

    /// Adds a sample that changes no column.
    pub fn add_widths(&mut self, node: usize, gauges: &[Gauge], moment: Moment) {
        let pieces = pieces(gauges, moment).into_iter().filter(|piece| piece.kind != Kind::Log);
        self.nodes[node].samples.push(pieces.map(|piece| (piece.kind, line_width(&piece.line))).collect());
    }

    pub fn logs(&self) -> usize {
        self.nodes.iter().filter(|node| node.has_log).count()
    }
}

impl NodeNeeds {
    /// Returns the largest result of a measure over all samples. It gets the widths of the pieces that are `wanted`.
    fn most(&self, wanted: impl Fn(Kind) -> bool, measure: impl Fn(&[usize]) -> usize) -> usize {
        let of_sample = |sample: &Vec<(Kind, usize)>| {
            measure(&sample.iter().filter(|(kind, _)| wanted(*kind)).map(|(_, width)| *width).collect::<Vec<_>>())
        };
        self.samples.iter().map(of_sample).max().unwrap_or(0)
    }
}

/// The areas of the picture. One that is not shown is empty.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    /// `None` if the nodes are too many for the panel.
    pub table: Option<Table>,
    pub ring: Rect,
    pub curve: Rect,
    pub diagram: Rect,
}

/// A table with the nodes from top to bottom.
#[derive(Clone, Debug, PartialEq)]
pub struct Table {
    /// The line for the headings of the timers and the logs; empty if there are none.
    pub heading: Rect,
    pub nodes: Vec<Rect>,
    /// The first node that shares its line with others. Such nodes have no columns.
    pub packed_from: usize,
    pub columns: Columns,
    /// The line after the table.
    bottom: u16,
}

/// The widths of a table's columns, each with the blank after it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Columns {
    pub name: usize,
    pub role: usize,
    pub timer: usize,
    pub log: usize,
}

/// The pieces for which a node claims lines of a table, in the order in which the claims are met.
#[derive(Clone, Copy)]
enum Claim {
    /// The pieces that a lesson can be about, such as a lock or a clock.
    Subject,
    /// The essential pieces, except a phrase beside a log, which mostly repeats the log.
    Urgent,
    Essential,
    All,
}

/// The width of a ring, its least and its largest height, and the largest number of its nodes.
const RING_WIDTH: u16 = 34;
const RING_HEIGHTS: (u16, u16) = (7, 16);
const MOST_ON_RING: usize = 16;
/// The least height of a curve, with its title.
const CURVE_HEIGHT: u16 = 4;
/// The number of lines that a large cluster leaves to the diagram, if its nodes can share lines.
const FOR_DIAGRAM: usize = 6;
/// Maximum number of lines of one node.
const MOST_LINES: usize = 8;
/// Minimum and maximum width of a long log in a table.
const LOG_WIDTHS: (usize, usize) = (24, 64);
/// Maximum number of entries of a log that is always shown whole, with three columns for each.
const SHORT_LOG: usize = 14;
/// Minimum width of a node that shares its line with others.
const PACKED_WIDTH: usize = 8;

impl Plan {
    /// Divides an area. `screen` is the height of the whole screen, which stays the same when the story or a question takes more lines.
    pub fn new(area: Rect, screen: u16, cluster: &Cluster, needs: &Needs) -> Plan {
        let mut ring = Rect { width: 0, height: 0, ..area };
        let nodes = cluster.len() as u16;
        if needs.has_arrows && cluster.len() <= MOST_ON_RING && area.height >= nodes.max(RING_HEIGHTS.0) {
            let height = (nodes + 2).max(screen / 3).clamp(RING_HEIGHTS.0, RING_HEIGHTS.1).min(area.height);
            ring = Rect { width: RING_WIDTH.min(area.width / 2), height, ..area };
        }

        let beside = Rect { x: ring.right(), width: area.width - ring.width, ..area };
        let table = table(beside, usize::from(screen), cluster, needs);
        let top = table.as_ref().map_or(area.y + 1, |table| table.bottom).max(ring.bottom());

        let free = area.bottom().saturating_sub(top);
        let height = if needs.has_curve && free >= CURVE_HEIGHT { (screen / 4).min(free) } else { 0 };
        let curve = Rect { y: top, height, ..area };
        Plan { table, ring, curve, diagram: Rect { y: curve.bottom(), height: free - height, ..area } }
    }

    /// Returns the area of each node.
    pub fn nodes(&self) -> &[Rect] {
        self.table.as_ref().map_or(&[], |table| &table.nodes)
    }
}

fn name_width(cluster: &Cluster) -> usize {
    cluster.names().iter().map(|name| width(name)).max().unwrap_or(1).min(NAME_AT_MOST)
}

/// Returns a table whose timers have numbers, unless these would take the room of something essential.
fn table(area: Rect, screen: usize, cluster: &Cluster, needs: &Needs) -> Option<Table> {
    let has_room = |table: &Table| {
        let mut rows = needs.nodes.iter().zip(&table.nodes[..table.packed_from]);
        rows.all(|(node, row)| {
            table.columns.lines(node, usize::from(row.width), Claim::Essential) <= usize::from(row.height)
        })
    };
    table_with(area, screen, cluster, needs, TIMER)
        .filter(has_room)
        .or_else(|| table_with(area, screen, cluster, needs, BAR))
}

fn table_with(area: Rect, screen: usize, cluster: &Cluster, needs: &Needs, timer: usize) -> Option<Table> {
    let mut columns = columns(area, cluster, needs, timer);
    let mut heading = Rect { height: u16::from(columns.timer + columns.log > 0).min(area.height), ..area };
    let lines = usize::from(area.height - heading.height);
    let compact = lines.saturating_sub(FOR_DIAGRAM).max(screen / 2).min(lines);
    let with_rows = [compact, lines].into_iter().find_map(|free| {
        let packing = packing(cluster, free, usize::from(area.width)).filter(|(first, _)| *first > 0)?;
        Some((lines, packing))
    });
    let (free, (packed_from, in_line)) = match with_rows {
        Some(found) => found,
        None => {
            columns = Columns { timer: 0, log: 0, ..columns };
            heading.height = 0;
            let free = usize::from(area.height).saturating_sub(1).max(1);
            (free, packing(cluster, free, usize::from(area.width))?)
        }
    };
    let packed_lines = (cluster.len() - packed_from).div_ceil(in_line);
    let heights = heights(
        cluster,
        &needs.nodes[..packed_from],
        columns,
        usize::from(area.width),
        (free - packed_lines, screen),
    );
    let mut nodes = Vec::new();
    let mut y = heading.bottom();
    for height in heights {
        nodes.push(Rect { y, height: height as u16, ..area });
        y += height as u16;
    }
    let share = area.width / in_line as u16;
    for index in 0..cluster.len() - packed_from {
        nodes.push(Rect::new(area.x + (index % in_line) as u16 * share, y + (index / in_line) as u16, share - 1, 1));
    }
    y += packed_lines as u16;

    Some(Table { heading, nodes, packed_from, columns, bottom: y })
}

fn columns(area: Rect, cluster: &Cluster, needs: &Needs, timer: usize) -> Columns {
    // A name has a mark before it.
    let name = name_width(cluster) + 2;
    let role = needs.role + 1;
    // Timers of other nodes than those with logs would only push the logs aside.
    let is_beside_log = |node: &NodeNeeds| node.has_timer && (node.has_log || needs.logs() == 0);
    let timer = if needs.nodes.iter().any(is_beside_log) { timer + 1 } else { 0 };
    let left = usize::from(area.width).saturating_sub(name + role + timer);
    let on_one_line = |widths: &[usize]| widths.iter().map(|width| width + BETWEEN.chars().count()).sum();
    let with_logs = needs.nodes.iter().filter(|node| node.has_log);
    let rest = with_logs.map(|node| node.most(|kind| is_essential(kind) && kind != Kind::Timer, on_one_line)).max();
    let entries = needs.longest_log as usize;
    let least = if entries <= SHORT_LOG { 3 * entries.max(SHORT_LOG / 3) + 1 } else { LOG_WIDTHS.0 };
    let log = rest.map_or(0, |rest| left.saturating_sub(rest).clamp(least, LOG_WIDTHS.1).min(left));
    Columns { name, role, timer, log }
}

/// Returns the first node that has to share its line, and the number of nodes in such a line. The last groups share first.
fn packing(cluster: &Cluster, lines: usize, columns: usize) -> Option<(usize, usize)> {
    let firsts = cluster.groups().iter().filter_map(|group| group.members.first()).map(|node| node.index());
    let starts: Vec<usize> = firsts.chain([cluster.len()]).rev().collect();
    let fits = |(start, in_line): &(usize, usize)| start + (cluster.len() - start).div_ceil(*in_line) <= lines;
    let roomy = starts.iter().flat_map(|start| [(*start, 2), (*start, 3)]);
    roomy.chain((4..=columns / PACKED_WIDTH).map(|in_line| (0, in_line))).find(fits)
}

impl Columns {
    /// Returns the columns at which a node's pieces begin, in its first line and in further lines.
    pub fn starts(&self, node: &NodeNeeds) -> (usize, usize) {
        let further = self.name + self.role;
        let own = if node.has_log {
            self.timer + self.log
        } else if node.has_timer {
            self.timer
        } else {
            0
        };
        (further + own, further)
    }

    /// Returns the number of lines that a node needs in a table of the given width.
    fn lines(&self, node: &NodeNeeds, width: usize, claim: Claim) -> usize {
        let (first, further) = self.starts(node);
        let has_own_column = |kind| kind == Kind::Timer && node.has_timer && self.timer > 0;
        let is_claimed = |kind| match claim {
            Claim::Subject => kind < Kind::Timer,
            Claim::Urgent => is_essential(kind) && !(kind == Kind::Phrase && node.has_log),
            Claim::Essential => is_essential(kind),
            Claim::All => true,
        };
        let is_wanted = |kind| is_claimed(kind) && !has_own_column(kind);
        node.most(is_wanted, |widths| {
            lines_needed(widths, width.saturating_sub(first), width.saturating_sub(further))
        })
    }
}

/// Shares the lines of a table: one for each node, then further ones for each [`Claim`]. Each may fill a share of the screen, and the rest is for the diagram.
///
/// All members of a group get a line for remarks, or none does. Uneven gaps would look like a fault, and give away who will lead.
fn heights(
    cluster: &Cluster,
    nodes: &[NodeNeeds],
    columns: Columns,
    width: usize,
    (lines, screen): (usize, usize),
) -> Vec<usize> {
    let mut heights = vec![1; nodes.len()];
    let mut share = |teams: Vec<Vec<usize>>, claim: Claim, lines: usize| {
        let most = |team: &Vec<usize>| team.iter().map(|node| columns.lines(&nodes[*node], width, claim)).max();
        let most: Vec<Option<usize>> = teams.iter().map(most).collect();
        for height in 2..=MOST_LINES {
            for (team, _) in teams.iter().zip(&most).filter(|(_, most)| **most >= Some(height)) {
                let more: usize = team.iter().map(|node| height.saturating_sub(heights[*node])).sum();
                if heights.iter().sum::<usize>() + more <= lines {
                    team.iter().for_each(|node| heights[*node] = heights[*node].max(height));
                }
            }
        }
    };
    for (claim, lines) in [
        (Claim::Subject, lines),
        (Claim::Urgent, lines.min(screen * 5 / 12)),
        (Claim::Essential, lines.min(screen / 4)),
    ] {
        share((0..nodes.len()).map(|node| vec![node]).collect(), claim, lines);
    }
    let members =
        |group: &Group| group.members.iter().map(|node| node.index()).filter(|node| *node < nodes.len()).collect();
    share(cluster.groups().iter().map(members).collect(), Claim::All, lines.min(screen / 7));
    heights
}
