// Package tester replaces the parts of the course's package tester1 that a solution uses.
package tester

// Persister holds what must survive a crash. The server writes it to the simulated disk before its next output.
type Persister struct {
	state, snapshot []byte
}

func (p *Persister) Save(state, snapshot []byte) {
	p.state, p.snapshot = duplicate(state), duplicate(snapshot)
}

func (p *Persister) ReadRaftState() []byte { return duplicate(p.state) }
func (p *Persister) ReadSnapshot() []byte  { return duplicate(p.snapshot) }
func (p *Persister) RaftStateSize() int    { return len(p.state) }
func (p *Persister) SnapshotSize() int     { return len(p.snapshot) }

// As in the course, the result is never nil.
func duplicate(data []byte) []byte {
	return append([]byte{}, data...)
}
