// Unique-ids solves challenge 2 with 128 random bits, which need neither coordination nor a disk.
package main

import (
	"crypto/rand"
	"encoding/hex"

	"examples/node"
)

func generate(_ string, _ struct{}) (node.Body, error) {
	id := make([]byte, 16)
	_, err := rand.Read(id)
	return node.Body{"id": hex.EncodeToString(id)}, err
}

func main() {
	node.Handle("generate", generate)
	node.Run()
}
