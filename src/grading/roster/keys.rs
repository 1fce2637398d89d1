//! The keys by which a folder finds its student: the numbers of learning platforms, and the spellings of a name.

use super::platforms::{BLACKBOARD, CANVAS, MOODLE, pattern};
use super::{Student, teams};
use pessimist_course::assignments;
use pessimist_node::SharedSort;
use regex::Regex;
use std::sync::LazyLock;

/// A key of a student or a folder. Numbers of different systems have different variants, so they never match each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Key {
    /// A cell of the roster, in small letters.
    Text(String),
    CanvasId(String),
    MoodleParticipant(String),
    /// The words of a name, sorted and without accents.
    Words(Vec<String>),
    /// The letters of the family name and the given name, as Canvas joins them.
    Joined(String),
    /// The name of a team in small letters, and its letters and digits alone. All members have these keys.
    Team(String),
    TeamLetters(String),
}

/// `Participant 71` or `Teilnehmer/in71`, in Moodle's worksheet.
static PARTICIPANT: LazyLock<Regex> = LazyLock::new(|| pattern(r"^(?:\pL[\pL/:*() ]{7,}|[^\x00-\x7f]+ ?)(\d+)$"));
/// The endings that browsers and file managers add to a second copy.
static COPY: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"(?i)^(.+?)(?: ?\(\d+\)| [2-9]|(?: -)? (?:copy|kopie|copie|copia)(?: \(?\d+\)?)?)$"));

/// Returns `ada` for `ada (1)` and `ada - Copy`.
pub(crate) fn without_copy_suffix(name: &str) -> Option<&str> {
    Some(COPY.captures(name)?.get(1)?.as_str())
}

pub(super) fn participant(cell: &str) -> Option<Key> {
    PARTICIPANT.captures(cell).map(|found| Key::MoodleParticipant(found[1].to_owned()))
}

/// Returns the keys of a student's name, which is `Ada Lovelace` or `Lovelace, Ada`.
pub(super) fn of_name(name: &str) -> Vec<Key> {
    let words = words(name);
    // Without a comma, the family name can begin at any word.
    let starts = if name.contains(',') || words.len() < 2 { 0..words.len().min(1) } else { 1..words.len() };
    let joined = starts.map(|start| Key::Joined([&words[start..], &words[..start]].concat().concat()));
    joined.chain(sorted_words(name)).collect()
}

/// Returns the keys of each folder, the most precise one first. If the `students` have the numbers of the folder's platform, the folder has
/// no key for its name, because a student with that name and another number is somebody else.
pub(super) fn of_folders(folders: &[String], students: &[Student]) -> Vec<Vec<Key>> {
    let has_canvas_ids = students.iter().flat_map(|it| &it.keys).any(|key| matches!(key, Key::CanvasId(_)));
    // A few logins can look like the number of a participant.
    let has_participants = students.iter().filter(|student| student.is_participant()).count() * 2 > students.len();
    let folders: Vec<String> = folders.iter().map(|folder| folder.to_lowercase()).collect();
    let keys = |folder: &String| {
        let mut keys = vec![Key::Text(folder.clone())];
        if let Some(found) = MOODLE.captures(folder) {
            keys.extend(teams::keys_of(&found[1]));
            // With another name, the number is that of a team.
            let is_own =
                |key: &Key| students.iter().any(|it| it.keys.contains(key) && it.fits_moodle_name(&found[1]));
            keys.extend(found.get(2).map(|number| Key::MoodleParticipant(number.as_str().to_owned())).filter(is_own));
            if !has_participants {
                keys.extend([Key::Text(found[1].to_owned())].into_iter().chain(sorted_words(&found[1])));
            }
        } else if let Some(found) = BLACKBOARD.captures(folder) {
            // Both the assignment and the login can contain `_`. All folders have the same assignment.
            let is_shared = |start: &str| folders.iter().all(|it| it.starts_with(start) || !BLACKBOARD.is_match(it));
            keys.extend(after_prefixes(&found[1], '_', is_shared));
        } else if let Some(found) = CANVAS.captures(folder) {
            keys.extend(teams::keys_of(&found[1]));
            keys.push(Key::CanvasId(found[2].to_owned()));
            keys.extend((!has_canvas_ids).then(|| Key::Joined(words(&found[1]).concat())));
        } else {
            // `gh classroom clone` calls the folders `gossip-ada` and `gossip-bob`.
            let is_shared = |start: &str| {
                let count = folders.iter().filter(|it| it.starts_with(start)).count();
                count > 1 && count * 2 > folders.len() || assignments::find(start.trim_end_matches('-')).is_some()
            };
            keys.extend(after_prefixes(folder, '-', is_shared));
            keys.extend(sorted_words(folder));
            keys.extend(without_copy_suffix(folder).map(|original| Key::Text(original.to_owned())));
        }
        keys
    };
    folders.iter().map(keys).collect()
}

/// Returns the rest of a name after each of its beginnings that ends with `separator` and `is_shared`.
fn after_prefixes(name: &str, separator: char, is_shared: impl Fn(&str) -> bool) -> Vec<Key> {
    let ends = name.match_indices(separator).map(|(index, _)| index + 1);
    ends.filter(|&end| is_shared(&name[..end])).map(|end| Key::Text(name[end..].to_owned())).collect()
}

pub(super) fn sorted_words(name: &str) -> Option<Key> {
    let mut words = words(name);
    words.shared_sort();
    (!words.is_empty()).then_some(Key::Words(words))
}

/// The letters with accents, after the letter that they are based on.
const ACCENTS: [&str; 18] = [
    "aàáâãäåāăąạảấầậ",
    "cçćč",
    "dďđ",
    "eèéêëēėęěếềểễệ",
    "gğģ",
    "iìíîïīįıị",
    "kķ",
    "lłľļ",
    "nñńňņ",
    "oòóôõöøōőơọồộ",
    "rř",
    "sśşšș",
    "tţťț",
    "uùúûüūůűưũ",
    "yýÿỳ",
    "zźżž",
    "её",
    "ий",
];

/// Returns the words of a text in small letters and without accents. A Mac stores an accent as a character of its own.
pub(super) fn words(text: &str) -> Vec<String> {
    let base = |letter: char| ACCENTS.iter().find(|all| all.contains(letter)).and_then(|all| all.chars().next());
    let text = text.to_lowercase();
    let letters = text.chars().filter(|letter| !matches!(letter, '\u{300}'..='\u{36f}' | '\'' | '’'));
    let plain: String = letters.map(|letter| base(letter).unwrap_or(letter)).collect();
    plain.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}
