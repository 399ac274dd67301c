// Package raft elects a leader and does nothing else, so that it tests the adapter but solves no exercise. It has no
// log, and forgets its vote in a crash unless persists is set.
package raft

import (
	"fmt"
	"math/rand"
	"sync"
	"time"

	"6.5840/labrpc"
	"6.5840/raftapi"
	tester "6.5840/tester1"
)

const persists = true

type Ballot struct{ Term, From int }

type Answer struct {
	Term    int
	Granted bool
}

type Raft struct {
	sync.Mutex
	persister      *tester.Persister
	term, votedFor int
	isLeader       bool
	wasContacted   bool
}

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) *Raft {
	rf := &Raft{persister: persister, votedFor: -1}
	if persists {
		fmt.Sscan(string(persister.ReadRaftState()), &rf.term, &rf.votedFor)
	}
	go func() {
		for {
			time.Sleep(rf.tick(peers, me))
		}
	}()
	return rf
}

func (rf *Raft) GetState() (int, bool) {
	rf.Lock()
	defer rf.Unlock()
	return rf.term, rf.isLeader
}

func (rf *Raft) Start(interface{}) (int, int, bool) { return 0, 0, false }

func (rf *Raft) vote(term, candidate int) {
	rf.term, rf.votedFor, rf.isLeader = term, candidate, false
	rf.persister.Save([]byte(fmt.Sprint(term, candidate)), nil)
}

func (rf *Raft) AskVote(ballot *Ballot, answer *Answer) {
	rf.Lock()
	defer rf.Unlock()
	if ballot.Term > rf.term {
		rf.vote(ballot.Term, ballot.From)
	}
	*answer = Answer{rf.term, ballot.Term == rf.term && ballot.From == rf.votedFor}
	rf.wasContacted = rf.wasContacted || answer.Granted
}

func (rf *Raft) Heartbeat(ballot Ballot, answer *Answer) {
	rf.AskVote(&ballot, answer)
	rf.Lock()
	defer rf.Unlock()
	rf.wasContacted = rf.wasContacted || ballot.Term == rf.term
}

// tick sends heartbeats or stands for election, and returns the time until the next tick.
func (rf *Raft) tick(peers []*labrpc.ClientEnd, me int) time.Duration {
	rf.Lock()
	defer rf.Unlock()
	method, pause := "Raft.Heartbeat", 100*time.Millisecond
	if !rf.isLeader {
		method, pause = "Raft.AskVote", time.Duration(200+rand.Intn(300))*time.Millisecond
		if rf.wasContacted {
			rf.wasContacted = false
			return pause
		}
		rf.vote(rf.term+1, me)
		fmt.Println("standing for term", rf.term)
	}
	ballot, votes := Ballot{rf.term, me}, 1
	for index, peer := range peers {
		if index == me {
			continue
		}
		go func(peer *labrpc.ClientEnd) {
			var answer Answer
			peer.Call(method, &ballot, &answer)
			rf.Lock()
			defer rf.Unlock()
			if answer.Term > rf.term {
				rf.vote(answer.Term, -1)
			} else if answer.Granted && rf.term == ballot.Term && !rf.isLeader {
				votes++
				if rf.isLeader = 2*votes > len(peers); rf.isLeader {
					go rf.tick(peers, me)
				}
			}
		}(peer)
	}
	return pause
}
