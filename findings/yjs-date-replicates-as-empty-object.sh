#!/bin/sh
# npm yjs 13.6.33: a map accepts a Date, but other replicas receive an empty object.
#
# Expected: a map rejects a Date, as it does other objects that it cannot encode.
# Observed: a RegExp is rejected with "Unexpected content type", but a Date is accepted. The writer reads
#   "1970-01-01T00:00:00.000Z", and a replica with the same state vector reads {}.
# Impact: the replicas differ without an error, and the date is missing from the saved document.
# Workaround: store dates as numbers or strings.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund yjs@13.6.33 >&2 || exit 2

NODE_PATH=$dir/node_modules node -e '
    const Y = require("yjs");

    function replicate(value) {
        const [writer, reader] = [new Y.Doc(), new Y.Doc()];
        try {
            writer.getMap().set("due", value);
        } catch (error) {
            return error.message;
        }
        Y.applyUpdate(reader, Y.encodeStateAsUpdate(writer));
        const isInSync = String(Y.encodeStateVector(writer)) === String(Y.encodeStateVector(reader));
        return JSON.stringify([writer.getMap().get("due"), reader.getMap().get("due"), isInSync]);
    }

    const results = [0, /a/, new Date(0)].map(replicate);
    console.log("[writer, reader, same state vector] for a number, a RegExp and a Date:", results);
    const expected = ["[0,0,true]", "Unexpected content type", `["1970-01-01T00:00:00.000Z",{},true]`];
    process.exit(results.join() === expected.join() ? 0 : 1);
'
