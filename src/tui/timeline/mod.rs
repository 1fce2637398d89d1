//! The run as rows from top to bottom and as a time line from left to right. All parts read a trace; none knows the model.

pub mod columns;
pub mod overview;
pub mod rails;
pub mod row;
pub mod rows;
pub mod times;
pub mod words;
pub mod zoom;
