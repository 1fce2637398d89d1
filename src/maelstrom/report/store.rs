//! The folder with the files of a test. They have the names that Maelstrom's tutorial tells its readers to open.

use crate::{Test, Workload};
use std::path::{Path, PathBuf};
use std::{fs, io};

/// The folder that has a folder for each workload, unless `--store` names another.
const STORE: &str = "store";

/// The name of the links to the last test, in [`STORE`] and in the folder of each workload. Source: `update-symlinks!` in
/// `jepsen/store.clj`, <https://github.com/jepsen-io/jepsen>.
const LATEST: &str = "latest";

/// The subfolder to which a workload's [`LATEST`] leads. A link to the workload's own folder would be a cycle, which `zip -r` follows.
/// A folder in place of the link would stop Maelstrom, which deletes the link after each test.
const FINISHED: &str = "finished";

pub const SCENARIO: &str = "scenario.ron";
pub const TRACE: &str = "trace.jsonl";
pub const RESULTS: &str = "results.edn";
pub const LOGS: &str = "node-logs";
pub const PAGE: &str = "report.html";
pub const LOG: &str = "jepsen.log";
pub const HISTORY: &str = "history.txt";
pub const HISTORY_EDN: &str = "history.edn";
pub const MESSAGES: &str = "messages.svg";
pub const LATENCY: &str = "latency-raw.svg";
pub const TIMELINE: &str = "timeline.html";

/// The files that are for people.
const FILES: [&str; 7] = [TIMELINE, MESSAGES, LATENCY, HISTORY, HISTORY_EDN, LOG, PAGE];

pub struct Store {
    pub folder: PathBuf,
}

impl Store {
    /// Returns the default store of a workload.
    pub fn from_workload(workload: Workload) -> Store {
        Store { folder: Path::new(STORE).join(workload.name()) }
    }

    /// Returns the store of the last test, which is a link.
    pub fn latest() -> Store {
        Store { folder: Path::new(STORE).join(LATEST) }
    }

    /// Returns the copy of the last finished test within this store.
    pub fn own_latest(&self) -> Store {
        Store { folder: self.file(LATEST) }
    }

    pub fn file(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    /// Removes the results of the run before, so that they cannot be taken for those of a run that does not end.
    pub fn empty(&self) -> Result<(), String> {
        // Each test creates this folder first, and so does Maelstrom.
        let logs = self.file(LOGS);
        if let Some(file) = self.present_files().iter().find(|name| *name != Path::new(SCENARIO) && !logs.is_dir()) {
            return Err(format!(
                "{} would be replaced, but no test has written it\n--store names another folder, such as a new one",
                self.folder.join(file).display()
            ));
        }
        fs::create_dir_all(&logs).map_err(|error| {
            format!("{} cannot be created: {error}\n--store names another folder", logs.display())
        })?;
        let results = self.present_files().into_iter().filter(|name| name != Path::new(SCENARIO));
        results.for_each(|name| _ = fs::remove_file(self.folder.join(name)));
        Ok(())
    }

    /// Returns the files for people that have been written so far, and the logs of the nodes.
    pub fn links(&self, test: &Test) -> Vec<String> {
        let others = FILES.iter().filter(|name| self.file(name).exists()).map(|name| (*name).to_owned());
        let logs = test.nodes.iter().map(|node| format!("{LOGS}/{node}.log"));
        others.chain(logs).collect()
    }

    /// Points [`Store::latest`] to this store, which is next to it.
    pub fn link_latest(&self) -> Result<(), String> {
        let link = Store::latest().folder;
        // If this fails, the test says so.
        let (Ok(()), Some(name)) = (fs::create_dir_all(&self.folder), self.folder.file_name()) else { return Ok(()) };
        if fs::read_link(&link).is_ok_and(|target| target == Path::new(name)) {
            return Ok(());
        }
        _ = remove_link(&link);
        match link_folder(Path::new(name), &link) {
            // Another test that starts at the same time may have created the link.
            Err(error) if !link.is_symlink() => {
                Err(format!("{} cannot become a link to {}: {error}", link.display(), self.folder.display()))
            }
            _ => Ok(()),
        }
    }

    /// Removes the test before from this store's own `latest`, for the reason of [`Store::empty`].
    pub fn clear_own_latest(&self) -> Result<(), String> {
        let latest = self.file(LATEST);
        // The link can lead to a test of Maelstrom, which must stay.
        remove_link(&latest).map_err(|error| format!("{} cannot be replaced: {error}", latest.display()))?;

        for folder in [latest, self.file(FINISHED)] {
            let copy = Store { folder };
            copy.present_files().iter().for_each(|name| _ = fs::remove_file(copy.folder.join(name)));

            // A folder stays if the user has added files.
            _ = fs::remove_dir(copy.file(LOGS));
            _ = fs::remove_dir(&copy.folder);
        }
        Ok(())
    }

    /// Makes the files of the test that has ended appear in this store's own `latest`.
    pub fn fill_own_latest(&self) -> Result<(), String> {
        self.clear_own_latest()?;

        // If the system refuses links, as Windows does by default, `latest` is the folder itself.
        let is_linked = link_folder(Path::new(FINISHED), &self.file(LATEST)).is_ok();
        let folder = self.file(if is_linked { FINISHED } else { LATEST });
        self.copy_to(&folder).map_err(|error| format!("{} cannot be filled: {error}", folder.display()))
    }

    fn copy_to(&self, folder: &Path) -> io::Result<()> {
        fs::create_dir_all(folder.join(LOGS))?;
        for name in self.present_files() {
            let (original, copy) = (self.folder.join(&name), folder.join(&name));
            // A hard link takes no space and needs no privilege, but some file systems have none.
            match fs::hard_link(&original, &copy) {
                Err(error) if error.kind() != io::ErrorKind::AlreadyExists => _ = fs::copy(&original, &copy)?,
                result => result?,
            }
        }
        Ok(())
    }

    /// Returns the files of a test that the store has, relative to its folder.
    fn present_files(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.file(LOGS)).into_iter().flatten().flatten();
        let logs = entries.map(|entry| Path::new(LOGS).join(entry.file_name()));
        let logs = logs.filter(|file| file.extension() == Some("log".as_ref()));
        let others = [SCENARIO, TRACE, RESULTS].into_iter().chain(FILES).map(PathBuf::from);
        others
            .chain(logs)
            .filter(|name| self.folder.join(name).symlink_metadata().is_ok_and(|it| !it.is_dir()))
            .collect()
    }
}

