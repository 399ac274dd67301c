// Package labrpc replaces the course's package of that name, so that calls travel over the simulated network.
package labrpc

// ClientEnd is the connection to one server.
type ClientEnd struct {
	call func(method string, args, reply interface{}) bool
}

// Connect returns a connection whose calls are made by a function.
func Connect(call func(method string, args, reply interface{}) bool) *ClientEnd {
	return &ClientEnd{call}
}

// Call invokes a method such as "Raft.RequestVote", and returns whether its reply arrived.
func (end *ClientEnd) Call(method string, args, reply interface{}) bool {
	return end.call(method, args, reply)
}
