//! The operations that a device offers to a person.

use super::access::Right;
use super::{Document, list_of};
use pessimist_node::{Cluster, Datum, Key, Move, NodeId, Op, SortedSet};

/// The list to write to if the document has none.
const FIRST_LIST: &str = "plan";

impl Document {
    /// Returns the moves of this device: add a line, change who may write, sync, and [lie](super::lies). A device offers them also if it has no
    /// right to them, because nothing can prevent a person from changing their own copy.
    pub(super) fn offers(&self, me: NodeId, cluster: &Cluster) -> Vec<Move> {
        let text = |text: &str| Datum::Text(text.into());
        let line = text(&format!("{} was here", cluster.name(me)));
        let mut lists: SortedSet<Key> =
            self.graph.iter().filter_map(|(_, change)| list_of(change).cloned()).collect();
        if lists.is_empty() {
            lists.insert(FIRST_LIST.into());
        }
        let add =
            |list: &Key| Move::with_value(format!("add a line to {list}"), Op::Append(list.clone(), line.clone()));
        let lie = |words: &str, task: &str, list: &Key, lines: &[&Datum]| {
            let list = [Datum::Text(list.clone())].into_iter().chain(lines.iter().copied().cloned());
            Move::with_value(words, Op::Do(task.into(), Datum::List(list.collect())))
        };
        let rights = |other: NodeId| {
            let name = cluster.name(other);
            let (words, task) = match self.access.has_right(other, Right::Write, &self.graph, &self.shown) {
                true => (format!("remove {name}"), "revoke"),
                false => (format!("let {name} write"), "grant"),
            };
            Move::new(words, Op::Do(task.into(), text(name)))
        };
        let mut moves: Vec<Move> = lists.iter().map(add).collect();
        moves.extend(cluster.ids().filter(|other| *other != me).map(rights));
        moves.push(Move::new("sync with the others", Op::Do("sync".into(), Datum::Absent)));
        if let Some(list) = lists.first() {
            moves.push(lie("lie: add a line, back-dated", "backdate", list, &[&line]));
            moves.push(lie(
                "lie: sign two lines, one for each half",
                "equivocate",
                list,
                &[&line, &text("no, I was not")],
            ));
        }
        moves
    }
}
