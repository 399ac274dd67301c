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
    const count = (doc, by) => A.change(doc, (draft) => { draft.likes.increment(by); });
    const shown = (doc) => doc.likes.value;
    const loaded = (doc) => shown(A.load(A.save(doc)));

    // Two replicas count to 3 and 4 and merge. The first then increments, and the second receives the change.
    function story(title, first, second) {
        first = count(first, 3);
        second = count(second, 4);
        first = A.merge(first, second);
        second = A.merge(second, first);
        const met = [shown(first), loaded(first)];
        first = count(first, 1);
        second = A.merge(second, first);
        const later = [shown(first), loaded(first), shown(second), loaded(second)];
        console.log(`${title}: they meet: shown ${met[0]}, loaded ${met[1]}; one more: shown ${later[0]}, ` +
            `loaded ${later[1]}; on the second: shown ${later[2]}, loaded ${later[3]}`);
        return [...met, ...later].join(" ");
    }

    const shared = create(replica("a"));
    const one = story("created once", shared, A.clone(shared, "b".repeat(32)));
    const two = story("created twice", create(replica("a")), create(replica("b")));
    process.exit(one === "7 7 8 8 8 8" && two === "4 4 4 5 5 5" ? 0 : 1);
'
