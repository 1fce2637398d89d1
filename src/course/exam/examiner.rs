//! Grading that needs our own solution and the planted mistakes: how many mistakes a student's own scenarios catch, and whether a student
//! can recognize a mistake from a run.
//!
//! Solutions and mistakes are in the folder `assignments`, not in the library. `grade` builds a program from them that calls [`serve`].
//!
//! The first wrong step of a mistake is computed: our solution runs the same schedule, and the first difference in messages, facts or
//! timers is the answer.

use super::Part;
use super::origins::{describe_origin, is_copy, origins};
use crate::assignments::{self, Assignment, How};
use crate::lab::{EFFORT, Lab, SLOWER};
use pessimist_explore::shrink::{Goal, Keep, Stand, goal_of, shrink};
use pessimist_node::EventId;
use pessimist_scenario::{Registry, Scenario};
use pessimist_trace::{Digest, Lines};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::path::Path;
use std::process::ExitCode;

/// The end of a page, which the student completes.
const BLANKS: &str = "mistake: ?\nstep: ?";

/// Our solution of an assignment, and a faulty version of it for each planted mistake.
pub struct Examiner {
    pub solution: Registry,
    /// The mistakes, described by words that follow "it", each with its faulty protocols.
    pub mistakes: Vec<(&'static str, Registry)>,
}

/// The result of a student's own scenarios.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Caught {
    /// The mistakes that at least one scenario catches.
    pub caught: Vec<String>,
    /// The total number of mistakes.
    pub of: usize,
    /// Notes about single scenarios: one that our solution fails does not count.
    pub notes: Vec<String>,
}

/// A case: a run with somebody's mistake, for the student to diagnose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Case {
    pub broken: String,
    /// The steps of the run, in words.
    pub steps: Vec<String>,
    /// The first step in which a correct protocol would send, record or wait for something else, counted from 1.
    pub first_wrong: usize,
    /// All mistakes to choose from.
    pub choices: Vec<String>,
    /// The mistakes that produce exactly this run, as indices from 0.
    pub right: Vec<usize>,
}

impl Caught {
    pub const PART: &str = "own scenarios";

    /// Returns the points for the scenarios: two for each caught mistake, for at most five mistakes. Each of our assignments has at least five.
    pub fn marked(&self) -> Part {
        const EACH: u32 = 2;
        const OF: u32 = 10;
        let (caught, of) = (self.caught.len(), self.of);
        let said = match caught {
            _ if of == 0 => "missing".to_owned(),
            0 => format!("catch none of {of} planted mistakes"),
            _ => format!("catch {caught} of {of} planted mistakes: {}", self.caught.join("; ")),
        };
        Part { name: Caught::PART.to_owned(), points: OF.min(caught as u32 * EACH), of: OF, said }
    }
}

impl Case {
    /// The points for finding the mistake, and for finding the step.
    const WORTH: (u32, u32) = (6, 4);

    /// Returns the grade of an empty diagnosis.
    pub fn part() -> Part {
        Part { name: "a diagnosis".to_owned(), points: 0, of: Case::WORTH.0 + Case::WORTH.1, said: String::new() }
    }

    /// Returns the page for the student to complete.
    pub fn page(&self) -> String {
        let Case { broken, steps, choices, .. } = self;
        let steps = steps.iter().zip(1..).map(|(step, number)| format!("{number:>4}  {step}\n")).collect::<String>();
        let choices = choices.iter().zip('A'..).map(|(choice, letter)| format!("- {letter}: it {choice}\n"));
        format!(
            "# Somebody else's mistake\n\nThis is a minimal run of another solution of this assignment. In the end {broken}. Its\n\
             author has made one mistake.\n\n```text\n{steps}```\n\nWhich one is it?\n\n{}\n\
             Which step shows it first? In this step, a correct solution would have sent, recorded or waited for something else.\n\n\
             {BLANKS}\n",
            choices.collect::<String>()
        )
    }

    /// Returns the number of mistakes that a page offers. `None` if they are so few that a student could choose a friend's case.
    pub fn choices_in(page: &str) -> Option<usize> {
        const FEWEST: usize = 5;
        let is_offered = |letter: &char| page.contains(&format!("- {letter}: it "));
        Some(('A'..='Z').take_while(is_offered).count()).filter(|count| *count >= FEWEST)
    }

