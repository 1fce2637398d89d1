//! The rights that a process gives up on Linux. Landlock guards the files: <https://docs.kernel.org/userspace-api/landlock.html>.
//! A seccomp filter refuses the calls that Landlock does not see, or sees only on recent kernels.

use super::{FileRights, Request, Stage};
use landlock::{
    ABI, Access as _, AccessFs, AccessNet, CompatLevel, Compatible, Ruleset, RulesetAttr, RulesetCreated,
    RulesetCreatedAttr, RulesetError, Scope, path_beneath_rules,
};
use pessimist_program::file_name;
use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter, SeccompRule,
};
use std::collections::BTreeMap;
use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};

/// The first version of Landlock that keeps a process from emptying a file. Linux has it since 6.2.
const OLDEST: ABI = ABI::V3;
/// The last version whose rights we know. An older kernel enforces those that it has.
const NEWEST: ABI = ABI::V10;

/// The folders with the system's programs and libraries, and the files that a language reads when it starts.
const SYSTEM: &str = "/usr /bin /lib /lib64 /nix/store /home/linuxbrew/.linuxbrew /dev/random /dev/urandom /proc/self/status \
                      /etc/ld.so.cache /etc/ssl/openssl.cnf /etc/pki/tls/openssl.cnf /etc/crypto-policies";

pub(super) fn give_up_rights(request: &Request) -> Result<(), String> {
    if request.rights.files != FileRights::All {
        restrict_files(request).map_err(|error| match error {
            RulesetError::HandleAccesses(_) => "it lacks Landlock, which needs Linux 6.2 or later".to_owned(),
            other => format!("its kernel refuses Landlock: {other}"),
        })?;
    }
    if request.access.stage != Stage::Build && !request.rights.has_all_calls {
        restrict_calls().map_err(|error| format!("its calls cannot be filtered with seccomp: {error}"))?;
    }
    Ok(())
}

fn restrict_files(Request { access, secret, rights }: &Request) -> Result<(), RulesetError> {
    let mut secret: Vec<PathBuf> = secret.iter().filter_map(|path| fs::canonicalize(path).ok()).collect();
    let named = SYSTEM.split_whitespace().chain(access.readable.iter().map(String::as_str));
    let mut wanted: Vec<PathBuf> = named.map(PathBuf::from).chain(further_libraries()).collect();
    if rights.files == FileRights::Reading {
        wanted.push("/".into());
        // The arguments of the grading can have its secret.
        secret.push("/proc".into());
    }

    let readable =
        wanted.iter().filter_map(|path| fs::canonicalize(path).ok()).flat_map(|path| without(&path, &secret));
    let writable = access.writable.iter().map(String::as_str).chain(["/dev/null"]);
    let writing = AccessFs::from_all(NEWEST) & !AccessFs::MakeChar & !AccessFs::MakeBlock;
    create_ruleset(access.stage)?
        .add_rules(path_beneath_rules(readable, AccessFs::from_read(NEWEST)))?
        .add_rules(path_beneath_rules(writable, writing))?
        .restrict_self()
        .map(drop)
}

/// Returns a ruleset that refuses each right which no rule gives back.
fn create_ruleset(stage: Stage) -> Result<RulesetCreated, RulesetError> {
    let without_scopes = || {
        Ruleset::default()
            .set_compatibility(CompatLevel::HardRequirement)
            .handle_access(AccessFs::from_all(OLDEST))?
            .set_compatibility(CompatLevel::BestEffort)
            .handle_access(AccessFs::from_all(NEWEST))?
            .handle_access(AccessNet::from_all(NEWEST))
    };

    // RHEL 9 is reported to refuse a scope that its version of Landlock should have: <https://github.com/tukaani-project/xz/issues/199>.
    // Kernels before 6.12 have no scopes at all. The filter refuses sockets and the usual calls for signals in any case.
    without_scopes()?.scope(Scope::from_all(NEWEST))?.create().or_else(|error| {
        let created = without_scopes()?.create()?;
        if stage == Stage::Trial {
            eprintln!("files are confined, but the kernel refuses Landlock's scope for signals: {error}");
        }
        Ok(created)
    })
}

/// Returns the shared libraries in the folders of `LD_LIBRARY_PATH`. Those folders can have other files too.
fn further_libraries() -> Vec<PathBuf> {
    let folders = std::env::var_os("LD_LIBRARY_PATH").unwrap_or_default();
    let entries = std::env::split_paths(&folders).filter_map(|folder| fs::read_dir(folder).ok()).flatten().flatten();
    let is_library = |path: &PathBuf| path.is_file() && file_name(path).split('.').skip(1).any(|part| part == "so");
    entries.map(|entry| entry.path()).filter(is_library).collect()
}

