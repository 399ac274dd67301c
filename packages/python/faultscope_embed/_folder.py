"""Replaces the copy in a folder, and nothing that its author has added or changed. `folder.js` in the npm package does the same.

A record in the folder lists what was written. Each line has a digest, two spaces and a path, and other lines are ignored.
"""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Iterable
from pathlib import Path

APP_SCRIPT = "faultscope-page.js"
EMBED_PAGE = "embed.html"
_RECORD = "faultscope-files.txt"
_LINE = re.compile(r"^([0-9a-f]{16})  ((?:\w[\w.-]*/)*\w[\w.-]*)$", re.MULTILINE | re.ASCII)
# The files of an unrecorded copy that depend on the compiler, apart from its WebAssembly. Each mentions the app or its script.
_COMPILED_FILES = (APP_SCRIPT, EMBED_PAGE, "embed-start.js", "faultscope.html", "index.html", "offline.js", "parts.json")

# A path and a digest.
_Entry = tuple[str, str]


def _entry(path: str, content: bytes) -> _Entry:
    """The digest is the start of the SHA-256 of `content` without its carriage returns, which Git may add or remove."""
    return path, hashlib.sha256(content.replace(b"\r", b"")).hexdigest()[:16]


def _read_record(file: Path) -> set[_Entry]:
    """Returns the entries of a record whose paths stay within its folder."""
    return {(path, digest) for digest, path in _LINE.findall(file.read_text(encoding="utf-8"))}


def _write_record(folder: Path, entries: Iterable[_Entry]) -> None:
    (folder / _RECORD).write_bytes("".join(f"{digest}  {path}\n" for path, digest in sorted(entries)).encode())


def _read_regular(file: Path) -> bytes | None:
    """Returns the content of a regular file. A link or a folder is never ours."""
    return file.read_bytes() if file.is_file() and not file.is_symlink() else None


def _infer_record(folder: Path) -> set[_Entry]:
    """Returns the record of a copy that was made before there were records."""
    record = _read_record(Path(__file__).parent / "unrecorded-files.txt")
    page = _read_regular(folder / EMBED_PAGE) or b""
    if _entry(EMBED_PAGE, re.sub(rb' data-(site|omitted)="[^"]*"', b"", page)) in record:
        record.add(_entry(EMBED_PAGE, page))
    script = (folder / APP_SCRIPT).read_bytes()
    if _entry(APP_SCRIPT, script) in record:
        return record
    # Another compiler has built this copy.
    chunks = [path.decode() for path in re.findall(rb"chunks/[\w-]+\.wasm", script)]
    for path in {*_COMPILED_FILES, "faultscope-page_bg.wasm", *chunks}:
        content = _read_regular(folder / path)
        if content and (path.endswith(".wasm") or re.search(rb"faultscope-page(\.js|_bg)", content)):
            record.add(_entry(path, content))
    return record


def _remove(folder: Path, path: str) -> None:
    """Removes a file, and the folders within `folder` that this leaves empty."""
    (folder / path).unlink()
    directory = (folder / path).parent
    while directory != folder and not directory.is_symlink() and not any(directory.iterdir()):
        directory.rmdir()
        directory = directory.parent


def has_copy(folder: Path) -> bool:
    return (folder / _RECORD).exists() or (folder / APP_SCRIPT).exists()


def replace_copy(folder: Path, files: dict[str, bytes]) -> list[str]:
    """Makes `files`, given by path, the copy in `folder`. Returns the paths at which the author's own version stays instead.

    Raises `FileExistsError` before it changes anything if one of those is code that would not match the rest of the copy.
    """
    record: set[_Entry] = set()
    if (folder / _RECORD).exists():
        record = _read_record(folder / _RECORD)
    elif (folder / APP_SCRIPT).exists():
        record = _infer_record(folder)
    entries = {path: _entry(path, content) for path, content in files.items()}
    known = record.union(entries.values())

    def is_ours(path: str) -> bool:
        content = _read_regular(folder / path)
        return content is not None and _entry(path, content) in known

    kept = [path for path in files if os.path.lexists(folder / path) and not is_ours(path)]
    code = [path for path in kept if path == EMBED_PAGE or path.endswith((".js", ".wasm"))]
    if outdated := [str(folder / path) for path in code if entries[path] not in record]:
        raise FileExistsError(
            "nothing was copied, because the player needs its own version of files that you have added or changed. "
            f"Move these away, and try again: {', '.join(outdated)}"
        )

    folder.mkdir(parents=True, exist_ok=True)
    # If this is interrupted, the next copy recognises the files of both versions.
    _write_record(folder, known)
    for path in {path for path, _ in record}.difference(files):
        if is_ours(path):
            _remove(folder, path)
    for path, content in files.items():
        if path not in kept:
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_bytes(content)
    _write_record(folder, entries.values())
    return kept
