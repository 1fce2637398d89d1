//! The files of a log, and the places of events in them.

use super::LogMistake;

/// A file with the log of one process or of several.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogFile<'a> {
    /// Its name, for messages.
    pub name: &'a str,
    pub text: &'a str,
}

/// Numbers the lines of all files in one sequence, so that one number is the place of an event.
pub(super) struct Files<'a> {
    pub names: Vec<&'a str>,
    /// For each file, the number of lines in the files before it.
    pub before: Vec<usize>,
}

impl<'a> Files<'a> {
    pub fn new(files: &[LogFile<'a>], texts: &[String]) -> Self {
        let before = texts.iter().scan(0, |lines, text| {
            let before = *lines;
            *lines += text.lines().count() + 1;
            Some(before)
        });
        Files { names: files.iter().map(|file| file.name).collect(), before: before.collect() }
    }

    /// Returns the index of a line's file, and the line's number in it.
    fn file_and_line(&self, line: usize) -> (usize, usize) {
        let file = self.before.partition_point(|before| *before < line).saturating_sub(1);
        (file, line - self.before[file])
    }

    /// Returns a line's number in its file.
    pub fn line(&self, line: usize) -> usize {
        self.file_and_line(line).1
    }

    /// Names a line: `line 4`, or `line 4 of b.log` if there are several files.
    pub fn words(&self, line: usize) -> String {
        match self.file_and_line(line) {
            (_, line) if self.names.len() == 1 => format!("line {line}"),
            (file, line) => format!("line {line} of {}", self.names[file]),
        }
    }

    /// Points a mistake about a whole file at its first line if there are several files, so that the message names the file.
    pub fn of_file(&self, mistake: LogMistake, before: usize) -> LogMistake {
        let first = (self.names.len() > 1).then_some(before + 1);
        LogMistake { line: mistake.line.or(first), ..mistake }
    }

    /// Replaces the place of a mistake by the line in its file. If there are several files, the text names both.
    pub fn locate(&self, mistake: LogMistake) -> LogMistake {
        match mistake.line.map(|line| self.file_and_line(line)) {
            Some((file, line)) if self.names.len() > 1 => {
                let text = format!("{}:{line}: {}", self.names[file], mistake.text);
                LogMistake { line: None, text, ..mistake }
            }
            found => LogMistake { line: found.map(|(_, line)| line), ..mistake },
        }
    }
}
