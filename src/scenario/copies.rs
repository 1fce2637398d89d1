//! Changed copies of built-in lessons. A lesson's texts describe its own run, so they can be false of a copy that runs differently.
//!
//! A text counts as the lesson's if the lesson has it word for word. Texts that the user has written or reworded stay.

use crate::changes::keep_fault_words;
use crate::language::{lists, variant};
use crate::syntax::{self, Field, Kind, Node};
use crate::tree::{remove, set_kind, text, value, value_mut};
use crate::{FieldKind, Scenario, library};
use std::collections::BTreeMap;

/// A built-in scenario.
pub(crate) struct Lesson {
    name: &'static str,
    /// The scenario itself, and then each of its variants.
    pub trees: Vec<Node>,
}

impl Scenario {
    /// Returns a scenario without the texts that it has taken from a built-in lesson, unless it has the same run as that lesson.
    pub fn without_outdated_texts(self) -> Scenario {
        // Pessimist has written these files, and has already left out the texts that do not fit.
        if self.is_changed() || self.plan.schedule.is_some() {
            return self;
        }

        let lessons = lessons_with_texts_of(&self.tree);
        let run = run_fields(&self.tree);
        let is_unchanged = lessons.iter().flat_map(|lesson| &lesson.trees).any(|tree| run_fields(tree) == run);
        let Some(lesson) = lessons.first().filter(|_| !is_unchanged) else { return self };

        let mut tree = self.tree.clone();
        lesson.remove_texts(&mut tree);
        if value(&tree, "title").is_none() {
            set_kind(&mut tree, "title", Kind::Text(format!("A changed copy of {}", lesson.name)));
        }
        if value(&tree, "intro").is_none() {
            set_kind(&mut tree, "intro", Kind::Text(introduction(&self.protocol.name)));
        }

        // The nodes of the tree keep their positions, so later errors still point into the user's file.
        match crate::one(&self.name, &self.text, &tree, self.variants.clone(), None) {
            Ok(copy) => Scenario { variant: self.variant, ..copy },
            Err(_) => self,
        }
    }
}

fn introduction(protocol: &str) -> String {
    let bug = if protocol.ends_with("Mutant") { ", which has a planted bug" } else { "" };
    format!(
        "This file runs the protocol {protocol}{bug}. The lesson's own texts and questions are left out, \
         because the change may have made them false."
    )
}

/// Returns the built-in scenarios from which a scenario has a text, the one with the most such texts first.
fn lessons_with_texts_of(tree: &Node) -> Vec<Lesson> {
    let own = narratives(tree).map(|field| &field.value);
    let questions = tree.list("ask").iter().filter_map(|question| value(question, "text"));
    let quoted: Vec<String> = own.chain(questions).map(Node::canonical).collect();

    let shared = |name: &&str| {
        let source = library::find(name).unwrap_or_default();
        quoted.iter().filter(|text| source.contains(text.as_str())).count()
    };
    let mut names: Vec<&str> = library::names().filter(|name| shared(name) > 0).collect();
    names.sort_by_key(|name| std::cmp::Reverse(shared(name)));

    // A short title such as "tea" can also be a value in a lesson.
    let lessons = names.into_iter().filter_map(Lesson::from_name);
    lessons.filter(|lesson| lesson.has_text_of(tree)).collect()
}

fn narratives(tree: &Node) -> impl Iterator<Item = &Field> {
    tree.fields().iter().filter(|field| FieldKind::from_name(&field.name) == FieldKind::Narrative)
}

fn run_fields(tree: &Node) -> BTreeMap<&str, String> {
    // With another seed, the lesson's plot decides about its texts. Prices change no event, but the texts may quote costs.
    let has_effect = |name: &str| name == "prices" || name != "seed" && FieldKind::from_name(name) == FieldKind::Run;
    let fields = tree.fields().iter().filter(|field| has_effect(&field.name));
    fields.map(|field| (field.name.as_str(), field.value.canonical())).collect()
}

impl Lesson {
    pub(crate) fn from_name(name: &'static str) -> Option<Lesson> {
        let root = syntax::parse(library::find(name)?).ok()?;
        let variants = variant::names(&root).ok()?;

        let mut trees = Vec::new();
        for variant in [None].into_iter().chain(variants.iter().map(|name| Some(name.as_str()))) {
            let mut tree = variant::apply(&root, variant).ok()?;
            lists::expand(&mut tree).ok()?;
            trees.push(tree);
        }
        Some(Lesson { name, trees })
    }

    fn has_text_of(&self, copy: &Node) -> bool {
        let has_question = copy.list("ask").iter().any(|question| self.has_question(question));
        has_question || narratives(copy).any(|field| self.has_field(field))
    }

    fn has_field(&self, field: &Field) -> bool {
        text(&field.value)
            .is_some_and(|words| self.trees.iter().any(|tree| text_of(tree, &field.name) == Some(words)))
    }

    fn has_question(&self, question: &Node) -> bool {
        let is_same = |own: &Node| ["text", "because"].iter().all(|it| text_of(own, it) == text_of(question, it));
        self.trees.iter().flat_map(|tree| tree.list("ask")).any(is_same)
    }

    fn has_words(&self, words: &str) -> bool {
        self.trees.iter().filter_map(|tree| value(tree, "words")).any(|own| own.find_text(words).is_some())
    }

    /// Removes from a copy each text that this lesson has too.
    fn remove_texts(&self, copy: &mut Node) {
        let shared: Vec<String> =
            narratives(copy).filter(|it| self.has_field(it)).map(|it| it.name.clone()).collect();
        shared.iter().for_each(|name| remove(copy, name));

        if let Some(Node { kind: Kind::List(questions), .. }) = value_mut(copy, "ask") {
            questions.retain(|question| !self.has_question(question));
        }

        keep_fault_words(copy, &|words| !self.has_words(words));
    }
}

fn text_of<'a>(record: &'a Node, field: &str) -> Option<&'a str> {
    value(record, field).and_then(text)
}
