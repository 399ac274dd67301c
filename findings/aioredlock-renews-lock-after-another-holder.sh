#!/bin/sh
# PyPI aioredlock 0.7.3 (Redis 7.0.15): renewing a lock succeeds although another client has held it in the meantime.
#
# Expected: a lock is valid until its timeout, as documented, and `extend()` fails after that.
# Observed: `extend()` runs the same script as `lock()`, and takes a free lock again. Here a client reads a balance of 100
#   and outlasts its lease. Another locks, adds 10 and unlocks. The first renews without an error, is still `valid`, and
#   adds 1 to what it read: the balance is 101. Renewal fails only if the other client still holds the lock (110).
# Impact: renewing before a write does not reveal that the lease was lost, even long ago, and an update is overwritten.
# Workaround: track the lease's deadline yourself and start over after it, or make the write conditional on a version.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
python3 -m pip install -qq --no-compile --target "$dir/python" aioredlock==0.7.3 aioredis==1.3.1 >&2 || exit 2
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download \
        'redis-server=5:7.0.15*' 'redis-tools=5:7.0.15*' libatomic1 libjemalloc2 liblzf1
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
library=$(echo "$dir"/usr/lib/*-linux-gnu)
LD_LIBRARY_PATH=$library "$dir/usr/bin/redis-server" --port 0 --unixsocket "$dir/socket" --save '' > "$dir/log" &
server=$!
for _ in $(seq 100); do test -S "$dir/socket" || sleep 0.1; done
test -S "$dir/socket" || exit 2

cat > "$dir/run.py" <<'PY'
import asyncio
import sys
import traceback

from aioredlock import Aioredlock, LockError

LEASE_SECONDS = 1


async def run_scenario(name, other_unlocks):
    """Returns whether the slow client's lock is valid after its renewal, and the final balance."""
    slow, other = (Aioredlock([f"unix://{sys.argv[1]}"]) for _ in range(2))
    balance = 100

    slow_lock = await slow.lock(name, lock_timeout=LEASE_SECONDS)
    stale_balance = balance
    await asyncio.sleep(LEASE_SECONDS + 0.2)

    other_lock = await other.lock(name, lock_timeout=60)
    balance += 10
    if other_unlocks:
        await other_lock.release()

    try:
        await slow.extend(slow_lock, lock_timeout=60)
    except LockError:
        outcome = "failed"
    else:
        outcome = "succeeded"
        balance = stale_balance + 1
    is_valid = slow_lock.valid
    print(f"{name}: renewal {outcome}, valid is {is_valid}, the balance is {balance}")
    await slow.destroy()
    await other.destroy()
    return is_valid, balance


try:
    observed = [
        asyncio.run(run_scenario("other client is working", other_unlocks=False)),
        asyncio.run(run_scenario("other client has finished", other_unlocks=True)),
    ]
except Exception:
    traceback.print_exc()
    sys.exit(2)
sys.exit(observed != [(False, 110), (True, 101)])
PY
PYTHONPATH=$dir/python python3 "$dir/run.py" "$dir/socket"
