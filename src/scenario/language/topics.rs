//! The pages of `help` on the scenario language. In their texts, a block that is indented by four spaces holds fields of a scenario,
//! and a test parses it.

use crate::text::syntax::parse;

/// A page on one part of the language.
#[derive(Debug)]
pub struct Topic {
    /// The word after `help`.
    pub name: &'static str,
    /// The page, at most 80 columns wide.
    pub text: &'static str,
    /// The fields of a scenario that the page explains, separated by spaces.
    fields: &'static str,
    /// Other words for which a reader expects this page, in lower case and in the singular.
    words: &'static str,
}

macro_rules! topic {
    ($name:literal, $fields:literal, $words:literal) => {
        Topic { name: $name, text: include_str!(concat!("topics/", $name, ".txt")), fields: $fields, words: $words }
    };
}

/// All pages, in the order of the book.
pub const TOPICS: &[Topic] = &[
    topic!("scenario", "", "ron file example language syntax"),
    topic!("cluster", "cluster late service inbox contacts", "node server replica group size"),
    topic!(
        "network",
        "network",
        "loss lose lost drop delay latency lag jitter duplicate duplication reorder reordering order message packet link site cable"
    ),
    topic!("clocks", "clocks drift", "skew time ntp truetime leap step rate offset freeze thaw"),
    topic!("disks", "disk disks sync_holds", "sync fsync storage wipe durability"),
    topic!("workload", "workload", "client request load key think timeout retry put get read write"),
    topic!("faults", "faults", "failure but nemesis do lasting mark"),
    topic!("crashes", "", "kill restart reboot recovery pause resume slow expire leader follower target"),
    topic!("partitions", "", "split split-brain cut heal join isolate hold"),
    topic!("triggers", "", "when at every on after label pattern event"),
    topic!("distributions", "", "random duration uniform"),
    topic!("expect", "expect", "expectation claim assert check state eventually always liveness safety"),
    topic!("questions", "ask", "guess quiz answer choice prediction"),
    topic!("story", "title look intro lesson source simplified show", "picture"),
    topic!("variants", "variants seed until events", "set setting"),
    topic!("searches", "explore hunt prove schedule boot_choices regression inherits", "proof model-checking"),
    topic!("measures", "measures", "experiment metric percentile quantile"),
    topic!("prices", "prices", "cost"),
];

impl Topic {
    /// Returns the page that is about a word, in any case, and in the singular or the plural.
    pub fn about(word: &str) -> Option<&'static Topic> {
        let word = word.to_lowercase();
        let is_plural = |plural: &str, singular: &str| matches!(plural.strip_prefix(singular), Some("s" | "es"));
        let is_form = |known: &str| known == word || is_plural(known, &word) || is_plural(&word, known);

        // The exact word decides first: `events` is a field, and `event` is not.
        let exact = TOPICS.iter().find(|topic| topic.subjects().any(|known| known == word));
        exact.or_else(|| TOPICS.iter().find(|topic| topic.subjects().any(is_form)))
    }

    /// Returns the first page that has a word in an example or at the beginning of a row, in any case.
    pub fn showing(word: &str) -> Option<&'static Topic> {
        let pages = || TOPICS.iter().filter(|topic| topic.name != "scenario");
        let is_word = |found: &str| !found.is_empty() && found.eq_ignore_ascii_case(word);
        let is_separator = |letter: char| !letter.is_alphanumeric() && letter != '_';

        let begins_with_word = |row: &str| row.split(is_separator).next().is_some_and(is_word);
        let has_row =
            |topic: &&Topic| topic.text.lines().filter_map(|line| line.strip_prefix("  ")).any(begins_with_word);
        let is_code = |part: &str| part.strip_suffix([':', '(', ')']).is_some_and(is_word);
        let has_code = |topic: &&Topic| topic.text.split_inclusive(is_separator).any(is_code);
        pages().find(has_row).or_else(|| pages().find(has_code))
    }

    /// Returns the name of the page, and all words that it is about.
    pub fn subjects(&self) -> impl Iterator<Item = &'static str> {
        [self.name, self.fields, self.words].into_iter().flat_map(str::split_whitespace)
    }
}

/// Returns the topic of `help` that explains the field at a position in a scenario's text.
pub(crate) fn topic_at(source: &str, position: usize) -> Option<&'static str> {
    let root = parse(source).ok()?;
    let field = root.fields().iter().find(|field| field.value.span.contains(&position))?;

    match field.name.as_str() {
        "protocol" => Some("protocols"),
        "words" => Some("words"),
        name => TOPICS.iter().find(|topic| topic.fields.split(' ').any(|it| it == name)).map(|topic| topic.name),
    }
}
