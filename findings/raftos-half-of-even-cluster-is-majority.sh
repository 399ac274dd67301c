#!/bin/sh
# PyPI raftos 0.2.6: two of four servers count as a majority, so both halves of a partition commit writes.
#
# Expected: a cluster of four that is split in half elects no leader, because a majority is three.
# Observed: the threshold is computed from the number of other servers. Both halves elect a leader, and commit different
#   values at index 1. With five servers split into two and three, only the larger side commits.
# Impact: use an odd number of servers.
# The library's UDP transport predates Python 3.10, so an in-memory one replaces it. Its Raft code and timers are unchanged.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --no-deps --target "$dir" raftos==0.2.6 msgpack==1.1.0 >&2 || exit 2

cat > "$dir/scenario.py" <<'PY'
import asyncio
import sys

import raftos
from raftos.serializers import JSONSerializer
from raftos.server import Node
from raftos.state import Leader, State

# Python 3.8 moved this exception.
asyncio.futures.InvalidStateError = asyncio.InvalidStateError


class Server(Node):
    """Knows every peer, as after `raftos.register`, but reaches only those on its side."""

    def __init__(self, port, ports, side):
        self.host, self.port, self.side = "node", port, side
        self.cluster = {("node", other) for other in ports if other != port}
        self.loop = asyncio.get_running_loop()
        self.state = State(self)

    async def send(self, data, destination):
        for peer in self.side:
            if destination in (peer.state.id, (peer.host, peer.port)):
                self.loop.call_soon(peer.request_handler, {**data, "sender": (self.host, self.port)})


async def write(side, value):
    """Returns the value that this side commits at index 1, or None if it has no leader within 8 s."""
    for _ in range(80):
        await asyncio.sleep(0.1)
        for server in side:
            if isinstance(server.state.state, Leader):
                await asyncio.wait_for(server.state.state.execute_command({"x": value}), 5)
                return server.state.log[1]["command"]["x"]
    return None


async def run_scenario(size):
    raftos.configure({"log_path": f"{sys.argv[1]}/logs-{size}/", "serializer": JSONSerializer, "heartbeat_interval": 0.1})
    left, right = [], []
    for port in range(size):
        side = left if port < 2 else right
        side.append(Server(port, range(size), side))
        side[-1].state.start()
    committed = await asyncio.gather(write(left, "left"), write(right, "right"))
    print(f"{size} servers split 2 and {size - 2}: committed at index 1: {committed}")
    return committed


observed = [asyncio.run(run_scenario(size)) for size in (5, 4)]
sys.exit(observed != [[None, "right"], ["left", "right"]])
PY
PYTHONPATH=$dir python3 "$dir/scenario.py" "$dir"
