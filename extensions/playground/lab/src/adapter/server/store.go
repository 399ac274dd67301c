package server

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"sync"
)

// The commands in the log. Each has the msg_id of its request, which is unique in a run, and is followed by the term.
const (
	readFormat  = "k%d? #%d"
	writeFormat = "k%d=%d #%d"
	casFormat   = "k%d:%d→%d #%d"
)

// An ApplyMsg does not say in which term its entry was created, so each command ends with this.
const termFormat = "(term %d)"

type conditionalInstaller interface {
	CondInstallSnapshot(term, index int, snapshot []byte) bool
}

// store is the state machine.
type store struct {
	data map[int]int
	// The number of entries between two snapshots, or 0 for no snapshots.
	snapshotInterval int
	// Whether a snapshot is loaded only if CondInstallSnapshot agrees.
	isConditional bool
	// The index of the snapshot that was last loaded.
	restoredIndex int

	mutex sync.Mutex
	// The clients that wait for a command, by msg_id.
	clients map[int]string
}

// takeClient returns the client that waits for a request, or an empty string, and forgets it.
func (st *store) takeClient(id int) string {
	st.mutex.Lock()
	defer st.mutex.Unlock()
	client := st.clients[id]
	delete(st.clients, id)
	return client
}

// serveClient passes a request to Start. It is answered once its command is applied.
func (s *server) serveClient(msg *message) {
	<-s.started
	s.warnIfBlocked()
	body, id := msg.Body, msg.Body.MsgID
	var command string
	switch body.Type {
	case "read":
		command = fmt.Sprintf(readFormat, body.Key, id)
	case "write":
		command = fmt.Sprintf(writeFormat, body.Key, body.Value, id)
	case "cas":
		command = fmt.Sprintf(casFormat, body.Key, body.From, body.To, id)
	case "leader":
		fields := errorFields(notLeader)
		if term, isLeader := s.reportRole(); isLeader {
			fields = fmt.Sprintf(`"type":"leader_ok","term":%d,"leader":"%s"`, term, s.id)
		}
		s.reply(msg.Src, id, fields)
		return
	default:
		panic(fmt.Sprintf("a Raft server cannot answer %s; select the challenge Raft (--variant raft)", body.Type))
	}
	term, _ := s.getState()
	command += " " + fmt.Sprintf(termFormat, term)
	s.store.mutex.Lock()
	s.store.clients[id] = msg.Src
	s.store.mutex.Unlock()
	if _, _, isLeader := s.raft.Start(command); !isLeader && s.store.takeClient(id) != "" {
		s.reply(msg.Src, id, errorFields(notLeader))
	}
}

// applyAll handles every ApplyMsg on a channel.
func (s *server) applyAll(channel reflect.Value) {
	for msg, isOpen := channel.Recv(); isOpen; msg, isOpen = channel.Recv() {
		// Until 2020, it has no fields for snapshots.
		if isSnapshot := msg.FieldByName("SnapshotValid"); isSnapshot.IsValid() && isSnapshot.Bool() {
			term, index := msg.FieldByName("SnapshotTerm").Int(), msg.FieldByName("SnapshotIndex").Int()
			s.install(int(term), int(index), msg.FieldByName("Snapshot").Bytes())
		} else if command := msg.FieldByName("Command").Interface(); !msg.FieldByName("CommandValid").IsValid() {
			// The form until 2017.
			s.apply(int(msg.FieldByName("Index").Int()), command)
		} else if msg.FieldByName("CommandValid").Bool() {
			s.apply(int(msg.FieldByName("CommandIndex").Int()), command)
		}
	}
}

func (s *server) apply(index int, command interface{}) {
	// With conditional snapshots, the course lets entries that are already on their way follow one.
	if _, ok := s.raft.(conditionalInstaller); ok && s.store.isConditional && index <= s.store.restoredIndex {
		return
	}
	if index < 0 {
		panic(fmt.Sprintf("applyCh got a command with the index %d", index))
	}
	text := "no-op"
	if command != nil {
		text = fmt.Sprint(command)
	}
	s.election.check()
	s.send(simulator, fmt.Sprintf(`"type":"applied","index":%d,"value":%s,"term":%s`, index, toJSON(text), termOf(text)))
	id, fields := s.store.execute(text)
	if client := s.store.takeClient(id); client != "" {
		s.reply(client, id, fields)
	}
	if interval := s.store.snapshotInterval; interval > 0 && index > 0 && index%interval == 0 {
		if raft, ok := s.raft.(interface{ Snapshot(int, []byte) }); ok {
			raft.Snapshot(index, s.store.snapshot(index))
		}
	}
}

// termOf returns the term of a command as JSON. It is null if the solution has added the command itself.
func termOf(command string) string {
	var term uint
	if start := strings.LastIndex(command, "("); start >= 0 {
		if _, err := fmt.Sscanf(command[start:], termFormat, &term); err == nil {
			return fmt.Sprint(term)
		}
	}
	return "null"
}

// execute runs a command, and returns its msg_id and the fields of its reply. Any other text has no effect.
func (st *store) execute(command string) (id int, fields string) {
	var key, from, to int
	matches := func(format string, values ...interface{}) bool {
		_, err := fmt.Sscanf(command, format, values...)
		return err == nil
	}
	if matches(writeFormat, &key, &to, &id) {
		st.data[key] = to
		return id, `"type":"write_ok"`
	}
	isRead := matches(readFormat, &key, &id)
	if !isRead && !matches(casFormat, &key, &from, &to, &id) {
		return 0, ""
	}
	switch value, exists := st.data[key]; {
	case !exists:
		return id, errorFields(keyDoesNotExist)
	case isRead:
		return id, fmt.Sprintf(`"type":"read_ok","value":%d`, value)
	case value != from:
		return id, errorFields(preconditionFailed)
	}
	st.data[key] = to
	return id, `"type":"cas_ok"`
}

// snapshot encodes the store. As in the course's tests, the index comes first, and some solutions read it. The data is
// JSON, because gob would write equal maps in different orders.
func (st *store) snapshot(index int) []byte {
	var data bytes.Buffer
	encoder := gob.NewEncoder(&data)
	must(encoder.Encode(index))
	must(encoder.Encode(toJSON(st.data)))
	return data.Bytes()
}

// install handles a snapshot from applyCh.
func (s *server) install(term, index int, snapshot []byte) {
	raft, ok := s.raft.(conditionalInstaller)
	if ok && s.store.isConditional && !raft.CondInstallSnapshot(term, index, snapshot) {
		return
	}
	if s.restore(snapshot); s.store.restoredIndex != index {
		panic(fmt.Sprintf("applyCh got the snapshot of index %d, but its SnapshotIndex is %d", s.store.restoredIndex, index))
	}
}

// restore replaces the store with a snapshot.
func (s *server) restore(snapshot []byte) {
	var data string
	decoder := gob.NewDecoder(bytes.NewReader(snapshot))
	if decoder.Decode(&s.store.restoredIndex) != nil || decoder.Decode(&data) != nil {
		panic(fmt.Sprintf("applyCh or the persister has a snapshot of %d bytes that was never passed to Snapshot", len(snapshot)))
	}
	s.store.data = map[int]int{}
	must(json.Unmarshal([]byte(data), &s.store.data))
	s.send(simulator, fmt.Sprintf(`"type":"restored","index":%d`, s.store.restoredIndex))
}
