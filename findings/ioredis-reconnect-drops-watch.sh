#!/bin/sh
# npm ioredis 6.2.0 (Redis 7.0.15): after a reconnection, a transaction commits although its watched key changed.
#
# Expected: the sequence WATCH, read, MULTI, write, EXEC either overwrites the value that was read or fails.
# Observed: the watch ends with the connection. The library reconnects automatically and sends the transaction
#   unguarded, with no failed call or "error" event. From 100, one client subtracts 10 while another subtracts 30: both
#   succeed, leaving 90. npm redis 6.4.0 rejects the same transaction ("Client reconnected after WATCH").
# Impact: one dropped connection turns compare-and-set into an unconditional write.
# Workaround: compare and write in a single server-side script, or disable reconnection on the watching connection
#   (`retryStrategy: () => null`).
set -eu
dir=$(mktemp -d)
server=
trap 'test -z "$server" || kill "$server"; wait; rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund ioredis@6.2.0 redis@6.4.0 >&2 || exit 2
(
    cd "$dir"
    apt-get -qq -o APT::Sandbox::User=root download \
        'redis-server=5:7.0.15*' 'redis-tools=5:7.0.15*' libatomic1 libjemalloc2 liblzf1
    for package in *.deb; do dpkg-deb -x "$package" .; done
) >&2 || exit 2
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
library=$(echo "$dir"/usr/lib/*-linux-gnu)
LD_LIBRARY_PATH=$library "$dir/usr/bin/redis-server" --port "$port" --bind 127.0.0.1 --save '' > "$dir/log" &
server=$!

NODE_PATH=$dir/node_modules node - "$port" <<'JS'
const Redis = require("ioredis");
const { createClient } = require("redis");
const { setTimeout: sleep } = require("timers/promises");
const url = `redis://127.0.0.1:${process.argv[2]}`;
const other = new Redis(url).on("error", () => {});

async function runScenario(title, client, disconnect) {
    let errors = 0;
    client.on("error", () => errors++);
    await other.set("stock", 100);
    await client.watch("stock");
    const read = await client.get("stock");
    if (disconnect) await other.client("kill", "type", "normal"); // Closes all other connections.
    await other.decrby("stock", 30);
    await sleep(1500);
    const transaction = client.multi().set("stock", String(read - 10));
    const outcome = await transaction.exec().then(ok => (ok ? "committed" : "aborted"), error => error.message);
    const finalValue = await other.get("stock");
    console.log(`${title}: ${outcome}; final value ${finalValue}; ${errors} error events`);
    return finalValue;
}

(async () => {
    await other.ping();
    const values = [
        await runScenario("ioredis, connection stays open", new Redis(url), false),
        await runScenario("ioredis, connection closed", new Redis(url), true),
        await runScenario("ioredis, closed without reconnection", new Redis(url, { retryStrategy: () => null }), true),
        await runScenario("redis, connection closed", await createClient({ url }).connect(), true),
    ];
    process.exit(values.join() === "70,90,70,70" ? 0 : 1);
})().catch(error => {
    console.error(error);
    process.exit(2);
});
JS