    pub fn is_unanswered(page: &str) -> bool {
        page.trim_end().ends_with(BLANKS)
    }

    pub fn is_on(&self, page: &str) -> bool {
        self.steps.iter().all(|step| page.contains(step))
    }

    /// Returns the points for a completed page.
    pub fn marked(&self, page: &str) -> Part {
        self.marked_among(&[], page)
    }

    /// Like [`Case::marked`], but also accepts the answers of other cases that have the same page.
    pub fn marked_among(&self, alike: &[Case], page: &str) -> Part {
        if !self.is_on(page) {
            let said = if page.is_empty() { "missing" } else { "this is not the case for this name and secret" };
            return Part { said: said.to_owned(), ..Case::part() };
        }

        let cases = || alike.iter().chain([self]);
        let right: BTreeSet<usize> = cases().flat_map(|case| case.right.clone()).collect();
        let right_steps: BTreeSet<usize> = cases().map(|case| case.first_wrong).collect();

        let letter = |index: &usize| char::from(b'A' + *index as u8).to_string();
        let right: Vec<String> = right.iter().map(letter).collect();
        let mistake =
            answer(page, "mistake", |word| word.len() == 1 && word.starts_with(|it: char| it.is_ascii_alphabetic()));
        let step = &answer(page, "step", |word| word.parse::<usize>().is_ok());
        let (for_mistake, for_step) =
            (right.contains(&mistake), step.parse().is_ok_and(|step| right_steps.contains(&step)));
        let describe = |word: &str, said: &str, is_right: bool, right: &str| match (said, is_right) {
            ("" | "?", _) => format!("no {word} given, correct: {right}"),
            (said, true) => format!("{word} {said}, correct"),
            (said, false) if said.contains(' ') || said.len() > 1 && said.parse::<usize>().is_err() => {
                format!("{word} {said:?} is unclear and needs your teacher's reading, correct: {right}")
            }
            (said, false) => format!("{word} {said}, correct: {right}"),
        };
        let mistake = describe("mistake", &mistake, for_mistake, &right.join(" or "));
        let right_steps: Vec<String> = right_steps.iter().map(usize::to_string).collect();
        let step = describe("step", step, for_step, &right_steps.join(" or "));
        let points = u32::from(for_mistake) * Case::WORTH.0 + u32::from(for_step) * Case::WORTH.1;
        Part { points, said: format!("{mistake}; {step}"), ..Case::part() }
    }
}

/// Returns a student's answer in the last line `FIELD: ..` of a page. If the answer begins with one word that `fits`, such as the letter in
/// `C (because ..)`, returns only this word, in capitals.
fn answer(page: &str, field: &str, fits: fn(&str) -> bool) -> String {
    let mut lines = page.lines().rev().filter_map(|line| line.split_once(':'));
    let line = lines.find(|(name, _)| name.trim_matches([' ', '\t', '*']).eq_ignore_ascii_case(field));
    let text = line.map_or("", |(_, text)| text.trim());
    let words = text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    let words: Vec<&str> = words.filter(|word| !["or", "and", field].contains(word)).collect();
    // "I" and "a" can also be words of a sentence.
    let is_choice = |word: &str| fits(word) && !["I", "a"].contains(&word);
    match words[..] {
        [only] if fits(only) => only.to_uppercase(),
        [first, second, ..]
            if fits(first)
                && !is_choice(second)
                && (is_choice(first) || !text.starts_with(&format!("{first} {second}"))) =>
        {
            first.to_uppercase()
        }
        _ => text.to_owned(),
    }
}

/// Seeds for a student's scenario. Our choice: several, so that a scenario does not catch a mistake by luck.
pub const SEEDS: std::ops::Range<u64> = 0..20;
/// Maximum number of runs to shorten a case; takes some seconds.
const TRIES: u64 = 3000;
/// Number of events of a program after which no further seed of a test is tried for a case: our choice, about a second.
/// A solution in Rust gets [`SLOWER`] times as many.
const COSTLY_EVENTS: u64 = 10_000;

