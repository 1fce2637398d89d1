//! Output on the terminal and to files, and commands in it that the user can paste into a shell.

use crate::arguments::{COMMANDS_WITH_BIN, Color};
use crate::error::CliError;
use crate::files::sink::write_file;
use crate::files::source::InputFiles;
use crate::shell::{quoted, quoted_program};
use pessimist_report::diagram::Medium;
use pessimist_trace::COLUMNS;
use serde_json::Value;
use std::io::{self, ErrorKind, IsTerminal, Write};
use std::path::Path;

/// Standard output. If its reader has stopped, as `head` does, the rest is discarded. So the command still ends with its true status.
pub struct StandardOutput;

impl Write for StandardOutput {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        crate::progress::make_room(io::stdout().is_terminal());
        let mut out = io::stdout().lock();
        match out.write_all(bytes).and_then(|()| out.flush()) {
            Err(error) if error.kind() != ErrorKind::BrokenPipe => Err(error),
            _ => Ok(bytes.len()),
        }
    }

    /// Does nothing, because each write is flushed.
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Prints a text and a line feed to standard output.
pub fn print(text: &str) -> Result<(), CliError> {
    let line = format!("{}\n", text.trim_end_matches('\n'));
    Ok(StandardOutput.write_all(line.as_bytes())?)
}

/// Maximum width of a diagram on a wide terminal. Longer lines are hard to read. Our choice.
const WIDEST_DIAGRAM: usize = 120;

/// Returns how diagrams are drawn on standard output. A file or a pipe gets ASCII in 80 columns, unless colour is forced.
pub fn medium(color: Color, is_ascii: bool) -> Medium {
    let has_colour = color.is_used_on(&io::stdout());
    let columns =
        terminal_size::terminal_size_of(io::stdout()).map_or(COLUMNS, |(columns, _)| usize::from(columns.0));
    Medium {
        columns: columns.clamp(COLUMNS * 3 / 4, WIDEST_DIAGRAM),
        is_ascii: is_ascii || !(has_colour || io::stdout().is_terminal()),
        has_colour,
    }
}

/// Prints a line to standard error. Unlike `eprintln!`, it does not panic if that is closed or full.
macro_rules! message {
    ($($arguments:tt)*) => {{
        crate::progress::make_room(false);
        let _ = std::io::Write::write_fmt(&mut std::io::stderr(), format_args!("{}\n", format_args!($($arguments)*)));
    }};
}
pub(crate) use message;

/// Writes a text and a line feed to the file that `--out` names, or else to standard output.
pub fn print_to(inputs: &InputFiles, out: Option<&Path>, text: &str) -> Result<(), CliError> {
    out.map_or_else(|| print(text), |path| write_file(inputs, path, &format!("{text}\n")))
}

/// Returns each value on its own line.
pub fn json_lines(values: impl Iterator<Item = Value>) -> String {
    values.map(|value| value.to_string()).collect::<Vec<_>>().join("\n")
}

/// Returns the command that started Pessimist, so that users can paste printed commands: through cargo, by path, or by name.
/// `PESSIMIST_COMMAND` overrides it, for wrapper scripts.
fn program() -> String {
    if let Some(command) = std::env::var_os("PESSIMIST_COMMAND") {
        return command.to_string_lossy().into_owned();
    }
    let through_cargo = std::env::var_os("CARGO").is_some() && std::env::var_os("CARGO_MANIFEST_DIR").is_some();
    if through_cargo {
        // A student's crate builds this code without debug assertions in every profile, so only the program's folder shows the profile.
        let path = std::env::current_exe().unwrap_or_default();
        let release = if path.ancestors().skip(1).take(2).any(|it| it.file_name() == Some("release".as_ref())) {
            "--release "
        } else {
            ""
        };
        return format!("cargo run {release}--");
    }
    let typed = std::env::args().next().unwrap_or_else(|| "pessimist".to_owned());
    let name =
        Path::new(&typed).file_name().map_or_else(|| typed.clone(), |name| name.to_string_lossy().into_owned());
    let path = std::env::var_os("PATH").unwrap_or_default();
    let same = |folder: std::path::PathBuf| {
        let found = std::fs::canonicalize(folder.join(&name));
        found.is_ok_and(|found| std::fs::canonicalize(&typed).is_ok_and(|started| started == found))
    };
    if !typed.contains(std::path::MAIN_SEPARATOR) || std::env::split_paths(&path).any(same) {
        name
    } else {
        quoted_program(&typed)
    }
}

/// Writes commands that the user can paste into a shell. They repeat the options that name the user's programs.
#[derive(Clone, Debug, Default)]
pub struct CommandPrinter {
    /// The value of `--program`.
    pub program: Option<String>,
    /// The value of `--bin`.
    pub bin: Option<String>,
    /// The options that change the scenario, such as `--nodes` and `7`.
    pub settings: Vec<String>,
}

impl CommandPrinter {
    /// Returns the command with these words, of which the first is its name.
    pub fn command(&self, words: &[&str]) -> String {
        let takes_bin = words.first().is_some_and(|name| COMMANDS_WITH_BIN.contains(name));
        let mut words = words.to_vec();
        words.extend(self.program.iter().flat_map(|program| ["--program", program]));
        words.extend(self.bin.iter().filter(|_| takes_bin).flat_map(|bin| ["--bin", bin]));
        let words: Vec<String> = words.iter().map(|word| quoted(word, "/._-:@%+=,")).collect();
        format!("{} {}", program(), words.join(" "))
    }

    /// Returns a command on a scenario or one of its variants, with the user's settings, and with `more` words at the end.
    pub fn scenario_command(&self, command: &str, scenario: &str, variant: Option<&str>, more: &[&str]) -> String {
        let variant = variant.map(|variant| ["--variant", variant]);
        let settings: Vec<&str> = self.settings.iter().map(String::as_str).collect();
        self.command(&[&[command, scenario], variant.as_slice().as_flattened(), &settings, more].concat())
    }

    /// Returns a command on the run with this seed.
    pub fn seed_command(
        &self,
        command: &str,
        scenario: &str,
        variant: Option<&str>,
        seed: u64,
        more: &[&str],
    ) -> String {
        self.scenario_command(command, scenario, variant, &[&["--seed", &seed.to_string()], more].concat())
    }
}

/// Replaces the way in which Pessimist was started here by its name, for a command in a picture that is passed on to others.
pub fn for_others(command: &str) -> String {
    format!("pessimist{}", command.strip_prefix(&program()).unwrap_or(command))
}
