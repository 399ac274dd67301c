// Kafka solves challenges 5a and 5b. Each log is one value in lin-kv, and an offset is an index into it.
package main

import "examples/node"

const service = "lin-kv"

// offsets has an offset for each key.
type offsets = map[string]int

type record struct {
	Key string
	Msg any
}

func send(_ string, request record) (node.Body, error) {
	appendMessage := func(log []any) []any {
		return append(log, request.Msg)
	}
	log, err := node.Update(service, "log/"+request.Key, appendMessage)
	return node.Body{"offset": len(log) - 1}, err
}

func poll(_ string, request struct{ Offsets offsets }) (node.Body, error) {
	// For each key, a list of pairs: an offset and its message.
	msgs := map[string][][2]any{}
	for key, start := range request.Offsets {
		log, err := node.Read[[]any](service, "log/"+key)
		if err != nil {
			return nil, err
		}
		for offset := start; offset < len(log); offset++ {
			msgs[key] = append(msgs[key], [2]any{offset, log[offset]})
		}
	}
	return node.Body{"msgs": msgs}, nil
}

func commit(_ string, request struct{ Offsets offsets }) (node.Body, error) {
	for key, offset := range request.Offsets {
		// A committed offset never decreases.
		raise := func(oldOffset int) int {
			return max(oldOffset, offset)
		}
		_, err := node.Update(service, "committed/"+key, raise)
		if err != nil {
			return nil, err
		}
	}
	return nil, nil
}

func listCommitted(_ string, request struct{ Keys []string }) (node.Body, error) {
	committed := offsets{}
	for _, key := range request.Keys {
		// The pointer is nil if nothing has been committed, which differs from offset 0.
		offset, err := node.Read[*int](service, "committed/"+key)
		if err != nil {
			return nil, err
		}
		if offset != nil {
			committed[key] = *offset
		}
	}
	return node.Body{"offsets": committed}, nil
}

func main() {
	node.Handle("send", send)
	node.Handle("poll", poll)
	node.Handle("commit_offsets", commit)
	node.Handle("list_committed_offsets", listCommitted)
	node.Run()
}
