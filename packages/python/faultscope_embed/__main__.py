"""`python -m faultscope_embed copy DIR`: copies the player into a folder that a site generator publishes unchanged."""

import argparse
import sys
from pathlib import Path

from ._folder import has_copy
from ._site import PARTS, SCRIPT, copy_site


def copy(args):
    folder = args.folder
    if args.full and (args.labs or args.extras or args.site):
        raise ValueError("--full takes no other option")
    if args.extras and not args.labs:
        raise ValueError("--with has no effect without --labs")
    # The site has an index.html, which must not replace the author's.
    if folder.exists() and any(folder.iterdir()) and not has_copy(folder):
        raise FileExistsError(f"{folder} contains other files: use a new folder, such as {folder / 'faultscope'}")
    for message in copy_site(folder, args.labs + args.extras or PARTS, args.site, args.full):
        print(f"{message} To get the package's, delete it and copy again.", file=sys.stderr)
    print(f"Copied the {'site' if args.full else 'player'}. Load {folder / SCRIPT} in your pages.")


if __name__ == "__main__":
    description = (
        "Copies the player into DIR. It replaces an earlier copy, so name every lab that you use. "
        "Files that you have added or changed stay."
    )
    parser = argparse.ArgumentParser("python -m faultscope_embed", description=description)
    names = {"action": "extend", "default": [], "type": lambda text: [name.strip() for name in text.split(",")]}
    parser.add_argument("command", choices=["copy"])
    parser.add_argument("folder", metavar="DIR", type=Path, help="a folder such as static/faultscope")
    parser.add_argument("--labs", **names, help="only these labs' figures, runs and lessons (default: all labs and extras)")
    parser.add_argument("--with", **names, dest="extras", help="also chart (experiments), frames (of built-in lessons), practice (and setups) or puzzle")
    parser.add_argument("--site", metavar="URL", default="", help='where "Open in the lab" leads (default: no link)')
    parser.add_argument("--full", action="store_true", help="the whole site, which pages opened from a file also need")
    try:
        copy(parser.parse_args())
    except ValueError as error:
        parser.error(str(error))
    except OSError as error:
        sys.exit(f"error: {error}")
