//! The story in other forms than a page: in whole sentences for screen readers, and as records for displays that show it step by step.

use super::findings::{Judgement, Posed, Subject};
use super::moments::{Class, Moment};
use super::page::{Page, Section};
use super::says::Says;
use super::{Sign, Standing, Story, Teller, VERDICT_HEADS};
use crate::speech::{aloud, capital, event_aloud, sentence, with_full_stop};
use crate::words::alternatives;
use pessimist_node::{AppliedRule, EventId, NodeId, Rule, RuleUse};
use pessimist_trace::{Trace, count_of, grouped, plain};

impl Story<'_> {
    /// Returns the story for a screen reader: each moment on one line in whole sentences, and the sentences about what is `broken`. No line is wrapped or empty.
    /// Each command has its own line.
    pub fn narrated(&self, broken: Vec<String>) -> Vec<String> {
        let Story { teller, page } = self;
        let mut lines = teller.head_aloud();
        for section in &page.sections {
            teller.section_aloud(section, page, &mut lines);
        }
        teller.answers_aloud(&mut lines);
        teller.verdicts_aloud(&mut lines);
        lines.extend(broken);
        lines.extend(teller.input.lesson.iter().map(|lesson| format!("What this shows: {}", sentence(lesson))));
        teller.end_aloud(&mut lines);
        lines
    }

    /// Returns the chosen moments in order, without questions and their answers.
    pub fn scenes(&self) -> Vec<Scene> {
        let (Story { teller, page }, trace) = (self, self.teller.run.trace);
        let mut scenes = Vec::new();
        for section in &page.sections {
            for index in teller.chosen_in(section, page) {
                let moment = &teller.moments[index];
                if matches!(moment.class, Class::Question(_) | Class::Answer) {
                    continue;
                }
                let with_aside = page.asides.contains(&index);
                let more = moment.below.iter().chain(moment.aside.iter().filter(|_| with_aside));
                let further = |says: &Says| Sentence {
                    text: plain(&says.sentence(trace, moment.at)),
                    rule: stated_rule(trace, std::slice::from_ref(says)),
                };
                scenes.push(Scene {
                    part: plain(&section.heading()),
                    event: moment.at,
                    mark: moment.mark,
                    main: Sentence { text: plain(&moment.words(trace)), rule: stated_rule(trace, &moment.says) },
                    more: more.map(further).collect(),
                    spoken: teller.moment_aloud(moment, with_aside),
                });
            }
        }
        scenes
    }
}

