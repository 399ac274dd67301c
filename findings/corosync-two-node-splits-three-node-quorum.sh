#!/bin/sh
# Corosync 3.1.7 (Debian 12): if `two_node: 1` stays set after a third node joins, each isolated node has quorum.
#
# Expected: according to the manual, the option is disabled automatically once more than two nodes join, so the quorum
#   is two.
# Observed: while all three are connected, `corosync-quorumtool` correctly reports "Quorum: 2". A network partition
#   reactivates the option: all three report "Quorum: 1" and continue independently.
# Impact: three nodes own the same address, disk or database, unless fencing acts first. The configuration check gives
#   no warning.
# Workaround: remove the option when adding the third node.
set -eu
if [ $# -eq 0 ]; then
    [ "$(id -u)" -eq 0 ] && command -v ip nsenter unshare > /dev/null || exit 2
    dir=$(mktemp -d)
    trap 'rm -rf "$dir"' EXIT
    (
        cd "$dir"
        apt-get -qq -o APT::Sandbox::User=root download 'corosync=3.1.7*' libcfg7 libcmap4 libcorosync-common4 libcpg4 \
            libknet1 libnl-3-200 libnl-route-3-200 libnozzle1 libqb100 libquorum5 libstatgrab10 libvotequorum8
        for package in *.deb; do dpkg-deb -x "$package" .; done
    ) >&2 || exit 2
    # Re-execute in new network and PID namespaces, which are destroyed on exit.
    unshare --net --mount --pid --fork --kill-child --mount-proc sh "$0" "$dir"
    exit
fi

dir=$1
export LD_LIBRARY_PATH="$(echo "$dir"/usr/lib/*-linux-gnu):$(echo "$dir"/lib/*-linux-gnu)"
ip link add bridge up type bridge

# Starts a node attached to the bridge: start_node CLUSTER NUMBER SETTING
start_node() {
    node_dir=$dir/$1$2
    mkdir "$node_dir"
    {
        printf 'totem {\n version: 2\n cluster_name: c%s\n transport: udpu\n token: 1000\n}\n' "$1"
        printf 'quorum {\n provider: corosync_votequorum\n %s\n}\nlogging {\n to_stderr: yes\n}\nnodelist {\n' "$3"
        for peer in 1 2 3; do printf 'node {\n ring0_addr: 10.0.%s.%s\n nodeid: %s\n}\n' "$1" $peer $peer; done
        echo '}'
    } > "$node_dir/conf"
    unshare --net --mount sh -c '
        for mount_point in /run /dev/shm /var/lib; do mount -t tmpfs none "$mount_point"; done
        mkdir /var/lib/corosync
        echo $$ > "$0/pid"
        until ip address add "$1" dev eth0 2> /dev/null; do sleep 0.1; done
        ip link set eth0 up && ip link set lo up
        "$0/../usr/sbin/corosync" -t -c "$0/conf" && exec "$0/../usr/sbin/corosync" -f -c "$0/conf"
    ' "$node_dir" "10.0.$1.$2/24" 2> "$node_dir/log" &
    until [ -s "$node_dir/pid" ]; do sleep 0.1; done
    ip link add "port$1$2" up master bridge type veth peer name eth0 netns "$(cat "$node_dir/pid")"
}

# Prints the status of all three nodes once each sees COUNT members: quorum_status CLUSTER COUNT
quorum_status() {
    for n in 1 2 3; do
        for _ in $(seq 100); do
            nsenter --net --mount --target "$(cat "$dir/$1$n/pid")" \
                "$dir/usr/sbin/corosync-quorumtool" -s > "$dir/status" 2>&1 || :
            ! grep -q "^Total votes: *$2\$" "$dir/status" || break
            sleep 0.2
        done
        awk '/^Quorate:/ { quorate = $2 } /^Quorum:/ { quorum = $2 } END { printf " %s/%s", quorate, quorum }' \
            "$dir/status"
    done
}

for n in 1 2 3; do start_node 1 $n ''; start_node 2 $n 'two_node: 1'; done
connected="$(quorum_status 1 3)$(quorum_status 2 3)"
for port in 11 12 13 21 22 23; do ip link set "port$port" down; done
isolated=$(quorum_status 1 1)
isolated_two_node=$(quorum_status 2 1)
echo "Status of each node (quorate/votes required):"
echo "two clusters of three, all connected:$connected"
echo "all nodes isolated:$isolated; with two_node still set:$isolated_two_node"
[ "$connected;$isolated;$isolated_two_node" = \
    ' Yes/2 Yes/2 Yes/2 Yes/2 Yes/2 Yes/2; No/2 No/2 No/2; Yes/1 Yes/1 Yes/1' ]
