//! Finds the files of a language on this machine. A command such as `python3` can be a script of a version manager, which needs the
//! teacher's home folder. So each language is asked once where it really is.

use pessimist_program::{Language, Tool, python_itself};
use std::env::consts::EXE_SUFFIX;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

pub(crate) struct Toolchain {
    /// The interpreter; or the compiler, if the language needs none.
    pub program: PathBuf,
    /// The files and folders that it reads.
    pub files: Vec<PathBuf>,
}

impl Toolchain {
    pub fn find(language: Language) -> Result<Toolchain, String> {
        match language {
            Language::Python => python(),
            Language::JavaScript => {
                let node = printed(Command::new(Tool::Node.find()?).args(["-p", "process.execPath"]))?;
                Ok(Toolchain::around(node.into()))
            }
            Language::Go => {
                let root = PathBuf::from(printed(installed_go()?.args(["env", "GOROOT"]))?);
                Ok(Toolchain::installed_in(&root, "go", &["bin", "go.env", "lib", "pkg", "src", "VERSION"]))
            }
            _ => java(),
        }
    }

    /// Finds the compiler that cargo uses in a folder.
    pub fn rust(cargo: &OsStr, folder: &Path) -> Result<Toolchain, String> {
        let beside = Path::new(cargo).with_file_name(format!("rustc{EXE_SUFFIX}"));
        let rustc = std::env::var_os("RUSTC").or_else(|| beside.is_file().then(|| beside.into()));
        let mut rustc = Command::new(rustc.unwrap_or_else(|| "rustc".into()));
        let root = printed(rustc.args(["--print", "sysroot"]).current_dir(folder))?;
        Ok(Toolchain::installed_in(Path::new(&root), "rustc", &["bin", "lib"]))
    }

    /// Returns a program with the libraries beside its folder `bin`. Conda has the settings of OpenSSL there too.
    fn around(program: PathBuf) -> Toolchain {
        let file = fs::canonicalize(&program).unwrap_or_else(|_| program.clone());
        let root = file.ancestors().nth(2).unwrap_or(&file);
        Toolchain {
            files: vec![root.join("lib"), root.join("lib64"), root.join("ssl/openssl.cnf"), file.clone()],
            program,
        }
    }

    fn installed_in(root: &Path, name: &str, parts: &[&str]) -> Toolchain {
        let mut toolchain = Toolchain::around(root.join("bin").join(format!("{name}{EXE_SUFFIX}")));
        toolchain.files.extend(parts.iter().map(|part| root.join(part)));
        toolchain
    }
}

/// Returns the command for Go. In the folder of a module that needs a later version, Go would otherwise download that.
fn installed_go() -> Result<Command, String> {
    let mut go = Command::new(Tool::Go.find()?);
    go.current_dir(std::env::temp_dir());
    Ok(go)
}

fn python() -> Result<Toolchain, String> {
    let mut toolchain = Toolchain::around(python_itself()?);
    let question = "import os, sys; print(os.path.join(sys.base_prefix, 'lib'), *sys.path, sep='\\n')";
    let folders = printed(Command::new(&toolchain.program).args(["-I", "-S", "-Xutf8", "-c", question]))?;
    toolchain.files.extend(folders.lines().map(PathBuf::from));
    // In a virtual environment, this file leads to the standard library.
    toolchain.files.extend(toolchain.program.ancestors().nth(2).map(|root| root.join("pyvenv.cfg")));
    Ok(toolchain)
}

fn java() -> Result<Toolchain, String> {
    let java = Tool::Java.find()?;
    let settings = output(Command::new(&java).args(["-XshowSettings:properties", "-version"])).map(|it| it.stderr);
    let settings = String::from_utf8_lossy(settings.as_deref().unwrap_or_default());
    // Without an answer, compiling says what is wrong.
    let Some(home) = settings.lines().find_map(|line| line.trim().strip_prefix("java.home = ")) else {
        return Ok(Toolchain::around(java));
    };

    let mut toolchain = Toolchain::installed_in(Path::new(home), "java", &["bin", "conf", "lib", "release"]);
    // Distributions move the settings of a JDK into a folder such as /etc/java-17-openjdk. Conda has its C libraries in the folder above.
    let in_etc = fs::read_dir("/etc").into_iter().flatten().flatten();
    toolchain
        .files
        .extend(in_etc.filter(|it| it.file_name().to_string_lossy().starts_with("java")).map(|it| it.path()));
    toolchain.files.extend(Path::new(home).parent().filter(|parent| parent.ends_with("lib")).map(Path::to_owned));
    Ok(toolchain)
}

/// Runs a command of our own, and returns the text that it prints.
fn printed(command: &mut Command) -> Result<String, String> {
    Ok(String::from_utf8_lossy(&output(command)?.stdout).trim().to_owned())
}

/// Runs a command of our own, which must succeed.
pub(crate) fn output(command: &mut Command) -> Result<Output, String> {
    let name = command.get_program().display().to_string();
    let output = command.stdin(Stdio::null()).output().map_err(|error| format!("{name} cannot be run: {error}"))?;
    if !output.status.success() {
        return Err(format!("{name} failed ({}): {}", output.status, String::from_utf8_lossy(&output.stderr).trim()));
    }
    Ok(output)
}
