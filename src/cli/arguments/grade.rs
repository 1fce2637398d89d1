//! The arguments of `grade`.

use clap::{Args, ValueEnum};
use pessimist_course::grading::{Moment, deadline};
use std::path::PathBuf;

/// `grade`
#[derive(Args, Debug)]
pub struct Grade {
    /// A submission, or a folder with one submission in each subfolder
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// The assignment, if Cargo.toml does not name it
    #[arg(long, value_name = "NAME")]
    pub assignment: Option<String>,
    /// The secret from which hidden seeds are derived [default: PESSIMIST_SECRET]
    #[arg(long, value_name = "TEXT")]
    pub secret: Option<String>,
    /// Output format of the grades
    #[arg(long, default_value = "text")]
    pub format: GradeFormat,
    /// Write the grades to this file
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Write the grades in all formats into this folder, with feedback for each student and a list of similar submissions
    #[arg(long, value_name = "DIR", conflicts_with_all = ["format", "out", "cases"])]
    pub reports: Option<PathBuf>,
    /// The course's students, as a table (CSV): name, number, login or folder. Students who handed in nothing get 0 points
    #[arg(long, value_name = "FILE")]
    pub roster: Option<PathBuf>,
    /// The deadline, such as '2026-11-02 23:59'. The roster has the time of each submission, in a column "submitted"
    #[arg(long, value_name = "TIME", requires = "roster", value_parser = deadline)]
    pub deadline: Option<Moment>,
    /// Points that a late submission loses for each day
    #[arg(long, value_name = "POINTS", requires = "deadline", default_value_t = 0)]
    pub late_points: u32,
    /// Number of late days that cost nothing
    #[arg(long, value_name = "DAYS", requires = "deadline", default_value_t = 0)]
    pub free_days: u32,
    /// The last day on which a late submission gets points, counted from the deadline
    #[arg(long, value_name = "DAYS", requires = "deadline")]
    pub last_day: Option<u32>,
    /// Number of submissions to grade in parallel; grades do not depend on it
    #[arg(long, value_name = "N")]
    pub jobs: Option<usize>,
    /// Maximum CPU seconds for one test
    #[arg(long, value_name = "SECONDS", default_value_t = 60)]
    pub patience: u64,
    /// Add three oral exam questions for each student, about their own run and code, with the answers
    #[arg(long)]
    pub viva: bool,
    /// Instead of grading, write a debugging case into each submission: a run with somebody else's bug to find
    #[arg(long)]
    pub cases: bool,
    /// Your points for the memos: one line per submission, with its name and 0 to 10
    #[arg(long, value_name = "FILE")]
    pub memos: Option<PathBuf>,
    /// Keep build files in this folder, to make the next grading faster [default: a temporary folder]
    #[arg(long, value_name = "DIR")]
    pub work: Option<PathBuf>,
}

/// Output formats of `grade`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum GradeFormat {
    /// For people
    Text,
    /// For programs
    Json,
    /// For build servers (JUnit)
    Junit,
    /// For code hosting sites, such as GitHub
    Markdown,
    /// For spreadsheets
    Csv,
    /// For Gradescope: the file results.json of one submission
    Gradescope,
}
