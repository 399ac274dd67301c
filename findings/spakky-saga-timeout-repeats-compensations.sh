#!/bin/sh
# PyPI spakky-saga 8.5.0: if a saga's timeout expires during a rollback, the rollback starts again from the beginning.
#
# Expected: each completed step is compensated once, and the result names the step that failed.
# Observed: shipping fails, the charge is refunded, and the saga's timeout expires while the reservation is being
#   released. The release is cancelled and a second rollback runs every compensation, including the refund that the
#   history already lists as done. The result is `TIMED_OUT`, without the failed step or its error.
# Impact: a compensation that is not idempotent takes effect twice, without a crash or a configured retry. The
#   documentation of `timeout` mentions a limitation for parallel steps, but not this one.
# Workaround: make compensations idempotent, or set timeouts on the steps instead of the saga.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
micromamba create -y -q -p "$dir/env" -c conda-forge python=3.12 pip >&2 || exit 2
"$dir/env/bin/python" -m pip install -qq --no-compile \
    spakky-saga==8.5.0 spakky==8.5.0 spakky-domain==8.5.0 spakky-auth==8.5.0 >&2 || exit 2

"$dir/env/bin/python" - <<'PY'
import asyncio
import logging
import sys
from datetime import timedelta

from spakky.saga import AbstractSagaData, run_saga_flow, saga_flow, step

logging.disable(logging.CRITICAL)


async def run_scenario(title, saga_timeout=None, step_timeout=None):
    """Returns the effects, the status and the failed step of a saga whose rollback takes 3 s."""
    effects = []

    async def reserve(_):
        effects.append("reserve")

    async def release(_):
        await asyncio.sleep(3)
        effects.append("release")

    async def charge(_):
        effects.append("charge")

    async def refund(_):
        effects.append("refund")

    async def ship(_):
        raise RuntimeError("no courier is available")

    flow = saga_flow(
        step(reserve, compensate=release, timeout=step_timeout),
        step(charge, compensate=refund, timeout=step_timeout),
        step(ship, timeout=step_timeout),
    )
    result = await run_saga_flow(flow.timeout(saga_timeout) if saga_timeout else flow, AbstractSagaData())
    history = ", ".join(f"{record.name} {record.status.name.lower()}" for record in result.history)
    print(f"{title}: ran {' '.join(effects)}; {result.status.name}, failed step {result.failed_step} ({history})")
    return " ".join(effects), result.status.name, result.failed_step


observed = [
    asyncio.run(run_scenario("saga timeout of 60 s", saga_timeout=timedelta(seconds=60))),
    asyncio.run(run_scenario("saga timeout of 2 s", saga_timeout=timedelta(seconds=2))),
    asyncio.run(run_scenario("step timeouts of 2 s", step_timeout=timedelta(seconds=2))),
]
once = ("reserve charge refund release", "FAILED", "ship")
sys.exit(observed != [once, ("reserve charge refund refund release", "TIMED_OUT", None), once])
PY
