"""A Windows under Wine, with Python and Node.js from conda-forge. It is kept in target/wine."""

import contextlib
import fcntl
import os
import pty
import shutil
import struct
import subprocess
import termios
import threading
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
FOLDER = ROOT / "target/wine"
DRIVE = FOLDER / "prefix/drive_c"
WORK = DRIVE / "Übung 1 é"
PATIENCE = 240  # seconds for one command
UNWANTED = ("XDG_", "PYTHON", "CARGO", "TERM", "NO_COLOR", "DISPLAY")
VARIABLES = {name: value for name, value in os.environ.items() if not name.startswith(UNWANTED)} | {
    "LC_ALL": "C.UTF-8",
    "WINEDEBUG": "-all",
    "WINEDLLOVERRIDES": "mscoree,mshtml=;winemenubuilder.exe,winedbg.exe=d",
    "WINEPATH": r"C:\bin;C:\py;C:\node",
    "WINEPREFIX": str(DRIVE.parent),
}


def start(program: Path) -> None:
    """Starts Wine, installs the program, and empties the working folder."""
    DRIVE.parent.mkdir(parents=True, exist_ok=True)
    for words in ["wineserver", "-p"], ["wine", "wineboot"], ["wine", "winecfg", "-v", "win10"]:
        subprocess.run(words, env=VARIABLES, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=True)
    install_interpreters()
    compile_mock("random.c", "bin/bcryptprimitives.dll", "-shared")
    compile_mock("taskkill.c", "bin/taskkill.exe")
    compile_mock("store.c", "store/python.exe")
    compile_mock("launcher.c", "store/py.exe")
    install_program(program)
    for old in WORK, FOLDER / "state", *DRIVE.glob("users/*/.local"):
        shutil.rmtree(old, ignore_errors=True)
    WORK.mkdir()


def stop() -> None:
    """Ends the processes of our own prefix."""
    subprocess.run(["wineserver", "-k"], env=VARIABLES, check=False)


def install_interpreters() -> None:
    """Installs Python and Node.js. We require Node.js 26, but it does not start under Wine 8, so these tests use version 22."""
    for file, package in (DRIVE / "py/python.exe", "python=3.14"), (DRIVE / "node/node.exe", "nodejs=22"):
        if not file.exists():
            subprocess.run(
                ["micromamba", "create", "-qy", "-p", file.parent, "--platform", "win-64", "-c", "conda-forge", package], check=True
            )
    shutil.rmtree(DRIVE / "py/lib", ignore_errors=True)  # It would hide `Lib`.
    if not (DRIVE / "users/José").exists():
        shutil.copytree(DRIVE / "py", DRIVE / "users/José", copy_function=os.link)


def install_program(program: Path) -> None:
    """Installs a copy that calls our `signal`. Our library takes the place of the one that has it, and passes on all other functions."""
    tables = subprocess.check_output(["x86_64-w64-mingw32-objdump", "-p", program], text=True)
    imports = [[line.split()[-1] for line in table.partition("\n\n")[0].splitlines()] for table in tables.split("DLL Name: ")[1:]]
    library, _heading, *names = next(table for table in imports if "signal" in table)
    passed_on = "".join(f"{name}={'msvcrt' if library == 'msvcrt.dll' else 'ucrtbase'}.{name}\n" for name in names if name != "signal")
    (FOLDER / "crt.def").write_text(f"EXPORTS\nsignal=own_signal\n{passed_on}")
    compile_mock("signal.c", "bin/ourcrt.dll", "-shared", FOLDER / "crt.def")
    old = f"{library}\0".encode()
    (DRIVE / "bin/pessimist.exe").write_bytes(program.read_bytes().replace(old, b"ourcrt.dll".ljust(len(old), b"\0")))


def compile_mock(source: str, path: str, *options: "str | Path") -> None:
    (DRIVE / path).parent.mkdir(exist_ok=True)
    subprocess.run(["x86_64-w64-mingw32-gcc", "-Wall", "-Werror", "-o", DRIVE / path, HERE / "mocks" / source, *options], check=True)


def output(words: list[str], **variables: str) -> str:
    done = subprocess.run(
        words,
        cwd=WORK,
        env=VARIABLES | variables,
        input=b"",
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        timeout=PATIENCE,
        check=False,
    )
    return done.stdout.decode(errors="replace")


def cmd(line: str) -> str:
    (WORK / "pasted.bat").write_text(f"@{line}\r\n")
    return output(["wine", "cmd", "/c", "pasted.bat"])


def console(function: str, *arguments: str) -> str:
    """Calls a function of console.py in a console, and returns what it prints."""
    shutil.copy(HERE / "console.py", WORK)
    (WORK / "console.txt").write_text("")
    ours, its = pty.openpty()
    fcntl.ioctl(its, termios.TIOCSWINSZ, struct.pack("4H", 24, 80, 0, 0))
    threading.Thread(target=drain, args=[ours], daemon=True).start()
    words = ["wine", "python", "console.py", function, *arguments]
    subprocess.run(words, cwd=WORK, env=VARIABLES, stdin=its, stdout=its, stderr=its, timeout=PATIENCE, start_new_session=True, check=False)
    return (WORK / "console.txt").read_text("utf-8", "replace")


def drain(descriptor: int) -> None:
    with contextlib.suppress(OSError):
        while os.read(descriptor, 1 << 16):
            pass
