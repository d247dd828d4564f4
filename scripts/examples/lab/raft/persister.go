package raft

import "slices"

// Persister stands in for the type of that name in a checkout of the course. Squall makes it durable.
type Persister struct {
	state, snapshot []byte
}

// MakePersister returns an empty one.
func MakePersister() *Persister { return new(Persister) }

// Save replaces both parts at once.
func (p *Persister) Save(state, snapshot []byte) {
	p.state, p.snapshot = slices.Clone(state), slices.Clone(snapshot)
}

// ReadRaftState returns the first part of the last Save.
func (p *Persister) ReadRaftState() []byte { return slices.Clone(p.state) }

// ReadSnapshot returns the second part of the last Save.
func (p *Persister) ReadSnapshot() []byte { return slices.Clone(p.snapshot) }
