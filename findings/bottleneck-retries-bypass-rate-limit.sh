#!/bin/sh
# npm bottleneck 2.19.5: the limiter's own retries bypass the rate limit.
#
# Expected: a retry is queued like any other call, so the limit holds despite failures.
# Observed: a retry requested in the "failed" event starts immediately. It ignores `minTime` and does not consume the
#   `reservoir`: a call with three retries sends four requests using the time and quota of one.
# Impact: clients retry on "too many requests", so the limiter exceeds its limit just when it is needed.
# Workaround: return a non-zero delay from the event handler, and resubmit the call if every request must be counted.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund bottleneck@2.19.5 >&2 || exit 2

NODE_PATH=$dir/node_modules node -e '
    const Bottleneck = require("bottleneck");
    const MIN_TIME = 300;

    // Sends four requests, as four calls or as one call with retries. Counts early requests and the quota used.
    async function runScenario(title, asRetries) {
        const limiter = new Bottleneck({ minTime: MIN_TIME, reservoir: 10 });
        const times = [];
        limiter.on("failed", () => (times.length < 4 ? 0 : null));
        const request = async () => {
            times.push(Date.now());
            if (asRetries && times.length < 4) throw new Error("too many requests");
        };
        await Promise.all(Array.from({ length: asRetries ? 1 : 4 }, () => limiter.schedule(request)));
        const early = times.filter((time, i) => i > 0 && time - times[i - 1] < MIN_TIME / 2).length;
        const quotaUsed = 10 - (await limiter.currentReservoir());
        console.log(`${title}: ${times.length} requests, ${early} too early, ${quotaUsed} counted`);
        return [times.length, early, quotaUsed].join();
    }

    (async () => {
        const calls = await runScenario("four calls", false);
        const retries = await runScenario("one call, three retries", true);
        process.exit(calls === "4,0,4" && retries === "4,3,1" ? 0 : 1);
    })();
'
