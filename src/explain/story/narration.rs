//! The story in other forms than a page: in whole sentences for screen readers, and as records for displays that show it step by step.

use super::moments::Moment;
use super::page::{Page, Section};
use super::summaries::tallies;
use super::{Asked, Standing, StoryInput, Teller, VERDICT_HEADS, chosen, reveal};
use crate::run_index::RunIndex;
use crate::speech::{aloud, capital, event_aloud, sentence, with_full_stop};
use crate::why::Violation;
use crate::words::{alternatives, listed};
use pessimist_node::EventId;
use pessimist_trace::internal::{count_of, plain};
use pessimist_trace::{Trace, grouped};

/// Narrates a run for a screen reader: the moments that [`super::tell`] chooses, each on one line in whole sentences, and the
/// violations. No line is wrapped or empty. Each command has its own line.
pub fn narrate(trace: &Trace, input: &StoryInput, broken: &[Violation]) -> Vec<String> {
    let run = RunIndex::from_trace(trace);
    let (teller, page) = chosen(&run, input);
    let mut lines = teller.head_aloud();
    for section in &page.sections {
        teller.section_aloud(section, &page, &mut lines);
    }
    teller.answers_aloud(&mut lines);
    teller.verdicts_aloud(&mut lines);
    lines.extend(broken.iter().flat_map(|violation| run.narrate_violation(violation)));
    teller.end_aloud(&mut lines);
    lines
}

impl Teller<'_> {
    fn head_aloud(&self) -> Vec<String> {
        let input = self.input;
        let title = sentence(&input.title);
        let mut lines = vec![format!("Scenario {}, seed {}. {title}", plain(&input.name), input.seed)];
        if !input.setting.is_empty() {
            lines.push(sentence(&format!("Its setting: {}", input.setting)));
        }
        lines.push(self.about_times());
        lines
    }

    fn section_aloud(&self, section: &Section, page: &Page, lines: &mut Vec<String>) {
        lines.push(format!("Next part: {}", sentence(&section.title.to_lowercase())));
        for index in self.chosen_in(section, page) {
            let moment = &self.moments[index];
            let closed = self.with_end(moment, page);
            lines.push(self.moment_aloud(closed.as_ref().unwrap_or(moment), page.asides.contains(&index)));
        }
        let (parts, events) = (self.counts(section, page), count_of(section.events(), "event"));
        lines.push(match parts.is_empty() {
            true => format!("This part has {events} in all."),
            false => sentence(&format!("Meanwhile: {}. This part has {events} in all", parts.join(", "))),
        });
    }

    /// Returns a moment with its time, its event number and its further lines.
    fn moment_aloud(&self, moment: &Moment, with_aside: bool) -> String {
        let mut text = aloud(&moment.spoken(self.run.trace));
        if moment.class == "question" {
            let said = moment.tag.as_ref().map_or(String::new(), |said| format!(" {}", sentence(said)));
            return match moment.asks.and_then(|number| self.input.questions.get(number)) {
                Some(asked) => format!("Question: {}{said}", question(asked)),
                None => format!("Question: {text}{said}"),
            };
        }
        if moment.named {
            let number = format!(" ({})", event_aloud(moment.at));
            // The number belongs to the first sentence, which says what happened.
            let end = text.find(". ").unwrap_or(text.trim_end_matches('.').len());
            text.insert_str(end, &number);
        }
        let mut line = with_full_stop(match moment.timed {
            true => format!("At {} {text}", self.run.trace.aloud(moment.at)),
            false if moment.class == "answer" => format!("Answer: {text}"),
            false => capital(text),
        });
        let aside = moment.aside.iter().filter(|_| with_aside);
        for more in moment.below.iter().chain(aside) {
            line += &format!(" {}", sentence(&more.spoken(self.run.trace, moment.at)));
        }
        line
    }

    /// Adds the answers that have no line among the moments.
    fn answers_aloud(&self, lines: &mut Vec<String>) {
        let open: Vec<&Asked> = self.open_questions().collect();
        for asked in &open {
            let text = match &asked.answer {
                Some(answer) => reveal(asked.answered.as_deref(), answer, asked, ""),
                None => asked.because.clone(),
            };
            let text = if text.is_empty() { String::new() } else { format!(" {}", sentence(&text)) };
            // The sentences before the question itself were spoken when it was asked.
            let asked = asked.text.rsplit(". ").next().unwrap_or_default();
            // The number of runs was spoken then as well.
            let runs = asked.strip_suffix(" runs)").and_then(|text| text.rsplit_once(" ("));
            let asked = runs.map_or(asked, |(asked, _)| asked);
            lines.push(format!("Answer to the question, {}{text}", aloud(asked)));
        }
        let unanswered = open.iter().any(|asked| asked.answer.is_none());
        if let Some(command) = self.input.judged.as_ref().filter(|_| unanswered) {
            lines.push("Some questions need many seeds. To answer them, run this command on a terminal:".to_owned());
            lines.push(plain(command));
        }
    }

    fn verdicts_aloud(&self, lines: &mut Vec<String>) {
        lines.push("The verdicts, of this run only.".to_owned());
        for (wanted, _) in VERDICT_HEADS {
            let claims = self.input.verdicts.iter().filter(|(standing, _)| *standing == wanted);
            lines.extend(claims.map(|(standing, text)| claim(*standing, text)));
        }
        for (kind, tally) in tallies(self.run, self.input.lost.as_ref()) {
            let counts = tally.counts(self.run.applies, self.input.lost.is_some());
            lines.push(sentence(&format!(
                "Of {}: {}",
                count_of(tally.all(), kind),
                listed(&counts).replace(" (", ", of which ").replace(')', "")
            )));
        }
        if !self.input.measures.is_empty() {
            lines.push(sentence(&format!("The measures: {}", self.input.measures)));
        }
    }

    fn end_aloud(&self, lines: &mut Vec<String>) {
        let events = grouped(self.run.trace.len() as u64);
        lines.push(match &self.input.digest {
            Some(digest) => format!("The run has {events} events, and its digest is {}.", plain(digest)),
            None => format!("The run has {events} events."),
        });
        if !self.input.next.is_empty() {
            lines.push("To go on, run one of these commands:".to_owned());
            lines.extend(self.input.next.iter().map(|command| plain(command)));
        }
    }
}

