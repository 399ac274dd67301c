// Counter solves challenge 4 with one key in seq-kv.
package main

import (
	"fmt"
	"math/rand"

	"examples/node"
)

const service = "seq-kv"

func add(_ string, request struct{ Delta int }) (node.Body, error) {
	addDelta := func(sum int) int {
		return sum + request.Delta
	}
	_, err := node.Update(service, "sum", addDelta)
	return nil, err
}

func read(_ string, _ struct{}) (node.Body, error) {
	// The service may answer from an old state, but not from one before this server's last write. Writing a random
	// value to another key therefore makes the read below up to date.
	write := node.Body{"type": "write", "key": "barrier", "value": fmt.Sprint(rand.Uint64())}
	var ignoredReply struct{}
	if err := node.Call(service, write, &ignoredReply); err != nil {
		return nil, err
	}
	sum, err := node.Read[int](service, "sum")
	return node.Body{"value": sum}, err
}

func main() {
	node.Handle("add", add)
	node.Handle("read", read)
	node.Run()
}
