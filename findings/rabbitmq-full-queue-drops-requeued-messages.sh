#!/bin/sh
# RabbitMQ 3.10.8 (Debian 12): a queue at its maximum length drops requeued messages first.
#
# Expected: the limit stops new messages from accumulating. A crashed worker's unacknowledged messages, and messages
#   requeued for a retry, are kept.
# Observed: if the queue has refilled, requeued messages count as the oldest and are all dropped. A quorum queue instead
#   appends explicitly requeued messages, and drops messages that were never delivered.
# Impact: a worker that restarts under load loses all prefetched messages, although they were confirmed and persistent.
#   `requeue=True` effectively deletes them.
# Workaround: with `x-overflow: reject-publish`, all are kept and the publisher is notified that the queue is full.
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
echo '[].' > "$dir/plugins"
export HOME="$dir" RABBITMQ_NODENAME=queues@localhost RABBITMQ_ENABLED_PLUGINS_FILE="$dir/plugins" \
    RABBITMQ_MNESIA_BASE="$dir/data" RABBITMQ_LOG_BASE="$dir/log" RABBITMQ_CONF_ENV_FILE=/dev/null
/usr/lib/rabbitmq/lib/rabbitmq_server-3.10.8/sbin/rabbitmq-server > "$dir/out" 2>&1 &

PYTHONPATH=$dir/python python3 - <<'PY'
import sys

import pika

SERVER = pika.ConnectionParameters("127.0.0.1", connection_attempts=500, retry_delay=0.2)
PERSISTENT = pika.BasicProperties(delivery_mode=2)


def run_scenario(kind, overflow, crashes):
    """Delivers five messages, fills the queue with five more, requeues the first five and returns those left."""
    publisher, worker = pika.BlockingConnection(SERVER), pika.BlockingConnection(SERVER)
    channel, consumer = publisher.channel(), worker.channel()
    name = f"{kind}, {overflow}, worker {'crashes' if crashes else 'requeues'}"
    limit = {"x-queue-type": kind, "x-max-length": 5, "x-overflow": overflow}
    channel.queue_declare(name, durable=True, arguments=limit)
    channel.confirm_delivery()
    for message in "abcde":
        channel.basic_publish("", name, message.encode(), PERSISTENT)
    fetched = [consumer.basic_get(name) for _ in range(5)]
    for message in "vwxyz":
        channel.basic_publish("", name, message.encode(), PERSISTENT)
    if not crashes:
        for method, _, _ in fetched:
            consumer.basic_nack(method.delivery_tag, requeue=True)
        consumer.queue_declare(name, passive=True)  # The response confirms that all earlier commands were received.
    worker.close()
    publisher.sleep(1)
    deliveries = iter(lambda: channel.basic_get(name, True), (None, None, None))
    remaining = b"".join(body for _, _, body in deliveries).decode()
    print(f"{name}: with abcde unacknowledged and vwxyz queued, {remaining} remain", flush=True)
    publisher.close()
    return remaining


remaining = [
    run_scenario("classic", "drop-head", crashes=True),
    run_scenario("classic", "drop-head", crashes=False),
    run_scenario("quorum", "drop-head", crashes=True),
    run_scenario("quorum", "drop-head", crashes=False),
    run_scenario("classic", "reject-publish", crashes=True),
]
sys.exit(remaining != ["vwxyz", "vwxyz", "vwxyz", "abcde", "abcdevwxyz"])
PY