/// The cost of a step of our solution, which decides how much work a case gets: that of a failing test's story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Steps {
    /// The solution is in Rust.
    Cheap,
    /// It is a program.
    Costly,
}

/// Runs the program that is built from an assignment's folder, with the arguments `scenarios ASSIGNMENT DIR`, or `case ASSIGNMENT N`.
pub fn serve(examiner: Examiner) -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let assignment = words.get(1).and_then(|name| assignments::find(name));
    match assignment.and_then(|assignment| examiner.answer(assignment, &words, Steps::Cheap)) {
        Some(answer) => {
            println!("{answer}");
            ExitCode::SUCCESS
        }
        None => {
            eprintln!("this program must be started by: pessimist grade");
            ExitCode::from(2)
        }
    }
}

impl Examiner {
    /// Answers a question that has the form of the arguments of [`serve`], in JSON.
    pub fn answer(self, assignment: &Assignment, words: &[String], cost: Steps) -> Option<String> {
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        match words[..] {
            ["scenarios", _, folder] => {
                serde_json::to_string(&self.try_scenarios(assignment, Path::new(folder))).ok()
            }
            ["case", _, index] => serde_json::to_string(&self.case_with(assignment, index.parse().ok()?, cost)).ok(),
            _ => None,
        }
    }

    /// Runs a student's own scenarios with our solution, which must pass them, and with each mistake. A mistake does not count for a
    /// scenario if the public one from which it was made catches it too.
    pub fn try_scenarios(self, assignment: &Assignment, folder: &Path) -> Caught {
        let Examiner { solution, mistakes } = self;
        let mut found = Caught { of: mistakes.len(), ..Caught::default() };
        let (copies, own): (Vec<String>, Vec<String>) =
            own_scenarios(assignment, folder).into_iter().partition(|file| is_copy(assignment, &folder.join(file)));
        let same = |file: &String| format!("{file} does not count, because it is the same as a public scenario");
        found.notes.extend(copies.iter().map(same));
        // The student's copies of the public scenarios can be changed or missing.
        let ours: &Assignment = Box::leak(Box::new(*assignment));
        let solution = Lab::new(solution, folder).with_scenarios_of(ours).without_shrinking();
        let fair: Vec<&String> = own
            .iter()
            .filter(|file| match solution.sweep(file, SEEDS) {
                Ok(()) => true,
                Err(finding) => {
                    found
                        .notes
                        .push(format!("{file} does not count, because our solution fails it ({})", finding.headline));
                    false
                }
            })
            .collect();
        let mut made_from: Vec<Vec<String>> =
            fair.iter().map(|file| origins(assignment, &folder.join(file))).collect();
        made_from.iter_mut().for_each(|origins| origins.retain(|origin| solution.sweep(origin, SEEDS).is_ok()));
        let mut notes = BTreeSet::new();
        for (mistake, registry) in mistakes {
            let lab = Lab::new(registry, folder).with_scenarios_of(ours).without_shrinking();
            for (file, origins) in fair.iter().zip(&made_from).filter(|(file, _)| lab.sweep(file, SEEDS).is_err()) {
                let Some(origin) = origins.iter().find(|origin| lab.sweep(origin, SEEDS).is_err()) else {
                    found.caught.push(mistake.to_owned());
                    break;
                };
                notes.insert(describe_origin(file, origin));
            }
        }
        found.notes.extend(notes);
        found
    }

    /// Returns a minimal run that shows the mistake with this index, or the next mistake that has a run with a fixed schedule.
    pub fn case(self, assignment: &Assignment, index: usize) -> Option<Case> {
        self.case_with(assignment, index, Steps::Cheap)
    }

