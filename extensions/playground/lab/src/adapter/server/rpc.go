package server

import (
	"bytes"
	"encoding/base64"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"time"
)

// The time after which a call fails. It never fails at once, because some solutions retry without a pause.
const callTimeout = 2 * time.Second

// The start of the field that has the arguments or the reply. The page hides fields that begin with an underscore.
const gobField = `"_gob":"`

// calls holds the calls that wait for a reply.
type calls struct {
	mutex   sync.Mutex
	lastID  int
	pending map[int]chan []byte
}

// begin returns the id of a new call, and the channel for its reply.
func (c *calls) begin() (int, chan []byte) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.lastID == 0 {
		// A late reply to a call from before a crash must not match a new one.
		c.lastID = int(time.Now().UnixNano() / 1000 % 1e10)
	}
	c.lastID++
	c.pending[c.lastID] = make(chan []byte, 1)
	return c.lastID, c.pending[c.lastID]
}

// finish passes on a reply, or nil after a timeout, unless the call has ended.
func (c *calls) finish(id int, reply []byte) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if result, ok := c.pending[id]; ok {
		delete(c.pending, id)
		result <- reply
	}
}

// call sends a request and waits for its reply.
func (s *server) call(peer, method string, args, reply interface{}) bool {
	name := method[strings.LastIndex(method, ".")+1:]
	s.warnOfUnexportedFields(reflect.TypeOf(args))
	s.warnOfUnexportedFields(reflect.TypeOf(reply))
	id, result := s.calls.begin()
	voteTerm := s.election.noteRequest(s.id, name, args)
	s.send(peer, `"type":"`+name+`","msg_id":`+strconv.Itoa(id)+","+encode(args))
	timeout := time.AfterFunc(callTimeout, func() { s.calls.finish(id, nil) })
	data := <-result
	timeout.Stop()
	if data != nil {
		decode(data, reply)
		s.election.noteReply(peer, voteTerm, reply)
	}
	s.election.check()
	return data != nil
}

// serveCall runs the solution's handler for a request, and sends its reply.
func (s *server) serveCall(msg *message) {
	<-s.started
	s.warnIfBlocked()
	name := msg.Body.Type
	handler := reflect.ValueOf(s.raft).MethodByName(name)
	if !handler.IsValid() || handler.Type().NumIn() != 2 || handler.Type().In(1).Kind() != reflect.Ptr {
		panic(fmt.Sprintf("a call of Raft.%s needs an exported method %s(args *Args, reply *Reply)", name, name))
	}
	args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	decode(msg.Body.Gob, args.Interface())
	s.election.noteReceipt(name, args.Interface())
	handler.Call([]reflect.Value{args.Elem(), reply})
	s.send(msg.Src, `"type":"`+name+`Reply","in_reply_to":`+strconv.Itoa(msg.Body.MsgID)+","+encode(reply.Interface()))
	s.election.check()
}

// warnOfUnexportedFields names the fields of a type that gob silently leaves out.
func (s *server) warnOfUnexportedFields(kind reflect.Type) {
	if _, isRepeated := s.seen.LoadOrStore(kind, true); isRepeated || kind == nil {
		return
	}
	switch kind.Kind() {
	case reflect.Ptr, reflect.Slice, reflect.Array, reflect.Map:
		s.warnOfUnexportedFields(kind.Elem())
	case reflect.Struct:
		// A standard type, such as time.Time, may encode itself.
		for index := 0; index < kind.NumField() && strings.HasPrefix(kind.PkgPath(), "lab/"); index++ {
			if field := kind.Field(index); field.IsExported() {
				s.warnOfUnexportedFields(field.Type)
			} else {
				s.warn(fmt.Sprintf("%s.%s is never sent, because it begins with a lower-case letter", kind.Name(), field.Name))
			}
		}
	}
}

// encode returns the JSON fields that carry a value: first as gob, whose rules solutions rely on, and then readably.
func encode(value interface{}) string {
	var data bytes.Buffer
	must(gob.NewEncoder(&data).Encode(value))
	fields := gobField + base64.StdEncoding.EncodeToString(data.Bytes()) + `"`
	// JSON cannot express every type that gob can.
	if text, err := json.Marshal(value); err == nil && text[0] == '{' && len(text) > 2 {
		fields += "," + string(text[1:len(text)-1])
	}
	return fields
}

func decode(data []byte, pointer interface{}) {
	must(gob.NewDecoder(bytes.NewReader(data)).Decode(pointer))
}

// withoutReadableFields removes what follows the gob in a line. Its names are the solution's, and could be mistaken
// for those of a message.
func withoutReadableFields(line []byte) []byte {
	start := bytes.Index(line, []byte(gobField))
	if start < 0 {
		return line
	}
	start += len(gobField)
	return append(line[:start+bytes.IndexByte(line[start:], '"')], `"}}`...)
}
