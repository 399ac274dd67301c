#!/bin/sh
# npm loro-crdt 1.20.0: deleting a map key that never existed can erase a concurrent write.
#
# Expected: deleting an absent key changes nothing, so it is not replicated and the other replica's value survives.
# Observed: the deletion competes with the write. If the deleting replica has the higher peer id, both end with {};
#   otherwise both end with {"draft":1}.
# Impact: unconditional clean-up code discards data that its replica has never seen.
# Workaround: delete a key only if it is present.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund loro-crdt@1.20.0 >&2 || exit 2

NODE_PATH=$dir/node_modules node -e '
    const { LoroDoc } = require("loro-crdt");
    const replica = (id) => { const doc = new LoroDoc(); doc.setPeerId(id); return doc; };
    const sync = (a, b) => { b.import(a.export({ mode: "update" })); a.import(b.export({ mode: "update" })); };

    function run(title, ids, cleanUp) {
        const docs = ids.map(replica);
        const maps = docs.map((doc) => doc.getMap("map"));
        cleanUp(maps[0]);
        maps[1].set("draft", 1);
        sync(...docs);
        console.log(`peer ${ids[0]} ${title} and peer ${ids[1]} writes: ${JSON.stringify(maps)}`);
        return maps.map((map) => map.size).join("");
    }

    const sizes = [
        run("deletes", [2, 1], (map) => map.delete("draft")),
        run("deletes", [1, 2], (map) => map.delete("draft")),
        run("deletes if present", [2, 1], (map) => map.keys().includes("draft") && map.delete("draft")),
    ];
    process.exit(sizes.join(" ") === "00 11 11" ? 0 : 1);
'
