#!/bin/sh
# npm opossum 10.0.0: calls rejected by the capacity limit open the circuit, although the service never failed.
#
# Expected: `capacity` limits concurrency, and the circuit opens when the service fails. A call that was never made is
#   no evidence of failure.
# Observed: each rejection counts as a failure. With two calls running, the third rejection in a burst opens the
#   circuit. After both calls succeed and the service is idle, all calls are still rejected for `resetTimeout`.
# Impact: a short burst causes an outage, of 30 s by default.
# Workaround: exclude the rejections (code ESEMLOCKED) with `errorFilter`, as the control case does.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund opossum@10.0.0 >&2 || exit 2

NODE_PATH=$dir/node_modules node -e '
    const CircuitBreaker = require("opossum");

    // Sends a burst of ten calls with a capacity of two, then one more once the service is idle.
    async function runScenario(title, options) {
        const served = { ok: 0, failed: 0 };
        const service = async () => {
            await new Promise((resolve) => setTimeout(resolve, 50));
            served.ok++;
        };
        const breaker = new CircuitBreaker(service, { capacity: 2, ...options });
        const outcome = (call) => call.then(() => "ok", (error) => error.code);
        const burst = await Promise.all(Array.from({ length: 10 }, () => outcome(breaker.fire())));
        const later = await outcome(breaker.fire());
        breaker.shutdown();
        console.log(`${title}: ${burst.join(" ")}; when idle again: ${later}; served ${served.ok}`);
        return later;
    }

    (async () => {
        const unfiltered = await runScenario("capacity 2", {});
        const errorFilter = (error) => error.code === "ESEMLOCKED";
        const filtered = await runScenario("rejections filtered out", { errorFilter });
        process.exit(unfiltered === "EOPENBREAKER" && filtered === "ok" ? 0 : 1);
    })();
'
