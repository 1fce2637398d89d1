"""Tests the packing of programs that this machine cannot run. Run it as: python3 -m unittest discover .ci/dist"""

from __future__ import annotations

import json
import os
import struct
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest.mock import patch

from pack import NAME, VERSION, pack
from platforms import Unsupported, platform_of

WINDOWS = struct.pack("<2s58xI4sH", b"MZ", 64, b"PE", 0x8664)


def linux(processor: int, first_segment: int) -> bytes:
    return struct.pack("<6s12xH12xQ14xHH6xI", b"\x7fELF\x02\x01", processor, 64, 56, 1, first_segment)


def mac_on_arm(major: int, minor: int, is_signed: bool = True) -> bytes:
    header = struct.pack("<II8xI12x", 0xFEEDFACF, 0x0100000C, 1 + is_signed)
    return header + struct.pack("<6I", 0x32, 24, 1, major << 16 | minor << 8, 0, 0) + struct.pack("<4I", 0x1D, 16, 0, 0)


class Tags(unittest.TestCase):
    def test_only_a_static_program_is_for_any_linux(self) -> None:
        self.assertEqual(platform_of(linux(62, first_segment=3)).wheel_tags, ("linux_x86_64",))
        static = ("manylinux2014_aarch64", "manylinux_2_17_aarch64", "musllinux_1_1_aarch64")
        self.assertEqual(platform_of(linux(183, first_segment=1)).wheel_tags, static)

    def test_the_version_of_macos_is_rounded_up(self) -> None:
        self.assertEqual(platform_of(mac_on_arm(13, 0)).wheel_tags, ("macosx_13_0_arm64",))
        self.assertEqual(platform_of(mac_on_arm(11, 7)).wheel_tags, ("macosx_12_0_arm64",))

    def test_a_file_that_cannot_run_is_refused(self) -> None:
        files = {"signature": mac_on_arm(13, 0, is_signed=False), "0xf3": linux(243, 1), "whole": WINDOWS[:62], "64-bit": b"#!/bin/sh"}
        for reason, content in files.items():
            self.assertRaisesRegex(Unsupported, reason, platform_of, content)


class Packing(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.site = self.folder / "site"
        self.programs = [self.write("a", WINDOWS), self.write("b", mac_on_arm(13, 0))]
        self.pages = [self.write("site/index.html", b"page"), self.write("site/book/index.html", b"book")]

    def write(self, name: str, content: bytes) -> Path:
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        return path

    def test_dates_and_the_order_of_programs_change_nothing(self) -> None:
        pack(self.programs, self.site, self.folder / "first")
        for path in self.programs + self.pages:
            os.utime(path, (1e9, 1e9))
        with patch("time.time", return_value=1e9):
            pack(self.programs[::-1], self.site, self.folder / "second")
        first, second = ((self.folder / name / "SHA256SUMS").read_text("utf-8") for name in ["first", "second"])
        self.assertEqual(first, second)
        self.assertEqual(len(first.splitlines()), 2 * 3 + 2)

    def test_the_launcher_depends_on_each_program(self) -> None:
        pack(self.programs, None, self.folder / "out")
        with tarfile.open(self.folder / f"out/{NAME}-{VERSION}.tgz") as archive:
            manifest = archive.extractfile("package/package.json")
            assert manifest is not None
            self.assertEqual(json.load(manifest)["optionalDependencies"], {f"{NAME}-darwin-arm64": VERSION, f"{NAME}-win32-x64": VERSION})

    def test_a_site_without_the_book_is_refused(self) -> None:
        self.pages[1].unlink()
        self.assertRaisesRegex(Unsupported, "no book/index.html", pack, self.programs, self.site, self.folder / "out")

    def test_two_programs_for_one_platform_are_refused(self) -> None:
        self.assertRaisesRegex(Unsupported, "found a second", pack, self.programs * 2, None, self.folder / "out")
