#!/bin/sh
# PyPI pymemcache 4.0.0 (memcached 1.6.18): with `ignore_exc`, `set_many` keeps a dead server in a `HashClient`.
#
# Expected: `set_many` returns the keys that it could not store, and after `retry_attempts` they move to a live server.
# Observed: it counts a connection error as a success. It returns no failed keys, and erases the failures that reads have
#   recorded. Here a key's server is down, and a client writes and reads the key 10 times, pausing for longer than
#   `retry_timeout` before each write. With `set`, 3 writes fail, and the other 7 are read back from the live server.
#   With `set_many`, all 10 report success and none is read back. Both use `noreply=False`.
# Impact: as long as batch writes keep resetting the count, the dead server's share of the keys stays uncached.
# Workaround: use `set`, or turn off `ignore_exc` and catch the errors.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
python3 -m pip install -qq --no-compile --target "$dir/python" pymemcache==4.0.0 >&2 || exit 2
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'memcached=1.6.18*' libevent-2.1-7 libsasl2-2
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
library=$(echo "$dir"/usr/lib/*-linux-gnu)
LD_LIBRARY_PATH=$library "$dir/usr/bin/memcached" -u "$(id -un)" -s "$dir/socket" > "$dir/log" &
server=$!
for _ in $(seq 100); do test -S "$dir/socket" || sleep 0.1; done
test -S "$dir/socket" || exit 2

cat > "$dir/run.py" <<'PY'
import itertools
import sys
import time
import traceback

from pymemcache import HashClient

LIVE = sys.argv[1]
DEAD = f"{LIVE}-without-server"
RETRY_SECONDS = 0.3
WRITES = 10


def run_scenario(method):
    """Returns how many writes report success, how many are read back, and how many servers remain in use."""
    client = HashClient([LIVE, DEAD], ignore_exc=True, retry_timeout=RETRY_SECONDS)
    keys = (f"{method}-{number}" for number in itertools.count())
    key = next(key for key in keys if client.hasher.get_node(key) == DEAD)
    successes = hits = 0
    for _ in range(WRITES):
        time.sleep(RETRY_SECONDS + 0.05)
        if method == "set":
            successes += client.set(key, b"value", noreply=False)
        else:
            successes += client.set_many({key: b"value"}, noreply=False) == []
        hits += client.get(key) == b"value"
    servers = len(client.hasher.nodes)
    print(f"{method}: {successes} of {WRITES} writes report success, {hits} are read back; servers in use: {servers}")
    return successes, hits, servers


try:
    observed = [run_scenario("set"), run_scenario("set_many")]
except Exception:
    traceback.print_exc()
    sys.exit(2)
sys.exit(observed != [(7, 7, 1), (10, 0, 2)])
PY
PYTHONPATH=$dir/python python3 "$dir/run.py" "$dir/socket"
