#!/bin/sh
# PyPI exabgp 5.0.15, `healthcheck`: a failed service's anycast address is still announced.
#
# Expected: a host that fails its health checks withdraws its route, and traffic moves to other sites.
# Observed: it announces the route again with a metric (MED) of 1000 instead of 100. The route is withdrawn only with
#   `--withdraw-on-down`, or when the checker stops.
# Impact: routers consider MED after preference and path length, and usually compare it only between routes from the
#   same neighbour. Wherever another criterion decides, traffic still reaches the failed service.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m pip install -qq --target "$dir/python" exabgp==5.0.15 >&2 || exit 2

PYTHONPATH=$dir/python python3 - "$dir/alive" <<'PY'
import pathlib
import subprocess
import sys

alive = pathlib.Path(sys.argv[1])


def run_scenario(*options):
    """Returns the commands sent to the BGP speaker when an announced service fails."""
    alive.touch()
    check = [sys.executable, "-m", "exabgp", "healthcheck", "--command", f"test -e {alive}", "--no-syslog"]
    timing = ["--interval", "0.5", "--fast-interval", "0.2", "--rise", "2", "--fall", "2"]
    route = ["--ip", "192.0.2.10", "--no-ip-setup"]
    quiet = {"stdin": subprocess.DEVNULL, "stderr": subprocess.DEVNULL, "text": True}
    commands = []
    with subprocess.Popen(check + timing + route + list(options), stdout=subprocess.PIPE, **quiet) as checker:
        for line in checker.stdout:
            command = line.strip().removeprefix("neighbor * ")
            if command not in commands:
                commands.append(command)
            if len(commands) == 2:
                break
            alive.unlink(missing_ok=True)
        checker.terminate()
    print(" ".join(options) or "default options", *commands, sep="\n    ")
    return commands


announcement = "announce route 192.0.2.10/32 next-hop self med 100"
default, withdrawing = run_scenario(), run_scenario("--withdraw-on-down")
reproduced = (
    default == [announcement, announcement + "0"]
    and withdrawing[0] == announcement
    and withdrawing[1].startswith("withdraw")
)
sys.exit(not reproduced)
PY
