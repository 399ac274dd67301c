// Transactions solves challenges 6a to 6c. A server runs each transaction alone, and replicates its final writes
// afterwards. Lamport timestamps order the transactions equally everywhere, which gives read committed.
package main

import (
	"fmt"
	"sync"

	"examples/node"
)

type version struct {
	Time   int    `json:"time"`
	Writer string `json:"writer"`
	Value  any    `json:"value"`
}

var (
	mutex sync.Mutex
	clock int
	store = map[string]version{}
)

func transact(_ string, request struct{ Txn [][3]any }) (node.Body, error) {
	mutex.Lock()
	defer mutex.Unlock()
	clock++
	writes := map[string]version{}
	for index, operation := range request.Txn {
		if key := fmt.Sprint(operation[1]); operation[0] == "r" {
			request.Txn[index][2] = store[key].Value
		} else {
			store[key] = version{clock, node.ID, operation[2]}
			writes[key] = store[key]
		}
	}
	for _, peer := range node.IDs {
		if peer != node.ID && len(writes) > 0 {
			go node.SendUntilAcknowledged(peer, node.Body{"type": "replicate", "writes": writes})
		}
	}
	return node.Body{"txn": request.Txn}, nil
}

func replicate(_ string, request struct{ Writes map[string]version }) (node.Body, error) {
	mutex.Lock()
	defer mutex.Unlock()
	for key, write := range request.Writes {
		clock = max(clock, write.Time)
		if old := store[key]; write.Time > old.Time || write.Time == old.Time && write.Writer > old.Writer {
			store[key] = write
		}
	}
	return nil, nil
}

func main() {
	node.Handle("txn", transact)
	node.Handle("replicate", replicate)
	node.Run()
}
