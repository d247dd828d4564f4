package main

import (
	"fmt"

	pb "go.etcd.io/etcd/raft/raftpb"
	"squallhost"
)

// apply executes the committed entries, unless the state machine is stalled.
func (n *node) apply() {
	if len(n.committed) == 0 || n.applyStall.blocks(hasConfChange(n.committed)) {
		return
	}
	results := make([]result, 0, 8)
	for i := range n.committed {
		entry := ref(&n.committed[i])
		if get(entry.Index) != n.applied+1 {
			panic(fmt.Sprintf("the library offers entry %d as committed after entry %d", get(entry.Index), n.applied))
		}
		outcome := result{term: get(entry.Term)}
		if get(entry.Type) != pb.EntryNormal {
			n.applyConfChange(entry)
		} else if len(entry.Data) > 0 {
			outcome.serial, outcome.response = n.execute(entry.Data)
		}
		n.applied, n.appliedTerm = get(entry.Index), get(entry.Term)
		n.tracer.Apply(n.lastApplied(), n.store.Digest(get(entry.Term), entry.Data))
		if get(entry.Type) != pb.EntryNormal {
			n.traceConfiguration()
		}
		results = append(results, outcome)
	}
	n.committed = n.committed[:0]
	for _, outcome := range results {
		n.answerProposals(outcome)
	}
}

// result is what an entry did. The response is empty unless it executed a command.
type result struct {
	term     uint64
	serial   serial
	response squallhost.Response
}

// execute skips a forwarded command that the network has duplicated or delayed past a later one.
func (n *node) execute(command []byte) (serial, squallhost.Response) {
	if !n.settings.Forwarding {
		return 0, n.store.Execute(command)
	}
	number := readSerial(command)
	key := squallhost.Name(number.origin()) // Not JSON, so no client has this key.
	if number <= readSerial([]byte(n.store.Get(key))) {
		return 0, squallhost.Response{}
	}
	n.store.Set(key, string(number.bytes()))
	return number, n.store.Execute(command[serialSize:])
}

func (n *node) lastApplied() squallhost.Position {
	return squallhost.Position{Term: n.appliedTerm, Index: n.applied}
}
