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


def peak_concurrency(title, breaker):
    """Returns the concurrency reached by five simultaneous calls, each waiting 0.5 s for the others."""
    running, peak, lock, all_started = 0, 0, Lock(), Event()

    @breaker
    def call():
        nonlocal running, peak
        with lock:
            running += 1
            peak = max(peak, running)
            if running == 5:
                all_started.set()
        all_started.wait(0.5)
        with lock:
            running -= 1

    with ThreadPoolExecutor(5) as pool:
        for _ in range(5):
            pool.submit(call)
    print(f"{title}: {peak} of 5 calls run concurrently")
    return peak


def count_leaked_calls(title, breaker, count):
    """Fails the service with slow calls in flight. Counts the calls that reach it before and after they return."""
    reached = 0

    @breaker
    def call(started=None, respond=None):
        nonlocal reached
        if respond:
            started.set()
            respond.wait()
        else:
            reached += 1
            raise OSError

    def call_twenty_times():
        for _ in range(20):
            try:
                call()
            except (OSError, circuitbreaker.CircuitBreakerError):
                pass
        return reached

    with ThreadPoolExecutor(count + 1) as pool:
        slow = []
        for _ in range(count):
            started, respond = Event(), Event()
            slow.append((pool.submit(call, started, respond), respond))
            started.wait()
        before = call_twenty_times()
        for future, respond in slow:
            respond.set()
            future.result()
            call_twenty_times()
    print(f"{title}, {count} late responses: {before} calls reach the failed service, then {reached - before} more")
    return before, reached - before


def create_breaker():
    return circuitbreaker.CircuitBreaker(failure_threshold=3, recovery_timeout=30)


pybreaker_peak = peak_concurrency("pybreaker", pybreaker.CircuitBreaker(fail_max=3, reset_timeout=30))
circuitbreaker_peak = peak_concurrency("circuitbreaker", create_breaker())
no_late = count_leaked_calls("circuitbreaker", create_breaker(), 0)
ten_late = count_leaked_calls("circuitbreaker", create_breaker(), 10)
sys.exit((pybreaker_peak, circuitbreaker_peak, no_late, ten_late) != (1, 5, (3, 0), (3, 30)))
PY
