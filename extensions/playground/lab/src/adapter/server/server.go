// Package server runs a solution as a server of the playground's Raft challenge. It carries the RPCs, writes the
// persister to the disk, keeps a key-value store on the log, and reports roles and entries.
//
// The types of the course's API differ from year to year, so it uses reflection. It is compiled with the solution's
// language version, and so has no generics.
package server

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"sync"

	"lab/faultscope/labrpc"
	"lab/faultscope/stdio"
)

// The recipient of writes and reports.
const simulator = "faultscope"

// Maelstrom's error codes.
const (
	notLeader          = 11
	keyDoesNotExist    = 20
	preconditionFailed = 22
)

type solution interface {
	GetState() (term int, isLeader bool)
	Start(command interface{}) (index, term int, isLeader bool)
}

type persister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

// disk is the value that survives a crash.
type disk struct {
	State    []byte `json:"state"`
	Snapshot []byte `json:"snapshot"`
}

// message has the fields of every kind of input.
type message struct {
	Src  string
	Body struct {
		Type      string
		MsgID     int `json:"msg_id"`
		InReplyTo int `json:"in_reply_to"`
		// Of init.
		NodeID           string   `json:"node_id"`
		NodeIDs          []string `json:"node_ids"`
		SnapshotInterval int      `json:"snapshot_interval"`
		Stored           disk
		// Of a client's request.
		Key, Value, From, To int
		// Of an RPC.
		Gob []byte `json:"_gob"`
	}
}

type server struct {
	id   string
	raft solution
	// Closed once Make has returned, and raft is set.
	started chan struct{}

	// Guards the output, and orders it with the writes.
	outputMutex sync.Mutex
	persister   persister
	written     disk

	// Since when GetState has been waiting, in nanoseconds of the wall clock, or 0.
	blockedSinceNs int64
	// The warnings that were logged, and the types that were searched for unexported fields.
	seen sync.Map

	calls    calls
	election election
	store    store
}

// Run serves until standard input ends. makeRaft is the solution's Make. hasConditionalSnapshots says whether
// to call CondInstallSnapshot, if the solution has it.
func Run(makeRaft interface{}, hasConditionalSnapshots bool) {
	s := &server{started: make(chan struct{})}
	s.calls.pending = map[int]chan []byte{}
	s.election.mayHaveChanged = make(chan struct{}, 1)
	s.store = store{data: map[int]int{}, clients: map[int]string{}, isConditional: hasConditionalSnapshots}
	input := bufio.NewReader(os.Stdin)
	for {
		line, err := input.ReadBytes('\n')
		if err != nil {
			return
		}
		msg := &message{}
		must(json.Unmarshal(withoutReadableFields(line), msg))
		switch {
		case msg.Body.Type == "init":
			go s.start(reflect.ValueOf(makeRaft), msg)
		case msg.Body.InReplyTo != 0:
			s.calls.finish(msg.Body.InReplyTo, msg.Body.Gob)
		case msg.Body.Gob != nil:
			go s.serveCall(msg)
		default:
			go s.serveClient(msg)
		}
	}
}

// start restores the disk, calls Make and answers init.
func (s *server) start(makeRaft reflect.Value, msg *message) {
	s.id, s.written = msg.Body.NodeID, msg.Body.Stored
	var peers []*labrpc.ClientEnd
	me := 0
	for index, peer := range msg.Body.NodeIDs {
		peer := peer
		peers = append(peers, labrpc.Connect(func(method string, args, reply interface{}) bool {
			return s.call(peer, method, args, reply)
		}))
		if peer == s.id {
			me = index
		}
	}
	s.persister = newPersister(makeRaft.Type().In(2), s.written)
	if len(s.written.Snapshot) > 0 {
		s.restore(s.written.Snapshot)
	}
	applyMsg := makeRaft.Type().In(3).Elem()
	// Until 2020, snapshots were part of a later lab, and each solution had its own API for them.
	if _, ok := applyMsg.FieldByName("SnapshotValid"); ok {
		s.store.snapshotInterval = msg.Body.SnapshotInterval
	}
	applied := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, applyMsg), 0)
	// Some solutions apply entries before Make returns.
	go s.applyAll(applied)
	arguments := []reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(me), reflect.ValueOf(s.persister), applied}
	raft, ok := makeRaft.Call(arguments)[0].Interface().(solution)
	if !ok {
		panic("the result of Make lacks GetState or Start; restore the course's signatures")
	}
	s.raft = raft
	close(s.started)
	go s.watchRole()
	s.reply(msg.Src, msg.Body.MsgID, `"type":"init_ok"`)
}

// newPersister returns a persister of the pointer type that Make takes, with the given contents.
func newPersister(pointer reflect.Type, contents disk) persister {
	value := reflect.New(pointer.Elem()).Interface()
	switch value := value.(type) {
	case interface{ SaveStateAndSnapshot(state, snapshot []byte) }:
		value.SaveStateAndSnapshot(contents.State, contents.Snapshot)
	case interface{ Save(state, snapshot []byte) }:
		value.Save(contents.State, contents.Snapshot)
	case interface{ SaveRaftState(state []byte) }:
		value.SaveRaftState(contents.State)
	default:
		panic("the persister has neither Save nor SaveRaftState; restore the course's persister.go")
	}
	return value.(persister)
}

// send writes a message with the given JSON fields. If the persister has changed, it is written first, and the
// simulator holds the message until that write is durable. Nobody could have noticed the change before.
func (s *server) send(dest, fields string) {
	s.outputMutex.Lock()
	defer s.outputMutex.Unlock()
	current := disk{s.persister.ReadRaftState(), s.persister.ReadSnapshot()}
	if !bytes.Equal(current.State, s.written.State) || !bytes.Equal(current.Snapshot, s.written.Snapshot) {
		// Older persisters do not copy.
		s.written = disk{append([]byte{}, current.State...), append([]byte{}, current.Snapshot...)}
		s.write(simulator, `"type":"persist","value":`+toJSON(current))
	}
	s.write(dest, fields)
}

func (s *server) write(dest, fields string) {
	_, err := stdio.Messages.WriteString(`{"src":"` + s.id + `","dest":"` + dest + `","body":{` + fields + "}}\n")
	must(err)
}

func (s *server) reply(client string, id int, fields string) {
	s.send(client, fmt.Sprintf(`%s,"in_reply_to":%d`, fields, id))
}

// warn logs a likely mistake once. The report of a failure quotes such lines.
func (s *server) warn(text string) {
	if _, isRepeated := s.seen.LoadOrStore(text, true); !isRepeated {
		fmt.Println("warning:", text)
	}
}

func errorFields(code int) string {
	return fmt.Sprintf(`"type":"error","code":%d`, code)
}

func toJSON(value interface{}) string {
	text, err := json.Marshal(value)
	must(err)
	return string(text)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
