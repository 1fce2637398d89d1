//! Files and folders appear whole or not at all, and leave nothing behind.

use super::*;
use std::io::{ErrorKind, Write};

fn names(folder: &Path) -> Vec<String> {
    let mut names: Vec<String> =
        fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

#[test]
fn an_unfinished_file_changes_nothing() {
    let folder = PrivateFolder::with_files(&[("old", "old")]).unwrap();
    let mut file = NewFile::create(&folder.path().join("old")).unwrap();
    file.write_all(b"new").unwrap();
    assert!(temporaries().files.iter().any(|file| file.starts_with(folder.path())));
    drop(file);
    assert!(!temporaries().files.iter().any(|file| file.starts_with(folder.path())));
    assert_eq!(names(folder.path()), ["old"]);
    assert_eq!(fs::read_to_string(folder.path().join("old")).unwrap(), "old");
}

#[test]
fn only_the_first_of_two_writers_adds_a_file() {
    let folder = PrivateFolder::with_files(&[]).unwrap();
    let path = folder.path().join("file");
    let late = NewFile::create(&path).unwrap();
    add_file(&path, "first").unwrap();
    assert_eq!(late.add().unwrap_err().kind(), ErrorKind::AlreadyExists);
    assert_eq!(fs::read_to_string(path).unwrap(), "first");
    assert_eq!(names(folder.path()), ["file"]);
}

#[test]
fn a_folder_that_cannot_be_filled_is_missing() {
    let folder = PrivateFolder::with_files(&[]).unwrap();
    let file_as_folder = [(Path::new("a"), ""), (Path::new("a/b"), "")];
    assert!(add_folder(&folder.path().join("bad"), &file_as_folder).is_err());
    add_folder(&folder.path().join("good"), &file_as_folder[..1]).unwrap();
    assert_eq!(names(folder.path()), ["good"]);
    assert_eq!(names(&folder.path().join("good")), ["a"]);
}

#[cfg(unix)]
#[test]
fn links_and_permissions_are_as_after_a_plain_write() {
    use std::os::unix::fs::{PermissionsExt, symlink};
    let folder = PrivateFolder::with_files(&[("plain", "")]).unwrap();
    let path = |name: &str| folder.path().join(name);
    let mode = |name: &str| fs::metadata(path(name)).unwrap().permissions().mode() & 0o777;
    assert_eq!(mode("."), 0o700);

    symlink("target", path("link")).unwrap();
    replace_file(&path("link"), "text").unwrap();
    assert!(path("link").is_symlink());
    assert_eq!(mode("target"), mode("plain"));

    fs::set_permissions(path("target"), fs::Permissions::from_mode(0o750)).unwrap();
    replace_file(&path("target"), "other").unwrap();
    assert_eq!(mode("target"), 0o750);
}

#[test]
fn a_private_folder_is_removed_with_its_files() {
    let folder = PrivateFolder::with_files(&[("a/b", "text")]).unwrap();
    let path = folder.path().to_owned();
    assert_eq!(fs::read_to_string(path.join("a/b")).unwrap(), "text");
    drop(folder);
    assert!(!path.exists() && !temporaries().folders.contains(&path));
}

#[test]
#[expect(clippy::disallowed_methods, reason = "gives other threads time to go wrong")]
fn nothing_is_created_while_a_signal_removes_the_temporary_folders() {
    let folder = PrivateFolder::with_files(&[]).unwrap();
    std::thread::scope(|scope| {
        let removal = temporaries();
        scope.spawn(|| create_private_folder(&folder.path().join("builds/gossip")).unwrap());
        scope.spawn(|| write_with_folders(&folder.path().join("sources/main.py"), "").unwrap());
        std::thread::sleep(std::time::Duration::from_millis(50));
        let created = names(folder.path());
        drop(removal);
        assert_eq!(created, [""; 0]);
    });
    assert_eq!(names(folder.path()), ["builds", "sources"]);
}
