//! The files that commands read and write, and the folders where they are.

#[cfg(feature = "tui")]
pub mod config;
pub mod folders;
pub mod input;
pub mod locked_folder;
pub mod log_file;
#[cfg(feature = "all-commands")]
pub mod log_readers;
pub mod packed;
pub mod regression;
pub mod service_log;
pub mod sink;
pub mod source;
pub mod trace_file;
