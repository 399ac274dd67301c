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
        self.name, self.fails_at, self.calls = name, fails_at, []

    def sortKey(self):
        return self.name

    def record(self, phase):
        self.calls.append(phase)
        if phase == self.fails_at:
            raise OSError(f"{self.name} lost its connection")

    def tpc_begin(self, _): pass
    def commit(self, _): pass
    def abort(self, _): pass
    def tpc_vote(self, _): self.record("vote")
    def tpc_finish(self, _): self.record("finish")
    def tpc_abort(self, _): self.record("abort")


def run_scenario(title, fails_at):
    """Returns the calls that each of three participants receives when the second fails in the given phase."""
    manager = transaction.TransactionManager()
    participants = [Participant(name, fails_at if name == "b" else None) for name in "abc"]
    for participant in participants:
        manager.get().join(participant)
    try:
        manager.commit()
    except OSError:
        pass
    calls = [" ".join(participant.calls) for participant in participants]
    summary = "; ".join(f"{participant.name}: {received}" for participant, received in zip(participants, calls))
    print(f"{title}: {summary}")
    return calls


no_failure = run_scenario("nothing fails", None)
voted_no = run_scenario("b votes no", "vote")
failed_finish = run_scenario("b fails to finish", "finish")
reproduced = (
    no_failure == ["vote finish"] * 3
    and voted_no == ["vote abort", "vote abort", "abort"]
    and failed_finish == ["vote finish abort", "vote finish abort", "vote abort"]
)
sys.exit(not reproduced)
PY
