#!/bin/sh
# gdnsd 3.8.1 (Debian 12), `multifo`: when two of three servers are down, their addresses are returned again.
#
# Expected: a health-checking name server returns only healthy servers, even if just one remains.
# Observed: with one server down, the other two are returned. With two down, all three are: the healthy fraction is
#   below `up_thresh` (default 0.5), so the checks are ignored.
# Impact: the share of clients sent to failed servers rises from none after one failure to two thirds after two.
# Workaround: if one server can carry the full load, lower `up_thresh` so that one is sufficient.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'gdnsd=3.8.1*' libev4 libmaxminddb0 liburcu8
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')

mkdir -p "$dir/conf/zones" "$dir/run" "$dir/state"
cat > "$dir/conf/config" <<EOF
options => { listen => "127.0.0.1:$port", run_dir => "$dir/run", state_dir => "$dir/state" }
service_types => { watched => { plugin => extfile, file => "$dir/conf/watched", direct => true } }
plugins => { multifo => {
    service_types => watched
    one-dead => { a => 192.0.2.1, b => 192.0.2.2, c => 192.0.2.9 }
    two-dead => { a => 192.0.2.1, b => 192.0.2.8, c => 192.0.2.9 }
    two-dead-low => { up_thresh => 0.01, a => 192.0.2.1, b => 192.0.2.8, c => 192.0.2.9 }
} }
EOF
printf '192.0.2.%s\n' '1 => UP' '2 => UP' '8 => DOWN' '9 => DOWN' > "$dir/conf/watched"
cat > "$dir/conf/zones/example.com" <<EOF
@ SOA ns admin 1 7200 1800 259200 900
@ NS ns
ns A 192.0.2.53
one-dead DYNA multifo!one-dead
two-dead DYNA multifo!two-dead
two-dead-low DYNA multifo!two-dead-low
EOF
LD_LIBRARY_PATH=$(echo "$dir"/usr/lib/*-linux-gnu) "$dir/usr/sbin/gdnsd" -c "$dir/conf" start 2> "$dir/log" &
server=$!

python3 - "$port" <<'PY'
import socket
import sys
import time


def resolve(name):
    """Resolves a name and returns the last octet of each address."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    query = b"\0\1\1\0\0\1" + bytes(6) + labels + b"\0" + b"\0\1\0\1"
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(0.5)
        client.connect(("127.0.0.1", int(sys.argv[1])))
        for _ in range(40):
            try:
                client.send(query)
                response = client.recv(512)
                break
            except OSError:  # The server has not started yet.
                time.sleep(0.1)
        else:
            sys.exit(2)
    count = response[7]
    records = [response[len(query) + 16 * i :][:16] for i in range(count)]
    octets = sorted(record[-1] for record in records)
    print(f"{name}: " + ", ".join(f"192.0.2.{octet}" for octet in octets))
    return octets


answers = [resolve(f"{name}.example.com") for name in ("one-dead", "two-dead", "two-dead-low")]
sys.exit(answers != [[1, 2], [1, 8, 9], [1]])
PY
