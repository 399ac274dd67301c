#!/bin/sh
# PyPI dramatiq 2.2.1 (Redis 7.0.15): a group is reported complete while one of its tasks is still running.
#
# Expected: a task may run twice, but a group's completion callback waits until every task has finished.
# Observed: the group counts completions, not distinct tasks. A worker pauses during task a and is presumed dead.
#   Another takes over the task, the first resumes, and both finish it, which counts as two of two. Recorded order: a,
#   a, complete, b, complete. (For speed, the script uses a worker timeout of 3 s instead of 60 s, and the broker checks
#   for dead workers at every opportunity.)
# Impact: idempotent tasks are not sufficient: the aggregation step starts with a result missing.
# Workaround: make the callback check that all results are present, and expect it to be called again.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir/python" dramatiq==2.2.1 redis==8.2.1 >&2 || exit 2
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

import dramatiq
import redis
from dramatiq.brokers.redis import RedisBroker
from dramatiq.middleware import GroupCallbacks
from dramatiq.rate_limits.backends import RedisBackend

store = redis.Redis(port=int(os.environ["PORT"]), retry=redis.retry.Retry(redis.backoff.ConstantBackoff(0.1), 50))
broker = RedisBroker(client=store, heartbeat_timeout=3000, maintenance_chance=1_000_000)
broker.add_middleware(GroupCallbacks(RedisBackend(client=store)))
dramatiq.set_broker(broker)
workers = []


def wait_until(condition):
    deadline = time.monotonic() + 20
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError("timed out waiting for a condition")
        time.sleep(0.1)


@dramatiq.actor
def task(name):
    store.incr(f"started {name}")
    while not store.exists(f"may finish {name}"):
        time.sleep(0.1)
    store.rpush("finished", name)


@dramatiq.actor(queue_name="rest")
def complete():
    store.rpush("finished", "complete")


def start_worker(*queues):
    code = (
        "import scenario, dramatiq, signal; "
        f"dramatiq.Worker(scenario.broker, queues={set(queues)}).start(); signal.pause()"
    )
    workers.append(subprocess.Popen([sys.executable, "-c", code], start_new_session=True))
    return workers[-1]


def run_scenario(title, pauses):
    store.flushall()
    group = dramatiq.group([task.message("a"), task.message("b").copy(queue_name="rest")])
    group.add_completion_callback(complete.message())
    group.run()
    first = start_worker("default")
    wait_until(lambda: store.exists("started a"))
    start_worker("default", "rest")
    wait_until(lambda: store.exists("started b"))
    if pauses:
        first.send_signal(signal.SIGSTOP)
        wait_until(lambda: store.get("started a") == b"2")
        first.send_signal(signal.SIGCONT)
    for name in "ab":
        store.set(f"may finish {name}", 1)
        time.sleep(4)
    while workers:
        workers[-1].kill()
        workers.pop().wait()
    finished = b", ".join(store.lrange("finished", 0, -1)).decode()
    print(f"{title}: {finished}")
    return finished


def main():
    observed = run_scenario("no pause", False), run_scenario("worker paused during task a", True)
    return observed == ("a, b, complete", "a, a, complete, b, complete")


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
