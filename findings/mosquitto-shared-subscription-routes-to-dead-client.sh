#!/bin/sh
# Mosquitto 2.0.11, shared subscription ($share), QoS 1: a crashed worker is still assigned its share of new messages.
#
# Expected: when one of two workers crashes, the other receives its unacknowledged messages and all later ones, as with
#   other queues.
# Observed: with a persistent session, every second new message is queued for the crashed worker and stays undelivered
#   until it reconnects. Without one, new messages go to the other worker, but the unacknowledged ones are lost.
# Impact: half the work stalls silently, or some is lost. MQTT 5 allows a server to wait for a client with a session;
#   unacknowledged messages of a client without one should go to another. A shared subscription is not a work queue.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir/python" paho-mqtt==2.2.0 >&2 || exit 2
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'mosquitto=2.0.11*' libcjson1 libdlt2 libwrap0
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
printf 'listener %s 127.0.0.1\nallow_anonymous true\nuser %s\n' "$port" "$(id -un)" > "$dir/conf"
LD_LIBRARY_PATH=$(echo "$dir"/usr/lib/*-linux-gnu) "$dir/usr/sbin/mosquitto" -c "$dir/conf" 2> "$dir/log" &
server=$!

PYTHONPATH=$dir/python python3 - "$port" <<'PY'
import sys
import threading
import time

from paho.mqtt.client import CallbackAPIVersion, Client, MQTTv5
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties


def connect(name, persistent=False, acknowledges=True, topic=None):
    """Creates a client that records received messages in `received`."""
    client = Client(CallbackAPIVersion.VERSION2, name, protocol=MQTTv5, manual_ack=not acknowledges)
    client.received, ready = [], threading.Event()
    client.on_message = lambda _client, _data, message: client.received.append(int(message.payload))
    client.on_connect = lambda *_: client.subscribe(f"$share/workers/{topic}", 1) if topic else ready.set()
    client.on_subscribe = lambda *_: ready.set()
    session = Properties(PacketTypes.CONNECT)
    session.SessionExpiryInterval = 3600 if persistent else 0
    client.connect_async("127.0.0.1", int(sys.argv[1]), clean_start=True, properties=session)
    client.loop_start()  # Retries until the server has started.
    if not ready.wait(30):
        sys.exit(2)
    return client


def run_scenario(title, topic, persistent, expected):
    """Sends 20 messages to two workers; one never acknowledges and crashes after ten. Checks what the other gets."""
    crashing = connect("crashing", persistent, False, topic)
    survivor = connect("survivor", persistent, True, topic)
    publisher = connect("publisher")
    for number in range(20):
        if number == 10:
            time.sleep(0.5)
            crashing.loop_stop()
            crashing.socket().close()
            time.sleep(0.5)
        publisher.publish(topic, number, 1).wait_for_publish(30)
    deadline = time.monotonic() + 10
    while len(survivor.received) < sum(expected) and time.monotonic() < deadline:
        time.sleep(0.1)
    time.sleep(1)
    old, new = [n for n in survivor.received if n < 10], [n for n in survivor.received if n >= 10]
    print(f"{title}: the survivor receives {len(old)} of 10 messages sent before the crash, {len(new)} of 10 after")
    for client in survivor, publisher:
        client.disconnect()
        client.loop_stop()
    return (len(old), len(new)) == expected


persistent = run_scenario("persistent session", "a", True, (5, 5))
non_persistent = run_scenario("non-persistent session", "b", False, (5, 10))
sys.exit(not (persistent and non_persistent))
PY