/// Removes a link to a folder, if this path is one.
fn remove_link(link: &Path) -> io::Result<()> {
    if !link.is_symlink() {
        return Ok(());
    }
    // Windows counts a link to a folder as a folder.
    fs::remove_file(link).or_else(|_| fs::remove_dir(link))
}

#[cfg(unix)]
fn link_folder(target: &Path, link: &Path) -> io::Result<()> {
    std::os::unix::fs::symlink(target, link)
}

#[cfg(windows)]
fn link_folder(target: &Path, link: &Path) -> io::Result<()> {
    std::os::windows::fs::symlink_dir(target, link)
}

#[cfg(not(any(unix, windows)))]
fn link_folder(_: &Path, _: &Path) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_trace::files::PrivateFolder;

    fn store_with_results(folder: &Path, text: &str) -> Store {
        let store = Store { folder: folder.to_owned() };
        store.empty().unwrap();
        fs::write(store.file(RESULTS), text).unwrap();
        store
    }

    #[test]
    fn a_folder_in_place_of_the_link_gets_only_the_last_test() {
        let folder = PrivateFolder::with_files(&[]).unwrap();
        let latest = store_with_results(&folder.path().join(LATEST), "old");
        for name in ["notes.txt", "node-logs/n7.log"] {
            fs::write(latest.file(name), "").unwrap();
        }

        store_with_results(folder.path(), "new").fill_own_latest().unwrap();
        assert_eq!(fs::read_to_string(latest.file(RESULTS)).unwrap(), "new");
        assert_eq!(latest.present_files(), [Path::new(RESULTS)]);
        assert!(latest.file("notes.txt").exists());
    }

    #[cfg(unix)]
    #[test]
    fn a_test_of_maelstrom_stays_and_the_link_is_no_cycle() {
        let folder = PrivateFolder::with_files(&[]).unwrap();
        let theirs = store_with_results(&folder.path().join("20260101T120000.000Z"), "theirs");
        let store = store_with_results(folder.path(), "ours");
        link_folder(&theirs.folder, &store.file(LATEST)).unwrap();

        store.fill_own_latest().unwrap();
        assert_eq!(fs::read_to_string(theirs.file(RESULTS)).unwrap(), "theirs");
        assert_eq!(fs::read_to_string(store.file("latest/results.edn")).unwrap(), "ours");
        assert!(store.file(LATEST).is_symlink() && !store.file("latest/latest").exists());

        store.clear_own_latest().unwrap();
        assert!(!store.file("latest/results.edn").exists());
    }
}
