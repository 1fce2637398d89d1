//! One choice of beats as rows: each caption stands in the row of its step, or between the rows at its time.

use super::Script;
use super::selection::{self, anchor};
use crate::diagram::cells::{Entry, Line, Page, number_of, telling_rows};
use crate::diagram::model::{Diagram, Fate, Source};
use crate::diagram::notes::Weight;
use crate::diagram::rows::Row;
use pessimist_explain::{Beat, Caption, CaptionKind, Sign, sentence};
use pessimist_node::{EventId, Fact, NodeId, SharedSort, SortedMap, SortedSet};
use pessimist_trace::{EventKind, Trace};
use std::ops::Range;

/// A gap gets a row if it has at least this many events, and one `THIN`th of the run. Our choice.
const SMALLEST_GAP: usize = 20;
const THIN: usize = 12;

/// A diagram as lines, and as data for other displays.
#[derive(Clone, Debug, Default)]
pub struct Told {
    pub lines: Vec<String>,
    pub rows: Vec<ToldRow>,
    /// The index of each question in the story, with its lines.
    pub questions: Vec<(usize, Range<usize>)>,
    /// The first events of the steps that it shows.
    steps: SortedSet<EventId>,
    /// Whether it has each step of a run, up to its last beat.
    pub is_whole: bool,
    /// Says what a reason leaves out.
    pub remark: Option<String>,
}

#[derive(Clone, Debug)]
pub struct ToldRow {
    /// The event whose number it has, and all events that it shows.
    pub event: EventId,
    pub events: Vec<EventId>,
    /// The sender, the receiver and the fate of each message.
    pub arrows: Vec<(NodeId, NodeId, Fate)>,
    /// The nodes that take a step.
    pub nodes: Vec<NodeId>,
    pub is_fault: bool,
    pub captions: Vec<Caption>,
    /// Its text on one line, and the same with all that its arrows show, for a screen reader.
    pub words: String,
    pub spoken: String,
    /// Its lines among those of the diagram, not counting a heading.
    pub lines: Range<usize>,
}

impl Told {
    /// Counts those of some steps that it does not show. The first boot of a node is not worth a mention.
    pub(in crate::diagram) fn count_hidden(&self, trace: &Trace, steps: &[EventId]) -> usize {
        steps.iter().filter(|step| trace.incarnation(**step) != Some(0) && !self.steps.contains(step)).count()
    }

    /// Returns a sentence for each row.
    pub fn narrated(&self) -> Vec<String> {
        let rows = self.rows.iter().map(|row| format!("{}: {}", row.event, row.spoken));
        rows.chain(self.remark.clone()).map(|text| sentence(&text)).collect()
    }
}

pub(super) struct Draft<'a> {
    source: Source<'a>,
    script: &'a Script<'a>,
    is_whole: bool,
    events: Vec<EventId>,
    diagram: Diagram,
    rows: Vec<Row>,
    entries: Vec<Entry>,
}

impl<'a> Draft<'a> {
    pub fn new(source: Source<'a>, script: &'a Script<'a>, beats: &[&Beat], background: &[EventId]) -> Self {
        let pins = selection::pins(source.trace, beats);
        let mut events = selection::events(source.trace, beats, background, &pins, script.until);
        let is_print =
            |event: &EventId| script.hides_prints && matches!(source.trace.fact(*event), Some(Fact::Note(_)));
        events.retain(|event| !is_print(event) || pins.events.contains(event));

        let mut diagram = Diagram::with_pins(source, &events, pins);
        choose_notes(&mut diagram, &events);
        source.conventions.names.describe(&mut diagram, source.trace);

        let rows = telling_rows(&diagram);
        let mut draft = Draft {
            source,
            script,
            is_whole: !background.is_empty() || beats.is_empty(),
            events,
            diagram,
            rows,
            entries: Vec::new(),
        };
        draft.entries = draft.with_gaps(draft.entries_for(beats));
        draft
    }

