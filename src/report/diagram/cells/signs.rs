//! The signs of a diagram in a terminal: one line of arrows between the lanes, and the form of each sign in ASCII.
//!
//! | sign | ASCII | meaning |
//! |---|---|---|
//! | `●` | `O` | a step of a node |
//! | `■` | `#` | a step that decides a failure, or that is explained |
//! | `!` | `!` | a fault |
//! | `○──▶` | `o-->` | a message arrives |
//! | `○──×` | `o--x` | a message is lost |
//! | `○┄┄▷` | `o..>` | a message is in flight |
//! | `╮`, `╰` | `+` | a late message leaves its sender, and turns to its receiver |
//! | `┊`, `║`, `┃` | `:`, `H`, `I` | a node is down, is paused, has recorded its state |
//! | `░` | `/` | a partition |
//! | `~` | `~` | steps that are not drawn |

use crate::diagram::model::Fate;

/// A message on one line, between two columns.
#[derive(Clone, Copy, Debug)]
pub struct Stroke {
    pub from: usize,
    pub to: usize,
    pub fate: Fate,
}

/// Returns the signs of some arrows in a line with this number of columns. The lanes of their receivers stay free.
pub fn arrows(columns: usize, strokes: &[Stroke]) -> Vec<Option<char>> {
    let mut signs = vec![None; columns];
    for &Stroke { from, to, fate } in strokes {
        signs[from.min(to)..=from.max(to)].fill(Some(if fate == Fate::InFlight { '┄' } else { '─' }));
    }

    for &Stroke { from, to, fate } in strokes {
        let (tip, heads) = if from < to { (to - 1, ['▶', '▷']) } else { (to + 1, ['◀', '◁']) };
        signs[tip] = Some(match fate {
            Fate::Arrived(_) => heads[0],
            Fate::InFlight => heads[1],
            Fate::Lost(_) => '×',
        });
        signs[to] = None;
    }

    for stroke in strokes {
        signs[stroke.from] = Some('○');
    }
    signs
}

/// Returns a sign of a diagram in ASCII, or `None` if it is no such sign.
pub fn ascii(sign: char) -> Option<char> {
    Some(match sign {
        '●' => 'O',
        '■' => '#',
        '○' => 'o',
        '─' => '-',
        '┄' => '.',
        '▶' | '▷' => '>',
        '◀' | '◁' => '<',
        '×' => 'x',
        '╭' | '╮' | '╰' | '╯' | '┬' | '├' | '┤' => '+',
        '│' => '|',
        '┊' => ':',
        '║' => 'H',
        '┃' => 'I',
        '░' => '/',
        '…' => '~',
        _ => return None,
    })
}
