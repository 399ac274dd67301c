#!/bin/sh
# npm consistent-hash 1.2.2: two clients with the same servers disagree on the owner of most keys.
#
# Expected: ownership is a function of the names, as in any ring that hashes its servers, so clients agree without
#   coordination.
# Observed: each process picks the ring positions at random. With four servers, two clients disagree on about 75% of the
#   keys. With `distribution: 'uniform'` they agree only if they added the servers in the same order; in reverse order
#   they disagree on every key.
# Impact: with several processes, or after a restart, caches go cold and one lock maps to two servers.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund consistent-hash@1.2.2 >&2 || exit 2

# Prints the owners of 10,000 keys, as computed by a new process: owners DISTRIBUTION SERVERS
owners() {
    NODE_PATH=$dir/node_modules node -e '
        const ConsistentHash = require("consistent-hash");
        const [distribution, servers] = process.argv.slice(1);
        const ring = new ConsistentHash({ distribution });
        for (const server of servers) ring.add(server);
        for (let i = 0; i < 10000; i++) console.log(ring.get("key-" + i));
    ' "$1" "$2"
}

# Counts the keys whose owner differs between two lists.
count_differences() {
    paste "$1" "$2" | awk '$1 != $2 { n++ } END { print n + 0 }'
}

owners random abcd > "$dir/random"
owners random abcd > "$dir/random-again"
owners uniform abcd > "$dir/uniform"
owners uniform abcd > "$dir/uniform-again"
owners uniform dcba > "$dir/uniform-reversed"

by_default=$(count_differences "$dir/random" "$dir/random-again")
same_order=$(count_differences "$dir/uniform" "$dir/uniform-again")
reverse_order=$(count_differences "$dir/uniform" "$dir/uniform-reversed")
echo "keys (of 10000) whose owner differs between processes: default: $by_default; uniform: $same_order;" \
    "uniform, reverse order: $reverse_order"

[ "$by_default" -gt 5000 ] && [ "$same_order" -eq 0 ] && [ "$reverse_order" -eq 10000 ]
