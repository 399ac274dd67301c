// Package node implements a server's side of Maelstrom's protocol: one JSON message per line on standard input and
// output. It keeps the examples free of dependencies; programs that use Maelstrom's own Go library work as well.
package node

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// Body is the body of an outgoing message.
type Body map[string]any

// Code is one of Maelstrom's error codes.
type Code int

// After Timeout and Crash, the operation may still take effect.
const (
	Timeout            Code = 0
	NotSupported       Code = 10
	Crash              Code = 13
	KeyDoesNotExist    Code = 20
	PreconditionFailed Code = 22
)

func (code Code) Error() string {
	return fmt.Sprintf("error %d", int(code))
}

var (
	// ID is this server's id. It is set before any handler runs.
	ID string
	// IDs lists all servers, including this one.
	IDs []string

	// handlers holds the function for each type of message.
	handlers = map[string]func(message) (Body, error){}
	// pending holds the channel on which each call waits for its reply, by msg_id.
	pending sync.Map
	// lastMsgID is the msg_id of the latest call.
	lastMsgID atomic.Int64
)

// message is an incoming message, with the common fields of its body decoded.
type message struct {
	Src    string
	Body   json.RawMessage
	header struct {
		Type      string
		MsgID     *int64 `json:"msg_id"`
		InReplyTo *int64 `json:"in_reply_to"`
		Code      Code
		NodeID    string   `json:"node_id"`
		NodeIDs   []string `json:"node_ids"`
	}
}

// Handle registers the handler for a type of message. Each message is handled in its own goroutine. If it has a
// msg_id, the result is sent back as TYPE_ok or as an error.
func Handle[Request any](kind string, handler func(src string, request Request) (Body, error)) {
	handlers[kind] = func(msg message) (Body, error) {
		var request Request
		if err := json.Unmarshal(msg.Body, &request); err != nil {
			return nil, err
		}
		return handler(msg.Src, request)
	}
}

// Send sends a message once, without asking for a reply.
func Send(dest string, body Body) {
	output := json.NewEncoder(os.Stdout)
	err := output.Encode(Body{"src": ID, "dest": dest, "body": body})
	exitOnError(err)
}

// Call sends a request once, and decodes the reply into result. It returns Timeout after a second.
func Call(dest string, body Body, result any) error {
	id := lastMsgID.Add(1)
	// The channel has room for the reply, so dispatch never blocks, even if this call has just timed out.
	replies := make(chan message, 1)
	pending.Store(id, replies)
	defer pending.Delete(id)
	Send(dest, merge(body, Body{"msg_id": id}))
	timer := time.NewTimer(time.Second)
	defer timer.Stop()
	select {
	case reply := <-replies:
		if reply.header.Type == "error" {
			return reply.header.Code
		}
		return json.Unmarshal(reply.Body, result)
	case <-timer.C:
		return Timeout
	}
}

// SendUntilAcknowledged repeats a request every second until it is answered. It may arrive more than once.
func SendUntilAcknowledged(dest string, body Body) {
	for {
		var ignoredReply struct{}
		err := Call(dest, body, &ignoredReply)
		if err != Timeout {
			return
		}
		log.Printf("no reply from %s; retrying", dest)
	}
}

// Run handles messages until standard input is closed.
func Run() {
	// A late reply to a call from before a restart must not match a new call.
	lastMsgID.Store(time.Now().UnixMicro() % 1e12)
	input := json.NewDecoder(os.Stdin)
	for {
		var msg message
		err := input.Decode(&msg)
		if err == io.EOF {
			return
		}
		exitOnError(err)
		err = json.Unmarshal(msg.Body, &msg.header)
		exitOnError(err)
		dispatch(msg)
	}
}

// dispatch passes a reply to the call that waits for it, and any other message to its handler.
func dispatch(msg message) {
	handler := handlers[msg.header.Type]
	switch {
	case msg.header.InReplyTo != nil:
		replies, isWaiting := pending.LoadAndDelete(*msg.header.InReplyTo)
		if isWaiting {
			replies.(chan message) <- msg
		}
	case msg.header.Type == "init":
		ID = msg.header.NodeID
		IDs = msg.header.NodeIDs
		msg.reply(nil, nil)
	case handler == nil:
		msg.reply(nil, NotSupported)
	default:
		// A handler may wait for a reply, which Run must go on to read.
		go func() {
			body, err := handler(msg)
			msg.reply(body, err)
		}()
	}
}

// reply answers with the body, or with an error if err is not nil. A message without a msg_id gets no answer.
func (msg message) reply(body Body, err error) {
	kind := msg.header.Type + "_ok"
	if err != nil {
		log.Printf("%s failed: %v", msg.header.Type, err)
		code, isCode := err.(Code)
		if !isCode {
			code = Crash
		}
		kind = "error"
		body = Body{"code": code}
	}
	if msg.header.MsgID != nil {
		Send(msg.Src, merge(body, Body{"type": kind, "in_reply_to": msg.header.MsgID}))
	}
}

// merge copies the fields of from to into, and returns into.
func merge(from, into Body) Body {
	for key, value := range from {
		into[key] = value
	}
	return into
}

func exitOnError(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
