#!/bin/sh
# PyPI pyModelChecking 1.3.4: a fairness constraint that excludes no path makes a violated CTL invariant hold.
#
# Expected: "some state of the model occurs infinitely often" is true of every path, so assuming it changes no verdict.
# Observed: a model that reaches two leaders violates `A G not two_leaders`, but satisfies it under that constraint. A
#   cycle counts as fair only if it has several states and the one inspected has a self-loop. This model has no such
#   cycle, so it has no fair path and the invariant holds vacuously. Self-loops on the cycle restore the violation.
# Impact: assuming fairness, as most liveness checks must, can make a broken protocol pass without a warning. Check that
#   `get_fair_states(F)` contains the initial state before trusting a verdict.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir" pyModelChecking==1.3.4 >&2 || exit 2

PYTHONPATH=$dir python3 - <<'PY'
import sys

from pyModelChecking import CTL, Kripke

# The number of leaders goes round 0, 1, 2 forever.
states = {0, 1, 2}
cycle = [(0, 1), (1, 2), (2, 0)]


def run_scenario(title, transitions, fairness):
    """Returns whether the invariant holds initially, and the number of states with a fair path."""
    model = Kripke(S0=[0], R=transitions, L={2: {"two_leaders"}})
    holds = 0 in CTL.modelcheck(model, "A G not two_leaders", F=fairness)
    fair = len(model.get_fair_states(fairness)) if fairness else None
    detail = f", {fair} of 3 states have a fair path" if fairness else ""
    print(f"{title}: the invariant {'holds' if holds else 'is violated'}{detail}")
    return holds, fair


observed = [
    run_scenario("no fairness", cycle, None),
    run_scenario("every path is fair", cycle, [states]),
    run_scenario("every path is fair, with self-loops", cycle + [(state, state) for state in states], [states]),
]
sys.exit(observed != [(False, None), (True, 0), (False, 3)])
PY
