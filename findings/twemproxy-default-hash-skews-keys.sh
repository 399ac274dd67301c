#!/bin/sh
# twemproxy (nutcracker) 0.5.0 (Debian 12), `distribution: ketama`: one of four equal servers owns over half the keys.
#
# Expected: ketama with the default hash distributes keys evenly, about a quarter to each server.
# Observed: the default hash, `fnv1a_64`, clusters numbered keys on the ring: one server owns 580 of 1,000, another 90.
#   With `hash: md5`, which libketama uses, each owns about a quarter.
# Impact: the fullest cache carries twice its share and evicts what does not fit.
# Workaround: set `hash: md5` before storing any keys, because changing the hash remaps them all.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'nutcracker=0.5.0*' libyaml-0-2
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2

cat > "$dir/measure.py" <<'PY'
"""Measures how a proxy routes 1,000 keys to four servers, with the default hash and with md5."""
import socket
import socketserver
import subprocess
import sys
import threading
import time

directory, program = sys.argv[1:]
owners = {}


class Handler(socketserver.StreamRequestHandler):
    """A memcached stub that misses on every read and records which server was queried."""

    def handle(self):
        for line in self.rfile:
            if line.startswith(b"get "):
                owners[line.split()[1]] = self.server.server_address[1]
                self.wfile.write(b"END\r\n")


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


class Server(socketserver.ThreadingTCPServer):
    daemon_threads = True
    allow_reuse_address = True


backends = [Server(("127.0.0.1", 0), Handler) for _ in range(4)]
for backend in backends:
    threading.Thread(target=backend.serve_forever, daemon=True).start()


def key_counts(hash_line):
    """Returns the key count per server, in descending order."""
    owners.clear()
    port = free_port()
    servers = "".join(
        f"   - 127.0.0.1:{backend.server_address[1]}:1 cache{number}\n" for number, backend in enumerate(backends, 1)
    )
    with open(f"{directory}/conf.yml", "w") as file:
        file.write(f"pool:\n  listen: 127.0.0.1:{port}\n  distribution: ketama\n{hash_line}  servers:\n{servers}")
    options = ["-c", f"{directory}/conf.yml", "-s", str(free_port()), "-o", f"{directory}/log"]
    proxy = subprocess.Popen([program, *options], stderr=subprocess.DEVNULL)
    try:
        for _ in range(50):
            time.sleep(0.1)
            try:
                client = socket.create_connection(("127.0.0.1", port))
                break
            except OSError:
                pass
        else:
            sys.exit(2)
        responses = client.makefile("rb")
        for key in range(1000):
            client.sendall(b"get user:%d\r\n" % key)
            responses.readline()
    finally:
        proxy.terminate()
        proxy.wait()
    counts = [sum(port == backend.server_address[1] for port in owners.values()) for backend in backends]
    return sorted(counts, reverse=True)


default, md5 = key_counts(""), key_counts("  hash: md5\n")
print(f"keys (of 1000) on each of four servers: default hash {default}; md5 {md5}")
reproduced = default[0] > 500 and default[-1] < 100 and md5[0] < 350 and md5[-1] > 150
sys.exit(0 if reproduced else 1)
PY
LD_LIBRARY_PATH=$(echo "$dir"/usr/lib/*-linux-gnu) python3 "$dir/measure.py" "$dir" "$dir/usr/sbin/nutcracker"
