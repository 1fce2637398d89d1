//! The fields of a message that matter, as many as fit into a line.

use pessimist_node::SharedSort;
use pessimist_trace::{Precision, Tree, width};

/// Names of fields that say how old a message is. A receiver must compare them, so a mistake is often there.
pub const AGES: &[&str] =
    &["term", "ballot", "epoch", "generation", "view", "token", "version", "stamp", "timestamp"];
/// Names of fields that hold the result which a message reports.
pub const RESULTS: &[&str] = &["granted", "value", "outcome", "result"];
/// Names of fields that only pair an answer with its request. A step counts attempts in its own note.
pub const IDENTIFIERS: &[&str] = &["operation", "request", "id", "msg_id", "in_reply_to", "attempt", "serial"];

/// Returns the content of a message in at most `room` columns: `term: 2, granted: true`. If not all fields fit, those that say how old the
/// message is are chosen first, and then its result. Returns `None` if the message has no content, or none of it fits.
pub fn message_fields(message: &Tree, room: usize) -> Option<String> {
    let fits = |text: &String| !text.is_empty() && width(text) <= room;
    let content = message.content();
    if !matches!(content, Tree::Struct(..)) {
        // A number or a row of values means nothing without names. So a row is shown only if one of them has named fields, such as a ballot.
        let is_record = |item: &Tree| matches!(item.content(), Tree::Struct(_, fields) if !fields.is_empty());
        let has_meaning = match content {
            Tree::Sequence(items) => items.iter().any(is_record),
            single => !matches!(single, Tree::Word(_)),
        };
        return Some(format!("with {}", Precision::Exact.write(content))).filter(|text| has_meaning && fits(text));
    }
    let all = |precision: Precision, room: usize| {
        let mut fields = Vec::new();
        collect(content, precision, room, &mut fields);
        fields
    };
    let whole = joined(all(Precision::Exact, usize::MAX).iter());
    if fits(&whole) {
        return Some(whole);
    }
    let mut fields = all(Precision::Unnamed, room);
    fields.retain(|(name, value)| value != "none" || RESULTS.contains(name));
    let mut order: Vec<usize> = (0..fields.len()).collect();
    order.shared_sort_by_key(|index| (!AGES.contains(&fields[*index].0), !RESULTS.contains(&fields[*index].0)));
    let mut chosen: Vec<usize> = Vec::new();
    for index in order {
        if fits(&joined(chosen.iter().chain([&index]).map(|index| &fields[*index]))) {
            chosen.push(index);
        }
    }
    chosen.shared_sort();
    Some(joined(chosen.into_iter().map(|index| &fields[index]))).filter(fits)
}

/// The name of a field, and its value as text.
type Field = (&'static str, String);

fn joined<'a>(fields: impl Iterator<Item = &'a Field>) -> String {
    fields.map(|(name, value)| format!("{name}: {value}")).collect::<Vec<_>>().join(", ")
}

/// Adds the fields of a struct. A field that is wider than `room` is replaced by its own fields.
fn collect(tree: &Tree, precision: Precision, room: usize, fields: &mut Vec<Field>) {
    let Tree::Struct(_, own) = tree else { return };
    for (name, value) in own.iter().filter(|(name, _)| !IDENTIFIERS.contains(name)) {
        let field = (*name, precision.write(value));
        if width(&joined([&field].into_iter())) > room {
            collect(value.content(), precision, room, fields);
        } else if fields.iter().all(|(other, _)| other != name) {
            fields.push(field);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(fields: &[(&'static str, &str)]) -> Tree {
        let fields = fields.iter().map(|(name, value)| (*name, Tree::Word((*value).to_owned())));
        Tree::Named("Vote", Box::new(Tree::Struct("Vote", fields.collect())))
    }

    #[test]
    fn the_term_is_shown_even_if_it_is_the_last_field() {
        let vote = message(&[("id", "7"), ("granted", "true"), ("last_index", "12"), ("term", "1")]);
        assert_eq!(message_fields(&vote, 10).unwrap(), "term: 1");
        assert_eq!(message_fields(&vote, 25).unwrap(), "granted: true, term: 1");
        assert_eq!(message_fields(&vote, 80).unwrap(), "granted: true, last_index: 12, term: 1");
        assert_eq!(message_fields(&vote, 3), None);
    }

    #[test]
    fn values_without_names_are_shown_only_beside_named_ones() {
        let number = Tree::Named("Int", Box::new(Tree::Word("5".to_owned())));
        let ballot = Tree::Struct("Ballot", vec![("round", Tree::Word("1".to_owned()))]);
        let promise = Tree::Named("Promise", Box::new(Tree::Sequence(vec![ballot, number])));
        assert_eq!(message_fields(&promise, 30).unwrap(), "with [(round 1) 5]");
        let bare = Tree::Named("Fetch", Box::new(Tree::Sequence(vec![Tree::Word("0".to_owned())])));
        assert_eq!((message_fields(&promise, 15), message_fields(&bare, 80)), (None, None));
    }

    #[test]
    fn a_message_without_content_has_no_fields() {
        assert_eq!(message_fields(&Tree::Word("Join".to_owned()), 80), None);
        assert_eq!(message_fields(&message(&[]), 80), None);
    }
}
