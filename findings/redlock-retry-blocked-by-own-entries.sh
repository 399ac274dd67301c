#!/bin/sh
# npm redlock 5.0.0-beta.2 and @sesamecare-oss/redlock 1.4.0 (Redis 7.0.15): a retrying client is blocked by its own
# earlier attempts.
#
# Expected: a client waiting for a lock on three servers acquires it on the first attempt after two become free.
# Observed: an attempt that locks one server does not release it, and the next attempt counts that server as a vote
#   against. Here the previous holder's entries are removed one at a time, with an attempt in between. The client ends
#   up holding all three servers, uncontended, yet fails after its ten retries. redlock 4.2.0 acquires the lock.
# Impact: the algorithm requires unlocking all servers after each failed attempt; these libraries do so only after the
#   last.
# Workaround: set `retryCount: 0` and call `acquire` in your own retry loop.
set -eu
dir=$(mktemp -d)
servers=
trap 'test -z "$servers" || kill $servers; wait; rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund ioredis@6.2.0 \
    redlock@5.0.0-beta.2 redlock4@npm:redlock@4.2.0 @sesamecare-oss/redlock@1.4.0 >&2 || exit 2
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download \
        'redis-server=5:7.0.15*' 'redis-tools=5:7.0.15*' libatomic1 libjemalloc2 liblzf1
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
library=$(echo "$dir"/usr/lib/*-linux-gnu)
for name in a b c; do
    LD_LIBRARY_PATH=$library "$dir/usr/bin/redis-server" --port 0 --unixsocket "$dir/$name" --save '' > "$dir/$name.log" &
    servers="$servers $!"
done

NODE_PATH=$dir/node_modules node - "$dir/a" "$dir/b" "$dir/c" <<'JS'
const Redis = require("ioredis");
const { setTimeout: sleep } = require("timers/promises");
const servers = process.argv.slice(2).map(path => new Redis(path).on("error", () => {}));
const TTL = 30000;

async function runScenario(title, Redlock, { simultaneous = false, ownLoop = false } = {}) {
    const previous = await new Redlock(servers).acquire([title], TTL);
    const locks = new Redlock(servers, { retryCount: ownLoop ? 0 : 10, retryDelay: 500, retryJitter: 0 });
    const acquire = () => locks.acquire([title], TTL).then(() => true, () => false);
    const waiter = (async () => {
        for (let calls = ownLoop ? 11 : 1; calls > 0; calls--) {
            if (await acquire()) return true;
            await sleep(500);
        }
        return false;
    })();
    // The release by the previous holder reaches the servers simultaneously or one second apart.
    await sleep(250);
    for (const server of servers) {
        await server.del(title);
        if (!simultaneous) await sleep(1000);
    }
    await sleep(500);
    const entries = await Promise.all(servers.map(server => server.get(title)));
    const own = entries.filter(entry => entry && entry !== previous.value).length;
    const acquired = await waiter;
    console.log(`${title}: the waiter holds ${own} of 3 servers and ${acquired ? "acquires the lock" : "fails"}`);
    return acquired ? "lock" : own;
}

(async () => {
    await Promise.all(servers.map(server => server.ping()));
    const Redlock5 = require("redlock").default;
    const observed = [
        await runScenario("redlock 5, released simultaneously", Redlock5, { simultaneous: true }),
        await runScenario("redlock 5, released one at a time", Redlock5),
        await runScenario("@sesamecare-oss/redlock, one at a time", require("@sesamecare-oss/redlock").Redlock),
        await runScenario("redlock 4, one at a time", require("redlock4")),
        await runScenario("redlock 5 in a loop, one at a time", Redlock5, { ownLoop: true }),
    ];
    process.exit(observed.join() === "lock,3,3,lock,lock" ? 0 : 1);
})().catch(error => {
    console.error(error);
    process.exit(2);
});
JS
