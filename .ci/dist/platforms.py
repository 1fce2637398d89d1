"""Reads from a program's headers where it runs, so that the name and the tags of a package cannot promise more than its program keeps."""

from __future__ import annotations

import struct
from collections.abc import Iterator
from dataclasses import dataclass

# The numbers of processors in the three formats, with Rust's names.
ELF_PROCESSORS = {62: "x86_64", 183: "aarch64"}
MACH_O_PROCESSORS = {0x01000007: "x86_64", 0x0100000C: "aarch64"}
PE_PROCESSORS = {0x8664: "x86_64"}

PT_INTERP = 3
LC_CODE_SIGNATURE, LC_VERSION_MIN_MACOSX, LC_BUILD_VERSION = 0x1D, 0x24, 0x32


class Unsupported(Exception):
    """A file that cannot be packed. The message says why."""


@dataclass(frozen=True)
class Platform:
    """The machines on which a program runs."""

    system: str  # as in Node.js: linux, darwin or win32
    processor: str  # as in Rust: x86_64 or aarch64
    target: str  # Rust's name of both
    wheel_tags: tuple[str, ...]
    needs_glibc: bool = False

    @property
    def npm_processor(self) -> str:
        return {"x86_64": "x64", "aarch64": "arm64"}[self.processor]

    @property
    def file_name(self) -> str:
        return "pessimist.exe" if self.system == "win32" else "pessimist"


def platform_of(program: bytes) -> Platform:
    """Returns the platform of a program, or raises `Unsupported`."""
    try:
        if program.startswith(b"\x7fELF\x02\x01"):
            return from_elf(program)
        if program.startswith(b"\xcf\xfa\xed\xfe"):
            return from_mach_o(program)
        if program.startswith(b"MZ"):
            return from_pe(program)
    except struct.error:
        raise Unsupported("expected a whole program, found one that ends within its headers") from None
    raise Unsupported(f"expected a 64-bit program for Linux, macOS or Windows, found a file that starts with {program[:4]!r}")


def from_elf(program: bytes) -> Platform:
    processor = processor_named(ELF_PROCESSORS, number(program, "H", 18))
    table, size, count = number(program, "Q", 32), number(program, "H", 54), number(program, "H", 56)
    if any(number(program, "I", table + index * size) == PT_INTERP for index in range(count)):
        # It needs the libraries of the machine that built it. This tag promises no more than that, and PyPI rejects it.
        return Platform("linux", processor, f"{processor}-unknown-linux-gnu", (f"linux_{processor}",), needs_glibc=True)
    # A statically linked program runs with any C library. These are the oldest tags that exist for both processors.
    tags = tuple(f"{tag}_{processor}" for tag in ["manylinux2014", "manylinux_2_17", "musllinux_1_1"])
    return Platform("linux", processor, f"{processor}-unknown-linux-musl", tags)


def from_mach_o(program: bytes) -> Platform:
    processor = processor_named(MACH_O_PROCESSORS, number(program, "I", 4))
    commands = dict(load_commands(program))
    if processor == "aarch64" and LC_CODE_SIGNATURE not in commands:
        raise Unsupported("expected a code signature, which macOS requires on ARM, found none")
    if LC_BUILD_VERSION in commands:
        minimum = number(program, "I", commands[LC_BUILD_VERSION] + 12)
    elif LC_VERSION_MIN_MACOSX in commands:
        minimum = number(program, "I", commands[LC_VERSION_MIN_MACOSX] + 8)
    else:
        raise Unsupported("expected a minimum version of macOS, found none")
    major, minor = minimum >> 16, minimum >> 8 & 0xFF
    # From macOS 11 on, pip knows only whole versions.
    if major >= 11 and minor > 0:
        major, minor = major + 1, 0
    tag = f"macosx_{major}_{minor}_{'arm64' if processor == 'aarch64' else processor}"
    return Platform("darwin", processor, f"{processor}-apple-darwin", (tag,))


def load_commands(program: bytes) -> Iterator[tuple[int, int]]:
    """Yields the kind and the offset of each load command of a Mach-O file."""
    offset = 32
    for _ in range(number(program, "I", 16)):
        yield number(program, "I", offset), offset
        offset += number(program, "I", offset + 4)


def from_pe(program: bytes) -> Platform:
    processor = processor_named(PE_PROCESSORS, number(program, "H", number(program, "I", 60) + 4))
    return Platform("win32", processor, f"{processor}-pc-windows-gnu", ("win_amd64",))


def processor_named(processors: dict[int, str], found: int) -> str:
    if found not in processors:
        raise Unsupported(f"expected a program for {' or '.join(processors.values())}, found one for processor {found:#x}")
    return processors[found]


def number(program: bytes, kind: str, offset: int) -> int:
    """Reads a little-endian number; `kind` is a format of `struct`."""
    return int(struct.unpack_from(f"<{kind}", program, offset)[0])
