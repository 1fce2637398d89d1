//! Finds the handler of a step in Rust. The compiler names only the lines of effects, so this looks for the method in the source.

use super::{ReadSource, SourceFile};
use pessimist_node::SourceLine;
use pessimist_scenario::{Located, Session};
use pessimist_trace::EventKind;

/// The file of a crate from `new` that has its protocol.
const CRATE_ROOT: &str = "src/lib.rs";

/// Number of a node's first steps whose effects show where its code is: our choice.
const FIRST_STEPS: usize = 8;

/// Returns the line at which the handler of a step begins; `None` if no `impl Node` is found, or several fit.
pub fn beginning(session: &mut dyn Session, located: &Located, read: &ReadSource) -> Option<SourceLine> {
    let handler = located.places.handler.as_deref()?;
    let mut known: Vec<SourceLine> = located.places.effects.concat();
    known.extend(first_effects(session, located));

    // A protocol of several files has its `impl Node` in the first file of its folder.
    let in_folder = |line: &SourceLine| Some(format!("{}mod.rs", &line.file[..=line.file.rfind(['/', '\\'])?]));
    let own_files = known.iter().map(|line| line.file.clone());
    let mut names: Vec<String> =
        own_files.chain(known.iter().filter_map(in_folder)).chain([CRATE_ROOT.to_owned()]).collect();
    names.dedup();

    let mut files = names.iter().filter_map(|name| Some(SourceFile::new(name, &read(name).ok()?)));
    files.find_map(|file| method_in(&file, handler, &known))
}

fn first_effects(session: &mut dyn Session, located: &Located) -> Vec<SourceLine> {
    let trace = session.trace();
    let is_step =
        |kind| matches!(kind, EventKind::Boot | EventKind::Deliver | EventKind::TimerFired | EventKind::Operation);
    let events = trace.node(located.handled).into_iter().flat_map(|node| trace.events_of(node));
    let steps: Vec<_> = events.filter(|event| is_step(trace.record(*event).kind())).take(FIRST_STEPS).collect();
    steps
        .into_iter()
        .filter_map(|step| session.simulation(step)?.locate(step))
        .flat_map(|step| step.places.effects.concat())
        .collect()
}

/// Returns the first line of a method of `Node` in a file. Of several types, it takes the one with a `known` line.
fn method_in(file: &SourceFile, method: &str, known: &[SourceLine]) -> Option<SourceLine> {
    let is_node = |index: &usize| {
        file.statements[*index].text.starts_with("impl") && file.statements[*index].text.contains(" Node for ")
    };
    let blocks: Vec<_> = (0..file.statements.len()).filter(is_node).map(|start| start..file.end_of(start)).collect();

    let mut statements =
        known.iter().filter(|line| line.file == file.name).filter_map(|line| file.statement_at(line.line));
    let with_known_line = statements.find_map(|statement| blocks.iter().find(|block| block.contains(&statement)));
    let block = with_known_line.or(blocks.first().filter(|_| blocks.len() == 1))?;

    let start = block.clone().find(|index| file.function_name(*index) == Some(method))?;
    Some(SourceLine { file: file.name.clone(), line: file.statements[start].first })
}
