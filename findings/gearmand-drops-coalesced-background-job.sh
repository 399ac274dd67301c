#!/bin/sh
# gearmand 1.1.20 (Debian 12): a background job is lost when another client waiting for the same job disconnects.
#
# Expected: an accepted background job stays queued until a worker completes it. A foreground client that submits the
#   same `unique` ID shares the job, and can disconnect without affecting it.
# Observed: if the foreground client disconnects before a worker arrives, the job is dropped, although the other client
#   holds its handle. Submission order does not matter. Two foreground clients are tracked separately: the job survives
#   if one disconnects.
# Impact: a deduplication ID can prevent work from running at all: closing a web page silently cancels the nightly job.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download 'gearman-job-server=1.1.20*' libevent-2.1-7 \
        libevent-pthreads-2.1-7 libhashkit2 libhiredis0.14 libmariadb3 libmemcached11 libpq5
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
LD_LIBRARY_PATH=$(echo "$dir"/usr/lib/*-linux-gnu) "$dir/usr/sbin/gearmand" --listen 127.0.0.1 --port "$port" \
    --log-file "$dir/log" &
server=$!

python3 - "$port" <<'PY'
import socket
import struct
import sys
import time

CAN_DO, SUBMIT, CREATED, GRAB, ASSIGNED, SUBMIT_BACKGROUND = 1, 7, 8, 9, 11, 18


class Connection:
    """A client or worker connection that uses the wire protocol directly."""

    def __init__(self):
        for _ in range(100):
            try:
                self.socket = socket.create_connection(("127.0.0.1", int(sys.argv[1])))
                return
            except OSError:  # The server has not started yet.
                time.sleep(0.1)
        sys.exit(2)

    def send(self, kind, *arguments):
        data = "\0".join(arguments).encode()
        self.socket.sendall(b"\0REQ" + struct.pack(">2I", kind, len(data)) + data)

    def request(self, kind, *arguments):
        """Returns the response type."""
        self.send(kind, *arguments)
        _, kind, size = struct.unpack(">4s2I", self.socket.recv(12, socket.MSG_WAITALL))
        self.socket.recv(size, socket.MSG_WAITALL)
        return kind


def run_scenario(title, task, *jobs):
    """Submits jobs, disconnects the last client, and returns whether a new worker receives a job."""
    clients = [(Connection(), *job) for job in jobs]
    accepted = [client.request(kind, task, unique, "") == CREATED for client, kind, unique in clients]
    clients[-1][0].socket.close()
    time.sleep(0.5)
    worker = Connection()
    worker.send(CAN_DO, task)
    assigned = worker.request(GRAB) == ASSIGNED
    print(f"{title}: accepted {sum(accepted)} of {len(jobs)}; a worker receives {'the job' if assigned else 'nothing'}")
    return assigned


background, foreground, unrelated = (SUBMIT_BACKGROUND, "report"), (SUBMIT, "report"), (SUBMIT, "another")
background_only = run_scenario("background job, its client disconnects", "a", background)
separate = run_scenario("background job, a client waiting for another job disconnects", "b", background, unrelated)
two_waiters = run_scenario("two clients wait for the same job, one disconnects", "c", foreground, foreground)
coalesced = run_scenario("background job, a client waiting for the same job disconnects", "d", background, foreground)
sys.exit([background_only, separate, two_waiters, coalesced] != [True, True, True, False])
PY
