//! The path from the start of a search to a state.

use pessimist_kernel::search::{Action, Arrivals, Desk, Print, Space, Successors};

/// Returns the lowest mark of a set.
pub(super) fn lowest(marks: u64) -> Option<u32> {
    (marks != 0).then(|| marks.trailing_zeros())
}

/// A path through a space: each state, and the action that was taken in it.
pub(super) type Path = Vec<(Vec<u32>, Action)>;

/// Finds the path from the start through the states with these fingerprints. The list does not include the start. If
/// `mark` is given, the last step must set it.
pub(super) fn retrace(
    space: &dyn Space,
    desk: &mut Desk,
    prints: &[Print],
    mark: Option<u32>,
    symmetry: bool,
) -> Path {
    let mut state = space.start().0;
    let mut next = Successors::default();
    let mut path = Path::new();
    for (place, print) in prints.iter().enumerate() {
        next.clear();
        space.expand(desk, &state, Arrivals::UNKNOWN, &mut next);
        let needed = mark.filter(|_| place + 1 == prints.len());
        let is_there = |at: usize, desk: &mut Desk| match symmetry {
            false => next.prints[at] == *print,
            true => space.canonical(desk, next.state(at)) == *print,
        };
        let is_it = |at: &usize| is_there(*at, desk) && needed.is_none_or(|mark| next.marks[*at] >> mark & 1 == 1);
        let at = (0..next.len()).find(is_it).expect("the path of a search can be repeated");
        path.push((state, next.actions[at]));
        state = next.state(at).to_vec();
    }
    path
}
