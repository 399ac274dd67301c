#!/bin/sh
# PyPI redis-hashring 0.7.0 (redis 8.2.1, Redis 7.0.15): after a Redis outage, nodes stop following the ring but keep
# their keys.
#
# Expected: when Redis returns, each node resumes its heartbeat or gives up its keys, so that a key has one owner.
# Observed: an outage that outlasts the client's retries (a few seconds) ends each node's background thread, which is
#   never restarted. The only sign is an uncaught error in that thread: `contains` keeps answering from the last ring
#   that the node saw. When a third node joins after the outage, all its keys have two owners, and still do after the
#   next heartbeat was due. Without the outage, none do.
# Impact: workers that share items through the ring process some twice, until the old workers are restarted.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --no-compile --target "$dir/python" redis-hashring==0.7.0 redis==8.2.1 xxhash==3.5.0 >&2 || exit 2
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download \
        'redis-server=5:7.0.15*' 'redis-tools=5:7.0.15*' libatomic1 libjemalloc2 liblzf1
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
library=$(echo "$dir"/usr/lib/*-linux-gnu)

LD_LIBRARY_PATH=$library PYTHONPATH=$dir/python python3 - "$dir" "$port" <<'PY'
import subprocess
import sys
import threading
import time
import traceback

import redis
from redis_hashring import POLL_INTERVAL_SECONDS, RingNode

folder, port = sys.argv[1], int(sys.argv[2])
KEYS = [f"item:{number}" for number in range(1000)]
servers, thread_errors = [], []
threading.excepthook = lambda failure: thread_errors.append(failure.exc_type.__name__)


def wait_until(condition, seconds):
    deadline = time.monotonic() + seconds
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.1)


def start_redis():
    """Starts a server that saves its data when it stops, and loads it when it starts."""
    options = ["--port", str(port), "--bind", "127.0.0.1", "--dir", folder, "--save", "3600 1"]
    servers.append(subprocess.Popen([f"{folder}/usr/bin/redis-server", *options], stdout=subprocess.DEVNULL))
    redis.Redis(port=port, retry=redis.retry.Retry(redis.backoff.ConstantBackoff(0.1), 100)).ping()


def stop_redis():
    server = servers.pop()
    server.terminate()
    server.wait()


def join(ring):
    node = RingNode(redis.Redis(port=port), ring)
    node.start()
    return node


def run_scenario(title, outage):
    """Returns how many of the third node's keys have a second owner: none, some or all."""
    nodes = [join(title), join(title)]
    wait_until(lambda: all(sum(node.contains(key) for node in nodes) == 1 for key in KEYS), 5)
    if outage:
        stop_redis()
        began = time.monotonic()
        wait_until(lambda: len(thread_errors) == 2, 15)
        start_redis()
        print(f"Redis was down for {time.monotonic() - began:.0f} s; errors in background threads: {thread_errors}")
    third = join(title)
    taken = [key for key in KEYS if third.contains(key)]

    def count_shared():
        return sum(any(node.contains(key) for node in nodes) for key in taken)

    wait_until(lambda: count_shared() == 0, POLL_INTERVAL_SECONDS + 2)
    shared = count_shared()
    print(f"{title}: the third node owns {len(taken)} of {len(KEYS)} keys, and {shared} of them have a second owner")
    for node in [*nodes, third]:
        node.stop()
    return "none" if shared == 0 else "all" if shared == len(taken) else "some"


try:
    start_redis()
    observed = [run_scenario("no outage", outage=False), run_scenario("after the outage", outage=True)]
except Exception:
    traceback.print_exc()
    sys.exit(2)
finally:
    if servers:
        stop_redis()
sys.exit(observed != ["none", "all"])
PY
