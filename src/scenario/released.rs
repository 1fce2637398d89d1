//! Names of earlier releases, so that programs that use them still compile.

#![allow(missing_docs, reason = "each note names the documented item")]

use super::{CheckedRun, RecordedRun};

#[deprecated(note = "renamed to `RecordedRun`")]
pub type Opened = RecordedRun;

#[deprecated(note = "renamed to `CheckedRun`")]
pub type Judged = CheckedRun;
