// Kafka solves challenges 5a and 5b. Each log is one value in lin-kv, and an offset is an index into it.
package main

import "examples/node"

const service = "lin-kv"

type offsets = map[string]int

type record struct {
	Key string
	Msg any
}

func send(_ string, request record) (node.Body, error) {
	log, err := node.Update(service, "log/"+request.Key, func(log []any) []any { return append(log, request.Msg) })
	return node.Body{"offset": len(log) - 1}, err
}

func poll(_ string, request struct{ Offsets offsets }) (node.Body, error) {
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
		if _, err := node.Update(service, "committed/"+key, func(old int) int { return max(old, offset) }); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

func listCommitted(_ string, request struct{ Keys []string }) (node.Body, error) {
	committed := offsets{}
	for _, key := range request.Keys {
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
