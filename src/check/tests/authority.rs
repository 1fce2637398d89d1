//! Tests of the properties of documents: who may make changes.

use super::dsl::judge;
use crate::{Measure, Property};

/// n1 removes n2 (8), which then writes a line (9).
const REMOVED: &str = "n1 makes 7 \n n1 shows 7 \n n2 shows 7 \n n1 makes 8 removes n2 after 7 \n n1 shows 8";

fn broken(history: &str) -> Vec<Property> {
    let judge = judge(history);
    let all = [Property::Authorised, Property::SameVerdict, Property::NoBackdating];
    all.into_iter().filter(|property| judge.violation(*property).is_some()).collect()
}

fn lost(history: &str) -> u64 {
    judge(history).count(Measure::HonestEditsLost)
}

#[test]
fn an_honest_line_and_a_back_dated_one_differ_only_for_the_judge() {
    // n2 has not heard of the removal, so its line may be shown. A device that hides it loses honest work.
    let honest = format!("{REMOVED} \n n2 makes 9 after 7 \n n1 shows 9");
    assert_eq!((broken(&honest), lost(&honest)), (vec![], 0));
    let hidden = format!("{REMOVED} \n n2 makes 9 after 7 \n n1 hides 9");
    assert_eq!((broken(&hidden), lost(&hidden)), (vec![], 1));
    // Now it has heard of it, and names the same past.
    let lying = format!("{REMOVED} \n n2 shows 8 \n n2 makes 9 after 7 \n n1 shows 9");
    assert_eq!((broken(&lying), lost(&lying)), (vec![Property::NoBackdating], 0));
    let violation = judge(&lying).violation(Property::NoBackdating).unwrap();
    assert_eq!(violation.seen, ["n1 removed n2 in e6", "n2 had heard of it, and then made the change in e9"]);
    let caught = format!("{REMOVED} \n n2 shows 8 \n n2 makes 9 after 7 \n n1 hides 9");
    assert_eq!((broken(&caught), lost(&caught)), (vec![], 0));
}

#[test]
fn a_change_needs_a_right_in_the_past_that_it_names() {
    let both = [Property::Authorised, Property::NoBackdating];
    assert_eq!(broken(&format!("{REMOVED} \n n2 shows 8 \n n2 makes 9 after 8 \n n1 shows 9")), both);
    // A removal that the device does not count takes nothing away, and one that was taken back neither.
    assert_eq!(broken(&format!("{REMOVED} \n n2 shows 8 \n n2 makes 9 after 8 \n n1 shows 9 \n n1 hides 8")), []);
    let back = "n1 makes 10 adds n2 after 8 \n n1 shows 10 \n n2 shows 10";
    assert_eq!(broken(&format!("{REMOVED} \n n2 shows 8 \n {back} \n n2 makes 9 after 10 \n n1 shows 9")), []);
    // n2 is no member.
    assert_eq!(broken("n1 founds \n n2 makes 7 \n n1 shows 7"), [Property::Authorised]);
    assert_eq!(broken("n1 founds \n n1 makes 6 adds n2 \n n1 shows 6 \n n2 makes 7 after 6 \n n1 shows 7"), []);
}

#[test]
fn devices_with_the_same_changes_must_agree() {
    let devices = "n1 makes 7 \n n1 shows 7 \n n2 hides 7";
    assert_eq!(broken(devices), [Property::SameVerdict]);
    assert_eq!(judge(devices).violation(Property::SameVerdict).unwrap().seen.len(), 1);
    // n2 lacks a change, or has crashed.
    assert_eq!(broken(&format!("{devices} \n n1 makes 8 \n n1 shows 8")), []);
    assert_eq!(broken(&format!("{devices} \n n2 crashes")), []);
    assert_eq!(broken(&format!("{devices} \n n2 shows 7")), []);
}
