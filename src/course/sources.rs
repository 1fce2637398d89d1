//! The sources that an installed program carries. Crates for students are built from them, because there is no checkout.
//!
//! They are not compressed, which costs a few megabytes on disk but saves a library; an archive of the program compresses them anyway.
//! Only the program includes them, so a student's crate does not carry them again.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// A carried file: its path, with `/` between the names, and its content.
pub type SourceFile = (&'static str, &'static [u8]);

/// The sources of the program that is running.
#[derive(Clone, Copy, Debug)]
pub struct Sources {
    /// The files that the library is built from.
    pub library: &'static [SourceFile],
    /// Our solutions and planted mistakes, which only `grade` and `assignment new` need.
    pub solutions: &'static [SourceFile],
}

impl Sources {
    /// Writes the library into a subfolder of `parent` and returns its path. The subfolder is named after the version and the content, so
    /// all crates of one version share it. Files that are already there are kept, so that cargo does not compile them again.
    pub fn unpack(&self, parent: &Path) -> io::Result<PathBuf> {
        let folder = parent.join(format!("{}-{}", env!("CARGO_PKG_VERSION"), self.digest()));
        for (path, content) in self.library {
            if path.ends_with("Cargo.toml") {
                keep_or_write(&folder, path, library_manifest(&String::from_utf8_lossy(content)).as_bytes())?;
            } else {
                keep_or_write(&folder, path, content)?;
            }
        }
        Ok(folder)
    }

    /// Like [`unpack`](Sources::unpack), and adds the solutions. The result can replace a checkout when submissions are graded.
    pub fn unpack_with_solutions(&self, parent: &Path) -> io::Result<PathBuf> {
        let folder = self.unpack(parent)?;
        self.solutions.iter().try_for_each(|(path, content)| keep_or_write(&folder, path, content))?;
        Ok(folder)
    }

    /// Returns the text of a file of the library.
    pub(crate) fn text(&self, path: &str) -> Option<&'static str> {
        text_among(self.library, path)
    }

    fn digest(&self) -> String {
        let mut hasher = blake3::Hasher::new();
        for (path, content) in self.library {
            hasher.update(blake3::hash(path.as_bytes()).as_bytes()).update(blake3::hash(content).as_bytes());
        }
        hasher.finalize().to_hex()[..12].to_owned()
    }
}

/// Returns the text of a file of the library by the compiler's name for it, which can begin with the folder of the build.
pub fn compiled_text(sources: &Sources, file: &str) -> Result<String, String> {
    let path = file.replace('\\', "/");
    let mut ends = std::iter::successors(Some(path.as_str()), |path| Some(path.split_once('/')?.1));
    let text = ends.find_map(|end| sources.text(end));
    text.map(str::to_owned).ok_or_else(|| format!("this program does not carry {file}"))
}

fn text_among(files: &[SourceFile], path: &str) -> Option<&'static str> {
    str::from_utf8(files.iter().find(|(known, _)| *known == path)?.1).ok()
}

fn keep_or_write(folder: &Path, path: &str, content: &[u8]) -> io::Result<()> {
    let path = folder.join(path);
    if fs::read(&path).is_ok_and(|found| found == content) {
        return Ok(());
    }
    let written = pessimist_trace::files::write_with_folders(&path, content);
    written.map_err(|error| io::Error::new(error.kind(), format!("{} cannot be written: {error}", path.display())))
}

/// Tables of Cargo.toml that describe tests, benchmarks and the program.
const OTHER_TABLES: [&str; 6] = ["[[bin]]", "[[bench]]", "[[example]]", "[[test]]", "[dev-dependencies", "[profile"];
/// Settings of the package for files that the library does not have.
const OTHER_SETTINGS: [&str; 2] = ["build = ", "default-run = "];

/// Returns the manifest without everything that only the program and the tests need: cargo refuses a manifest that names missing files.
fn library_manifest(manifest: &str) -> String {
    let mut is_kept = true;
    let mut kept = String::new();
    for line in manifest.lines() {
        if line.starts_with('[') {
            is_kept = !OTHER_TABLES.iter().any(|table| line.starts_with(table));
        }
        if is_kept && !OTHER_SETTINGS.iter().any(|setting| line.starts_with(setting)) {
            kept += line;
            kept += "\n";
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_trace::files::PrivateFolder;

    const SOURCES: Sources = Sources {
        library: &[
            ("Cargo.toml", b"[package]\nname = \"p\"\nbuild = \"build.rs\"\n"),
            ("src/lib.rs", b"//! Nothing.\n"),
        ],
        solutions: &[("assignments/gossip/solution.rs", b"fn solution() {}\n")],
    };

    #[test]
    fn the_library_is_shared_repaired_and_has_no_solutions() {
        let temporary = PrivateFolder::with_files(&[]).unwrap();
        let parent = temporary.path().join("sources");
        let folder = SOURCES.unpack(&parent).unwrap();
        let text = |path: &str| fs::read_to_string(folder.join(path)).ok();
        assert_eq!(text("Cargo.toml").unwrap(), "[package]\nname = \"p\"\n");
        assert_eq!(text("assignments/gossip/solution.rs"), None);

        let written = || fs::metadata(folder.join("Cargo.toml")).unwrap().modified().unwrap();
        let before = written();
        fs::write(folder.join("src/lib.rs"), "damaged").unwrap();
        assert_eq!(SOURCES.unpack(&parent).unwrap(), folder);
        assert_eq!((text("src/lib.rs").unwrap().as_str(), written()), ("//! Nothing.\n", before));

        let changed = Sources { library: &SOURCES.library[..1], ..SOURCES };
        assert_ne!(changed.unpack(&parent).unwrap(), folder);
        assert_eq!(SOURCES.unpack_with_solutions(&parent).unwrap(), folder);
        assert_eq!(text("assignments/gossip/solution.rs").unwrap(), "fn solution() {}\n");
    }

    /// The manifest in an archive of `cargo package` has another form than ours.
    #[test]
    fn a_manifest_keeps_only_the_library() {
        let ours = include_str!("../../Cargo.toml");
        let packaged = "[package]\nname = \"p\"\nbuild = \"build.rs\"\n\n[lib]\npath = \"src/lib.rs\"\n\n[[bin]]\n\
                        path = \"src/main.rs\"\n\n[dependencies.serde]\nversion = \"1\"\n\n[dev-dependencies.ron]\n\
                        version = \"0.12\"\n\n[target.'cfg(unix)'.dependencies.clap]\nversion = \"4\"\n";
        let kept = library_manifest(ours);
        assert!(kept.contains("\n[features]\n") && kept.contains("\nserde_json = ") && kept.contains("\nclap = "));
        assert!(
            !["divan.workspace", "[[", "default-run", "opt-level"].iter().any(|word| kept.contains(word)),
            "{kept}"
        );
        let kept = library_manifest(packaged);
        assert!(kept.contains("[lib]\npath") && kept.contains("serde]\nversion") && kept.contains("clap]\nversion"));
        assert!(!["build.rs", "main.rs", "ron"].iter().any(|word| kept.contains(word)), "{kept}");
    }
}