    fn case_with(self, assignment: &Assignment, index: usize, cost: Steps) -> Option<Case> {
        let Examiner { solution, mistakes } = self;
        let mut indices = (index..index + mistakes.len()).map(|index| index % mistakes.len());
        let (made, (broken, minimal, steps)) =
            indices.find_map(|index| Some((index, shown(assignment, &mistakes[index].1, cost)?)))?;
        // Returns the digest of a run after this number of steps, and the timers that are set then.
        let length = minimal.plan.schedule.as_ref()?.steps.len();
        let said = |registry: &Registry, steps: usize| {
            let mut plan = minimal.plan.clone();
            plan.schedule.as_mut()?.steps.truncate(steps);
            let runner = registry.prepare(&minimal).ok()?.replanned(plan);
            let mut opened =
                runner.open(minimal.plan.seed, Lines::Digest(Digest::default()), &mut |_, _| true).ok()?;
            let last = EventId(opened.session.trace().len().checked_sub(1)? as u32);
            let nodes = opened.session.picture(last).nodes.into_iter();
            let timers: Vec<String> =
                nodes.flat_map(|node| node.timers.into_iter().map(|(timer, _)| timer)).collect();
            Some((opened.session.digest()?.to_owned(), timers))
        };
        let is_same = |one: &Registry, other: &Registry, steps| said(one, steps) == said(other, steps);
        let first_wrong = (1..=length).find(|&steps| !is_same(&mistakes[made].1, &solution, steps))?;
        let right = (0..mistakes.len()).filter(|&index| is_same(&mistakes[index].1, &mistakes[made].1, length));
        let right = right.collect();
        let choices = mistakes.iter().map(|(mistake, _)| (*mistake).to_owned()).collect();
        Some(Case { broken, steps, first_wrong, choices, right })
    }
}

/// Returns the paths of the scenarios that the student added, in order.
pub fn own_scenarios(assignment: &Assignment, folder: &Path) -> Vec<String> {
    let is_given = |name: &str| assignment.scenarios.iter().any(|(given, _)| *given == name);
    let entries = crate::programs::files::entries(&folder.join("scenarios")).unwrap_or_default();
    let names = entries.into_iter().map(|(name, _)| name).filter(|name| !name.starts_with('.'));
    names.filter(|name| name.ends_with(".ron") && !is_given(name)).map(|name| format!("scenarios/{name}")).collect()
}

/// Finds the first test of the exam whose failure can be reduced to a fixed schedule. Returns the broken promise, the run as a scenario,
/// and its steps.
fn shown(assignment: &Assignment, registry: &Registry, cost: Steps) -> Option<(String, Scenario, Vec<String>)> {
    let speed = if cost == Steps::Cheap { SLOWER } else { 1 };
    assignment.exam.iter().filter(|test| test.how != How::Explore).find_map(|test| {
        let mut scenario = Scenario::parse(test.scenario, assignment.scenario(test.scenario)?, None).ok()?;
        let runner = registry.prepare(&scenario).ok()?;
        let (mut events, mut found) = (0, None);
        for seed in SEEDS {
            let Ok(judged) = runner.judge(seed) else { continue };
            events += u64::from(judged.events);
            found =
                goal_of(&scenario, &judged).filter(|goal| matches!(goal, Goal::Broken(_))).map(|goal| (seed, goal));
            if found.is_some() || events > speed * COSTLY_EVENTS {
                break;
            }
        }
        let (seed, goal) = found?;
        // A few steps cannot show that something never happens.
        if matches!(goal, Goal::Broken(property) if property.is_liveness()) {
            return None;
        }
        scenario.set_seed(seed);
        let mut goes_on = |stand: Stand| stand.tries < TRIES && stand.work < speed * EFFORT / SLOWER;
        let (shrunk, _) =
            shrink(registry, &scenario, Some(goal), &Keep::default().with_any_timing(), &mut goes_on).ok()?;
        let minimal = Scenario::parse("the case", &shrunk.text, None).ok()?;
        minimal.plan.schedule.as_ref()?;
        Some((goal.words(&scenario), minimal, shrunk.steps))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_leading_letter_or_number_of_an_answer_counts() {
        let case = Case { broken: String::new(), steps: vec![], first_wrong: 20, choices: vec![], right: vec![2] };
        for page in ["mistake: C (because it forgets)\nstep: 20.", "**Mistake:** c, I think\nStep: step 20, at n1"] {
            assert_eq!(case.marked(page).points, 10, "{page}");
        }
        for page in ["mistake: C or D\nstep: 20-21", "mistake: I think C\nstep: twenty"] {
            let part = case.marked(page);
            assert_eq!((part.points, part.said.matches("is unclear").count()), (0, 2), "{}", part.said);
        }
    }
}
