// Echo solves challenge 1: it returns each request's payload.
package main

import "examples/node"

func echo(_ string, request struct{ Echo any }) (node.Body, error) {
	return node.Body{"echo": request.Echo}, nil
}

func main() {
	node.Handle("echo", echo)
	node.Run()
}
