// Broadcast-naive solves challenge 3b, but not 3c. It forwards each message to its neighbours once, so a server that
// is cut off at that moment never receives it.
package main

import (
	"slices"
	"sync"

	"examples/node"
)

// Handlers run concurrently, so the mutex guards the other variables.
var (
	mutex     sync.Mutex
	neighbors []string
	messages  = []int{}
)

func topology(_ string, request struct{ Topology map[string][]string }) (node.Body, error) {
	mutex.Lock()
	defer mutex.Unlock()
	neighbors = request.Topology[node.ID]
	return nil, nil
}

// broadcast handles a message from a client or a neighbour. Only a new message is forwarded, so none circles for ever.
func broadcast(src string, request struct{ Message int }) (node.Body, error) {
	mutex.Lock()
	defer mutex.Unlock()
	if slices.Contains(messages, request.Message) {
		return nil, nil
	}
	messages = append(messages, request.Message)
	body := node.Body{"type": "gossip", "message": request.Message}
	for _, neighbor := range neighbors {
		if neighbor != src {
			node.Send(neighbor, body)
		}
	}
	return nil, nil
}

func read(_ string, _ struct{}) (node.Body, error) {
	mutex.Lock()
	defer mutex.Unlock()
	// The reply is encoded after the mutex is released, so it needs a copy.
	return node.Body{"messages": slices.Clone(messages)}, nil
}

func main() {
	node.Handle("topology", topology)
	node.Handle("broadcast", broadcast)
	node.Handle("gossip", broadcast)
	node.Handle("read", read)
	node.Run()
}
