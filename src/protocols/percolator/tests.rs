use super::table::{Lock, Storage, Write};
use super::{Timestamp, Txn};
use pessimist_node::{Datum, Disk, Key, LocalTime, OperationId};

/// Returns a transaction that is named after its start timestamp.
fn txn(start: Timestamp) -> Txn {
    Txn { start, operation: OperationId(start as u32) }
}

fn x() -> Key {
    "x".into()
}

fn prewrite(start: Timestamp, value: i64) -> Write {
    let lock = Lock { txn: txn(start), primary: x(), since: LocalTime::default() };
    Write::Prewrite { key: x(), value: Datum::Int(value), lock }
}

/// A store in which x was 10 from timestamp 2 on and 20 from timestamp 6 on.
fn table() -> Storage {
    let mut table = Storage::default();
    for (start, value, at) in [(1, 10, 2), (5, 20, 6)] {
        table.apply(prewrite(start, value));
        table.apply(Write::Commit { key: x(), txn: txn(start), at });
    }
    table
}

#[test]
fn a_read_shows_the_last_commit_before_its_timestamp() {
    let mut table = table();
    table.apply(prewrite(7, 30));
    let value_at = |table: &Storage, at| table.row(&x()).unwrap().value_at(at);
    assert_eq!(
        [1, 2, 5, 6, 9].map(|at| value_at(&table, at)),
        [0, 10, 10, 20, 20].map(|value| match value {
            0 => Datum::Absent,
            value => Datum::Int(value),
        })
    );
    table.apply(Write::Rollback { key: x(), txn: txn(7) });
    assert_eq!(value_at(&table, 9), Datum::Int(20));
}

#[test]
fn a_commit_since_the_start_is_a_conflict_and_a_rollback_of_others_is_not() {
    let mut table = table();
    let conflict = |table: &Storage, start| table.row(&x()).unwrap().conflict(txn(start)).map(|it| it.txn.start);
    assert_eq!(conflict(&table, 4), Some(5));
    assert_eq!(conflict(&table, 7), None);
    table.apply(prewrite(8, 30));
    table.apply(Write::Rollback { key: x(), txn: txn(8) });
    assert_eq!(conflict(&table, 7), None);
    assert_eq!(conflict(&table, 8), Some(8), "a late copy of the prewrite must not lock the key again");
}

#[test]
fn the_end_of_a_transaction_stays_known() {
    let mut table = table();
    table.apply(Write::Rollback { key: x(), txn: txn(3) });
    let row = table.row(&x()).unwrap();
    assert_eq!([1, 3, 4, 5].map(|start| row.end_of(txn(start))), [Some(Some(2)), Some(None), None, Some(Some(6))]);
}

/// A late rollback must not remove the lock of somebody else.
#[test]
fn only_the_owner_of_a_lock_loses_it() {
    let mut table = table();
    table.apply(prewrite(8, 30));
    table.apply(Write::Rollback { key: x(), txn: txn(7) });
    assert!(table.row(&x()).unwrap().is_locked_by(txn(8)));
    table.apply(Write::Rollback { key: x(), txn: txn(8) });
    assert!(table.row(&x()).unwrap().lock().is_none());
}
