//! Tests of search queries, of running until a condition holds, and of bookmarks.

use super::*;
use crate::search::Until;
use crate::search::query::{Query, completed, completions};
use insta::assert_snapshot;
use pessimist_node::EventId;
use pessimist_trace::EventKind;

/// Counts the events that match a query.
fn count(model: &Model, text: &str) -> usize {
    let query = Query::parse(text, model.trace(), &[]).unwrap_or_else(|refusal| panic!("{text}: {refusal}"));
    model.trace().ids().filter(|&id| query.holds(model.trace(), id, &[]) == Some(true)).count()
}

#[test]
fn an_event_must_match_all_terms() {
    let model = Model::new(runs::leader_crash());
    let all = model.trace().len();
    assert_eq!(count(&model, ""), all);
    let votes = count(&model, "msg:RequestVote kind:send");
    assert_eq!(
        votes,
        count(&model, "msg:RequestVote kind:send from:n1") + count(&model, "msg:RequestVote kind:send !from:n1")
    );
    assert!(votes > 0);
    assert_eq!(count(&model, "kind:fact fact:becameleader"), 2);
    assert_eq!(count(&model, "fact:BecameLeader term>1"), 1);
    assert_eq!(count(&model, "fault:crash"), 1);
    assert_eq!(count(&model, "fault:crash node:n4"), 1);
    assert_eq!(count(&model, "fault:crash node:n1"), 0);
    assert_eq!(count(&model, "event<10"), 10);
    assert_eq!(count(&model, "time<1") + count(&model, "time>=1000ms"), all);
    assert_eq!(count(&model, "\"leads term\""), count(&model, "text~leads text~term"));
}

#[test]
fn contents_of_messages_are_searched_in_both_directions() {
    let mut model = Model::new(runs::leader_crash());
    let crash = runs::landmarks(model.trace()).crash;
    keys(&mut model, "/kind:deliver msg:RequestVote term>1\n");
    let find = |model: &mut Model| {
        finish_search(model);
        let said = model.show.session.message(model.cursor).unwrap();
        (model.cursor, said)
    };
    let (first, said) = find(&mut model);
    assert!(first > crash, "votes for term 2 are requested after the leader of term 1 has crashed");
    assert_eq!((model.trace().name(first), said.named("term").as_deref()), ("RequestVote", Some("2")));
    // No vote for a later term was requested earlier.
    let trace = model.trace();
    let asks: Vec<EventId> = (0..first.0)
        .map(EventId)
        .filter(|id| trace.record(*id).kind() == EventKind::Deliver && trace.name(*id) == "RequestVote")
        .collect();
    assert!(!asks.is_empty());
    for id in asks {
        assert_eq!(model.show.session.message(id).unwrap().named("term").as_deref(), Some("1"));
    }
    // A backward search from the end finds the last match, which is not the first one.
    press(&mut model, KeyCode::End);
    keys(&mut model, "S");
    let (last, said) = find(&mut model);
    assert!(last > first && said.named("term").as_deref() == Some("2"), "{last}");
    // A query can use any field of a message.
    go_to(&mut model, "e0");
    keys(&mut model, "/.granted=true !term=1 kind:deliver\n");
    let (granted, said) = find(&mut model);
    assert!(granted > first && said.named("granted").as_deref() == Some("true"), "{granted}");
}

#[test]
fn what_is_wrong_with_a_search_is_said() {
    let model = Model::new(runs::leader_crash());
    let wrong = ["kind:delivr", "nod:n1", "node:n9", "msg:Votes", "fact:Vote", "term>x", "time<soon", "terms=3"];
    let errors = wrong.map(|text| format!("{text}: {}", Query::parse(text, model.trace(), &[]).unwrap_err()));
    assert_snapshot!(errors.join("\n"));
}

