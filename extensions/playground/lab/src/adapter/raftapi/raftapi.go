// Package raftapi stands in for the course's package of that name, if the lab folder lacks it.
package raftapi

// Raft is the result of Make. The server looks up its methods by name.
type Raft interface{}

// ApplyMsg carries a committed command or a snapshot.
type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	CommandIndex, SnapshotIndex, SnapshotTerm int
	Command                                   interface{}
	Snapshot                                  []byte
}
