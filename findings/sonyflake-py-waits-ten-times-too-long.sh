#!/bin/sh
# PyPI sonyflake-py 1.3.0: when its sequence numbers run out, the generator waits ten times longer than necessary.
#
# Expected: after 256 IDs in one 10 ms tick, the generator waits until the clock reaches the next tick.
# Observed: each tick of the wait is counted as 100 ms. If the clock was set back by a second, IDs continue to be issued
#   until the sequence runs out, and the next call asks to sleep for ten seconds.
# Impact: sustained throughput is about a tenth of the 25,600 IDs per second that the format allows. The generator holds
#   its lock while it sleeps, so a clock correction delays all its callers by ten times the size of the step.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir" sonyflake-py==1.3.0 >&2 || exit 2

PYTHONPATH=$dir python3 - <<'PY'
import sys
from datetime import datetime
from types import SimpleNamespace

from sonyflake import sonyflake

start = 1_700_000_000
clock = SimpleNamespace(seconds=start, now=lambda zone: datetime.fromtimestamp(clock.seconds, zone))
sonyflake.datetime = SimpleNamespace(datetime=clock)


def run_scenario(step_back_seconds):
    """Returns the wait requested for the 257th ID as a multiple of the time until the next unused tick."""
    waits = []
    sonyflake.sleep = waits.append  # Records each wait instead of sleeping.
    clock.seconds = start - 1
    generator = sonyflake.SonyFlake(machine_id=lambda: 1)
    clock.seconds = start
    generator.next_id()
    clock.seconds = start - step_back_seconds
    for _ in range(256):
        generator.next_id()
    needed = step_back_seconds + 0.01
    print(f"clock set back by {step_back_seconds} s: next tick in {needed:.2f} s, sleeps for {sum(waits):.2f} s")
    return round(sum(waits) / needed)


sys.exit([run_scenario(seconds) for seconds in (0, 1)] != [10, 10])
PY