#[test]
fn tab_completes_a_query() {
    let model = Model::new(runs::leader_crash());
    let after = |text: &str| completed(text, &completions(text, model.trace()));
    assert_eq!(after("ki"), "kind:");
    assert_eq!(after("kind:del"), "kind:deliver ");
    assert_eq!(after("kind:send msg:RequestV"), "kind:send msg:RequestVote ");
    assert_eq!(after("!node:n"), "!node:n");
    assert_eq!(after("msg:Append"), "msg:Append", "there are two of them");
    assert_eq!(after("nothing"), "nothing");
    let mut model = sized(model, (80, 24));
    keys(&mut model, "/kind:del");
    press(&mut model, KeyCode::Tab);
    keys(&mut model, "node:n2\n");
    let trace = model.trace();
    assert_eq!(trace.record(model.cursor).kind(), pessimist_trace::EventKind::Deliver);
    assert_eq!(trace.node(model.cursor), trace.cluster().find("n2"));
    keys(&mut model, "/kind:delivr\n");
    assert!(frame(&model).contains("nearest: deliver"), "{}", frame(&model));
    assert!(frame(&model).contains("kind:delivr█"), "the prompt keeps the typed text");
}

#[test]
fn a_run_continues_until_a_condition_holds() {
    let mut model = Model::new(runs::leader_crash());
    let until = |model: &mut Model, text: &str| {
        keys(model, &format!("r{text}\n"));
        finish_search(model);
        model.notice.clone().unwrap_or_default()
    };
    let text = until(&mut model, "any.role = leader");
    assert!(text.starts_with("any.role = leader holds from e"), "{text}");
    let first = model.cursor;
    assert!(words_here(&model).contains("n4"), "{}", words_here(&model));
    until(&mut model, "n4.down");
    assert!(model.cursor > first && words_here(&model).contains("CRASHES"), "{}", words_here(&model));
    until(&mut model, "any.term >= 2 and not any.role = candidate");
    assert!(model.cursor.0 > 735);
    until(&mut model, "n2.role = leader or n2.commit_index > 1000000");
    assert!(words_here(&model).contains("n2"), "{}", words_here(&model));
    let here = model.cursor;
    assert_eq!(until(&mut model, "n1.term > 99"), "n1.term > 99 does not hold at any later event");
    assert_eq!(model.cursor, here);
    assert!(until(&mut model, "leader").contains("expected a comparison, or the name of a function"));
    for (text, wrong) in [
        ("n9.role = leader", "no node or variable is called \"n9\"; nearest: n5"),
        ("leader = n1", "no key or measure is called \"leader\""),
        ("n1.term >", "expected a name or a value, found the end"),
    ] {
        let refusal = Until::parse(text, model.trace(), EventId(0)).unwrap_err();
        assert!(refusal.contains(wrong), "{refusal}");
    }
}

fn words_here(model: &Model) -> String {
    pessimist_trace::describe(model.trace(), model.cursor)
}

#[test]
fn a_question_stops_a_run_until_a_condition() {
    let mut model = after_keys(runs::with_question(), "rn2.role = leader\n");
    finish_search(&mut model);
    assert!(matches!(model.mode, Mode::Question(_)), "{:?}", model.mode);
}

#[test]
fn bookmarks_and_events_of_one_kind() {
    let mut model = after_keys(runs::leader_crash(), "'");
    assert_eq!(model.notice.as_deref(), Some("there is no bookmark: m sets one"));
    for target in ["e10", "e300"] {
        go_to(&mut model, target);
        keys(&mut model, "m");
    }
    keys(&mut model, "'");
    assert_eq!(model.cursor, EventId(10), "the first bookmark follows the last");
    keys(&mut model, "'");
    assert_eq!(model.cursor, EventId(300));
    keys(&mut model, "m");
    assert_eq!(model.notice.as_deref(), Some("e300 is not a bookmark any more; bookmarks: e10"));
    let kind = |model: &Model| (model.trace().record(model.cursor).kind(), model.trace().name(model.cursor));
    let (here, before) = (kind(&model), model.cursor);
    keys(&mut model, ".");
    assert!(kind(&model) == here && model.cursor > before);
    keys(&mut model, ",");
    assert_eq!(model.cursor, before);
}

#[test]
fn why_not_is_answered() {
    let mut model = opened_at(runs::leader_crash(), (80, 24), "0.9s");
    keys(&mut model, "Wn2 leads\n");
    assert_snapshot!(frame(&model));
    keys(&mut model, "Wn2 flies\n");
    assert!(matches!(model.mode, Mode::Prompt(_)), "the prompt stays open");
    assert!(model.notice.is_some());
}
