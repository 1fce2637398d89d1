#![doc = include_str!("README.md")]
#![allow(missing_docs, reason = "an item has a comment only if its name and type do not say enough")]

mod decider;
mod digest;
mod export;
mod foreign;
mod links;
mod log;
mod order;
mod record;
mod recorded;
mod recorder;
mod sentences;
mod stamps;
mod text;
mod tree;
mod words;

pub use digest::Digest;
pub use export::{
    DiagramPart, Exported, MERMAID_LIMIT, MOST_DRAWN, html, mermaid, mermaid_overflow, perfetto, shiviz, svg,
    within_script,
};
pub use foreign::{
    DEFAULT_PATTERN, Execution, ForeignEvent, ForeignLog, JoinedLogs, LogFile, LogMistake, Pairs, brings_expression,
    executions, is_log_text, join_logs,
};
pub use order::{Causality, Cone, Crossing, Cut, Influence};
pub use record::{EventKind, FaultRecord, OperationRecord, Record, Trace};
pub use recorded::{
    Comparison, Content, Departure, Entry, Footer, Header, RecordedVerdict, TRACE_FORMAT, TRACE_VERSION, TraceFile,
    TraceMistake, Written,
};
pub use recorder::{Lines, Recorder, describe, json_line, log_line, recorded_log_line};
pub use stamps::Stamps;
pub use text::{
    COLUMNS, Cells, Instants, cut, escape_markdown, escape_xml, fitting, hung, long_span, markdown_block, width, wrap,
};
pub use tree::{Change, Tree, changes, outline_of, tree_of};
pub use words::plain as shown;
pub use words::{fact_words, fault_words, grouped, operation_words, outcome_words, spaced_units};

/// Names for the other layers. The crate `pessimist` hides them, so they can change.
#[doc(hidden)]
pub mod internal {
    pub use crate::decider::Decider;
    pub use crate::export::{diagram, event_words};
    pub use crate::foreign::{
        Length, is_span_text, read_spans, shown_names, shown_text, unsupported_format, whole_trace,
    };
    pub use crate::log::{Entry, Logged, NodeLog, Places, Room};
    pub use crate::recorded::{decoded_leniently, lasting, scenario_hash, with_line_feeds};
    pub use crate::sentences::{
        NAMED, alternatives, answer_clause, as_sentence, called, event_sentence, event_text, fault_clause,
        fault_remark, fault_sentence, fault_text, has_words_for_applying, listed, message_text, name_of, node_text,
        nodes_text, operation_name, own_fault_words, own_operation_name, request_clause, value_text, way, with_owner,
        without_article,
    };
    pub use crate::text::{dates, layout};
    pub use crate::words::{count_of, plain, result_words, spaced};
    pub use pessimist_node::internal::{bare, clock_words, side_by_side};
}
