#!/bin/sh
# npm @bjorn3/browser_wasi_shim 0.4.2: poll_oneoff treats an absolute deadline as a duration.
#
# Expected: waiting until the current monotonic time returns immediately.
# Observed: it waits for as long as the clock has been running: the clock doubles, from about 1 s to 2 s and then 4 s.
#   The shim supports absolute deadlines, but reads the flag from offset 36 of the subscription instead of 40.
# Impact: a periodic timer that uses absolute deadlines takes twice as long on every tick.
# Workaround: use relative timeouts, as the Go runtime does.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund @bjorn3/browser_wasi_shim@0.4.2 >&2 || exit 2
cd "$dir"

node --input-type=module -e '
    import { WASI } from "@bjorn3/browser_wasi_shim";
    const MONOTONIC = 1, RELATIVE = 0, ABSOLUTE = 1;
    const memory = new WebAssembly.Memory({ initial: 1 });
    const view = new DataView(memory.buffer);
    const wasi = new WASI([], [], [], { debug: false });
    wasi.initialize({ exports: { memory } });

    function now() {
        wasi.wasiImport.clock_time_get(MONOTONIC, 0n, 128);
        return view.getBigUint64(128, true);
    }

    function doublesClock(title, flags) {
        const start = now();
        view.setUint32(16, MONOTONIC, true);
        view.setBigUint64(24, flags === ABSOLUTE ? start : 0n, true);
        view.setUint16(40, flags, true);
        if (wasi.wasiImport.poll_oneoff(0, 64, 1, 96) !== 0) process.exit(1);
        const end = now();
        console.log(`${title}: from ${start / 1000000n} ms to ${end / 1000000n} ms`);
        return end >= 2n * start;
    }

    await new Promise((resolve) => setTimeout(resolve, 1000));
    const doubled = [
        doublesClock("wait for 0 ms", RELATIVE),
        doublesClock("wait until now", ABSOLUTE),
        doublesClock("wait until now", ABSOLUTE),
    ];
    process.exit(doubled.join(" ") === "false true true" ? 0 : 1);
'
