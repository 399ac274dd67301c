// Transactions solves challenges 6a to 6c. A server runs each transaction alone, and replicates its final writes
// afterwards. Lamport timestamps order the transactions equally everywhere, which gives read committed.
package main

import (
	"fmt"
	"sync"

	"examples/node"
)

// version is the value of a key, with the Lamport time and the server of the transaction that wrote it.
type version struct {
	Time   int    `json:"time"`
	Writer string `json:"writer"`
	Value  any    `json:"value"`
}

// isNewer compares two versions by time. Two servers may choose the same time, and then their ids break the tie.
func isNewer(one, other version) bool {
	if one.Time == other.Time {
		return one.Writer > other.Writer
	}
	return one.Time > other.Time
}

// Handlers run concurrently, so the mutex guards the other variables.
var (
	mutex sync.Mutex
	clock int
	store = map[string]version{}
)

// transact runs a list of writes such as ["w", 1, 5] and reads such as ["r", 1, null]. The reply repeats the list,
// with the values that were read.
func transact(_ string, request struct{ Txn [][3]any }) (node.Body, error) {
	mutex.Lock()
	defer mutex.Unlock()
	clock++
	writes := map[string]version{}
	for index, operation := range request.Txn {
		kind := operation[0]
		key := fmt.Sprint(operation[1])
		value := operation[2]
		if kind == "r" {
			request.Txn[index][2] = store[key].Value
		} else {
			store[key] = version{Time: clock, Writer: node.ID, Value: value}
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

// replicate applies the writes of another server's transaction, except where this server has a newer version.
func replicate(_ string, request struct{ Writes map[string]version }) (node.Body, error) {
	mutex.Lock()
	defer mutex.Unlock()
	for key, write := range request.Writes {
		clock = max(clock, write.Time)
		if isNewer(write, store[key]) {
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
