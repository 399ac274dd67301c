#!/bin/sh
# PyPI hlcpy 0.0.2: after `to_bytes()` and `from_bytes()`, a later timestamp can sort before an earlier one.
#
# Expected: the binary form has millisecond precision, as documented, and the counter orders events within a millisecond.
# Observed: the clock resets its counter whenever the nanoseconds advance, and the encoding then drops the nanoseconds.
#   A receive with counter 1 and the next local event, 0.1 ms later with counter 0, swap places. The text form keeps
#   their order.
# Impact: a last-writer-wins store that keeps binary timestamps can prefer a value to the write that replaced it. Store
#   the text form, or `tuple()`.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir" hlcpy==0.0.2 >&2 || exit 2

PYTHONPATH=$dir python3 - <<'PY'
import sys
import time

from hlcpy import HLC

start = 1_700_000_000 * 10**9
microseconds = 200
time.time_ns = lambda: start + microseconds * 1000

# A message arrives from a peer whose clock is 0.05 ms ahead. A local event follows 0.1 ms later.
clock = HLC.from_now()
clock.merge(HLC(nanos=start + 250_000))
receive = HLC(*clock.tuple())
microseconds += 100
clock.sync()
local = HLC(*clock.tuple())


def run_scenario(title, round_trip):
    """Returns whether the local event sorts before the receive that preceded it."""
    first, second = round_trip(receive), round_trip(local)
    print(f"{title}: {first} {'<' if first < second else '>' if second < first else '='} {second}")
    return second < first


observed = [
    run_scenario("in memory", lambda stamp: stamp),
    run_scenario("through text", lambda stamp: HLC.from_str(str(stamp))),
    run_scenario("through bytes", lambda stamp: HLC.from_bytes(stamp.to_bytes())),
]
sys.exit(observed != [False, False, True])
PY
