#![doc = include_str!("README.md")]
// Records the events of a run with their causes, describes them in sentences, and exports them.
#![allow(missing_docs, reason = "an item has a comment only if its name and type do not say enough")]

mod causal_place;
mod decider;
pub mod delay_notes;
mod digest;
mod export;
pub mod files;
mod keys;
mod links;
mod log;
mod omissions;
mod order;
mod record;
mod recorded;
mod recorder;
mod sentences;
mod spells;
mod stamps;
mod text;
mod tree;
mod untimed;
mod words;

pub use decider::Decider;
pub use digest::Digest;
pub use export::{DEFAULT_PATTERN, Exported, MOST_DRAWN, event_words, perfetto, shiviz};
pub use keys::EventKeys;
pub use log::{Entry as LogEntry, Logged, NodeLog, Places, Room};
pub use omissions::Omissions;
pub use order::{Causality, Cone, Crossing, Cut, Influence};
pub use pessimist_node::{bare, clock_words, side_by_side};
pub use record::{EventKind, FaultRecord, OperationRecord, Record, Trace};
pub use recorded::{
    Comparison, Content, Departure, Entry, Footer, Header, RecordedError, RecordedVerdict, TRACE_FORMAT,
    TRACE_VERSION, TraceFile, TraceMistake, Written, lasting, scenario_hash,
};
pub use recorder::{Lines, Recorder, describe, json_line, log_line, recorded_log_line};
pub use sentences::{
    NAMED, alternatives, answer_clause, as_sentence, called, event_sentence, event_text, fault_clause,
    fault_event_text, fault_remark, fault_sentence, fault_text, has_words_for_applying, idle_fault, lane_name,
    listed, message_text, name_of, node_text, nodes_text, operation_name, own_fault_words, own_operation_name,
    remembered_deliveries, request_clause, restart_of, value_text, way, with_owner, without_article,
};
pub use spells::{Setting, Spell, Spells, without_covered};
pub use stamps::Stamps;
pub use text::{
    BadBytes, COLUMNS, Cells, Decoded, Instants, cut, decode, decoded, decoded_leniently, escape_markdown,
    escape_xml, fitting, hung, hung_as_written, layout, long_span, markdown_block, width, wrap, wrap_as_written,
};
pub use tree::words::{Precision, brief, named_fields, tidy, value_words};
pub use tree::{Change, Need, Selection, Tree, Watch, changes, gist_of, outline_of, selected_tree, tree_of};
pub use untimed::UntimedTrace;
pub use words::{
    count_of, fact_words, fault_words, grouped, operation_words, outcome_words, plain as shown, plain, result_words,
    spaced, spaced_units,
};