/// Returns a verdict as a sentence. A claim about a promise begins with the promise's name.
fn claim(standing: Standing, text: &str) -> String {
    let (name, detail) = text.split_once(": ").unwrap_or((text, ""));
    let name = name.strip_suffix(" broken, as expected").unwrap_or(name);
    let is_promise = !name.contains(' ') && name.starts_with(|c: char| c.is_ascii_uppercase());
    let what = match (standing, is_promise) {
        (Standing::Broken, true) => format!("The promise {name} was broken"),
        (Standing::Shown, true) => format!("As the scenario expects, the promise {name} was broken"),
        (Standing::Held, true) => format!("The promise {name} was kept"),
        (Standing::Broken, false) => return sentence(&format!("Not as expected: {text}")),
        (Standing::Held, false) if text.ends_with("(--verbose)") => {
            return sentence(&format!("Also kept: {text}"));
        }
        (_, false) => return sentence(&format!("As expected: {text}")),
    };
    sentence(&if detail.is_empty() { what } else { format!("{what}: {detail}") })
}

fn question(asked: &Asked) -> String {
    let text = with_full_stop(aloud(&asked.text));
    if asked.options.is_empty() { text } else { format!("{text} Choose {}.", alternatives(&asked.options)) }
}

/// One line of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scene {
    /// The heading of its section: `BEFORE THE FIRST FAULT`.
    pub part: String,
    pub event: EventId,
    /// `*` progress, `!` a fault, otherwise a space.
    pub mark: char,
    /// The text: `n4, leader of term 1, CRASHES. Nobody is told.`
    pub text: String,
    /// Further lines about it.
    pub more: Vec<String>,
    /// All of it in whole sentences, for a screen reader.
    pub spoken: String,
}

/// Returns the moments that [`super::tell`] chooses, in order, without questions and their answers: see [`StoryInput::questions`].
pub fn scenes(trace: &Trace, input: &StoryInput) -> Vec<Scene> {
    let run = RunIndex::from_trace(trace);
    let (teller, page) = chosen(&run, input);
    let mut scenes = Vec::new();
    for section in &page.sections {
        for index in teller.chosen_in(section, &page) {
            let moment = &teller.moments[index];
            if moment.mark == '?' {
                continue;
            }
            let with_aside = page.asides.contains(&index);
            let more = moment.below.iter().chain(moment.aside.iter().filter(|_| with_aside));
            scenes.push(Scene {
                part: plain(&section.title),
                event: moment.at,
                mark: moment.mark,
                text: plain(&moment.words(trace)),
                more: more.map(|says| plain(&says.words(trace, moment.at))).collect(),
                spoken: teller.moment_aloud(moment, with_aside),
            });
        }
    }
    scenes
}
