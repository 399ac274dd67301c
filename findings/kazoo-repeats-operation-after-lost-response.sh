#!/bin/sh
# PyPI kazoo 2.11.0 (ZooKeeper 3.8.0): after one lost response, a counter increments twice and a queue loses an item.
#
# Expected: the library either makes retries idempotent, like its lock, which recognises its own first attempt, or
#   raises an error, like the same queue's `put`.
# Observed: the server applies the request, but the connection drops before the response arrives. The library
#   reconnects, reads again and silently repeats the operation: `counter += 1` adds two, and `queue.get()` discards the
#   first item and returns the second.
# Impact: the counter's documentation says "changes are done atomically", but not exactly once. A brief network outage
#   leaves the value permanently wrong.
# Workaround: for exact counts, write one node per client and sum them. For work that must not be lost, use
#   `LockingQueue`.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
command -v java > /dev/null || exit 2
python3 -m pip install -qq --target "$dir/python" kazoo==2.11.0 >&2 || exit 2
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'libzookeeper-java=3.8.0*' libdropwizard-metrics-java \
        libnetty-java libslf4j-java libsnappy-java
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
classes=
for name in metrics-core netty-all slf4j-api slf4j-nop snappy-java zookeeper zookeeper-jute; do
    classes=$classes:$dir/usr/share/java/$name.jar
done
printf '%s\n' "clientPort=$port" clientPortAddress=127.0.0.1 "dataDir=$dir/data" admin.enableServer=false > "$dir/conf"
java -Xmx128m -cp "$classes" org.apache.zookeeper.server.ZooKeeperServerMain "$dir/conf" > "$dir/log" 2>&1 &
server=$!

PYTHONPATH=$dir/python python3 - "$port" <<'PY'
import logging
import select
import socket
import sys
import threading

from kazoo.client import KazooClient

logging.disable()
DELETE, WRITE = 2, 5
port = int(sys.argv[1])
listener = socket.create_server(("127.0.0.1", 0))
types_to_drop = set()


def proxy():
    """Proxies traffic. For request types in `types_to_drop`, drops the response and closes the connection."""
    while True:
        client = listener.accept()[0]
        try:
            server = socket.create_connection(("127.0.0.1", port))
            while True:
                for source in select.select([client, server], [], [])[0]:
                    data = source.recv(65536)
                    (server if source is client else client).sendall(data)
                    kind = int.from_bytes(data[8:12], "big")
                    if source is client and kind in types_to_drop:
                        types_to_drop.remove(kind)
                        data = server.recv(65536) and b""
                    if not data:
                        raise ConnectionError
        except OSError:  # Also raised before the server has started.
            client.close()


threading.Thread(target=proxy, daemon=True).start()
zookeeper = KazooClient(f"127.0.0.1:{listener.getsockname()[1]}")
zookeeper.start(30)


def run_scenario(title, *lost):
    """Increments a counter twice and dequeues three items, losing one response in each test."""
    counter = zookeeper.Counter(f"/{title}/counter")
    counter += 1
    types_to_drop.update({WRITE} & set(lost))
    counter += 1
    queue = zookeeper.Queue(f"/{title}/queue")
    for item in b"a", b"b", b"c":
        queue.put(item)
    types_to_drop.update({DELETE} & set(lost))
    items = [queue.get() for _ in range(3)]
    print(f"{title}: 1 + 1 = {counter.value}; dequeued from a, b, c: {items}")
    return counter.value, items


control = run_scenario("no response lost")
faulty = run_scenario("one response lost", WRITE, DELETE)
sys.exit(control != (2, [b"a", b"b", b"c"]) or faulty != (3, [b"b", b"c", None]))
PY
