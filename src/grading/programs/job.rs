//! The process of `pessimist` that runs programs for `grade`. It reads its job from standard input, so that neither its arguments nor its
//! environment reveal anything.

use crate::sandbox::{Ended, leashed, run_with_leash};
use pessimist_course::assignment_folder::Exam;
use pessimist_course::exam::examiner::{Examiner, Steps};
use pessimist_course::exam::{Task, sit_in};
use pessimist_course::lab::Lab;
use pessimist_program::{Launcher, PATIENCE, Program, kept_variables, launch, with_program};
use pessimist_scenario::Registry;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Job {
    /// Starts the program that the `words` name, and does a [`Task`]. Without a task, reports only whether it starts.
    /// `python` is the interpreter for scripts.
    Submission { name: String, words: Vec<String>, python: String, task: Option<(Exam, String)> },
    /// Answers a question to the [`Examiner`]. The `words` start the solution, and each mistake has its description and its own words.
    Solution {
        exam: Exam,
        name: String,
        words: Vec<String>,
        mistakes: Vec<(String, Vec<String>)>,
        question: Vec<String>,
    },
}

/// The time for one step of a program, as a fraction of the time for a test of a crate: 10 s by default, so that a busy machine does no harm.
const STEPS_PER_TEST: u64 = 6;

/// The command that calls [`serve`], the CPU seconds for a test of a crate, and the tests.
#[derive(Clone)]
pub(super) struct Server {
    pub words: Vec<String>,
    pub patience: u64,
    pub exam: Exam,
}

impl Server {
    /// Does a job in a process that has this folder and this limit of CPU seconds. The programs that it starts inherit both.
    pub fn run(&self, job: &Job, folder: &Path, patience: u64) -> Result<Ended, String> {
        let mut command = Command::new(self.words.first().ok_or("there is no command for the exam")?);
        command.args(&self.words[1..]).current_dir(folder);
        // A job gets no other variable of the teacher.
        command.envs(kept_variables());
        command.env(PATIENCE, self.patience.div_ceil(STEPS_PER_TEST).max(2).to_string());
        run_with_leash(&command, &format!("{}\n", json!(job)), patience)
    }
}

/// Reads a job of `grade` from standard input, does it, and prints its result.
pub fn serve() -> Result<(), String> {
    let mut line = String::new();
    let job = std::io::stdin().read_line(&mut line).ok().and_then(|_| serde_json::from_str(&line).ok());
    match job.ok_or("this must be started by: pessimist grade")? {
        Job::Submission { name, words, task: None, .. } => println!("{}", json!(start(&name, &words).map(drop))),
        Job::Submission { name, words, python, task: Some((exam, task)) } => {
            let assignment = exam.assignment()?;
            let task = Task::read(&task, &|_| Some(assignment)).ok_or("the task cannot be read")?;
            let command =
                |verb: &str, file: &str, options: &str| format!("pessimist {verb} {file}{options} --program .");
            let lab = Lab::for_program(&start(&name, &words)?, Path::new("."), Arc::new(command));
            sit_in(lab.with_scenarios_of(task.assignment).with_python(python.into()), &task);
        }
        Job::Solution { exam, name, words, mistakes, question } => {
            let registry = |words: &[String]| start(&name, words).map(|it| with_program(Registry::empty(), &it));
            let mut examiner = Examiner { solution: registry(&words)?, mistakes: Vec::new() };
            for (description, words) in mistakes {
                examiner.mistakes.push((description.leak(), registry(&words)?));
            }
            let answer = examiner.answer(exam.assignment()?, &question, Steps::Costly);
            println!("{}", answer.ok_or("the question cannot be read")?);
        }
    }
    Ok(())
}

fn start(name: &str, words: &[String]) -> Result<Program, String> {
    launch(Launcher::isolated(Path::new(name), &leashed(name, words), Vec::new())).map_err(|error| error.to_string())
}