impl Teller<'_> {
    fn head_aloud(&self) -> Vec<String> {
        let input = self.input;
        let title = sentence(&input.title);
        let mut lines = vec![format!("Scenario {}, seed {}. {title}", plain(&input.name), input.seed)];
        lines.extend(self.input.intro.as_deref().map(sentence));
        lines.extend(self.setting().map(sentence));
        lines.extend(self.about_chapter().as_deref().map(sentence));
        lines.push(self.about_times());
        lines
    }

    fn section_aloud(&self, section: &Section, page: &Page, lines: &mut Vec<String>) {
        lines.push(format!("Next part: {}", sentence(&section.heading().to_lowercase())));
        for index in self.chosen_in(section, page) {
            let moment = &self.moments[index];
            let closed = self.in_section(moment, section, page);
            lines.push(self.moment_aloud(closed.as_ref().unwrap_or(moment), page.asides.contains(&index)));
        }
        let how = if self.input.verbose { ", view shows them" } else { "" };
        let (parts, events) = (self.counts(section, page, how), count_of(section.events(), "event"));
        lines.push(match parts.is_empty() {
            true => format!("This part has {events} in all."),
            false => sentence(&format!("Meanwhile: {}. This part has {events} in all", parts.join(", "))),
        });
    }

    /// Returns a moment with its time, its event number and its further lines.
    fn moment_aloud(&self, moment: &Moment, with_aside: bool) -> String {
        if let Some(number) = moment.asks() {
            return question(&self.input.questions[number]);
        }
        let mut text = aloud(&moment.words(self.run.trace));
        if moment.named {
            let number = format!(" ({})", event_aloud(moment.at));
            // The number belongs to the first sentence, which says what happened.
            let end = text.find(". ").unwrap_or(text.trim_end_matches('.').len());
            text.insert_str(end, &number);
        }
        let mut line = with_full_stop(match moment.timed {
            true => format!("At {}: {text}", self.run.trace.aloud(moment.at)),
            false => capital(text),
        });
        let aside = moment.aside.iter().filter(|_| with_aside);
        for more in moment.below.iter().chain(aside) {
            line += &format!(" {}", sentence(&more.sentence(self.run.trace, moment.at)));
        }
        line
    }

    /// Adds the answers that have no line among the moments.
    fn answers_aloud(&self, lines: &mut Vec<String>) {
        for posed in self.open_questions().filter(|posed| posed.has_something_to_reveal()) {
            let text = posed.reveal("");
            let text = if text.is_empty() { String::new() } else { format!(" {}", sentence(&text)) };
            lines.push(format!("Answer to the question, {}{text}", aloud(posed.last_sentence())));
        }
    }

    fn verdicts_aloud(&self, lines: &mut Vec<String>) {
        lines.push("The verdicts, of this run only.".to_owned());
        lines.extend(self.input.unjudged.iter().map(|text| format!("Not judged: {text}.")));
        for (standing, _) in VERDICT_HEADS {
            lines.extend(self.input.verdicts.iter().filter(|it| it.standing == standing).map(verdict));
        }
        lines.extend(self.input.notes.clone());
        let tallies = self.tallies();
        for (kind, tally) in tallies.into_iter().filter(|_| self.has_totals()) {
            lines.push(sentence(&format!("Of {}: {}", count_of(tally.all(), kind), tally.counts().join("; "))));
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

/// Returns a verdict as a sentence.
fn verdict(verdict: &Judgement) -> String {
    let reason = &verdict.reason;
    sentence(&match (verdict.standing, verdict.subject) {
        (Standing::Broken, Subject::Promise(name)) => format!("The property {name} was broken: {reason}"),
        (Standing::Shown, Subject::Promise(name)) => {
            format!("As the scenario expects, the property {name} was broken: {reason}")
        }
        (Standing::Held, Subject::Promise(name)) => format!("The property {name} held: {reason}"),
        (_, Subject::Unlisted) => format!("Also kept: {reason}"),
        (Standing::Broken, _) => format!("Not as expected: {}", verdict.text()),
        _ => format!("As expected: {}", verdict.text()),
    })
}

fn question(posed: &Posed) -> String {
    let mut text = format!("Question: {}", with_full_stop(aloud(&posed.text())));
    if !posed.asked.options.is_empty() {
        text += &format!(" Choose {}.", alternatives(&posed.asked.options));
    }
    if let Some(said) = posed.prediction() {
        text += &format!(" {}", sentence(&format!("you: {said}")));
    }
    text
}

/// One line of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scene {
    /// The heading of its section: `BEFORE THE FIRST FAULT`.
    pub part: String,
    pub event: EventId,
    pub mark: Sign,
    /// The first line: `n4, the leader of term 1, CRASHES. Nobody is told.`
    pub main: Sentence,
    /// Further lines about it.
    pub more: Vec<Sentence>,
    /// All of it in whole sentences, for a screen reader.
    pub spoken: String,
}

/// One of the texts of a [`Scene`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sentence {
    pub text: String,
    /// The application of a rule, if the text states one and nothing else.
    pub rule: Option<RuleStatement>,
}

/// The statement that a node applies a rule for some reason. A display compares these, so that it shows no statement twice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleStatement {
    node: Option<NodeId>,
    rule: Rule,
    is_broken: bool,
    reason: String,
}

impl RuleStatement {
    pub fn new(trace: &Trace, applied: &AppliedRule) -> Self {
        RuleStatement {
            node: trace.node(applied.step),
            rule: applied.rule,
            is_broken: applied.usage == RuleUse::Breaks,
            reason: applied.reason.clone(),
        }
    }
}

fn stated_rule(trace: &Trace, says: &[Says]) -> Option<RuleStatement> {
    let [Says::Rule(applied)] = says else { return None };
    Some(RuleStatement::new(trace, applied))
}
