#!/bin/sh
# npm scorm-again 3.4.3: after `reset()`, the next SCORM 1.2 activity is already passed.
#
# Expected: the README says to reset the API between activities (SCOs) "to provide a clean state for each SCO".
# Observed: `reset()` clears the score, but keeps the status, bookmark and suspend data. An activity that is only
#   opened and closed is reported as passed, and reads the saved answers of the one before it.
# Impact: a platform that reuses its API object credits work that was never done.
# Workaround: create a new API object for each activity, as the control case does.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund scorm-again@3.4.3 >&2 || exit 2

cd "$dir"
node --input-type=module -e '
    import { Scorm12API } from "scorm-again/scorm12";

    // Passes one activity, then opens and closes a second on the API that `next` returns.
    function runScenario(title, next) {
        const first = new Scorm12API({});
        first.LMSInitialize("");
        first.LMSSetValue("cmi.core.lesson_status", "passed");
        first.LMSSetValue("cmi.core.score.raw", "90");
        first.LMSSetValue("cmi.core.lesson_location", "page 9");
        first.LMSSetValue("cmi.suspend_data", "answers to quiz 1");
        first.LMSFinish("");
        const second = next(first);
        second.LMSInitialize("");
        second.LMSFinish("");
        const { core, suspend_data } = second.renderCommitCMI(true).cmi;
        const result = [core.lesson_status, core.score.raw, core.lesson_location, suspend_data];
        console.log(`${title}: status, score, bookmark and data are ${JSON.stringify(result)}`);
        return result.join();
    }

    const reused = runScenario("after reset()", (api) => (api.reset(), api));
    const fresh = runScenario("new object", () => new Scorm12API({}));
    process.exit(reused === "passed,,page 9,answers to quiz 1" && fresh === "not attempted,,," ? 0 : 1);
'
