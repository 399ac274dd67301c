#!/bin/sh
# Go 1.26.3 (conda-forge): on wasip1, Read returns the rest of a truncated UDP datagram as another message.
#
# Expected: the port's in-process network preserves datagram boundaries: each read consumes one datagram.
# Observed: after "ping1234" and "pong" are sent, two Read calls with a 4-byte buffer return "ping" and "1234".
#   ReadFrom returns "ping" and "pong", as both methods do on Linux.
# Impact: a UDP protocol tested under WASI receives messages that were never sent, if a datagram exceeds its buffer.
# Workaround: use ReadFrom, or a buffer that holds the largest datagram.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
micromamba create -y -q -p "$dir/env" -c conda-forge go-nocgo=1.26.3 >&2 || exit 2
cd "$dir"

cat > main.go <<'GO'
package main

import (
	"fmt"
	"net"
)

func exchange(read func(*net.UDPConn, []byte) (int, error)) (messages []string) {
	receiver := must(net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	sender := must(net.Dial("udp", receiver.LocalAddr().String()))
	buffer := make([]byte, 4)
	for _, message := range []string{"ping1234", "pong"} {
		must(sender.Write([]byte(message)))
		messages = append(messages, string(buffer[:must(read(receiver, buffer))]))
	}
	return messages
}

func readFrom(conn *net.UDPConn, buffer []byte) (int, error) {
	n, _, err := conn.ReadFrom(buffer)
	return n, err
}

func main() {
	fmt.Println("Read", exchange((*net.UDPConn).Read), "ReadFrom", exchange(readFrom))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
GO

export CGO_ENABLED=0 GOCACHE="${GOCACHE:-$dir/cache}"
native=$(env/bin/go run main.go) || exit 2
GOOS=wasip1 GOARCH=wasm env/bin/go build -o main.wasm main.go || exit 2
wasi=$(node --no-warnings -e '
    const wasi = new (require("node:wasi").WASI)({ version: "preview1" });
    WebAssembly.instantiate(require("node:fs").readFileSync("main.wasm"), wasi.getImportObject())
        .then(({ instance }) => process.exit(wasi.start(instance)));
') || exit 2
printf 'native: %s\nwasip1: %s\n' "$native" "$wasi"
[ "$native" = "Read [ping pong] ReadFrom [ping pong]" ] && [ "$wasi" = "Read [ping 1234] ReadFrom [ping pong]" ]
