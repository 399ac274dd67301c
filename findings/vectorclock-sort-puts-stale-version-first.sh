#!/bin/sh
# npm vectorclock 0.0.0: sorting can put an overwritten version first, so read repair discards its successor.
#
# Expected: the README's read repair (sort descending, then keep the first version and those concurrent with it) returns
#   the latest versions.
# Observed: concurrent clocks compare as equal, so both sorts leave {a:1} and {a:2} in place if {b:1} lies between them.
#   Read repair of {a:1}, {b:1}, {a:2} keeps the stale {a:1} and discards {a:2}.
# Impact: the order of three replies decides whether a write is lost. Instead of sorting, compare all pairs and keep
#   each version that precedes no other.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund vectorclock@0.0.0 >&2 || exit 2

NODE_PATH=$dir/node_modules node -e '
    const { ascSort, compare, descSort, isConcurrent } = require("vectorclock");
    const [stale, latest, other] = [{ a: 1 }, { a: 2 }, { b: 1 }];
    const sort = (versions) => [...versions].sort(ascSort);
    const repair = (versions) => [...versions].sort(descSort).filter((each, _, [first]) => isConcurrent(each, first));
    const allPairs = (versions) => versions.filter((a) => versions.every((b) => compare(a, b) >= 0));

    function runScenario(operation, versions, expected) {
        const result = JSON.stringify(operation(versions));
        console.log(`${operation.name} ${JSON.stringify(versions)}: ${result}`);
        return result === JSON.stringify(expected);
    }

    const matches = [
        runScenario(sort, [latest, other, stale], [latest, other, stale]),
        runScenario(repair, [stale, latest, other], [latest, other]),
        runScenario(repair, [stale, other, latest], [stale, other]),
        runScenario(allPairs, [stale, other, latest], [other, latest]),
    ];
    process.exit(matches.every(Boolean) ? 0 : 1);
'