    /// Returns the rows with their captions, and the other captions between them.
    fn entries_for(&self, beats: &[&Beat]) -> Vec<Entry> {
        let mut captions: Vec<Caption> = beats.iter().flat_map(|beat| beat.captions.clone()).collect();
        captions.shared_sort_by_key(|caption| {
            (caption.kind != CaptionKind::Opening, caption.event, caption.order, caption.kind == CaptionKind::Note)
        });

        let row_of = self.rows_of_events();
        let mut own = vec![Vec::new(); self.rows.len()];
        let mut between = Vec::new();
        for mut caption in captions {
            match row_of.get(&anchor(self.source.trace, caption.event)).filter(|_| caption.is_in_row()) {
                Some(row) => own[*row].push(caption),
                None if caption.kind == CaptionKind::Note => {}
                None => {
                    // No lane shows a fault that has had no effect.
                    if caption.is_in_row() {
                        caption.kind = CaptionKind::Summary { is_timed: true };
                    }
                    between.push(caption);
                }
            }
        }

        between.dedup_by(|next, first| {
            let continues = matches!(first.kind, CaptionKind::Summary { .. })
                && (first.kind, first.event) == (next.kind, next.event);
            if continues {
                first.text = format!("{} {}", first.text, next.text);
            }
            continues
        });

        // A table does not interrupt the lanes. It has its time, and stands below them unless it shows the beginning.
        let mut tables: Vec<Caption> = between.extract_if(.., |caption| caption.kind == CaptionKind::Table).collect();
        let is_first = |table: &mut Caption| {
            let follows_question =
                between.iter().any(|it| matches!(it.kind, CaptionKind::Question(_)) && it.event < table.event);
            !follows_question && self.rows.get(1).is_some_and(|row| table.event < row.event)
        };
        let mut entries: Vec<Entry> = tables.extract_if(.., is_first).map(|table| Entry::Table(table.text)).collect();

        let mut between = between.into_iter().peekable();
        for (index, mut captions) in own.into_iter().enumerate() {
            let is_above = |it: &Caption| it.kind == CaptionKind::Opening || it.event < self.rows[index].event;
            entries.extend(std::iter::from_fn(|| between.next_if(is_above)).map(Entry::Between));

            remove_repetitions(&mut captions);
            entries.push(Entry::Row(index, captions));
        }
        entries.extend(between.map(Entry::Between));
        entries.extend(tables.into_iter().map(|table| Entry::Table(table.text)));
        entries
    }

    /// Returns the index of the row that shows each event.
    fn rows_of_events(&self) -> SortedMap<EventId, usize> {
        let mut rows = SortedMap::new();
        for (index, row) in self.rows.iter().enumerate() {
            rows.extend(self.events_of(row).into_iter().map(|event| (event, index)));
        }
        rows
    }

    /// Returns the events of a row's steps, the losses of its messages, and the sendings of those in flight.
    fn events_of(&self, row: &Row) -> Vec<EventId> {
        let trace = self.source.trace;
        let steps = row.steps.iter().map(|index| &self.diagram.steps[*index]);
        let mut events: Vec<EventId> = steps.flat_map(|step| step.events.iter().copied()).collect();

        for message in row.messages.iter().map(|index| &self.diagram.messages[*index]) {
            match message.fate {
                Fate::Lost(event) => {
                    events.push(event);
                    events.extend(trace.end_of(message.send).filter(|end| trace.loss(*end).is_some()));
                }
                Fate::InFlight => events.push(message.send),
                Fate::Arrived(_) => {}
            }
        }
        events
    }

    /// Adds a row wherever many events are not drawn.
    fn with_gaps(&self, entries: Vec<Entry>) -> Vec<Entry> {
        let Some(meanwhile) = self.script.meanwhile else { return entries };
        let drawn: SortedSet<EventId> = self.events.iter().copied().collect();
        let end = EventId(self.source.trace.len() as u32);
        let smallest = SMALLEST_GAP.max(self.source.trace.len() / THIN);

        let gap = |events: Range<EventId>| {
            let hidden = (events.end.0 - events.start.0) as usize - drawn.range(events.clone()).count();
            let last = EventId(events.end.0.saturating_sub(1));
            (hidden >= smallest).then(|| meanwhile(events, &drawn)).flatten().map(|text| Entry::Gap(last, text))
        };

        let (mut all, mut reached) = (Vec::new(), EventId(0));
        for entry in entries {
            let next = match &entry {
                Entry::Row(index, _) => self.rows[*index].event,
                Entry::Between(caption) if caption.kind != CaptionKind::Opening => EventId(caption.event.0 + 1),
                Entry::Table(_) if reached > EventId(0) => end,
                _ => reached,
            };
            all.extend(gap(reached..next.max(reached)));
            reached = reached.max(next);
            all.push(entry);
        }
        all.extend(gap(reached..end.max(reached)));
        all
    }

