//! Converts our points to the scale of a platform, whose assignment can have another maximum.

use crate::gradebook::Gradebook;

/// The maximum points of an assignment, here and on a platform.
#[derive(Clone, Copy)]
pub(super) struct Scale {
    pub ours: u32,
    /// `None` if the platform's maximum is 0 or unknown.
    pub theirs: Option<f64>,
}

impl Scale {
    /// Creates the scale of a whole class. A student who lacks a part must not get more for each point than the others.
    pub fn new(book: &Gradebook<'_>, theirs: Option<f64>) -> Scale {
        let graded = book.entries.iter().filter(|entry| entry.marked.withheld.is_none());
        let ours = graded.map(|entry| entry.marked.max_points(book.assignment)).max().unwrap_or_default();
        Scale { ours, theirs: theirs.filter(|maximum| maximum.is_finite() && *maximum > 0.0) }
    }

    /// Returns the platform's grade for these points, with two decimals. A bonus can exceed the maximum.
    pub fn grade(self, points: u32) -> f64 {
        let Some(theirs) = self.theirs.filter(|_| self.ours > 0) else { return points.into() };
        let hundredths = f64::from(points) * theirs * 100.0 / f64::from(self.ours);
        hundredths.round() / 100.0
    }

    /// Returns a note for the teacher, unless both maxima are the same. `subject` is the assignment's name on the platform.
    pub fn describe(self, subject: &str, platform: &str) -> Option<String> {
        let ours = Some(self.ours).filter(|&ours| ours > 0)?;
        match self.theirs {
            Some(theirs) if theirs == f64::from(ours) => None,
            Some(theirs) => {
                Some(format!("{subject} has {theirs} points in {platform}, and {ours} here, so the marks are scaled"))
            }
            None => Some(format!("the roster has no maximum for {subject}, so the marks are out of {ours} points")),
        }
    }
}
