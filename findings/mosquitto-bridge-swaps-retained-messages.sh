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
home=
far=
lamp=
trap 'kill $home $far $lamp 2> /dev/null || :; wait; rm -rf "$dir"' EXIT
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
both = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
print(*(one.getsockname()[1] for one in both))')
here=${ports% *}
there=${ports#* }

# Configures a persistent broker on the given port.
configure() {
    mkdir "$dir/kept-$1"
    printf '%s\n' "listener $1 127.0.0.1" "allow_anonymous true" "user $(id -un)" "persistence true" \
        "persistence_location $dir/kept-$1/" > "$dir/$1"
}

# Checks that messages cross the bridge, given the source and destination ports.
reaches() {
    mosquitto_sub -p "$2" -t news -C 1 -W 30 > "$dir/heard" &
    heard=$!
    while kill -0 "$heard" 2> /dev/null; do
        mosquitto_pub -p "$1" -t news -m x
        sleep 0.1
    done
    wait "$heard" || exit 2
}

start_far() {
    mosquitto -c "$dir/$there" 2>> "$dir/log" &
    far=$!
    until mosquitto_pub -p "$there" -t up -m x 2> /dev/null; do sleep 0.1; done
    reaches "$here" "$there"
    reaches "$there" "$here"
    sleep 0.5
}

switch() {
    for way in both out; do mosquitto_pub -p "$here" -t "lamp/$way" -q 1 -r -m "$1"; done
}

configure "$there"
configure "$here"
printf '%s\n' "connection bridge" "address 127.0.0.1:$there" "restart_timeout 5" \
    "topic news both" "topic lamp/both both 1" "topic lamp/out out 1" >> "$dir/$here"
mosquitto -c "$dir/$here" 2>> "$dir/log" &
home=$!
until mosquitto_pub -p "$here" -t up -m x 2> /dev/null; do sleep 0.1; done
start_far
switch on
: > "$dir/told"
mosquitto_sub -p "$here" -t 'lamp/+' -q 1 -v >> "$dir/told" &
lamp=$!
until test "$(wc -l < "$dir/told")" = 2; do sleep 0.1; done
for restart in 1 2 3; do
    kill "$far"
    wait "$far" || :
    test "$restart" -gt 1 || switch off
    start_far
done

# All commands that a lamp received.
told() {
    echo $(sed -n "s|lamp/$1 ||p" "$dir/told")
}
echo "A lamp is switched on, then off; the other broker restarts three times. What the lamp is told:"
echo "topic in both directions: $(told both)"
echo "topic in one direction: $(told out)"
test "$(told both), $(told out)" = "on off on off on, on off"
