"""Prints how long a shipped program takes, as a ratio to `cargo build --release`.

Run it as: python3 benches/shipped.py target/programs/TARGET/pessimist target/release/pessimist
"""

import subprocess
import sys
import time

COMMANDS = ["sweep raft/nemesis --seeds 0..1000 --jobs 2", "explore raft/search --jobs 2"]
ROUNDS = 3


def seconds(program: str, command: str) -> float:
    start = time.perf_counter()
    subprocess.run([program, *command.split()], capture_output=True, check=True)
    return time.perf_counter() - start


def main() -> None:
    shipped, built = sys.argv[1:]
    for command in COMMANDS:
        # The programs take turns, so that other load affects both alike.
        times = [(seconds(shipped, command), seconds(built, command)) for _ in range(ROUNDS)]
        ratio = min(first for first, _ in times) / min(second for _, second in times)
        print(f"{ratio:.2f} times as long as a release build: {command}")


if __name__ == "__main__":
    main()
