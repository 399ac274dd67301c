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
print(*[one.getsockname()[1] for one in sockets])')
clients=http://127.0.0.1:${ports% *}
peers=http://127.0.0.1:${ports#* }
"$dir/usr/bin/etcd" --data-dir "$dir/data" --listen-client-urls "$clients" --advertise-client-urls "$clients" \
    --listen-peer-urls "$peers" --initial-advertise-peer-urls "$peers" --initial-cluster "default=$peers" \
    2> "$dir/log" &
server=$!
export ETCDCTL_API=3 ETCDCTL_ENDPOINTS="$clients"
etcdctl=$dir/usr/bin/etcdctl
until "$etcdctl" endpoint health > "$dir/health" 2>&1; do
    kill -0 "$server" || exit 2
    sleep 0.2
done

# Writes to FILE whether WANTED can be acquired while HELD is held: lock HELD WANTED FILE
lock() {
    "$etcdctl" lock "$1" -- sh -c "touch '$dir/$3-is-held'; sleep 12" &
    until [ -e "$dir/$3-is-held" ]; do sleep 0.1; done
    if timeout 8 "$etcdctl" lock "$2" -- true 2>> "$dir/log"; then echo free; else echo waits; fi > "$dir/$3"
    wait
}

lock stock stock same & one=$!
lock bills bills-17 beside & two=$!
lock orders/17 orders above & three=$!
lock parcels parcels/17 below & four=$!
wait $one $two $three $four
read -r same < "$dir/same"
read -r beside < "$dir/beside"
read -r above < "$dir/above"
read -r below < "$dir/below"
echo "same name: $same; other name: $beside; a/17 is held, a: $above; a is held, a/17: $below"

"$etcdctl" elect shop/berlin anna > "$dir/elected" 2>> "$dir/log" &
candidate=$!
until [ -s "$dir/elected" ]; do sleep 0.1; done
leader=$(timeout 5 "$etcdctl" elect --listen shop 2>> "$dir/log" | sed -n 2p) || true
kill "$candidate"
wait "$candidate" || true
echo "anna leads shop/berlin, nobody ran for shop; its leader is said to be: ${leader:-nobody}"

[ "$same $beside $above $below $leader" = "waits free waits free anna" ]
