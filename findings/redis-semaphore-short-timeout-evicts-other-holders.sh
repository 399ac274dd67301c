#!/bin/sh
# npm redis-semaphore 5.8.0 (Redis 7.0.15): a client with a short `lockTimeout` takes a permit that has not expired.
#
# Expected: a permit expires after its holder's `lockTimeout`. The README refers to `Mutex` for this option's meaning.
# Observed: `Semaphore` stores when each permit was last renewed, and a client applies its own timeout to all of them.
#   Here the only permit is taken for 10 minutes. After 1.2 s, a client with a timeout of 1 s takes it too, and both report
#   `isAcquired`: 2 holders. With equal timeouts, or with `Mutex`, there is 1.
# Impact: if long and short jobs share a semaphore, or a rolling deployment shortens the timeout, the limit is exceeded
#   without any fault or clock skew. The first holder finds out at its next renewal, by default after 80% of its timeout.
# Workaround: use the same `lockTimeout` in all clients of a key.
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund redis-semaphore@5.8.0 ioredis@5.6.1 >&2 || exit 2
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download \
        'redis-server=5:7.0.15*' 'redis-tools=5:7.0.15*' libatomic1 libjemalloc2 liblzf1
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
library=$(echo "$dir"/usr/lib/*-linux-gnu)
LD_LIBRARY_PATH=$library "$dir/usr/bin/redis-server" --port 0 --unixsocket "$dir/socket" --save '' > "$dir/log" &
server=$!

cat > "$dir/run.mjs" <<'JS'
import { setTimeout as sleep } from "node:timers/promises";
import Redis from "ioredis";
import { Mutex, Semaphore } from "redis-semaphore";

const LONG_MS = 600_000;
const SHORT_MS = 1_000;

function createLock(kind, key, lockTimeout) {
    // Connection errors are expected while the server starts. Commands still fail if it never does.
    const redis = new Redis({ path: process.argv[2] }).on("error", () => {});
    const options = { lockTimeout, acquireAttemptsLimit: 1 };
    return kind === "Mutex" ? new Mutex(redis, key, options) : new Semaphore(redis, key, 1, options);
}

async function countHolders(kind, secondTimeout) {
    const locks = [LONG_MS, secondTimeout].map((timeout) => createLock(kind, `jobs-${secondTimeout}`, timeout));
    await locks[0].acquire();
    await sleep(SHORT_MS + 200);
    await locks[1].tryAcquire();
    const holders = locks.filter((lock) => lock.isAcquired).length;
    await Promise.all(locks.map((lock) => lock.release()));
    console.log(`${kind} with timeouts of ${LONG_MS} and ${secondTimeout} ms: limit 1, holders ${holders}`);
    return holders;
}

try {
    const observed = [
        await countHolders("Mutex", SHORT_MS),
        await countHolders("Semaphore", LONG_MS),
        await countHolders("Semaphore", SHORT_MS),
    ];
    process.exit(observed.join() === "1,1,2" ? 0 : 1);
} catch (error) {
    console.error(error);
    process.exit(2);
}
JS
node "$dir/run.mjs" "$dir/socket"
