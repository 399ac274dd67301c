#!/bin/sh
# PyPI distributed 2026.11.0 (Dask): resubmitting a failed task returns the cached error without running it.
#
# Expected: a loop that resubmits a task until it succeeds runs it each time, as with other pools and queues.
# Observed: the same function and arguments identify the same task. The scheduler returns the cached outcome, even an
#   error, while the failed future is referenced, and the raised exception itself references it. The loop never
#   succeeds, whatever the delay between attempts.
# Impact: a transient network fault becomes permanent, while the log shows repeated attempts.
# Workaround: `retries=`, `pure=False` and the future's `retry()` all rerun the task.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir/python" distributed==2026.11.0 dask==2026.11.0 >&2 || exit 2

cat > "$dir/scenario.py" <<'PY'
import logging
import pathlib
import sys
import time

from distributed import Client, LocalCluster

logging.disable(logging.CRITICAL)


def fetch(log):
    """Fails once, then succeeds. Each execution appends one character to the log."""
    with log.open("a") as file:
        file.write("x")
    if len(log.read_text()) == 1:
        raise OSError("connection lost")


def run_scenario(client, title, **options):
    """Tries up to five times. Returns the submission count, the execution count and whether the task succeeded."""
    log = pathlib.Path(sys.argv[1], title.replace(" ", "-"))
    attempts, succeeded = 0, False
    while not succeeded and attempts < 5:
        attempts += 1
        try:
            client.submit(fetch, log, **options).result()
            succeeded = True
        except OSError:
            time.sleep(0.2)
    runs = len(log.read_text())
    print(f"{title}: submitted {attempts} times, run {runs} times, {'succeeded' if succeeded else 'failed'}")
    return attempts, runs, succeeded


if __name__ == "__main__":
    with LocalCluster(n_workers=1, processes=False, dashboard_address=None) as cluster, Client(cluster) as client:
        default = run_scenario(client, "default options")
        impure = run_scenario(client, "pure=False", pure=False)
        retried = run_scenario(client, "retries=1", retries=1)
    sys.exit((default, impure, retried) != ((5, 1, False), (2, 2, True), (1, 2, True)))
PY
PYTHONPATH=$dir/python python3 "$dir/scenario.py" "$dir"
