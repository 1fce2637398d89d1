//! The notes beside the events of a reason: their roles, and the changes that may decide a failure.

use super::Reason;
use super::fields::takes_back;
use crate::beats::{Beat, Caption, CaptionKind, Importance};
use crate::replay::{Needs, names_field};
use crate::story::Sign;
use crate::why::{CausalStep, Replayer, message_fields};
use pessimist_node::{EventId, Fault, SharedSort};
use pessimist_trace::{COLUMNS, Change, EventKind, as_sentence, fault_remark, tidy, width};

/// Maximum width of a value in a change: our choice.
const WIDEST: usize = 20;

/// Maximum number of changes in the note of a step: our choice.
const MOST_CHANGES: usize = 2;

impl Reason<'_> {
    /// Returns the beats of some ranked events. The notes of minor events come last, so that they take no room from other steps.
    pub(super) fn beats(&self, ranked: Vec<EventId>, needs: &Needs) -> Vec<Beat> {
        let mut beats: Vec<Beat> =
            self.with_outages(&ranked).into_iter().map(|event| self.beat(event, needs)).collect();
        let is_minor = |caption: &mut Caption| {
            let is_role = caption.kind == CaptionKind::Note && self.note(caption.event) == Some(&caption.text);
            is_role && self.minor.contains(&caption.event)
        };

        let notes: Vec<Caption> = beats.iter_mut().flat_map(|beat| beat.captions.extract_if(.., is_minor)).collect();
        beats.extend(notes.into_iter().map(|note| Beat { captions: vec![note], ..Beat::default() }));
        beats
    }

    /// Returns an event with its words and notes.
    fn beat(&self, event: EventId, needs: &Needs) -> Beat {
        let trace = self.steps.trace;
        let is_chosen = self.chosen.contains_key(&event);
        let CausalStep { words, note, .. } = self.words(event);
        let note = note.filter(|_| is_chosen || !self.request.is_story);
        let remark = trace.fault(event).map_or("", |record| fault_remark(&record.fault));
        let sentence = as_sentence(trace.cluster(), words.trim_end_matches(remark));

        let importance = match is_chosen && !self.minor.contains(&event) {
            true if note.is_some() || event == self.request.event => Importance::Hinge,
            true => Importance::TurningPoint,
            // The step that has begun the event's thread says why it happens at all.
            false if self.steps.way(self.own_step()).last() == Some(event) => Importance::TurningPoint,
            false => Importance::Detail,
        };

        // The first boot of a node stands for a fault that exists from the start.
        if let Some(note) = note.as_ref().filter(|_| trace.incarnation(event) == Some(0)) {
            let captions = vec![Caption::new(event, CaptionKind::Opening, format!("{sentence} [{note}]"))];
            return Beat { events: Vec::new(), captions, importance };
        }

        let kind = match self.steps.kind(event) {
            // The arrow shows a loss, so only a drop that has a role gets a sentence.
            EventKind::Fault if trace.fault(event).is_some_and(|record| matches!(record.fault, Fault::Drop(..))) => {
                note.is_some().then_some(CaptionKind::Sentence(Sign::Trouble))
            }
            EventKind::Fact | EventKind::Operation | EventKind::Fault => Some(CaptionKind::Effect),
            EventKind::Boot => (is_chosen && trace.incarnation(event) > Some(0)).then_some(CaptionKind::Effect),
            _ => None,
        };
        let mut captions = Vec::from_iter(kind.map(|kind| Caption::new(event, kind, sentence)));

        // In a story, the verdict of the same row replaces this one.
        let (verdict, note) = if self.decisive == Some(event) { (note, None) } else { (None, note) };
        captions.extend(verdict.map(|text| Caption::new(event, CaptionKind::Verdict, format!("[{text}]"))));

        let own = (event == self.request.event).then(String::new);
        let notes = self.deciding_changes(event, needs).into_iter().chain(note).chain(own);
        captions.extend(notes.map(|text| Caption::new(event, CaptionKind::Note, text)));

        Beat { events: vec![event], captions, importance }
    }

    /// Describes an event for programs. Its note also has the fields of its message, and a change.
    pub(super) fn described(&self, event: EventId, replayer: &mut dyn Replayer) -> CausalStep {
        let steps = self.steps;
        let send = steps.send(event).or((steps.kind(event) == EventKind::Send).then_some(event));
        let read = |send: EventId| steps.tape.and_then(|tape| tape.message(send)).or_else(|| replayer.message(event));
        let fields = send.and_then(read).and_then(|message| message_fields(&message, COLUMNS));

        let is_handler = matches!(steps.kind(event), EventKind::Deliver | EventKind::TimerFired);
        let mut changes =
            if steps.tape.is_none() && is_handler { replayer.changes(event) } else { steps.changes(event) };
        changes.shared_sort_by_key(|change| (!names_field(change, &self.fields), !takes_back(change)));

        let mut step = self.words(event);
        let parts: Vec<String> =
            [step.note, fields, changes.iter().find_map(change_text)].into_iter().flatten().collect();
        step.note = (!parts.is_empty()).then(|| parts.join("; "));
        step
    }

    fn words(&self, event: EventId) -> CausalStep {
        self.chosen.get(&event).cloned().unwrap_or_else(|| self.explainer.step(event))
    }

    /// Returns a step's changes of the fields of a false condition, or else a change that may be the mistake behind a failure.
    fn deciding_changes(&self, step: EventId, needs: &Needs) -> Vec<String> {
        if !self.is_failure {
            return Vec::new();
        }

        let changes = self.steps.changes(step);
        let named = changes.iter().filter(|change| names_field(change, &self.fields));
        let named: Vec<String> = named.filter_map(change_text).take(MOST_CHANGES).collect();
        let is_explained_boot = self.steps.kind(step) == EventKind::Boot && self.note(step).is_some();
        if !named.is_empty() || is_explained_boot || !needs.is_remembered(step) || self.steps.is_at_client(step) {
            return named;
        }

        // A fact or a call says in better words that a field is removed, such as the end of a role with all its fields.
        let has_sentence = !self.steps.facts(step).is_empty() || self.steps.kind(step) == EventKind::Operation;
        let removes_field = |change: &Change| change.after.is_none() && !change.path.ends_with(']');
        let mut suspects = changes.iter().filter(|it| takes_back(it) && !(has_sentence && removes_field(it)));
        Vec::from_iter(suspects.find_map(change_text))
    }
}

/// Writes a change, such as `vote: 2 -> 1`. Returns `None` if its values are too long to tell anything.
pub fn change_text(change: &Change) -> Option<String> {
    let short = |text: &String| Some(tidy(text)).filter(|it| width(it) <= WIDEST && !it.contains(['{', '(']));
    let path = change.path.replace('"', "");
    if width(&path) > WIDEST + 4 || path.is_empty() || path.contains('{') {
        return None;
    }
    match (&change.before, &change.after) {
        (_, None) => Some(format!("{path} is removed")),
        (None, Some(after)) => Some(format!("{path}: {}", short(after)?)),
        (Some(before), Some(after)) => match short(before).zip(short(after)) {
            Some((before, after)) => Some(format!("{path}: {before} -> {after}")),
            None => takes_back(change).then(|| format!("{path} is replaced")),
        },
    }
}
