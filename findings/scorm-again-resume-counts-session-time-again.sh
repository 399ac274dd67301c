#!/bin/sh
# npm scorm-again 3.4.3: resuming from the last commit adds the previous session to the total time again.
#
# Expected: a platform can pass what the library committed back to `loadFromJSON`. A visit that reports no time adds none.
# Observed: the commit has `session_time`, and a `total_time` that includes it. Both are loaded, so every later visit
#   that sets no time of its own adds the old session again: 10 minutes become 20, 30 and 40.
# Impact: time on task grows whenever a student reopens an activity that reports its time only on submission.
# Workaround: delete `session_time` before loading, as the control case does, or always set it in the activity.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund scorm-again@3.4.3 >&2 || exit 2

cd "$dir"
node --input-type=module -e '
    import { Scorm12API } from "scorm-again/scorm12";

    // Studies for ten minutes, then opens and closes the activity three times.
    function runScenario(title, prepare) {
        let stored;
        const totals = [0, 1, 2, 3].map(() => {
            const api = new Scorm12API({});
            if (stored) api.loadFromJSON(stored);
            api.LMSInitialize("");
            if (!stored) api.LMSSetValue("cmi.core.session_time", "00:10:00");
            api.LMSFinish("");
            stored = api.renderCommitCMI(true);
            prepare(stored.cmi.core);
            return stored.cmi.core.total_time;
        });
        console.log(`${title}: ${totals.join(" ")}`);
        return totals.at(-1);
    }

    const unchanged = runScenario("commit loaded unchanged", () => {});
    const cleaned = runScenario("session_time deleted", (core) => delete core.session_time);
    process.exit(unchanged === "00:40:00" && cleaned === "00:10:00" ? 0 : 1);
'
