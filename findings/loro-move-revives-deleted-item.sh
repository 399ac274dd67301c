#!/bin/sh
# npm loro-crdt 1.20.0: moving an item of a movable list cancels its concurrent deletion.
#
# Expected: a move changes only the position, so an item that another replica deletes is gone after the merge.
# Observed: from "abc", deleting "a" while another replica moves it gives "bca", whichever has the higher peer id.
#   If the other replica changes the value of the item instead, the deletion wins: "bc".
# Impact: sorting a list offline brings back the moved items that others have deleted meanwhile.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund loro-crdt@1.20.0 >&2 || exit 2

NODE_PATH=$dir/node_modules node -e '
    const { LoroDoc } = require("loro-crdt");
    const replica = (id) => { const doc = new LoroDoc(); doc.setPeerId(id); return doc; };
    const sync = (a, b) => { b.import(a.export({ mode: "update" })); a.import(b.export({ mode: "update" })); };

    function deleteAgainst(title, edit, ids) {
        const docs = ids.map(replica);
        const lists = docs.map((doc) => doc.getMovableList("list"));
        for (const item of "abc") lists[0].push(item);
        sync(...docs);
        edit(lists[0]);
        lists[1].delete(0, 1);
        sync(...docs);
        const result = lists.map((list) => list.toJSON().join("")).join(" ");
        console.log(`peer ${ids[0]} ${title} the item and peer ${ids[1]} deletes it: ${result}`);
        return result;
    }

    const isAsDescribed = [[1, 2], [2, 1]].every((ids) =>
        deleteAgainst("moves", (list) => list.move(0, 2), ids) === "bca bca" &&
        deleteAgainst("changes", (list) => list.set(0, "z"), ids) === "bc bc");
    process.exit(isAsDescribed ? 0 : 1);
'
