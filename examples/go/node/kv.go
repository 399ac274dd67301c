package node

// Read returns the value of a key in a service such as "lin-kv", or the zero value if the key does not exist.
func Read[Value any](service, key string) (Value, error) {
	var reply struct{ Value Value }
	err := Call(service, Body{"type": "read", "key": key}, &reply)
	if err == KeyDoesNotExist {
		err = nil
	}
	return reply.Value, err
}

// Update applies a function to the value of a key with compare-and-set, and returns the new value. It retries after
// a conflict, but not after a timeout, which could apply the function twice.
func Update[Value any](service, key string, change func(Value) Value) (Value, error) {
	for {
		from, err := Read[Value](service, key)
		if err != nil {
			return from, err
		}
		to := change(from)
		request := Body{"type": "cas", "key": key, "from": from, "to": to, "create_if_not_exists": true}
		var ignoredReply struct{}
		err = Call(service, request, &ignoredReply)
		if err != PreconditionFailed {
			return to, err
		}
	}
}
