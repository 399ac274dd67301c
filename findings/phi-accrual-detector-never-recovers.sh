#!/bin/sh
# PyPI phi-accrual-failure-detector 0.3.3: the detector never recovers from a 4 s silence or a halved heartbeat rate.
#
# Expected: an accrual detector learns the heartbeat interval. A recovered member is available immediately, and one that
#   slows down is suspected a few times, until the sample window adapts.
# Observed: heartbeats from a suspected member are not sampled, so after an abrupt change from 1 s to 2 s it is
#   suspected before every heartbeat, indefinitely. A gradual change is learned. Also, after just over 3 s of silence,
#   phi exceeds the range of its formula: `is_available` raises an error, as does `heartbeat`, which calls it first.
# Workaround: the first problem follows from a rule in Akka, from which the library is ported: set
#   `acceptable_heartbeat_pause_ms` to cover every expected interval. The only remedy for the second is a new detector
#   after each outage.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir" phi-accrual-failure-detector==0.3.3 >&2 || exit 2

PYTHONPATH=$dir:$dir/phi-accrual-failure-detector python3 - <<'PY'
import sys

from phi_accrual_failure_detector import PhiAccrualFailureDetector


class Detector(PhiAccrualFailureDetector):
    """A detector with a manually controlled clock, in milliseconds."""

    now = 0

    @classmethod
    def _get_time(cls):
        return cls.now


def feed_heartbeats(intervals):
    """Returns a detector fed these heartbeats, and how often it suspected the member just before one."""
    Detector.now = 0
    detector = Detector(8.0, 100, 100, 0, 1000)
    detector.heartbeat()
    suspected = 0
    for interval in intervals:
        Detector.now += interval
        suspected += not detector.is_available()
        detector.heartbeat()
    return detector, suspected


def is_available_after(silence):
    """Returns whether a member with 50 regular heartbeats is available as soon as it resumes after a silence."""
    detector, _ = feed_heartbeats([1000] * 50)
    Detector.now += silence
    try:
        detector.heartbeat()
        return detector.is_available()
    except ValueError as error:
        return f"ValueError: {error}"


steady = [1000] * 50
abrupt = feed_heartbeats(steady + [2000] * 1000)[1]
gradual = feed_heartbeats(steady + list(range(1000, 2000, 5)) + [2000] * 800)[1]
print(f"suspicions in 1000 heartbeats as the interval grows from 1 s to 2 s: abruptly {abrupt}, gradually {gradual}")

short, long = is_available_after(3000), is_available_after(4000)
print(f"available when heartbeats resume: after 3 s {short}, after 4 s {long}")
sys.exit(not (abrupt == 1000 and gradual == 0 and short is True and str(long).startswith("ValueError")))
PY
