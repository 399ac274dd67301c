#!/bin/sh
# PyPI celery-saga 0.1.1 (celery 5.7.0, Redis 7.0.15): a rollback omits a completed parallel step and reports success.
#
# Expected: if a step fails, every completed step is compensated, as documented.
# Observed: each step loads the saga's whole record when it starts and saves that copy when it ends. Of two overlapping
#   parallel steps, the last to end therefore erases the other's result. Here a charge and a reservation both succeed,
#   then shipping fails. The reservation is released, the charge is never refunded, and the saga ends as `compensated`.
#   With a worker that runs one task at a time, both steps are compensated.
# Impact: `add_parallel` loses compensations and step outputs without any crash or network fault. Tests that run one task
#   at a time do not show it.
# Workaround: use sequential steps.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
python3 -m pip install -qq --no-compile --target "$dir/python" \
    celery-saga==0.1.1 celery==5.7.0 kombu==5.7.0 redis==8.2.1 packaging==25.0 >&2 || exit 2
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download \
        'redis-server=5:7.0.15*' 'redis-tools=5:7.0.15*' libatomic1 libjemalloc2 liblzf1
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
library=$(echo "$dir"/usr/lib/*-linux-gnu)
LD_LIBRARY_PATH=$library "$dir/usr/bin/redis-server" --port "$port" --bind 127.0.0.1 --save '' > "$dir/log" &
server=$!

cat > "$dir/shop.py" <<'PY'
import os
import subprocess
import sys
import time
import traceback

import celery
import redis
from celery_saga import Saga, saga_step, set_default_backend
from celery_saga.backends import RedisSagaBackend

port = int(os.environ["PORT"])
url = f"redis://127.0.0.1:{port}"
store = redis.Redis(port=port, retry=redis.retry.Retry(redis.backoff.ConstantBackoff(0.1), 50))
app = celery.Celery("shop", broker=url, backend=url)
backend = RedisSagaBackend(url=url)
set_default_backend(backend)


def wait_until(condition):
    deadline = time.monotonic() + 25
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError
        time.sleep(0.05)


@saga_step(compensate="refund")
@app.task(name="charge")
def charge(overlap, **_):
    if overlap:
        wait_until(lambda: store.exists("reserving"))
    store.rpush("effects", "charge")
    return {"payment": 1}


@saga_step(compensate="release")
@app.task(name="reserve")
def reserve(overlap, **_):
    # These waits only fix the order: the reservation starts before the charge ends, and ends after it.
    if overlap:
        store.set("reserving", 1)
        wait_until(lambda: "payment" in backend.list_all()[0].context)
    store.rpush("effects", "reserve")
    return {"reservation": 1}


@app.task(name="ship")
def ship(**_):
    raise RuntimeError("no courier is available")


@app.task(name="refund")
def refund(_):
    store.rpush("effects", "refund")


@app.task(name="release")
def release(_):
    store.rpush("effects", "release")


def run_scenario(concurrency):
    """Returns the saga's final status and the effects of its steps and compensations."""
    store.flushall()
    command = f"-m celery -A shop worker --concurrency {concurrency} --without-mingle --without-gossip"
    worker = subprocess.Popen([sys.executable, *command.split()], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        saga = Saga("order").add_parallel(charge, reserve).add_step(ship, no_compensation=True)
        result = saga.run(overlap=concurrency > 1)
        wait_until(lambda: result.is_complete)
    finally:
        worker.terminate()
        worker.wait()
    effects = " ".join(effect.decode() for effect in store.lrange("effects", 0, -1))
    steps = ", ".join(f"{step['task_name']} {step['status']}" for step in result.steps)
    print(f"concurrency {concurrency}: ran {effects}; the saga is {result.status.value} ({steps})")
    return result.status.value, effects


if __name__ == "__main__":
    try:
        observed = [run_scenario(1), run_scenario(2)]
    except Exception:
        traceback.print_exc()
        sys.exit(2)
    sys.exit(observed != [("compensated", "charge reserve release refund"), ("compensated", "charge reserve release")])
PY
PORT=$port PYTHONPATH=$dir:$dir/python python3 "$dir/shop.py"
