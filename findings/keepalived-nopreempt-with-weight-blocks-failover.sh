#!/bin/sh
# keepalived 2.2.7 (Debian 12): with both `weight` and `nopreempt`, the virtual IP stays on a host whose service is
# down.
#
# Expected: a failed health check lowers the host's priority (`weight -20`), and the backup, now higher, takes over the
#   address. `nopreempt` only stops a recovered host from reclaiming it.
# Observed: each setting works alone, but together they cancel out: `nopreempt` forbids taking over from a live master
#   with a lower priority, whatever the cause. The healthy host stays on standby while the check keeps failing.
# Impact: a failover that was tested by powering off the host does not happen when only the service fails.
# Workaround: omit `weight`. A host whose check fails then releases the address, even with `nopreempt`.
set -eu
if [ $# -eq 0 ]; then
    [ "$(id -u)" -eq 0 ] && command -v ip unshare > /dev/null || exit 2
    dir=$(mktemp -d)
    trap 'rm -rf "$dir"' EXIT
    (
        cd "$dir"
        apt-get -qq -o APT::Sandbox::User=root download 'keepalived=1:2.2.7*' libglib2.0-0 libmnl0 libnftnl11 \
            libnl-3-200 libnl-genl-3-200 libpci3 libsensors5 libsnmp40 libwrap0
        for package in *.deb; do dpkg-deb -x "$package" .; done
    ) >&2 || exit 2
    # Run three scenarios concurrently, each in its own network and PID namespaces.
    run_scenario() {
        unshare --net --mount --pid --fork --kill-child --mount-proc sh "$0" "$dir" "$@" > "$dir/$1"
    }
    run_scenario weight 'weight -20' '' &
    run_scenario nopreempt '' nopreempt &
    run_scenario both 'weight -20' nopreempt &
    wait
    # A scenario that could not be set up prints nothing.
    for name in weight nopreempt both; do [ -s "$dir/$name" ] || exit 2; done
    echo "Virtual IP after the master's service fails: with weight: $(cat "$dir/weight");" \
        "with nopreempt: $(cat "$dir/nopreempt"); with both: $(cat "$dir/both")"
    test "$(cat "$dir/weight" "$dir/nopreempt" "$dir/both" | tr '\n' ' ')" = "moves moves stays "
    exit
fi

dir=$1
weight=$3
nopreempt=$4
mkdir "$dir/$2.run"
cd "$dir/$2.run"
LD_LIBRARY_PATH=$(echo "$dir"/usr/lib/*-linux-gnu):$(echo "$dir"/lib/*-linux-gnu)
export LD_LIBRARY_PATH
mount -t tmpfs tmpfs /run
ip netns add first
ip netns add second
ip link add veth0 netns first type veth peer name veth0 netns second
ip -n first link set veth0 up
ip -n second link set veth0 up

# Starts a host, given its name, number and priority. Its service is healthy while a file of that name exists.
start_host() {
    touch "$1"
    cat > "$1.conf" <<END
global_defs {
    script_user root
    enable_script_security
}
vrrp_script service {
    script "/usr/bin/test -e $PWD/$1"
    interval 1
    $weight
}
vrrp_instance shared {
    state BACKUP
    interface veth0
    virtual_router_id 1
    priority $3
    $nopreempt
    virtual_ipaddress {
        10.0.0.9/24
    }
    track_script {
        service
    }
}
END
    ip -n "$1" addr add "10.0.0.$2/24" dev veth0
    ip netns exec "$1" "$dir/usr/sbin/keepalived" -n -l -P -f "$1.conf" -p "$PWD/$1.pid" -r "$PWD/$1.vrrp" \
        > "$1.log" 2>&1 &
}

# Succeeds if a host acquires the address within the given number of seconds.
acquires_address() {
    for _ in $(seq "$2"); do
        sleep 1
        if ip -n "$1" addr show veth0 | grep -q 10.0.0.9/; then return; fi
    done
    return 1
}

start_host first 1 100
acquires_address first 30 || exit 2
start_host second 2 90
sleep 3
rm first
if acquires_address second 15; then echo moves; else echo stays; fi
