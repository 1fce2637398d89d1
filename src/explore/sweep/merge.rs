//! Merges the parts of a sweep.

use super::file::{Header, read};
use super::{Block, Part};
use pessimist_node::SortedMap;

/// A part: the name of its file, and the contents.
struct Piece {
    called: String,
    header: Header,
    blocks: Vec<Block>,
}

/// Merges files, each given by name and contents. Returns the header of the whole sweep and all its blocks in order,
/// or an error if parts are missing or do not fit together.
pub fn merge(files: Vec<(String, Vec<u8>)>) -> Result<(Header, Vec<Block>), String> {
    let mut pieces = SortedMap::new();
    let mut first: Option<(String, Header)> = None;
    for (called, text) in files {
        let told = |why: &str| format!("{called}: {why}");
        let (header, blocks, _) =
            read(&text).map_err(|why| told(&why.to_string()))?.ok_or_else(|| told("it is empty"))?;
        let (other, whole) = first.get_or_insert_with(|| (called.clone(), header.clone()));
        let (part, of) = (header.asked().part, whole.asked().part.of);
        if let Some(difference) = whole.difference(&header) {
            return Err(told(&format!("it does not belong to {other}: {difference}")));
        }
        if part.of != of {
            return Err(told(&format!("it is one of {} parts, and {other} is one of {of}", part.of)));
        }
        if let Some(Piece { called: other, .. }) = pieces.get(&part.number) {
            return Err(told(&format!("{other} already has part {part}")));
        }
        pieces.insert(part.number, Piece { called, header, blocks });
    }
    let (_, header) = first.ok_or_else(|| "there is nothing to merge".to_owned())?;
    let of = header.asked().part.of;
    let missing: Vec<String> =
        (1..=of).filter(|number| !pieces.contains_key(number)).map(|number| format!("{number}/{of}")).collect();
    if !missing.is_empty() {
        let (what, are) = if missing.len() == 1 { ("part", "is") } else { ("parts", "are") };
        return Err(format!("{what} {} {are} missing", missing.join(", ")));
    }
    pieces.values().try_for_each(complete)?;
    let header = header.with_part(Part::WHOLE);
    let mut parts: Vec<_> = pieces.into_values().map(|piece| piece.blocks.into_iter()).collect();
    let next = |place: usize| parts[place % of as usize].next().expect("the parts are complete");
    let blocks = (0..header.asked().blocks(0).count()).map(next).collect();
    Ok((header, blocks))
}

/// Rejects a part that is incomplete.
fn complete(piece: &Piece) -> Result<(), String> {
    let asked = piece.header.asked();
    match asked.blocks(piece.blocks.len()).next() {
        None => Ok(()),
        Some(block) => {
            let done: u64 = piece.blocks.iter().map(|block| block.seeds.end - block.seeds.start).sum();
            let (called, all) = (&piece.called, asked.count());
            Err(format!(
                "{called}: {done} of its {all} seeds are done, {}.. is next; repeat the command that wrote it to continue",
                block.start
            ))
        }
    }
}
