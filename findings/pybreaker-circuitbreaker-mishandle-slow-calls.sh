#!/bin/sh
# PyPI pybreaker 1.4.1 and circuitbreaker 2.1.3: slow calls block other calls or close an open circuit.
#
# Expected: calls run concurrently. After three failures the circuit stays open for 30 s, then allows one trial call. A
#   response to a request sent before the outage is no evidence of recovery.
# Observed: pybreaker serialises all calls (its documentation says only "thread-safe"). circuitbreaker runs them
#   concurrently, but any success closes the circuit, regardless of when the call started: each of ten slow calls lets
#   three more through to the failed service.
# Impact: a breaker should protect callers from a slow service and a failed service from load, and services slow down
#   before they fail.
# Workaround: set a timeout on every call, and test the breaker with overlapping calls.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir" circuitbreaker==2.1.3 pybreaker==1.4.1 >&2 || exit 2

PYTHONPATH=$dir python3 - <<'PY'
import sys
from concurrent.futures import ThreadPoolExecutor
from threading import Event, Lock

import circuitbreaker
import pybreaker


def side_by_side(title, breaker):
    """Returns the concurrency reached by five simultaneous calls, each waiting 0.5 s for the others."""
    running, most, lock, all_here = 0, 0, Lock(), Event()

    @breaker
    def call():
        nonlocal running, most
        with lock:
            running += 1
            most = max(most, running)
            if running == 5:
                all_here.set()
        all_here.wait(0.5)
        with lock:
            running -= 1

    with ThreadPoolExecutor(5) as pool:
        for _ in range(5):
            pool.submit(call)
    print(f"{title}: of five calls {most} at a time")
    return most


def late_answers(title, breaker, count):
    """Fails the service with slow calls in flight. Counts the calls that reach it before and after they return."""
    reached = 0

    @breaker
    def call(begun=None, answer=None):
        nonlocal reached
        if answer:
            begun.set()
            answer.wait()
        else:
            reached += 1
            raise OSError

    def twenty_more():
        for _ in range(20):
            try:
                call()
            except (OSError, circuitbreaker.CircuitBreakerError):
                pass
        return reached

    with ThreadPoolExecutor(count + 1) as pool:
        slow = []
        for _ in range(count):
            begun, answer = Event(), Event()
            slow.append((pool.submit(call, begun, answer), answer))
            begun.wait()
        first = twenty_more()
        for late, answer in slow:
            answer.set()
            late.result()
            twenty_more()
    print(f"{title}, {count} late answers: {first} calls reach the dead service, then {reached - first} more")
    return first, reached - first


def create():
    return circuitbreaker.CircuitBreaker(failure_threshold=3, recovery_timeout=30)


most = side_by_side("pybreaker", pybreaker.CircuitBreaker(fail_max=3, reset_timeout=30))
most_other = side_by_side("circuitbreaker", create())
none = late_answers("circuitbreaker", create(), 0)
ten = late_answers("circuitbreaker", create(), 10)
sys.exit((most, most_other, none, ten) != (1, 5, (3, 0), (3, 30)))
PY
