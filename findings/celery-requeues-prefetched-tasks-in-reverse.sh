#!/bin/sh
# PyPI celery 5.7.0 with kombu 5.7.0 (Redis 7.0.15): a graceful worker shutdown requeues tasks in reverse order.
#
# Expected: with one queue, one worker, a concurrency of one and no failures, tasks run in submission order, even across
#   a restart.
# Observed: the worker has prefetched four tasks. On shutdown it finishes the current task and pushes the rest onto the
#   head of the queue, oldest first, so the newest runs next. Recorded order: 1 5 4 3 2 6 7 8.
# Impact: any deployment can let an older update overwrite a newer one.
# Workaround: prefetch at most one task (`--prefetch-multiplier 1`), or version the updates.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir/python" celery==5.7.0 kombu==5.7.0 redis==8.2.1 packaging==25.0 >&2 || exit 2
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

cat > "$dir/scenario.py" <<'PY'
import os
import signal
import subprocess
import sys
import time
import traceback

import celery
import redis

port = int(os.environ["PORT"])
store = redis.Redis(port=port, retry=redis.retry.Retry(redis.backoff.ConstantBackoff(0.1), 50))
app = celery.Celery(broker=f"redis://127.0.0.1:{port}")
workers = []


def wait_until(condition):
    deadline = time.monotonic() + 20
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError("timed out waiting for a condition")
        time.sleep(0.1)


@app.task(name="step")
def step(number):
    store.rpush("started", number)
    wait_until(lambda: store.exists("may finish"))


def start_worker(prefetch):
    command = (
        f"-m celery -A scenario worker --concurrency 1 --prefetch-multiplier {prefetch}"
        " --without-mingle --without-gossip"
    )
    quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    workers.append(subprocess.Popen([sys.executable, *command.split()], start_new_session=True, **quiet))


def stop_worker():
    workers[0].terminate()  # Warm shutdown.
    time.sleep(1.5)
    store.set("may finish", 1)
    workers[0].wait(20)
    workers.clear()


def run_scenario(prefetch, restarts):
    store.flushall()
    for number in range(1, 9):
        step.delay(number)
    start_worker(prefetch)
    wait_until(lambda: store.exists("started") and store.llen("celery") <= 7 - prefetch)
    if restarts:
        time.sleep(0.5)
        stop_worker()
        start_worker(prefetch)
    store.set("may finish", 1)
    wait_until(lambda: store.llen("started") >= 8)
    os.killpg(workers[0].pid, signal.SIGKILL)
    workers.pop().wait()
    # A connection left by the killed worker would consume a task of the next scenario.
    wait_until(lambda: store.info("clients")["blocked_clients"] == 0)
    order = b" ".join(store.lrange("started", 0, -1)).decode()
    print(f"prefetch multiplier {prefetch}, {'restart during task 1' if restarts else 'no restart'}: {order}")
    return order


def main():
    observed = run_scenario(4, False), run_scenario(4, True), run_scenario(1, True)
    return observed == ("1 2 3 4 5 6 7 8", "1 5 4 3 2 6 7 8", "1 2 3 4 5 6 7 8")


if __name__ == "__main__":
    try:
        sys.exit(not main())
    except Exception:
        traceback.print_exc()
        sys.exit(2)
    finally:
        for worker in workers:
            os.killpg(worker.pid, signal.SIGKILL)
PY
PORT=$port PYTHONPATH=$dir:$dir/python python3 "$dir/scenario.py"
