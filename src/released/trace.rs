//! The released names of `trace`.

pub use pessimist_import::vector_log::{
    Execution, ForeignEvent, ForeignLog, JoinedLogs, LogFile, LogMistake, Pairs, brings_expression, executions,
    is_log_text, join_logs,
};
pub use pessimist_report::diagram::{
    DiagramPart, MERMAID_LIMIT, html, mermaid, mermaid_overflow, svg, within_script,
};
pub use pessimist_trace::{
    COLUMNS, Causality, Cells, Change, Comparison, Cone, Content, Crossing, Cut, DEFAULT_PATTERN, Departure, Digest,
    Entry, EventKind, Exported, FaultRecord, Footer, Header, Influence, Instants, Lines, MOST_DRAWN, OperationRecord,
    Record, RecordedVerdict, Recorder, Stamps, TRACE_FORMAT, TRACE_VERSION, Trace, TraceFile, TraceMistake, Tree,
    Written, changes, cut, describe, escape_markdown, escape_xml, fact_words, fault_words, fitting, grouped, hung,
    json_line, log_line, long_span, markdown_block, operation_words, outcome_words, outline_of, perfetto,
    recorded_log_line, shiviz, shown, spaced_units, tree_of, width, wrap,
};

// Release 98c9520 had the names of `explain` here.
pub use pessimist_explain::{
    Absence, Asked, CausalStep as Step, LINES, Past, Replayer as Again, Row, STEPS, Standing, StoryInput as Telling,
    TOLD, Violation, Wanted, aloud, event_aloud, explain_violation, narrate, narrate_violation, past_lines, sentence,
    tell, whole_past, why, why_lines, why_not, why_not_lines,
};
