#!/bin/sh
# PyPI pysyncobj 0.3.17: a member whose clock is ahead expires all other members' locks without requesting any.
#
# Expected: a lock stored in a Raft log expires by the leader's clock, or when its holder stops renewing it. A skewed
#   clock affects only its own host.
# Observed: every member sends renewals with its local time, and each such entry removes all locks that appear expired
#   at that time, regardless of holder. With one clock 60 s ahead and 10 s locks, a holder that renews continuously
#   loses its lock to another member within seconds. There is no notification; only `isAcquired` reveals it.
# Impact: the log provides agreement on order, not on time. (A clock that is 60 s behind does not affect others' locks.)
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir" pysyncobj==0.3.17 >&2 || exit 2

cat > "$dir/scenario.py" <<'PY'
import multiprocessing
import socket
import sys
import time
import types

from pysyncobj import SyncObj, batteries


def member(port, others, skew, pipe):
    """One of three members. Only its lock clock is skewed; the Raft timers are unaffected."""
    batteries.time = types.SimpleNamespace(time=lambda: time.time() + skew, sleep=time.sleep)
    locks = batteries.ReplLockManager(autoUnlockTime=10, selfID=str(port))
    node = SyncObj(f"127.0.0.1:{port}", [f"127.0.0.1:{other}" for other in others], consumers=[locks])
    node.waitReady()
    pipe.send("ready")
    while (command := pipe.recv()) != "stop":
        pipe.send(locks.isAcquired("lock") if command == "check" else locks.tryAcquire("lock", sync=True, timeout=10))
    locks.destroy()
    node.destroy()


def run_scenario(skew):
    """The first member holds the lock, the second requests it 5 s later, and the third only supplies a clock."""
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(3)]
    ports = [listener.getsockname()[1] for listener in sockets]
    for listener in sockets:
        listener.close()
    pipes, members = [], []
    for port, offset in zip(ports, (0, 0, skew)):
        parent, child = multiprocessing.Pipe()
        others = [other for other in ports if other != port]
        members.append(multiprocessing.Process(target=member, args=(port, others, offset, child), daemon=True))
        pipes.append(parent)
    for process in members:
        process.start()

    def request(index, command):
        pipes[index].send(command)
        return pipes[index].recv()

    for pipe in pipes:
        pipe.recv()
    acquired = request(0, "acquire")
    time.sleep(5)
    observed = acquired, request(0, "check"), request(1, "acquire")
    for pipe in pipes:
        pipe.send("stop")
    for process in members:
        process.join(5)
    print(
        f"third member's clock {skew:+} s: first acquires the lock: {observed[0]}, keeps it: {observed[1]}; "
        f"second acquires it: {observed[2]}"
    )
    return observed


if __name__ == "__main__":
    exact, behind, ahead = run_scenario(0), run_scenario(-60), run_scenario(60)
    sys.exit(not (exact == behind == (True, True, False) and ahead == (True, False, True)))
PY
PYTHONPATH=$dir python3 "$dir/scenario.py"
