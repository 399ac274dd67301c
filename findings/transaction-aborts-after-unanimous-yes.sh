#!/bin/sh
# PyPI transaction 5.1: if one participant fails to commit after a unanimous yes vote, the rest are aborted.
#
# Expected: in two-phase commit, the decision after the last yes vote is commit. No later fault changes it, and it is
#   resent to any participant that missed it.
# Observed: the first participant has committed when the second one's `tpc_finish` raises an error. The third is never
#   asked to finish, and all three, including the first, receive `tpc_abort`. (A no vote is handled correctly.)
# Impact: the interface says that `tpc_finish` should never fail, but one that uses the network can. One participant's
#   failure then rolls back those that sort after it. Zope, Plone and Pyramid use this package.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir" transaction==5.1 >&2 || exit 2

PYTHONPATH=$dir python3 - <<'PY'
import logging
import sys

import transaction

logging.disable(logging.CRITICAL)


class Participant:
    def __init__(self, name, fails_at):
        self.name, self.fails_at, self.heard = name, fails_at, []

    def sortKey(self):
        return self.name

    def hear(self, word):
        self.heard.append(word)
        if word == self.fails_at:
            raise OSError(f"{self.name} lost its connection")

    def tpc_begin(self, _): pass
    def commit(self, _): pass
    def abort(self, _): pass
    def tpc_vote(self, _): self.hear("vote")
    def tpc_finish(self, _): self.hear("finish")
    def tpc_abort(self, _): self.hear("abort")


def story(title, fails_at):
    """Returns the calls that each of three participants receives when the second fails in the given phase."""
    manager = transaction.TransactionManager()
    three = [Participant(name, fails_at if name == "b" else None) for name in "abc"]
    for one in three:
        manager.get().join(one)
    try:
        manager.commit()
    except OSError:
        pass
    heard = [" ".join(one.heard) for one in three]
    print(f"{title}: " + "; ".join(f"{one.name}: {words}" for one, words in zip(three, heard)))
    return heard


well = story("nothing fails", None)
refused = story("b votes no", "vote")
broken = story("b fails to finish", "finish")
as_seen = (
    well == ["vote finish"] * 3
    and refused == ["vote abort", "vote abort", "abort"]
    and broken == ["vote finish abort", "vote finish abort", "vote abort"]
)
sys.exit(not as_seen)
PY
