#!/bin/sh
# PyPI redis-shard 0.3.7 (Redis 7.0.15): after a failed batch, a pipeline returns the next batch's results out of order.
#
# Expected: results follow the order of the commands, and a pipeline can be reused after an error, as in redis-py.
# Observed: a failed `execute()` drops the commands but keeps their positions, even after `reset()`. The next results are
#   merged by those positions. Here writes to two shards (two databases of one server) are refused for lack of a replica.
#   Reading the keys in the opposite order then returns `first second` instead of `second first`, without an error.
#   The order is right after a successful batch, and with redis-py's own pipeline after a failed one.
# Impact: after a brief fault, a worker that reuses its pipeline takes one key's value for another's.
# Workaround: create a new pipeline for each batch.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
python3 -m pip install -qq --no-compile --target "$dir/python" redis-shard==0.3.7 redis==3.5.3 >&2 || exit 2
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
import itertools
import sys
import traceback

from redis import Redis, ResponseError
from redis_shard.shard import RedisShardAPI

SHARDS = ["first", "second"]


def find_key(client, shard):
    keys = (f"item-{number}" for number in itertools.count())
    return next(key for key in keys if client.get_server_name(key) == shard)


def run_scenario(client, server, values, required_replicas):
    """Writes the values, then reads them in reverse through the same pipeline. Returns the outcome of both batches."""
    pipeline = client.pipeline()
    for key, value in values.items():
        client.set(key, value)
        pipeline.set(key, value)

    server.config_set("min-replicas-to-write", required_replicas)
    try:
        pipeline.execute()
        outcome = "accepted"
    except ResponseError:
        outcome = "refused"
    server.config_set("min-replicas-to-write", 0)
    pipeline.reset()

    for key in reversed(values):
        pipeline.get(key)
    results = " ".join(value.decode() for value in pipeline.execute())
    print(f"{type(client).__name__}, writes {outcome}: reading the second key and the first returns {results}")
    return outcome, results


try:
    server = Redis(unix_socket_path=sys.argv[1])
    sharded = RedisShardAPI([{"name": name, "unix_socket_path": sys.argv[1], "db": db} for db, name in enumerate(SHARDS, 1)])
    values = {find_key(sharded, shard): shard for shard in SHARDS}
    observed = [
        run_scenario(server, server, values, required_replicas=1),
        run_scenario(sharded, server, values, required_replicas=0),
        run_scenario(sharded, server, values, required_replicas=1),
    ]
    sharded.pool.close()
except Exception:
    traceback.print_exc()
    sys.exit(2)
sys.exit(observed != [("refused", "second first"), ("accepted", "second first"), ("refused", "first second")])
PY
PYTHONPATH=$dir/python python3 "$dir/run.py" "$dir/socket"
