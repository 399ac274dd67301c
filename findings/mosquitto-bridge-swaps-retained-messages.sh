#!/bin/sh
# Mosquitto 2.0.11: two bridged brokers swap their retained messages instead of converging.
#
# Expected: a lamp is switched off while the other broker restarts. That broker then receives the update, and both
#   retain "off".
# Observed: the brokers send each other their retained messages simultaneously, and both accept them: the update
#   propagates, and the stale "on" comes back as a new command. Every further restart toggles the lamp, as does a brief
#   link failure. This happens at every QoS level, and also in 2.0.20.
# Impact: a device executes a command that was cancelled long ago. Retained messages have no timestamp or version, so a
#   bridge cannot identify the latest.
# Workaround: bridge each topic in one direction only: commands `in`, states `out`.
set -eu
dir=$(mktemp -d)
local_broker=
remote_broker=
lamp=
trap 'kill $local_broker $remote_broker $lamp 2> /dev/null || :; wait; rm -rf "$dir"' EXIT
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'mosquitto=2.0.11*' 'mosquitto-clients=2.0.11*' \
        'libmosquitto1=2.0.11*' libcjson1 libdlt2 libwrap0
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
LD_LIBRARY_PATH=$(echo "$dir"/usr/lib/*-linux-gnu)
PATH=$dir/usr/sbin:$dir/usr/bin:$PATH
export LD_LIBRARY_PATH PATH

# Find two free ports.
ports=$(python3 -c 'import socket
sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
print(*(listener.getsockname()[1] for listener in sockets))')
local_port=${ports% *}
remote_port=${ports#* }

# Configures a persistent broker on the given port.
configure() {
    mkdir "$dir/data-$1"
    printf '%s\n' "listener $1 127.0.0.1" "allow_anonymous true" "user $(id -un)" "persistence true" \
        "persistence_location $dir/data-$1/" > "$dir/$1"
}

# Checks that messages cross the bridge, given the source and destination ports.
check_bridge() {
    mosquitto_sub -p "$2" -t probe -C 1 -W 30 > "$dir/probe" &
    subscriber=$!
    while kill -0 "$subscriber" 2> /dev/null; do
        mosquitto_pub -p "$1" -t probe -m x
        sleep 0.1
    done
    wait "$subscriber" || exit 2
}

start_remote_broker() {
    mosquitto -c "$dir/$remote_port" 2>> "$dir/log" &
    remote_broker=$!
    until mosquitto_pub -p "$remote_port" -t up -m x 2> /dev/null; do sleep 0.1; done
    check_bridge "$local_port" "$remote_port"
    check_bridge "$remote_port" "$local_port"
    sleep 0.5
}

switch_lamp() {
    for direction in both out; do mosquitto_pub -p "$local_port" -t "lamp/$direction" -q 1 -r -m "$1"; done
}

configure "$remote_port"
configure "$local_port"
printf '%s\n' "connection bridge" "address 127.0.0.1:$remote_port" "restart_timeout 5" \
    "topic probe both" "topic lamp/both both 1" "topic lamp/out out 1" >> "$dir/$local_port"
mosquitto -c "$dir/$local_port" 2>> "$dir/log" &
local_broker=$!
until mosquitto_pub -p "$local_port" -t up -m x 2> /dev/null; do sleep 0.1; done
start_remote_broker
switch_lamp on
: > "$dir/commands"
mosquitto_sub -p "$local_port" -t 'lamp/+' -q 1 -v >> "$dir/commands" &
lamp=$!
until test "$(wc -l < "$dir/commands")" = 2; do sleep 0.1; done
for restart in 1 2 3; do
    kill "$remote_broker"
    wait "$remote_broker" || :
    test "$restart" -gt 1 || switch_lamp off
    start_remote_broker
done

# Prints all commands that the given lamp received.
received_commands() {
    echo $(sed -n "s|lamp/$1 ||p" "$dir/commands")
}
echo "A lamp is switched on, then off; the other broker restarts three times. Commands received:"
echo "topic in both directions: $(received_commands both)"
echo "topic in one direction: $(received_commands out)"
test "$(received_commands both), $(received_commands out)" = "on off on off on, on off"
