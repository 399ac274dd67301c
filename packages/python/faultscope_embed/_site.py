"""The prebuilt site, and copies of its parts: the labs, and the extras that only some embeds need."""

import json
import re
import shutil
from pathlib import Path

from ._folder import EMBED_PAGE, replace_copy

SITE = Path(__file__).parent / "site"
SCRIPT = "fault-scope.js"
# The folder that `faultscope stills` writes. It is published beside the player's.
STILLS = "faultscope-stills"

PARTS = json.loads((SITE / "parts.json").read_bytes())
_PLAYER = PARTS.pop("player")
EXTRAS = ("chart", "frames", "practice", "puzzle")
LABS = tuple(name for name in PARTS if name not in EXTRAS)


def player_files(parts, site=""):
    """Returns the bytes of the player and of `parts` by path. *Open in the lab* leads to the URL `site`, if any.

    Raises `ValueError` for an unknown part or an invalid URL.
    """
    for name in parts:
        if name not in PARTS:
            raise ValueError(f'unknown name "{name}". Labs: {", ".join(LABS)}. Extras: {", ".join(EXTRAS)}')
    if site and not re.fullmatch(r'(https?:/)?/[^\s"<>&#?]*', site):
        raise ValueError("the site must be a URL such as https://example.org/faultscope/")
    if site and not site.endswith(("/", ".html")):
        site += "/"
    other_frames = {path for path in PARTS["frames"] if path.split("/")[2] not in parts}
    paths = set(_PLAYER).union(*map(PARTS.get, parts)) - other_frames
    files = {path: (SITE / path).read_bytes() for path in sorted(paths)}
    omitted = " ".join(name for name in PARTS if name not in parts)
    root = f'<html data-site="{site}" data-omitted="{omitted}"'
    files[EMBED_PAGE] = files[EMBED_PAGE].replace(b"<html", root.encode(), 1)
    return files


def copy_site(folder, parts, site="", full=False):
    """Replaces any earlier copy in `folder` with the `player_files`, or with the `full` site.

    Returns a message for each file of which the author's version stays. Raises the errors of `player_files` and `replace_copy`.
    """
    if full and site:
        raise ValueError('"site" has no effect with "full"')
    paths = (path.relative_to(SITE).as_posix() for path in SITE.rglob("*") if path.is_file())
    files = {path: (SITE / path).read_bytes() for path in paths} if full else player_files(parts, site)
    return [f"Kept your version of {folder / path}." for path in replace_copy(folder, files)]


def copy_stills(documents, folder):
    """Copies the stills of a folder of documents, if it has any, into `folder`."""
    if (documents / STILLS).is_dir():
        shutil.copytree(documents / STILLS, folder / STILLS, ignore=shutil.ignore_patterns(".*"), dirs_exist_ok=True)
