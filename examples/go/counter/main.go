// Counter solves challenge 4 with one key in seq-kv.
package main

import (
	"fmt"
	"math/rand"

	"examples/node"
)

const service = "seq-kv"

func add(_ string, request struct{ Delta int }) (node.Body, error) {
	_, err := node.Update(service, "sum", func(sum int) int { return sum + request.Delta })
	return nil, err
}

func read(string, struct{}) (node.Body, error) {
	// The service may answer from an old state, but not from one before this server's last write.
	write := node.Body{"type": "write", "key": "barrier", "value": fmt.Sprint(rand.Uint64())}
	if err := node.Call(service, write, &struct{}{}); err != nil {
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
