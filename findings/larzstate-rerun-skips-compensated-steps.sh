#!/bin/sh
# PyPI larzstate 0.1.0: a saga that was rolled back resumes as if its compensated steps were still in effect.
#
# Expected: a saga is all-or-nothing, as documented. Running its ID again after a rollback fails or starts over.
# Observed: the checkpoint still lists compensated steps as completed, so the next run continues at the step that failed.
#   Here shipping fails once. The effects are `charge refund ship`, and the status changes from `failed` to `completed`.
#   The documented recovery from a crash has the same effects if the process dies during the rollback, after the refund.
#   The status is then still `running`, so the caller cannot tell that a rollback began.
# Impact: a redelivered job or a restarted worker ships an order that has been refunded, and reports success.
# Workaround: retry under a new ID. To survive crashes, have each compensation first record the rollback elsewhere, and
#   never resume such a run.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --no-compile --target "$dir/python" larzstate==0.1.0 >&2 || exit 2

cat > "$dir/run.py" <<'PY'
import contextlib
import multiprocessing
import os
import sys
import traceback
from pathlib import Path

from larzstate import FileStore, Workflow, WorkflowFailed


def run_order(folder, run_id, has_courier, dies_after_refund):
    def record(effect):
        with open(folder / "effects", "a") as effects:
            print(effect, file=effects)

    saga = Workflow("order", store=FileStore(folder))

    @saga.step
    def charge(_):
        record("charge")

    @charge.compensate
    def refund(_):
        record("refund")
        if dies_after_refund:
            os._exit(0)

    @saga.step
    def ship(_):
        if not has_courier:
            raise RuntimeError("no courier is available")
        record("ship")

    with contextlib.suppress(WorkflowFailed):
        saga.run(run_id)


def run_scenario(name, retry_id, dies_after_refund=False):
    """Runs an order twice, in separate processes. Returns the effects and the status after each run."""
    folder = Path(__file__).parent / name
    statuses = []
    for run_id, has_courier in [("order-1", False), (retry_id, True)]:
        worker = multiprocessing.Process(target=run_order, args=(folder, run_id, has_courier, dies_after_refund))
        worker.start()
        worker.join()
        if worker.exitcode:
            raise RuntimeError("the worker failed unexpectedly")
        statuses.append(Workflow("order", store=FileStore(folder)).status(run_id))
    effects = " ".join((folder / "effects").read_text().split())
    print(f"{name}: ran {effects}; the status is {', then '.join(statuses)}")
    return effects, *statuses


if __name__ == "__main__":
    try:
        observed = [
            run_scenario("new ID", "order-2"),
            run_scenario("same ID", "order-1"),
            run_scenario("interrupted rollback", "order-1", dies_after_refund=True),
        ]
    except Exception:
        traceback.print_exc()
        sys.exit(2)
    expected = [
        ("charge refund charge ship", "failed", "completed"),
        ("charge refund ship", "failed", "completed"),
        ("charge refund ship", "running", "completed"),
    ]
    sys.exit(observed != expected)
PY
PYTHONPATH=$dir/python python3 "$dir/run.py"
