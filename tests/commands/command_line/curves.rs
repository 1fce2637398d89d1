//! `compare` with a list of values, and its spreadsheets.

use super::{execute, stdout};
use serde_json::Value;

fn words(line: &str) -> Vec<&str> {
    ["compare", "--seeds", "0..6"].into_iter().chain(line.split(' ')).collect()
}

fn compare(line: &str) -> String {
    stdout(&words(line))
}

fn objects(line: &str) -> Vec<Value> {
    compare(&format!("{line} --format json")).lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

pub fn column(csv: &str, name: &str) -> Vec<String> {
    let rows: Vec<Vec<&str>> = csv.lines().map(|line| line.split(',').collect()).collect();
    assert!(rows.iter().all(|row| row.len() == rows[0].len()), "{csv}");
    let index = rows[0].iter().position(|head| *head == name).unwrap_or_else(|| panic!("no {name} in {csv}"));
    rows[1..].iter().map(|row| row[index].to_owned()).collect()
}

#[test]
#[ignore = "slow"]
fn each_point_of_a_curve_is_the_comparison_with_that_one_value() {
    let scenario = "raft/nemesis --variant vote-not-persisted";
    let points = objects(&format!("{scenario} --loss 0,20%"));
    assert_eq!(points.len(), 4);
    for (place, value) in ["0", "20%"].into_iter().enumerate() {
        for (curve, alone) in objects(&format!("{scenario} --loss {value}")).iter().enumerate() {
            let point = &points[2 * curve + place];
            assert_eq!(point["setting"]["value"], value);
            assert_eq!(point["variant"], alone["variant"]);
            assert_eq!(point["measures"]["messages_per_operation"], alone["measures"]["messages_per_operation"]);
        }
    }
    assert_ne!(points[2]["measures"], points[3]["measures"], "the value applies to the variant too");
}

#[test]
fn the_table_comes_first_and_the_plots_fit_the_terminal() {
    let text = compare("raft/happy-path --loss 0,5%,40% --nodes 5 --ascii");
    let (shown, next) = text.split_once("NEXT").unwrap();
    assert!(
        shown.is_ascii() && shown.lines().all(|line| line.len() <= 80 || line.contains("pessimist compare")),
        "{text}"
    );
    assert!(shown.lines().take(12).any(|line| line.trim_start().starts_with("* 40%")), "{text}");
    assert!(shown.contains("--nodes 5") && shown.contains("confidence interval"), "{text}");
    assert!(next.contains("--loss 0,5%,40%") && next.contains("--nodes 5"), "{text}");
    assert!(compare("raft/happy-path --nodes 5").contains("All runs use --nodes 5."));
}

#[test]
fn runs_without_a_leader_count_and_runs_without_a_measure_are_counted() {
    let csv = compare("raft/happy-path --loss 0,100% --format csv");
    assert_eq!(column(&csv, "loss_percent"), ["0", "100"]);
    assert_eq!(column(&csv, "longest_leaderless_ms_cut_off"), ["0", "6"]);
    assert_eq!(column(&csv, "longest_leaderless_ms")[1], "1000", "the whole run");
    assert_eq!(column(&csv, "write_p50_ms_runs"), ["6", "0"]);
    assert_eq!(column(&csv, "write_p50_ms")[1], "");
}

#[test]
fn without_a_list_a_spreadsheet_has_a_row_for_each_variant() {
    let csv = compare("time/lease-and-pause --variant fenced --format csv");
    assert_eq!(column(&csv, "variant"), ["", "fenced"]);
}

#[test]
fn all_variants_get_a_curve() {
    let csv = compare("replication/quorum --variants --loss 0,10% --format csv");
    assert_eq!(column(&csv, "variant")[..4], ["", "", "write-back", "write-back"]);
}

#[test]
fn the_picture_and_the_page_have_a_dot_for_each_value() {
    for format in ["svg", "html"] {
        let page = compare(&format!("raft/happy-path --set heartbeat=20ms,50ms,100ms --format {format}"));
        let panels = page.matches("class=\"figure\"").count();
        assert_eq!((panels, page.matches("<title>heartbeat 50ms: ").count()), (4, 4), "{page}");
    }
}

#[test]
fn a_list_is_refused_with_a_card_or_with_parts() {
    for option in ["--card", "--by client"] {
        let output = execute(&words(&format!("replication/town-hall --loss 0,5% {option}")));
        assert_eq!(output.status.code(), Some(2));
        assert!(String::from_utf8_lossy(&output.stderr).contains("needs one value of loss"));
    }
}
