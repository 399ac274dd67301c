#!/bin/sh
# npm tinybase 10.0.1: after a fast clock is corrected, restarting a mergeable store erases its file.
#
# Expected: the documented rejection of timestamps over five minutes ahead affects changes from peers. A store can load
#   its own file, or else reports an error and leaves the file alone.
# Observed: one row written an hour ahead makes the store reject the whole file, without an error. Automatic saving then
#   overwrites it: 101 rows become 0. All survive if the clock was four minutes ahead, or the restart is an hour later.
# Impact: correcting a device's clock can destroy all its unsynchronised data, including rows with valid timestamps.
#   Check that loading produced data before starting to save.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund --legacy-peer-deps tinybase@10.0.1 >&2 || exit 2

cd "$dir"
node --input-type=module -e '
    import { createMergeableStore } from "tinybase";
    import { createFilePersister } from "tinybase/persisters/persister-file";
    const start = Date.now();
    let minutes = 0;
    let errors = 0;
    Date.now = () => start + minutes * 60_000;

    // Returns the number of rows in the file a day later, when no timestamp is in the future.
    async function runScenario(aheadMinutes, restartMinutes) {
        const path = `${aheadMinutes}-${restartMinutes}.json`;
        const open = () => createFilePersister(createMergeableStore(), path, () => errors++);
        minutes = 0;
        const writer = open();
        for (let i = 0; i < 100; i++) writer.getStore().addRow("notes", { text: "on time" });
        minutes = aheadMinutes;
        writer.getStore().addRow("notes", { text: "ahead" });
        await writer.save();
        await writer.destroy();

        minutes = restartMinutes;
        const restarted = await open().startAutoPersisting();
        await restarted.destroy();

        minutes = 24 * 60;
        const rows = (await open().load()).getStore().getRowCount("notes");
        console.log(`${aheadMinutes} min ahead, restarted after ${restartMinutes} min: ${rows} of 101 rows remain`);
        return rows;
    }

    const observed = [await runScenario(4, 1), await runScenario(60, 60), await runScenario(60, 1)];
    console.log(`errors reported: ${errors}`);
    process.exit(observed.join() === "101,101,0" && errors === 0 ? 0 : 1);
'
