// Broadcast solves challenge 3c. It forwards each message to its neighbours until they acknowledge it. That survives
// partitions but not crashes, because nobody repeats an acknowledged message to a server that has forgotten it.
package main

import (
	"slices"
	"sync"

	"examples/node"
)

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
			go node.SendUntilAcknowledged(neighbor, body)
		}
	}
	return nil, nil
}

func read(string, struct{}) (node.Body, error) {
	mutex.Lock()
	defer mutex.Unlock()
	return node.Body{"messages": slices.Clone(messages)}, nil
}

func main() {
	node.Handle("topology", topology)
	node.Handle("broadcast", broadcast)
	node.Handle("gossip", broadcast)
	node.Handle("read", read)
	node.Run()
}