    fn page(&self) -> Page<'_> {
        let Draft { source, script, diagram, rows, entries, .. } = self;
        let now = self.events.last().copied().unwrap_or(EventId(0));
        Page { diagram, source: *source, rows, entries, now, has_numbers: script.has_numbers, medium: script.medium }
    }

    pub fn height(&self) -> usize {
        self.lines(0).0.len()
    }

    /// Returns all lines, and those of each entry. Empty lines set tables apart.
    fn lines(&self, spare: usize) -> (Vec<Line>, Vec<Range<usize>>) {
        let painted = self.page().paint(spare);
        let (mut lines, mut ranges) = (Vec::new(), Vec::new());
        let mut has_head = false;

        for (entry, own) in self.entries.iter().zip(painted.entries) {
            let is_table = matches!(entry, Entry::Table(_));
            if is_table || !has_head {
                lines.extend((!lines.is_empty()).then(Line::default));
                lines.extend(painted.head.iter().filter(|_| !is_table).cloned());
            }
            has_head = !is_table;

            ranges.push(lines.len()..lines.len() + own.len());
            lines.extend(own);
        }
        (lines, ranges)
    }

    /// Paints the draft. Spare lines go to the details of labels.
    pub fn finish(self) -> Told {
        let (lines, ranges) = self.lines(self.script.room.details.saturating_sub(self.height()));

        let trace = self.source.trace;
        let mut told = Told {
            lines: lines.iter().map(|line| line.text(self.script.medium.has_colour)).collect(),
            steps: self
                .events
                .iter()
                .filter(|it| trace.record(**it).kind() != EventKind::Send)
                .map(|it| trace.handler_of(*it))
                .collect(),
            is_whole: self.is_whole,
            ..Told::default()
        };
        let words = self.page().words();
        for ((entry, lines), words) in self.entries.iter().zip(ranges).zip(words) {
            match entry {
                Entry::Row(index, captions) => {
                    told.rows.push(self.told_row(&self.rows[*index], captions, words, lines))
                }
                Entry::Between(Caption { kind: CaptionKind::Question(number), .. }) => {
                    told.questions.push((*number, lines))
                }
                Entry::Between(caption @ Caption { kind: CaptionKind::Opening, .. }) => {
                    told.rows.push(self.opening_row(caption, lines));
                }
                _ => {}
            }
        }
        told
    }

    fn told_row(&self, row: &Row, captions: &[Caption], words: String, lines: Range<usize>) -> ToldRow {
        let (diagram, trace) = (&self.diagram, self.source.trace);
        let messages = || row.messages.iter().map(|index| &diagram.messages[*index]);
        let steps = || row.steps.iter().map(|index| &diagram.steps[*index]);

        let (notes, texts): (Vec<&Caption>, Vec<&Caption>) =
            captions.iter().partition(|it| it.kind == CaptionKind::Note);
        let mut spoken = vec![if texts.iter().all(|it| it.kind == CaptionKind::Verdict) {
            diagram.spoken(trace, row)
        } else {
            diagram.spoken_arrows(trace, row)
        }];
        spoken.extend(
            texts
                .iter()
                .chain(&notes)
                .filter(|it| !it.text.is_empty())
                .map(|it| sentence(&it.text.replace(" -> ", " becomes "))),
        );
        spoken.retain(|text| !text.is_empty());

        let sends = messages().map(|message| message.send);
        let mut events = self.events_of(row);
        events.extend(captions.iter().map(|caption| caption.event));
        events.extend(sends);

        ToldRow {
            event: number_of(row, captions),
            events,
            arrows: messages().map(|message| (message.from, message.to, message.fate)).collect(),
            nodes: steps().map(|step| step.node).collect(),
            is_fault: steps().any(|step| step.is_harmful),
            captions: captions.to_vec(),
            spoken: if spoken.is_empty() { words.clone() } else { spoken.join(" ") },
            words,
            lines,
        }
    }

    fn opening_row(&self, caption: &Caption, lines: Range<usize>) -> ToldRow {
        ToldRow {
            event: caption.event,
            events: vec![caption.event],
            arrows: Vec::new(),
            nodes: Vec::from_iter(self.source.trace.node(caption.event)),
            is_fault: true,
            captions: vec![caption.clone()],
            words: caption.text.clone(),
            spoken: caption.text.clone(),
            lines,
        }
    }
}

/// Lets one text of a row say each thing, and puts its verdicts last. The story's words replace those of a reason, unless the reason has
/// a whole sentence of its own for the step.
fn remove_repetitions(captions: &mut Vec<Caption>) {
    let is_story = |caption: &Caption| caption.order < usize::MAX;
    let has = |from_story: bool, wanted: fn(CaptionKind) -> bool| {
        captions.iter().any(|it| is_story(it) == from_story && wanted(it.kind))
    };
    let has_own_sentence = has(false, |kind| kind == CaptionKind::Sentence(Sign::None));
    let has_words = has_own_sentence || has(true, |kind| kind != CaptionKind::Verdict);
    let has_verdict = has(true, |kind| kind == CaptionKind::Verdict);

    captions.retain(|caption| match (caption.kind, is_story(caption)) {
        (CaptionKind::Effect | CaptionKind::Sentence(Sign::Trouble), false) => !has_words,
        (CaptionKind::Verdict, false) => !has_verdict,
        (CaptionKind::Effect | CaptionKind::Sentence(Sign::None), true) => !has_own_sentence,
        _ => true,
    });
    captions.shared_sort_by_key(|caption| caption.kind == CaptionKind::Verdict);
    captions.dedup_by(|one, other| one.text == other.text);
}

/// Removes the words of steps that are only there because they have sent a message, and of timers and syncs that change nothing. Any other
/// timer keeps its name beside its effect.
fn choose_notes(diagram: &mut Diagram, events: &[EventId]) {
    for step in &mut diagram.steps {
        let is_bare = step.notes.iter().all(|note| note.weight == Weight::Timer);
        if !step.is_pinned && (is_bare || events.binary_search(&step.event).is_err()) {
            step.notes.clear();
        }
        step.name_its_timer();
    }
}
