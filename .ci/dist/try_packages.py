"""Packs a program for this machine, installs the wheel and the packages for npm with the book's lines, and uses both as a student would:
offline, in empty folders, and with a PATH that has no Rust. It compiles nothing. Needs Linux, Node.js, npm and procps.

Run it as: python3 .ci/dist/try_packages.py target/release/pessimist
"""

from __future__ import annotations

import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import AbstractContextManager
from pathlib import Path

from pack import NAME, ROOT, VERSION, pack
from terminal import PATIENCE_SECONDS, Terminal, in_terminal

SCENARIO = "raft/forgotten-vote"
ENDLESS_SWEEP = ["pessimist", "sweep", "raft/nemesis", "--seeds", "0..100000000", "--jobs", "1"]
OPEN_SCREEN, CLOSE_SCREEN = "\x1b[?1049h", "\x1b[?1049l"


class Machine:
    """An empty home folder, and a PATH with a few tools and the folder `installed/bin`."""

    def __init__(self, home: Path, tools: list[str]) -> None:
        self.home = home
        self.prefix = home / "installed"
        (home / "tools").mkdir(parents=True)
        (home / "tools/python3").symlink_to(Path(sys.executable).resolve())
        for tool in ["bash", "kill", "ps", *tools]:
            (home / "tools" / tool).symlink_to(shutil.which(tool) or sys.exit(f"error: {tool} is not installed"))
        path = f"{self.prefix}/bin:{home}/tools"
        self.environment = {"HOME": str(home), "PATH": path, "TERM": "xterm", "LANG": "C.UTF-8", "npm_config_prefix": str(self.prefix)}

    def run(self, line: str, status: int = 0, folder: Path | None = None) -> str:
        """Runs a line of the shell, checks its exit status, and returns its output."""
        done = subprocess.run(
            ["bash", "-c", line],
            cwd=folder or self.home,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            timeout=PATIENCE_SECONDS,
            check=False,
        )
        output = done.stdout + done.stderr
        assert done.returncode == status, f"{line}: expected status {status}, found {done.returncode}:\n{output}"
        return output

    def terminal(self, *command: str) -> AbstractContextManager[Terminal]:
        return in_terminal(list(command), self.home, self.environment)


def expect(text: str, output: str) -> None:
    assert text in output, f"expected {text!r}, found:\n{output}"


def book_line(start: str) -> str:
    page = "book/src/before-the-first-hour.md"
    found: list[str] = re.findall(rf"(?m)^{start} .*", (ROOT / page).read_text("utf-8"))
    assert len(found) == 1, f"{page}: expected one line that starts with {start!r}, found {len(found)}"
    return found[0]


def try_scenario(machine: Machine, digest: str) -> None:
    expect(f"pessimist {VERSION}\n", machine.run("pessimist --version"))
    story = machine.run(f"pessimist run {SCENARIO}")
    for text in ["shown  ElectionSafety broken", digest, f"pessimist view {SCENARIO}"]:
        expect(text, story)
    expect("'no such scenario'", machine.run("pessimist 'no such scenario'", status=2))


def try_assignment(machine: Machine) -> None:
    """Checks that the skeleton fails and that our solution passes."""
    machine.run("pessimist new 'my lab' --assignment delivery --language python")
    lab = machine.home / "my lab"
    expect("FAILED", machine.run("pessimist test --only answered", status=1, folder=lab))
    shutil.copy(ROOT / "assignments/delivery/python/main.py", lab / "main.py")
    expect("2 of 2 tests passed", machine.run("pessimist test --only answered", folder=lab))


def try_debugger(machine: Machine) -> None:
    """Opens `view` in a shell with job control, suspends it, resumes it and leaves it."""
    with machine.terminal("bash", "-mc", f"pessimist view {SCENARIO}; echo suspended; fg") as terminal:
        terminal.expect(OPEN_SCREEN)
        terminal.expect(SCENARIO)
        terminal.press("\x1a")
        for text in ["suspended", OPEN_SCREEN, SCENARIO]:
            terminal.expect(text)
        terminal.press("q")
        terminal.expect(CLOSE_SCREEN)
        assert terminal.status() == 0


def try_signals(machine: Machine) -> None:
    with machine.terminal(*ENDLESS_SWEEP) as terminal:
        terminal.expect(" left")
        terminal.press("\x03")
        terminal.expect("RESUME  pessimist sweep")
        assert terminal.status() == 130
    with machine.terminal("pessimist", "view", SCENARIO) as terminal:
        terminal.expect(SCENARIO)
        terminal.process.terminate()
        terminal.expect(CLOSE_SCREEN)
        assert terminal.status() == -signal.SIGTERM


def try_installation(machine: Machine, line: str, downloads: Path, digest: str) -> None:
    start = time.monotonic()
    machine.run(line, folder=downloads)
    try_scenario(machine, digest)
    print(f"{line}\n  the first broken property after {time.monotonic() - start:.1f} s", flush=True)
    try_assignment(machine)
    try_debugger(machine)
    try_signals(machine)


def try_packages(program: Path, folder: Path) -> None:
    digest = re.findall(r"digest \w+", subprocess.check_output([program, "run", SCENARIO], stdin=subprocess.DEVNULL, encoding="utf-8"))[0]
    downloads = folder / "downloads"
    pack([program], None, downloads, level=0)
    subprocess.run(["sha256sum", "--check", "--quiet", "SHA256SUMS"], cwd=downloads, check=True)

    with_python = Machine(folder / "with python", [])
    with_python.run("python3 -m venv installed")
    try_installation(with_python, book_line("pip install"), downloads, digest)

    with_node = Machine(folder / "with node", ["node", "npm"])
    try_installation(with_node, book_line("npm install"), downloads, digest)
    (program_package,) = with_node.prefix.glob(f"lib/node_modules/{NAME}-*")
    shutil.rmtree(program_package)
    expect(f"./{program_package.name}-{VERSION}.tgz", with_node.run("pessimist list", status=127))


def main() -> None:
    if len(sys.argv) != 2 or not Path(sys.argv[1]).is_file():
        sys.exit(f"error: expected the path of a program, such as target/release/pessimist, found {sys.argv[1:]}")
    with tempfile.TemporaryDirectory() as folder:
        try_packages(Path(sys.argv[1]).resolve(), Path(folder))
    print("Both installations run a scenario, an assignment and the debugger, and react to signals.")


if __name__ == "__main__":
    main()
