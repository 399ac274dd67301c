#!/bin/sh
# npm snowflake-id 1.1.0: setting the clock back by one millisecond reissues that millisecond's IDs.
#
# Expected: a generator remembers its last timestamp, and waits or fails while the clock is earlier.
# Observed: any change of timestamp, even backwards, resets the sequence number to 0, so a single process silently
#   issues duplicate IDs. flake-idgen 1.4.0 refuses to generate them.
# Impact: time synchronisation and virtual machine migration can set clocks back. IDs are unique only while the clock is
#   monotonic, and two orders with the same ID are discovered much later.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund snowflake-id@1.1.0 flake-idgen@1.4.0 >&2 || exit 2

NODE_PATH=$dir/node_modules node -e '
    const Snowflake = require("snowflake-id").default;
    const FlakeId = require("flake-idgen");
    const start = Date.now();
    let now = start;
    Date.now = () => now;

    // Generates three IDs in each of three milliseconds and counts the duplicates.
    function runScenario(title, next, milliseconds) {
        const ids = [];
        try {
            for (const at of milliseconds) {
                now = start + at;
                for (let i = 0; i < 3; i++) ids.push(next());
            }
        } catch (error) {
            console.log(`${title}: refused`);
            return "refused";
        }
        const duplicates = ids.length - new Set(ids).size;
        console.log(`${title}: ${duplicates} of ${ids.length} IDs are duplicates`);
        return duplicates;
    }

    const snowflake = new Snowflake({ mid: 1 });
    const flake = new FlakeId({ id: 1 });
    const observed = [
        runScenario("snowflake-id, monotonic clock", () => snowflake.generate(), [0, 1, 2]),
        runScenario("snowflake-id, clock set back", () => snowflake.generate(), [10, 11, 10]),
        runScenario("flake-idgen, clock set back", () => flake.next().toString("hex"), [10, 11, 10]),
    ];
    process.exit(observed.join() === "0,3,refused" ? 0 : 1);
'