/// Returns the files and folders that make up `path` without the secret ones. Landlock can only allow a folder with all that is below it.
fn without(path: &Path, secret: &[PathBuf]) -> Vec<PathBuf> {
    if secret.iter().any(|secret| secret == path) {
        return Vec::new();
    }
    if !secret.iter().any(|secret| secret.starts_with(path)) {
        return vec![path.to_owned()];
    }

    // A rule for a link would allow its target, which can be anywhere.
    let entries = fs::read_dir(path).into_iter().flatten().flatten().map(|entry| entry.path());
    entries.filter(|entry| !entry.is_symlink()).flat_map(|entry| without(&entry, secret)).collect()
}

/// The system calls that always fail.
const REFUSED: &[&[i64]] = &[
    // The network. A ring could open a socket without that call.
    &[libc::SYS_socket, libc::SYS_io_uring_setup],
    // The owner, the mode, the times and the attributes of a file.
    &[libc::SYS_fchmod, libc::SYS_fchmodat, libc::SYS_fchown, libc::SYS_fchownat, libc::SYS_utimensat],
    &[libc::SYS_setxattr, libc::SYS_lsetxattr, libc::SYS_fsetxattr],
    &[libc::SYS_removexattr, libc::SYS_lremovexattr, libc::SYS_fremovexattr],
    // fchmodat2, setxattrat, removexattrat and file_setattr. They have these numbers on all processors, but libc lacks their names.
    &[452, 463, 466, 469],
    // The keys of the user.
    &[libc::SYS_keyctl, libc::SYS_add_key, libc::SYS_request_key],
    // Leaving the process group, which ends with the test.
    &[libc::SYS_setsid, libc::SYS_setpgid],
    // Older forms of these calls, and of `clone`.
    #[cfg(target_arch = "x86_64")]
    &[libc::SYS_chmod, libc::SYS_chown, libc::SYS_lchown, libc::SYS_utime, libc::SYS_utimes, libc::SYS_futimesat],
    #[cfg(target_arch = "x86_64")]
    &[libc::SYS_fork, libc::SYS_vfork],
];

/// The bit with which a program on x86-64 asks for the 32-bit form of a call.
const X32: i64 = 1 << 30;

fn restrict_calls() -> Result<(), Box<dyn Error>> {
    let argument = |index, test, value| SeccompCondition::new(index, SeccompCmpArgLen::Dword, test, value);
    let mut refused: BTreeMap<i64, Vec<SeccompRule>> =
        REFUSED.concat().into_iter().map(|call| (call, Vec::new())).collect();

    // Threads are allowed. Processes are not, because each would have limits of its own.
    let is_process = argument(0, SeccompCmpOp::MaskedEq(libc::CLONE_THREAD as u64), 0)?;
    refused.insert(libc::SYS_clone, vec![SeccompRule::new(vec![is_process])?]);

    // Java needs a pair of sockets for its files. A socket for datagrams could also send to others.
    let datagrams = libc::SOCK_DGRAM as u64;
    let is_for_datagrams = argument(1, SeccompCmpOp::MaskedEq(datagrams), datagrams)?;
    refused.insert(libc::SYS_socketpair, vec![SeccompRule::new(vec![is_for_datagrams])?]);

    // These calls begin with the number of a process, where 0 stands for the caller.
    let is_another =
        vec![argument(0, SeccompCmpOp::Ne, 0)?, argument(0, SeccompCmpOp::Ne, std::process::id().into())?];
    for call in [libc::SYS_kill, libc::SYS_tgkill, libc::SYS_prlimit64] {
        refused.insert(call, vec![SeccompRule::new(is_another.clone())?]);
    }
    refuse(refused, libc::EPERM)?;

    // A filter cannot read the flags of `clone3`. If that call seems to be missing, the C library uses `clone`.
    refuse(BTreeMap::from([(libc::SYS_clone3, Vec::new())]), libc::ENOSYS)
}

/// Makes calls fail with an error: each if one of its rules is met, or always if it has none.
fn refuse(mut calls: BTreeMap<i64, Vec<SeccompRule>>, error: i32) -> Result<(), Box<dyn Error>> {
    calls.extend(calls.clone().into_iter().map(|(call, rules)| (call | X32, rules)));
    let processor = std::env::consts::ARCH.try_into()?;
    let filter = SeccompFilter::new(calls, SeccompAction::Allow, SeccompAction::Errno(error as u32), processor)?;
    Ok(seccompiler::apply_filter(&BpfProgram::try_from(filter)?)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use pessimist_trace::files::PrivateFolder;

    #[test]
    fn a_secret_is_cut_out_of_a_toolchain_also_behind_a_link() {
        let folder = PrivateFolder::with_files(&[("lib/a", ""), ("bin/python", ""), ("bin/pessimist", "")]).unwrap();
        let path = |name: &str| folder.path().join(name);
        std::os::unix::fs::symlink(path("bin"), path("sbin")).unwrap();

        let mut readable = without(folder.path(), &[path("bin/pessimist")]);
        readable.sort();
        assert_eq!(readable, [path("bin/python"), path("lib")]);
    }
}
