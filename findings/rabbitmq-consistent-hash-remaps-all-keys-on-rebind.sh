#!/bin/sh
# RabbitMQ 3.10.8 (Debian 12), consistent-hash exchange: unbinding and rebinding one queue remaps every key.
#
# Expected: unbinding one of four queues moves its quarter of the keys to the others, and rebinding it moves them back.
# Observed: the exchange hashes keys to queue indices. Unbinding the first of four queues renumbers the rest and moves
#   90% of the keys. The queue is rebound in last position, after which no key maps to its original queue. Only the most
#   recently bound queue behaves as expected.
# Impact: restarting a worker that owns its queue breaks message ordering twice, for the keys of all workers.
# Workaround: keep the queue and its binding, and disconnect only the consumer.
set -eu
if [ $# -eq 0 ]; then
    [ "$(id -u)" -eq 0 ] && command -v ip unshare > /dev/null || exit 2
    dir=$(mktemp -d)
    trap 'rm -rf "$dir"' EXIT
    python3 -m pip install -qq --target "$dir/python" pika==1.3.2 >&2 || exit 2
    (
        cd "$dir"
        apt-get -qq -o APT::Sandbox::User=root download 'rabbitmq-server=3.10.8*' libsctp1 erlang-asn1 erlang-base \
            erlang-crypto erlang-eldap erlang-inets erlang-mnesia erlang-os-mon erlang-parsetools erlang-public-key \
            erlang-runtime-tools erlang-ssl erlang-syntax-tools erlang-tools erlang-xmerl
        for package in *.deb; do dpkg-deb -x "$package" .; done
    ) >&2 || exit 2
    # Re-execute in new network and PID namespaces, with a private /usr.
    unshare --net --mount --uts --pid --fork --kill-child --mount-proc sh "$0" "$dir"
    exit
fi

dir=$1
mount -t overlay overlay -o "lowerdir=$dir/usr:/usr" /usr || exit 2
mount --bind /dev/null /etc/resolv.conf
ip link set lo up && hostname localhost
echo '[rabbitmq_consistent_hash_exchange].' > "$dir/plugins"
export HOME="$dir" RABBITMQ_NODENAME=queues@localhost RABBITMQ_ENABLED_PLUGINS_FILE="$dir/plugins" \
    RABBITMQ_MNESIA_BASE="$dir/data" RABBITMQ_LOG_BASE="$dir/log" RABBITMQ_CONF_ENV_FILE=/dev/null
/usr/lib/rabbitmq/lib/rabbitmq_server-3.10.8/sbin/rabbitmq-server > "$dir/out" 2>&1 &

PYTHONPATH=$dir/python python3 - <<'PY'
import sys

import pika

KEYS = 1000


def run_scenario(channel, index):
    """Unbinds and rebinds one of four queues. Returns its key count and the keys displaced after each step."""
    exchange, owners = f"exchange-{index}", {}
    channel.exchange_declare(exchange, "x-consistent-hash")
    queues = [channel.queue_declare("", exclusive=True).method.queue for _ in range(4)]
    for queue in queues:
        channel.queue_bind(queue, exchange, routing_key="1")
        record = lambda _channel, _method, _properties, key, queue=queue: owners.update({key: queue})
        channel.basic_consume(queue, record, auto_ack=True)

    def route_keys():
        """Returns the queue for each key."""
        owners.clear()
        for key in range(KEYS):
            channel.basic_publish(exchange, f"customer-{key}", str(key).encode())
        while len(owners) < KEYS:
            channel.connection.process_data_events(time_limit=1)
        return dict(owners)

    before = route_keys()
    channel.queue_unbind(queues[index], exchange, routing_key="1")
    unbound = route_keys()
    channel.queue_bind(queues[index], exchange, routing_key="1")
    rebound = route_keys()
    owned = sum(queue == queues[index] for queue in before.values())
    moved, remapped = (sum(before[key] != current[key] for key in before) for current in (unbound, rebound))
    print(f"queue {index + 1} owns {owned} of {KEYS} keys; moved after unbinding: {moved}, after rebinding: {remapped}")
    return owned, moved, remapped


server = pika.ConnectionParameters("127.0.0.1", connection_attempts=500, retry_delay=0.2)
channel = pika.BlockingConnection(server).channel()
owned, moved, remapped = run_scenario(channel, 0)
last_owned, last_moved, last_remapped = run_scenario(channel, 3)
sys.exit(not (moved > 3 * owned and remapped == KEYS and last_moved == last_owned and last_remapped == 0))
PY
