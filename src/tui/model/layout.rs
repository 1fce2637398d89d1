//! The layout of the screen.

use crate::pane::{Inspector, Pane};
use ratatui::layout::Rect;

/// Minimum size of the screen: columns and lines.
pub const LEAST: (u16, u16) = (60, 18);

/// The panels from top to bottom.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Layout {
    pub header: Rect,
    pub overview: Rect,
    pub axis: Rect,
    pub names: Rect,
    /// Empty, like the names, while the ring is large.
    pub space: Rect,
    pub inspector: Option<Rect>,
    pub footer: Rect,
}

/// Minimum height of a screen with room for several panels.
const ROOMY: u16 = 30;

/// Minimum height of the space-time view.
const SPACE_AT_LEAST: u16 = 4;

impl Layout {
    /// Divides the screen among the panels; returns `None` if the screen is too small. If a run has few events, the inspector gets the
    /// unused lines. The ring also shows the state of each node, so on a low screen it takes the lines of the overview, and a large
    /// ring takes the space-time view's as well.
    pub fn new(
        (width, height): (u16, u16),
        nodes: usize,
        events: usize,
        (inspector, pane): (Inspector, Pane),
    ) -> Option<Self> {
        if width < LEAST.0 || height < LEAST.1 {
            return None;
        }
        let nodes = u16::try_from(nodes).unwrap_or(u16::MAX);
        let ring = (pane == Pane::Ring).then_some(inspector);
        let overview = match ring {
            Some(Inspector::Large) => 0,
            Some(Inspector::Small) if height < ROOMY => 0,
            _ => nodes.min((height / 4).max(3)),
        };
        // Three lines are for the header, the axis and the footer, and one for the names above the lanes.
        let names = u16::from(ring != Some(Inspector::Large));
        let free = height - overview - 3 - names;
        let wanted = match inspector {
            Inspector::Away => 0,
            Inspector::Large if pane == Pane::Ring => free,
            Inspector::Small if pane == Pane::Ring => height * 3 / 5,
            Inspector::Small if pane != Pane::Event => height / 2,
            Inspector::Small if height < ROOMY => 5,
            Inspector::Small => height / 3,
            Inspector::Large => height * 3 / 5,
        };
        let unused = free.saturating_sub(u16::try_from(events + 2).unwrap_or(free));
        let wanted = if wanted > 0 { wanted.max(unused) } else { 0 };
        let inspector = wanted.min(free - names * SPACE_AT_LEAST);
        let mut top = 0;
        let mut take = |lines: u16| {
            top += lines;
            Rect::new(0, top - lines, width, lines)
        };
        Some(Layout {
            header: take(1),
            overview: take(overview),
            axis: take(1),
            names: take(names),
            space: take(free - inspector),
            inspector: Some(take(inspector)).filter(|area| area.height > 0),
            footer: take(1),
        })
    }
}
