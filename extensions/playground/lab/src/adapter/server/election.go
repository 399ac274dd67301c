package server

import (
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// election follows the server's term and role. GetState gives the term and the leader, on which verdicts depend. Being
// a candidate and its votes are inferred from the RPCs whose names contain "vote".
type election struct {
	mutex sync.Mutex
	// The latest term in which the server asked for votes, and those that it got.
	term  int
	votes []string
	// Whether it has since led, or heard from a leader of that term.
	isDecided bool
	reported  status
	// Wakes the goroutine that calls GetState.
	mayHaveChanged chan struct{}
}

type status struct {
	term      int
	role      string
	voteCount int
}

// check schedules a report of any change. The caller may hold the solution's lock, which GetState takes.
func (e *election) check() {
	select {
	case e.mayHaveChanged <- struct{}{}:
	default:
	}
}

// noteRequest records an outgoing request. It returns the term of a request for a vote, or else 0.
func (e *election) noteRequest(self, name string, args interface{}) int {
	e.check()
	if name = strings.ToLower(name); !strings.Contains(name, "vote") || strings.Contains(name, "pre") {
		return 0
	}
	term, isPreVote := termAndFlag(args)
	if isPreVote {
		return 0
	}
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if term > e.term {
		e.term, e.votes, e.isDecided = term, []string{self}, false
	}
	return term
}

// noteReply records the reply to a request for which noteRequest returned term.
func (e *election) noteReply(peer string, term int, reply interface{}) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if term == 0 || term != e.term {
		return
	}
	_, isNewVote := termAndFlag(reply)
	for _, voter := range e.votes {
		isNewVote = isNewVote && voter != peer
	}
	if isNewVote {
		e.votes = append(e.votes, peer)
	}
}

// noteReceipt records an incoming request. Only a leader sends any but those for votes.
func (e *election) noteReceipt(name string, args interface{}) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if !e.isDecided && !strings.Contains(strings.ToLower(name), "vote") {
		term, _ := termAndFlag(args)
		e.isDecided = term >= e.term
	}
}

// termAndFlag returns a struct's first integer that is named like a sender's term, or 0, and whether it has a true
// field.
func termAndFlag(pointer interface{}) (term int, flag bool) {
	value := reflect.ValueOf(pointer)
	for value.Kind() == reflect.Ptr {
		value = value.Elem()
	}
	for index := 0; value.Kind() == reflect.Struct && index < value.NumField(); index++ {
		field := value.Field(index)
		switch {
		case field.Kind() == reflect.Bool:
			flag = flag || field.Bool()
		case term != 0 || !namesSendersTerm(value.Type().Field(index).Name):
		case field.CanInt():
			term = int(field.Int())
		case field.CanUint():
			term = int(field.Uint())
		}
	}
	return term, flag
}

// The words in the names of fields that hold an entry's term. The builder adds a file that sets them to those of the diagram.
var entryTermWords []string

// namesSendersTerm returns whether a field is named like its sender's term, and not like that of an entry.
func namesSendersTerm(name string) bool {
	name = strings.ToLower(name)
	for _, word := range entryTermWords {
		if strings.Contains(name, word) {
			return false
		}
	}
	return strings.Contains(name, "term")
}

func (s *server) watchRole() {
	s.reportRole()
	for range s.election.mayHaveChanged {
		// The solution's goroutines must first act on what has happened.
		runtime.Gosched()
		s.reportRole()
	}
}

func (s *server) getState() (int, bool) {
	atomic.CompareAndSwapInt64(&s.blockedSinceNs, 0, time.Now().UnixNano())
	defer atomic.StoreInt64(&s.blockedSinceNs, 0)
	return s.raft.GetState()
}

// warnIfBlocked points to a deadlock, which Go does not detect while the adapter waits for input.
func (s *server) warnIfBlocked() {
	if sinceNs := atomic.LoadInt64(&s.blockedSinceNs); sinceNs != 0 && time.Since(time.Unix(0, sinceNs)) > callTimeout {
		s.warn("GetState does not return; look for a lock that is taken twice, never released, or held during a call")
	}
}

// reportRole reports the term, role and votes if they have changed, and returns the result of GetState.
func (s *server) reportRole() (int, bool) {
	term, isLeader := s.getState()
	e := &s.election
	e.mutex.Lock()
	defer e.mutex.Unlock()
	role, votes := "follower", e.votes
	if term != e.term {
		votes = nil
	}
	if isLeader {
		role, e.isDecided = "leader", true
	} else if votes != nil && !e.isDecided {
		role = "candidate"
	}
	// Some solutions start at term -1.
	if current := (status{term, role, len(votes)}); current != e.reported && term >= 0 {
		e.reported = current
		s.send(simulator, fmt.Sprintf(`"type":"status","term":%d,"role":"%s","votes":%s`, term, role, toJSON(votes)))
	}
	return term, isLeader
}
