#!/bin/sh
# PyPI python-redis-lock 4.0.1 (Redis 7.0.15): a waiting client stays blocked after a crashed holder's lock expires.
#
# Expected: a waiter acquires an expired lock immediately or within a short polling interval.
# Observed: a waiter blocks until a release, or for one full TTL from when it started waiting. Expiry does not wake it.
#   With a 4 s TTL, the holder crashes at 0 s, and a waiter arriving at 3 s acquires the lock at 7 s, although it is
#   free from 4 s. A client that arrives in between acquires it first.
# Impact: after a crash, the lock can stay idle for almost one extra TTL. (A release wakes the waiter immediately.)
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir/python" python-redis-lock==4.0.1 redis==8.2.1 >&2 || exit 2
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

PYTHONPATH=$dir/python python3 - "$port" <<'PY'
import sys
import threading
import time

import redis
import redis_lock

TTL = 4
port = int(sys.argv[1])


def client():
    retry = redis.retry.Retry(redis.backoff.ConstantBackoff(0.1), 50)
    return redis.Redis(port=port, retry=retry, retry_on_error=[redis.ConnectionError])


def run_scenario(title, releases=False, late=False):
    """Returns which client acquires the lock next (the second, or a late third), and when."""
    client().flushall()
    start, acquired_at = time.monotonic(), {}

    def acquire(name, arrival):
        time.sleep(max(0, start + arrival - time.monotonic()))
        lock = redis_lock.Lock(client(), "lock", expire=TTL)
        lock.acquire()
        acquired_at[name] = round(time.monotonic() - start, 1)
        return lock

    first = acquire("first", 0)
    others = [threading.Thread(target=lambda: acquire("second, arrives at 3 s", 3).release())]
    if late:
        others.append(threading.Thread(target=lambda: acquire("third, arrives at 5 s", 5).release()))
    for other in others:
        other.start()
    if releases:
        time.sleep(3.5)
        first.release()
    for other in others:
        other.join()
    print(f"{title}: " + "; ".join(f"{name}: acquires it at {at} s" for name, at in acquired_at.items()))
    return list(acquired_at)[1], list(acquired_at.values())[1]


released = run_scenario("first releases at 3.5 s", releases=True)
crashed = run_scenario("first crashes")
overtaken = run_scenario("first crashes, third arrives late", late=True)
reproduced = released[1] < 6 and crashed[1] > 6.5 and overtaken[0].startswith("third")
sys.exit(not reproduced)
PY
