#!/bin/sh
# Caddy 2.6.2 (Debian 12), `lb_policy first` or `ip_hash`: every retry goes to the same failed upstream.
#
# Expected: with `lb_try_duration`, a request whose upstream is down fails over to the next, which is the purpose of
#   `first`.
# Observed: nothing marks the upstream as down, so the policy selects it on every attempt until the timeout. The result
#   is a 502 for all clients (`first`) or all clients of that upstream (`ip_hash` and `cookie`), while the other
#   upstream is idle. Retries do work with `round_robin`.
# Impact: retries alone do not provide failover.
# Workaround: also configure `fail_duration` or active health checks.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'caddy=2.6.2*'
    dpkg-deb -x caddy_*.deb .
) >&2 || exit 2

# Six ports: four policies, one healthy upstream and one failed upstream.
set -- $(python3 -c '
import socket
for listener in [socket.create_server(("127.0.0.1", 0)) for _ in range(6)]:
    print(listener.getsockname()[1])')
policy() {
    printf 'http://127.0.0.1:%s {\nreverse_proxy %s {\n' "$1" "$upstreams"
    printf 'lb_try_duration 2s\nlb_policy %s\n%s\n}\n}\n' "$2" "$3"
}
upstreams="127.0.0.1:$6 127.0.0.1:$5"
{
    printf '{\nadmin off\n}\nhttp://127.0.0.1:%s {\nrespond hello\n}\n' "$5"
    policy "$1" first ''
    policy "$2" ip_hash ''
    policy "$3" round_robin ''
    policy "$4" first 'fail_duration 30s'
} > "$dir/conf"
HOME=$dir "$dir/usr/bin/caddy" run --adapter caddyfile --config "$dir/conf" 2> "$dir/log" &
server=$!

python3 - "$@" <<'PY'
import concurrent.futures
import http.client
import sys
import time


def request(port, number):
    """Returns whether the given client receives a successful response."""
    for _ in range(100):
        client = http.client.HTTPConnection("127.0.0.1", port, source_address=(f"127.0.0.{number}", 0))
        try:
            client.request("GET", "/")
            return client.getresponse().status == 200
        except ConnectionRefusedError:  # Caddy has not started yet.
            time.sleep(0.1)
    sys.exit(2)


served = []
with concurrent.futures.ThreadPoolExecutor(20) as clients:
    for port, policy in zip(sys.argv[1:], ["first", "ip_hash", "round_robin", "first with fail_duration"]):
        served.append(sum(clients.map(lambda number: request(int(port), number), range(2, 22))))
        print(f"{policy}: {served[-1]} of 20 clients receive a successful response")
sys.exit(not (served[0] == 0 and 0 < served[1] < 20 and min(served[2:]) > 15))
PY
