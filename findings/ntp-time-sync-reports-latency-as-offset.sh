#!/bin/sh
# npm ntp-time-sync 0.5.0: a clock whose error is below the network latency is reported as ahead by that latency.
#
# Expected: on a symmetric path, latency cancels out of the offset ((t2 - t1) + (t3 - t4)) / 2 of RFC 5905.
# Observed: the library adds the absolute values of the two terms. With 100 ms each way, it reports -100 ms for a correct
#   clock, and also for one that is 60 ms behind. Only errors larger than the latency are measured correctly. The
#   standard formula, applied to the library's own timestamps, gives 0 and +60 ms.
# Impact: on a well-synchronised host, the corrected time is worse than the system time, and is late by half the round
#   trip. Compute the offset from `getNetworkTime()` instead.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund ntp-time-sync@0.5.0 >&2 || exit 2

NODE_PATH=$dir/node_modules node -e '
    const { NtpTimeSync } = require("ntp-time-sync");
    const server = require("dgram").createSocket("udp4");
    const latency = 100;

    // The clock of the client advances only while a packet travels, so the results are exact.
    let now = Date.UTC(2024, 0, 1);
    let behind = 0;
    globalThis.Date = class extends Date {
        constructor(...args) { super(...(args.length ? args : [now])); }
        static now() { return now; }
    };

    server.on("message", (request, client) => {
        now += latency;
        const timestamp = (BigInt(now + behind - Date.UTC(1900, 0, 1)) << 32n) / 1000n;
        const reply = Buffer.alloc(48);
        reply.set([0x24, 1, 4, 0xec]); // A synchronised version 4 server of stratum 1.
        reply.write("GPS", 12);
        request.copy(reply, 24, 40, 48);
        for (const field of [16, 32, 40]) reply.writeBigUInt64BE(timestamp, field);
        now += latency;
        server.send(reply, client.port, client.address);
    });

    server.bind(0, "127.0.0.1", async () => {
        const { address, port } = server.address();
        const sync = new NtpTimeSync({ servers: [`${address}:${port}`] });
        const round = (milliseconds) => Math.round(milliseconds / 10) * 10 + 0;
        const observed = [];
        for (behind of [0, 60, 500]) {
            const reported = round((await sync.getTime(true)).offset);
            const t = await sync.getNetworkTime(address, port);
            const sum = (t.receiveTimestamp - t.originTimestamp) + (t.transmitTimestamp - t.destinationTimestamp);
            const standard = round(sum / 2);
            console.log(`clock ${behind} ms behind: reported offset ${reported} ms, standard formula ${standard} ms`);
            observed.push(`${reported}/${standard}`);
        }
        process.exit(observed.join() === "-100/0,-100/60,500/500" ? 0 : 1);
    });
'
