#!/bin/sh
# PyPI pycrdt 0.14.13: undo reverts another user's edit.
#
# Expected: undo reverts the last local change, not a remote one.
# Observed: Ann writes a sentence and then receives one from Bob. Her undo removes his sentence on both replicas. The
#   undo manager tracks a remote update like any other change, unless its transaction has an `origin`.
# Impact: the plain call, `apply_update(update)`, triggers this.
# Workaround: apply updates in a transaction with an origin; only changes without one can be undone. (Yjs has the same
#   rule.)
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir" pycrdt==0.14.13 >&2 || exit 2

PYTHONPATH=$dir python3 - <<'PY'
import sys

from pycrdt import Doc, Text, UndoManager


def run_scenario(title, origin):
    """Returns the text on both replicas after Ann writes, Bob writes and Ann undoes once."""
    ann, bob = Doc({"text": Text()}), Doc({"text": Text()})
    undo = UndoManager(scopes=[ann["text"]], capture_timeout_millis=0)

    def sync():
        bob.apply_update(ann.get_update())
        with ann.transaction(origin=origin):
            ann.apply_update(bob.get_update())

    ann["text"] += "Ann's. "
    sync()
    bob["text"] += "Bob's. "
    sync()
    undo.undo()
    sync()
    texts = str(ann["text"]), str(bob["text"])
    print(f"{title}: after Ann's undo, Ann has {texts[0]!r} and Bob has {texts[1]!r}")
    return texts


without_origin = run_scenario("updates without an origin", None)
with_origin = run_scenario("updates with an origin", "network")
sys.exit((without_origin, with_origin) != (("Ann's. ",) * 2, ("Bob's. ",) * 2))
PY
