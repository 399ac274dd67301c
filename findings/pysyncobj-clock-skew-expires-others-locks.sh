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

cat > "$dir/story.py" <<'PY'
import multiprocessing
import socket
import sys
import time
import types

from pysyncobj import SyncObj, batteries


def member(port, others, ahead, pipe):
    """One of three members. Only its lock clock is skewed; the Raft timers are unaffected."""
    batteries.time = types.SimpleNamespace(time=lambda: time.time() + ahead, sleep=time.sleep)
    locks = batteries.ReplLockManager(autoUnlockTime=10, selfID=str(port))
    node = SyncObj(f"127.0.0.1:{port}", [f"127.0.0.1:{other}" for other in others], consumers=[locks])
    node.waitReady()
    pipe.send("ready")
    while (question := pipe.recv()) != "end":
        pipe.send(locks.isAcquired("door") if question == "have" else locks.tryAcquire("door", sync=True, timeout=10))
    locks.destroy()
    node.destroy()


def story(ahead):
    """The first member holds the lock, the second requests it 5 s later, and the third only supplies a clock."""
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(3)]
    ports = [one.getsockname()[1] for one in sockets]
    for one in sockets:
        one.close()
    ends, members = [], []
    for port, error in zip(ports, (0, 0, ahead)):
        here, there = multiprocessing.Pipe()
        others = [other for other in ports if other != port]
        members.append(multiprocessing.Process(target=member, args=(port, others, error, there), daemon=True))
        ends.append(here)
    for one in members:
        one.start()

    def ask(who, question):
        ends[who].send(question)
        return ends[who].recv()

    for end in ends:
        end.recv()
    taken = ask(0, "take")
    time.sleep(5)
    seen = taken, ask(0, "have"), ask(1, "take")
    for end in ends:
        end.send("end")
    for one in members:
        one.join(5)
    print(f"third clock {ahead:+} s: first gets the lock: {seen[0]}, keeps it: {seen[1]}, second gets it: {seen[2]}")
    return seen


if __name__ == "__main__":
    right, slow, fast = story(0), story(-60), story(60)
    sys.exit(not (right == slow == (True, True, False) and fast == (True, False, True)))
PY
PYTHONPATH=$dir python3 "$dir/story.py"
