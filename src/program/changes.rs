//! Large values travel as their changes, so that the cost of a step depends little on the size of its state.
//!
//! | form | meaning |
//! |---|---|
//! | `{"$list":[kept,[item,..]]}` | the first `kept` items of the earlier list, and then these |
//! | `{"$set_change":[[item,..],[item,..]]}` | the earlier set without the first items, and with the second |
//! | `{"$map_change":[[key,..],[[key,value,index],..]]}` | the earlier map without these keys, and with these entries. A value can be a change |

use crate::data::{Data, Read};
use crate::json::{self, Line, refuse};
use crate::list::List;
use pessimist_node::{Cluster, SortedMap, SortedSet};
use serde_json::Value as Json;
use std::mem::discriminant;
use std::sync::Arc;

pub const FORMS: [&str; 3] = ["$list", "$set_change", "$map_change"];

/// Minimum number of items in a value that is sent as a change: our choice.
const LARGE: usize = 16;

/// The values that a program keeps between questions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Keeps {
    Nothing,
    Lists,
    All,
}

impl Keeps {
    /// Returns whether a field of the state with this value is sent as a change.
    pub fn covers(self, value: &Data) -> bool {
        (self == Keeps::All || self == Keeps::Lists && matches!(value, Data::List(_))) && size(value) >= LARGE
    }
}

/// Counts the items of a list, a set or a map, and for a small map also those of its values.
fn size(value: &Data) -> usize {
    match value {
        Data::List(items) => items.len(),
        Data::Set(items) => items.len(),
        Data::Map(entries) if entries.len() < LARGE => entries.values().map(|value| size(value).max(1)).sum(),
        Data::Map(entries) => entries.len(),
        _ => 0,
    }
}

/// Writes a list, a set or a map as a change. An earlier value of another type counts as empty.
pub fn write(line: &mut Line<'_>, before: &Data, now: &Data) {
    match now {
        Data::List(now) => {
            let kept = if let Data::List(before) = before { before.shared_with(now) } else { 0 };
            line.raw(&format!(r#"{{"$list":[{kept},"#)).list(&mut now.from(kept));
        }
        Data::Set(now) => {
            let before = if let Data::Set(before) = before { before } else { &Arc::default() };
            let (removed, added) = differences(before, now);
            line.raw(r#"{"$set_change":["#).list(&mut removed.into_iter()).item().list(&mut added.into_iter());
        }
        Data::Map(now) => {
            let before = if let Data::Map(before) = before { before } else { &Arc::default() };
            write_map(line, before, now);
        }
        other => {
            line.data(other);
            return;
        }
    }
    line.raw("]}");
}

/// Returns the items that only the first set has, and those that only the second has.
fn differences<'a>(before: &'a SortedSet<Data>, now: &'a SortedSet<Data>) -> (Vec<&'a Data>, Vec<&'a Data>) {
    let (mut removed, mut added, mut old) = (Vec::new(), Vec::new(), before.iter().peekable());
    for item in now.iter() {
        removed.extend(std::iter::from_fn(|| old.next_if(|old| *old != item && *old < item)));
        added.extend(old.next_if_eq(&item).is_none().then_some(item));
    }
    removed.extend(old);
    (removed, added)
}

fn write_map(line: &mut Line<'_>, before: &SortedMap<Data, Data>, now: &SortedMap<Data, Data>) {
    line.raw(r#"{"$map_change":["#).list(&mut before.keys().filter(|key| !now.contains_key(key))).raw(",[");
    for (index, (key, value)) in now.iter().enumerate() {
        let old = before.get(key);
        if old != Some(value) {
            line.item().raw("[").data(key).item();
            match old.filter(|old| discriminant(*old) == discriminant(value)) {
                Some(old) => write(line, old, value),
                None => _ = line.data(value),
            }
            line.raw(&format!(",{index}]"));
        }
    }
    line.raw("]");
}

/// Reads values that can be changes.
pub struct Reader<'a> {
    pub cluster: &'a Cluster,
    /// The number of values that were copied from earlier ones. They take memory, although the answer does not contain them.
    pub copied: usize,
}

impl Reader<'_> {
    pub fn read(&mut self, json: &Json, before: Option<&Data>) -> Read<Data> {
        let only = json.as_object().filter(|fields| fields.len() == 1).and_then(|fields| fields.iter().next());
        let Some((form, change)) = only.filter(|(form, _)| FORMS.contains(&form.as_str())) else {
            return json::read(json, Some(self.cluster));
        };
        let cluster = Some(self.cluster);
        match (form.as_str(), before, json::items(change)?) {
            (_, Some(same @ (Data::Set(_) | Data::Map(_))), parts) if parts.iter().all(is_empty_list) => {
                Ok(same.clone())
            }
            ("$list", Some(Data::List(list)), [kept, more]) => self.continued(list, kept, more).map(Data::List),
            ("$set_change", Some(Data::Set(set)), [removed, added]) => {
                let mut set = SortedSet::clone(set);
                json::read_all(removed, cluster)?.iter().for_each(|item| _ = set.remove(item));
                json::read_all(added, cluster)?.into_iter().for_each(|item| _ = set.insert(item));
                self.copied += set.len();
                Ok(Data::Set(Arc::new(set)))
            }
            ("$map_change", Some(Data::Map(map)), [removed, entries]) => {
                let mut map = SortedMap::clone(map);
                json::read_all(removed, cluster)?.iter().for_each(|key| _ = map.remove(key));
                for entry in json::items(entries)? {
                    let [key, value, ..] = json::items(entry)? else { return refuse("a key and its value", entry) };
                    let key = json::read(key, cluster)?;
                    let value = self.read(value, map.get(&key))?;
                    map.insert(key, value);
                }
                self.copied += 2 * map.len();
                Ok(Data::Map(Arc::new(map)))
            }
            _ => refuse("a change that fits the value of this name in the question's state", json),
        }
    }

    fn continued(&mut self, list: &List, kept: &Json, more: &Json) -> Read<List> {
        let Some(kept) = kept.as_u64().filter(|kept| *kept <= list.len() as u64) else {
            return refuse(&format!("at most {} items to keep", list.len()), kept);
        };
        self.copied += crate::list::CHUNK;
        Ok(list.continued(kept as usize, json::read_all(more, Some(self.cluster))?))
    }
}

fn is_empty_list(json: &Json) -> bool {
    json.as_array().is_some_and(Vec::is_empty)
}
