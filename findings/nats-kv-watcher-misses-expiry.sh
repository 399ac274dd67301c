#!/bin/sh
# NATS 2.9.10 (Debian 12), key-value bucket with a TTL: watchers are notified of puts and deletes, but not of expiry.
#
# Expected: a leader refreshes a key that the other nodes watch. When it expires, they are notified and start an
#   election, as with a ZooKeeper ephemeral node or an etcd lease.
# Observed: the key expires, `get` finds nothing and `create` succeeds, but the watcher receives no event.
# Impact: a leader crash, the case that the TTL exists for, is not reported.
# Workaround: attempt `create` periodically in addition to watching.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir/python" nats-py==2.17.0 >&2 || exit 2
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'nats-server=2.9.10*'
    dpkg-deb -x nats-server_*.deb .
) >&2 || exit 2
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
"$dir/usr/sbin/nats-server" --jetstream --addr 127.0.0.1 --port "$port" --store_dir "$dir/store" 2> "$dir/log" &
server=$!

PYTHONPATH=$dir/python python3 - "$port" <<'PY'
import asyncio
import sys

import nats


async def main():
    url = f"nats://127.0.0.1:{sys.argv[1]}"
    client = await nats.connect(url, max_reconnect_attempts=100, reconnect_time_wait=0.1)
    store = await client.jetstream().create_key_value(bucket="roles", ttl=2)
    watcher = await store.watch("leader")

    async def receive(seconds):
        """Returns the events that the watcher receives within the given time."""
        events, deadline = [], asyncio.get_running_loop().time() + seconds
        while (remaining := deadline - asyncio.get_running_loop().time()) > 0:
            try:
                entry = await watcher.updates(timeout=remaining)
            except nats.errors.TimeoutError:
                break
            if entry:
                events.append(f"{entry.operation or 'SET'} {entry.value.decode()}".strip())
        return events

    await store.create("leader", b"one")
    await store.delete("leader")
    resigned = await receive(1)
    await store.create("leader", b"two")
    crashed = await receive(6)
    await store.create("leader", b"three")  # Would fail if the key still existed.
    replaced = await receive(1)
    print(f"leader one resigns: {resigned}; leader two crashes: {crashed}; leader three takes over: {replaced}")
    await client.close()
    return (resigned, crashed, replaced) == (["SET one", "DEL"], ["SET two"], ["SET three"])


sys.exit(not asyncio.run(main()))
PY
