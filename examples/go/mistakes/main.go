// Mistakes is an echo server for testing error messages. Server n0 makes a common mistake on its first request, and
// the number of servers selects which.
package main

import (
	"fmt"
	"os"
	"sync/atomic"

	"examples/node"
)

func makeMistake() {
	switch len(node.IDs) {
	case 1:
		panic("not written yet")
	case 2:
		os.Exit(3)
	case 3:
		fmt.Println("got a request")
	case 4:
		// WebAssembly has no preemption, so the other goroutine does not get a turn.
		var isReady atomic.Bool
		go isReady.Store(true)
		for !isReady.Load() {
		}
	}
}

func echo(_ string, request struct{ Echo any }) (node.Body, error) {
	if node.ID == "n0" {
		makeMistake()
	}
	return node.Body{"echo": request.Echo}, nil
}

func main() {
	node.Handle("echo", echo)
	node.Run()
}
