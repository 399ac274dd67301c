#!/bin/sh
# etcd 3.4.23, `etcdctl lock` and `etcdctl elect`: holding "orders/17" also blocks "orders".
#
# Expected: locks with different names are independent, as are elections.
# Observed: each contender for NAME creates a key under "NAME/", and the oldest such key owns the lock. A key for
#   "orders/17" is also under "orders/", so "orders" waits for it. This is not hierarchical locking either: holding
#   "orders" does not block "orders/17". An observer of the election "shop" receives the leader of "shop/berlin".
# Impact: names such as SERVICE and SERVICE/PART cause contention between unrelated clients.
# Workaround: never start a lock name with another lock name followed by "/".
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; rm -rf "$dir"' EXIT
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'etcd-server=3.4.23*' 'etcd-client=3.4.23*'
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
ports=$(python3 -c '
import socket
sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(2)]
print(*[listener.getsockname()[1] for listener in sockets])')
client_url=http://127.0.0.1:${ports% *}
peer_url=http://127.0.0.1:${ports#* }
"$dir/usr/bin/etcd" --data-dir "$dir/data" \
    --listen-client-urls "$client_url" --advertise-client-urls "$client_url" \
    --listen-peer-urls "$peer_url" --initial-advertise-peer-urls "$peer_url" --initial-cluster "default=$peer_url" \
    2> "$dir/log" &
server=$!
export ETCDCTL_API=3 ETCDCTL_ENDPOINTS="$client_url"
etcdctl=$dir/usr/bin/etcdctl
until "$etcdctl" endpoint health > "$dir/health" 2>&1; do
    kill -0 "$server" || exit 2
    sleep 0.2
done

# Writes to FILE whether WANTED can be acquired while HELD is held: probe_lock HELD WANTED FILE
probe_lock() {
    "$etcdctl" lock "$1" -- sh -c "touch '$dir/$3-is-held'; sleep 12" &
    until [ -e "$dir/$3-is-held" ]; do sleep 0.1; done
    if timeout 8 "$etcdctl" lock "$2" -- true 2>> "$dir/log"; then echo free; else echo blocked; fi > "$dir/$3"
    wait
}

probe_lock stock stock same & same_pid=$!
probe_lock bills bills-17 unrelated & unrelated_pid=$!
probe_lock orders/17 orders parent & parent_pid=$!
probe_lock parcels parcels/17 child & child_pid=$!
wait $same_pid $unrelated_pid $parent_pid $child_pid
read -r same < "$dir/same"
read -r unrelated < "$dir/unrelated"
read -r parent < "$dir/parent"
read -r child < "$dir/child"
echo "same name: $same; different name: $unrelated; a while a/17 is held: $parent; a/17 while a is held: $child"

"$etcdctl" elect shop/berlin anna > "$dir/elected" 2>> "$dir/log" &
candidate=$!
until [ -s "$dir/elected" ]; do sleep 0.1; done
leader=$(timeout 5 "$etcdctl" elect --listen shop 2>> "$dir/log" | sed -n 2p) || true
kill "$candidate"
wait "$candidate" || true
echo "anna leads shop/berlin and shop has no candidates; reported leader of shop: ${leader:-none}"

[ "$same $unrelated $parent $child $leader" = "blocked free blocked free anna" ]
