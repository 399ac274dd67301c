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
differing() {
    paste "$1" "$2" | awk '$1 != $2 { n++ } END { print n + 0 }'
}

owners random abcd > "$dir/one"
owners random abcd > "$dir/two"
owners uniform abcd > "$dir/even"
owners uniform abcd > "$dir/even-again"
owners uniform dcba > "$dir/even-reversed"

chance=$(differing "$dir/one" "$dir/two")
same_order=$(differing "$dir/even" "$dir/even-again")
other_order=$(differing "$dir/even" "$dir/even-reversed")
echo "keys of 10000 with two owners: by default $chance; uniform $same_order; uniform, other order $other_order"

[ "$chance" -gt 5000 ] && [ "$same_order" -eq 0 ] && [ "$other_order" -eq 10000 ]
