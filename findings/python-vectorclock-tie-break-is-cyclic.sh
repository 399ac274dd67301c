#!/bin/sh
# PyPI vectorclock 0.5.3: the tie-break is cyclic, so replicas that receive the same versions keep different ones.
#
# Expected: `compare(other, tiebreak=True)` is a total order, so the greatest version is independent of arrival order.
# Observed: {C:1} < {A:1,C:1} < {B:1} < {C:1}. Concurrent clocks with the same largest counter are compared as JSON text,
#   which does not respect causality. Each version wins in two of the six arrival orders, even the overwritten {C:1}.
# Impact: replicas that resolve conflicts this way can diverge after three writes. Comparing the sum of the counters,
#   and then the text, gives one winner.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir" vectorclock==0.5.3 >&2 || exit 2

PYTHONPATH=$dir python3 - <<'PY'
import sys
from collections import Counter
from functools import cmp_to_key
from itertools import permutations

from vectorclock.vectorclock import VectorClock

# A overwrites C's version, while B writes concurrently.
versions = [VectorClock({"C": 1}), VectorClock({"A": 1, "C": 1}), VectorClock({"B": 1})]


def run_scenario(title, key):
    """Returns how many arrival orders each winner has, if a replica always keeps the greater version."""
    winners = Counter(str(max(order, key=key)) for order in permutations(versions))
    print(f"{title}: " + ", ".join(f"{winner} wins {count} of 6" for winner, count in winners.items()))
    return list(winners.values())


built_in = run_scenario("tiebreak=True", cmp_to_key(lambda a, b: a.compare(b, tiebreak=True)))
by_sum = run_scenario("sum, then text", lambda version: (sum(version.clocks.values()), str(version)))
sys.exit(not (built_in == [2, 2, 2] and by_sum == [6]))
PY
