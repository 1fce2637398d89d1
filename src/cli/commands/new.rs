//! `new`: creates a crate for an assignment or for a protocol of one's own.

use crate::error::{CliError, Exit};
use crate::files::folders::{source_folder, user_folder};
use crate::output::print;
use clap::Args;
use pessimist_course::assignments::Assignment;
use pessimist_course::grading::write;
use pessimist_course::starter_crate::{Source, crate_name, files, protocol_files};
use pessimist_course::{Sources, assignments};
use pessimist_scenario::nearest;
use std::io;
use std::path::PathBuf;

#[derive(Args, Debug)]
pub struct New {
    /// The folder to create
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// The assignment; leave it out to see the list
    #[arg(long, value_name = "NAME")]
    pub assignment: Option<String>,
    /// A name for a protocol of your own, such as LastWriteWins
    #[arg(long, value_name = "NAME", conflicts_with = "assignment")]
    pub protocol: Option<String>,
    /// Depend on this published version of Pessimist instead of the sources of this program
    #[arg(long, value_name = "VERSION", conflicts_with = "git")]
    pub version: Option<String>,
    /// Depend on this Git repository
    #[arg(long, value_name = "URL")]
    pub git: Option<String>,
    /// The commit or tag in that repository
    #[arg(long, value_name = "REV", requires = "git")]
    pub rev: Option<String>,
}

pub fn new(new: &New, sources: Option<&Sources>) -> Result<Exit, CliError> {
    match (&new.assignment, &new.protocol) {
        (Some(name), _) => for_assignment(new, name, sources),
        (None, Some(name)) => for_protocol(new, name, sources),
        (None, None) => Err(CliError::usage(format!(
            "choose an assignment with --assignment NAME, or name a protocol of your own with --protocol NAME\n{}",
            known()
        ))),
    }
}

fn for_assignment(new: &New, name: &str, sources: Option<&Sources>) -> Result<Exit, CliError> {
    let assignment = assignments::find(name).ok_or_else(|| {
        let names = assignments::ALL.iter().map(|assignment| assignment.name);
        let nearest = nearest(name, names).map_or(String::new(), |name| format!("nearest: {name}\n"));
        CliError::usage(format!("there is no assignment {name:?}\n{nearest}{}", known()))
    })?;
    let source = create(new, sources, &|source| files(assignment, source))?;
    let folder = new.folder.display();
    let given = |(name, _): &(&str, &str)| format!("  {:<18} provided: do not change it\n", format!("src/{name}"));
    print(&format!(
        "{folder}  assignment {}: {}\n\n  HANDOUT.md         what to build, and in which steps\n  src/lib.rs         your protocol\n\
         {}  tests/public.rs    the public tests\n  scenarios/         the runs of the public tests\n\n\
         {}NEXT  cd {folder}\n      cargo test\n      cargo run -- view {}",
        assignment.number,
        assignment.title,
        assignment.given.iter().map(given).collect::<String>(),
        kept(&source),
        assignment.scenarios.first().map_or(String::new(), |(name, _)| format!("scenarios/{name}")),
    ))?;
    Ok(Exit::Met)
}

fn for_protocol(new: &New, name: &str, sources: Option<&Sources>) -> Result<Exit, CliError> {
    let crate_name = crate_name(name).map_err(CliError::usage)?;
    let source = create(new, sources, &|source| protocol_files(name, &crate_name, source))?;
    let folder = new.folder.display();
    print(&format!(
        "{folder}  the protocol {name}\n\n  src/lib.rs          the protocol: a server that stores values, until you change it\n  \
         scenarios/          two runs and what they promise\n  tests/scenarios.rs  checks them, one with 500 seeds\n\n\
         {}NEXT  cd {folder}\n      cargo test\n      cargo run -- view scenarios/first.ron",
        kept(&source),
    ))?;
    Ok(Exit::Met)
}

/// The path and the text of each file of a crate.
type Files = Vec<(String, String)>;

/// Writes the files of the crate, and returns the source from which it takes Pessimist.
fn create(new: &New, sources: Option<&Sources>, files: &dyn Fn(&Source) -> Files) -> Result<Source, CliError> {
    if new.folder.exists() {
        let help = "choose another folder, or move this one away";
        return Err(CliError::wrong(format!("{} already exists; nothing was written\n{help}", new.folder.display())));
    }
    let source = source(new, sources)?;
    for (path, text) in files(&source) {
        let path = new.folder.join(path);
        write(&path, &text).map_err(|error| CliError::unwritable(&path, error))?;
    }
    Ok(source)
}

fn source(new: &New, sources: Option<&Sources>) -> Result<Source, CliError> {
    Ok(match (&new.version, &new.git, &new.rev) {
        (Some(version), None, _) => Source::Version(version.clone()),
        (None, Some(git), Some(rev)) => Source::Repository(git.clone(), rev.clone()),
        (None, Some(_), None) => {
            return Err(CliError::usage("--git also needs --rev, because a run's digest depends on the version"));
        }
        _ => Source::Folder(lasting_sources(sources)?),
    })
}

/// Returns the note about the folder of sources that the crate needs.
fn kept(source: &Source) -> String {
    match source {
        Source::Folder(sources) => format!("KEEP  {sources}\n      the crate is built with these sources\n\n"),
        Source::Version(_) | Source::Repository(..) => String::new(),
    }
}

/// Returns the folder with the sources, which must exist as long as the crate. An installed program unpacks them into the user's folder.
fn lasting_sources(carried: Option<&Sources>) -> Result<String, CliError> {
    let folder = source_folder(carried, |carried| {
        let folder = user_folder("XDG_DATA_HOME", ".local/share");
        let folder =
            folder.ok_or(io::Error::other("there is no home folder for them; set XDG_DATA_HOME to a folder"))?;
        carried.unpack(&folder.join("sources"))
    })?;
    let path = folder.into_os_string().into_string();
    path.map_err(|path| {
        let path = path.display();
        CliError::wrong(format!("{path} is not UTF-8, as Cargo.toml requires; set XDG_DATA_HOME to another folder"))
    })
}

fn known() -> String {
    let line = |assignment: &Assignment| format!("  {:<16} {}", assignment.name, assignment.title);
    let lines: Vec<String> = assignments::ALL.iter().map(line).collect();
    format!("accepted:\n{}", lines.join("\n"))
}
