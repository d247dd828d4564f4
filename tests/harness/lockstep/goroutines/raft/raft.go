// Package raft has the shape of a solution to the MIT labs, and knows nothing of Squall. The argument
// "race" plants a bug that needs a goroutine to wait between an Unlock and a Lock.
package raft

import (
	"bytes"
	"encoding/gob"
	"math/rand"
	"os"
	"slices"
	"sync"
	"time"
)

var race = slices.Contains(os.Args, "race")

type Peer interface {
	Call(method string, args, reply any) bool
}

type Persister interface {
	Save(state, snapshot []byte)
	ReadRaftState() []byte
}

type ApplyMsg struct{ Command any }

type Entry struct {
	Term    int
	Command any
}

type durable struct {
	Term, Vote int
	Log        []Entry
}

type Raft struct {
	sync.Mutex
	durable
	peers       []Peer
	me, commit  int
	persister   Persister
	leads       bool
	deadline    time.Time
	next, match []int
	committed   *sync.Cond
}

func Make(peers []Peer, me int, persister Persister, applied chan ApplyMsg) *Raft {
	r := &Raft{peers: peers, me: me, persister: persister}
	if gob.NewDecoder(bytes.NewReader(persister.ReadRaftState())).Decode(&r.durable) != nil {
		r.durable = durable{Vote: -1, Log: make([]Entry, 1)}
	}
	r.committed = sync.NewCond(r)
	r.postpone()
	go r.tick()
	go r.apply(applied)
	return r
}

func (r *Raft) Start(command any) (index, term int, leads bool) {
	r.Lock()
	defer r.Unlock()
	if r.leads {
		r.Log = append(r.Log, Entry{r.Term, command})
		r.persist()
		r.broadcast(r.replicate)
	}
	return len(r.Log) - 1, r.Term, r.leads
}

func (r *Raft) persist() {
	var state bytes.Buffer
	if err := gob.NewEncoder(&state).Encode(r.durable); err != nil {
		panic(err)
	}
	r.persister.Save(state.Bytes(), nil)
}

func (r *Raft) postpone() {
	r.deadline = time.Now().Add(time.Duration(300+rand.Intn(250)) * time.Millisecond)
}

func (r *Raft) observe(term int) {
	if term > r.Term {
		r.Term, r.Vote, r.leads = term, -1, false
		r.persist()
	}
}

func (r *Raft) broadcast(send func(peer int)) {
	for peer := range r.peers {
		if peer != r.me {
			go send(peer)
		}
	}
}

func (r *Raft) tick() {
	for range time.Tick(50 * time.Millisecond) {
		r.Lock()
		if r.leads {
			r.postpone()
			r.broadcast(r.replicate)
		} else if time.Now().After(r.deadline) {
			r.campaign()
		}
		r.Unlock()
	}
}

func (r *Raft) apply(applied chan ApplyMsg) {
	for index := 1; ; index++ {
		r.Lock()
		for index > r.commit {
			r.committed.Wait()
		}
		command := r.Log[index].Command
		r.Unlock()
		applied <- ApplyMsg{command}
	}
}

type VoteArgs struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }

type VoteReply struct {
	Term        int
	VoteGranted bool
}

func (r *Raft) campaign() {
	r.Term, r.Vote = r.Term+1, r.me
	r.persist()
	r.postpone()
	args, votes := VoteArgs{r.Term, r.me, len(r.Log) - 1, r.Log[len(r.Log)-1].Term}, 1
	r.broadcast(func(peer int) {
		var reply VoteReply
		r.peers[peer].Call("Raft.RequestVote", &args, &reply)
		r.Lock()
		defer r.Unlock()
		if r.observe(reply.Term); r.Term != args.Term || !reply.VoteGranted {
			return
		}
		if votes++; votes == len(r.peers)/2+1 {
			r.leads, r.match = true, make([]int, len(r.peers))
			r.next = make([]int, len(r.peers))
			for peer := range r.next {
				r.next[peer] = len(r.Log)
			}
			r.broadcast(r.replicate)
		}
	})
}

func (r *Raft) RequestVote(args *VoteArgs, reply *VoteReply) {
	r.Lock()
	defer r.Unlock()
	r.observe(args.Term)
	last := len(r.Log) - 1
	current := slices.Compare([]int{args.LastLogTerm, args.LastLogIndex}, []int{r.Log[last].Term, last}) >= 0
	*reply = VoteReply{r.Term, args.Term == r.Term && current && (r.Vote == -1 || r.Vote == args.CandidateId)}
	if reply.VoteGranted {
		r.Vote = args.CandidateId
		r.persist()
		r.postpone()
	}
}

type AppendArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry
}

type AppendReply struct {
	Term, ConflictIndex int
	Success             bool
}

func (r *Raft) replicate(peer int) {
	r.Lock()
	defer r.Unlock()
	if !r.leads {
		return
	}
	if race {
		r.Unlock()
		r.Lock()
	}
	next := min(r.next[peer], len(r.Log))
	args, reply := AppendArgs{r.Term, next - 1, r.Log[next-1].Term, r.commit, slices.Clone(r.Log[next:])}, AppendReply{}
	r.next[peer] = len(r.Log)
	r.Unlock()
	answered := r.peers[peer].Call("Raft.AppendEntries", &args, &reply)
	r.Lock()
	if r.observe(reply.Term); !answered || r.Term != args.Term {
		return
	}
	if !reply.Success {
		r.next[peer] = max(reply.ConflictIndex, r.match[peer]+1)
		return
	}
	r.match[peer], r.match[r.me] = max(r.match[peer], args.PrevLogIndex+len(args.Entries)), len(r.Log)-1
	sorted := slices.Clone(r.match)
	slices.Sort(sorted)
	if index := sorted[(len(sorted)-1)/2]; r.Log[index].Term == r.Term {
		r.advance(index)
	}
}

func (r *Raft) AppendEntries(args *AppendArgs, reply *AppendReply) {
	r.Lock()
	defer r.Unlock()
	r.observe(args.Term)
	*reply = AppendReply{Term: r.Term}
	if args.Term < r.Term {
		return
	}
	r.postpone()
	if args.PrevLogIndex >= len(r.Log) || r.Log[args.PrevLogIndex].Term != args.PrevLogTerm {
		reply.ConflictIndex = r.commit + 1
		return
	}
	for i, entry := range args.Entries {
		if index := args.PrevLogIndex + 1 + i; index == len(r.Log) || r.Log[index].Term != entry.Term {
			r.Log = append(r.Log[:index], args.Entries[i:]...)
			r.persist()
		}
	}
	reply.Success = true
	r.advance(min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries)))
}

func (r *Raft) advance(commit int) {
	r.commit = max(r.commit, commit)
	r.committed.Signal()
}
