#!/bin/sh
# npm @automerge/automerge 3.5.0: a counter created concurrently by two replicas does not show local increments.
#
# Expected: the two counters conflict and one wins, hiding some increments. From then on there is one counter, and
#   replicas with the same changes read the same value.
# Observed: the winning counter is 4. After an increment, the incrementing replica still reads 4. The replica that
#   receives the change reads 5, as does the first after a save and reload.
# Impact: one history yields two values until the next restart, and the writer cannot read its own write.
# Workaround: create a document's counters once, before sharing it.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund @automerge/automerge@3.5.0 >&2 || exit 2

NODE_PATH=$dir/node_modules node -e '
    const A = require("@automerge/automerge");
    const replica = (name) => A.init(name.repeat(32));
    const create = (doc) => A.change(doc, (draft) => { draft.likes = new A.Counter(0); });
    const increment = (doc, by) => A.change(doc, (draft) => { draft.likes.increment(by); });
    const read = (doc) => doc.likes.value;
    const readAfterReload = (doc) => read(A.load(A.save(doc)));

    // Two replicas count to 3 and 4 and merge. The first then increments, and the second receives the change.
    function runScenario(title, first, second) {
        first = increment(first, 3);
        second = increment(second, 4);
        first = A.merge(first, second);
        second = A.merge(second, first);
        const merged = [read(first), readAfterReload(first)];
        first = increment(first, 1);
        second = A.merge(second, first);
        const incremented = [read(first), readAfterReload(first), read(second), readAfterReload(second)];
        console.log(`${title}: after the merge: ${merged[0]} (reloaded: ${merged[1]}); ` +
            `after an increment: ${incremented[0]} (reloaded: ${incremented[1]}); ` +
            `on the second replica: ${incremented[2]} (reloaded: ${incremented[3]})`);
        return [...merged, ...incremented].join(" ");
    }

    const shared = create(replica("a"));
    const createdOnce = runScenario("created once", shared, A.clone(shared, "b".repeat(32)));
    const createdTwice = runScenario("created twice", create(replica("a")), create(replica("b")));
    process.exit(createdOnce === "7 7 8 8 8 8" && createdTwice === "4 4 4 5 5 5" ? 0 : 1);
'
