// Package raft is a small Raft with the interface of MIT's lab, for the tutorial and for tests.
package raft

import (
	"encoding/json"
	"math/rand"
	"slices"
	"sync"
	"time"

	"lab/labrpc"
)

const (
	heartbeat   = 100 * time.Millisecond
	electionMin = 300 * time.Millisecond
	nobody      = -1
)

// ApplyMsg delivers a committed command or a snapshot to the service.
type ApplyMsg struct {
	CommandValid bool
	Command      any
	CommandIndex int

	SnapshotValid               bool
	Snapshot                    []byte
	SnapshotTerm, SnapshotIndex int
}

// Entry is an element of the log.
type Entry struct {
	Term    int
	Command any
}

// saved is the state that survives a restart. Log[0] stands for the snapshot, whose index is First.
type saved struct {
	Term, VotedFor, First int
	Log                   []Entry
}

// Raft is one server. Its lock guards all fields that change.
type Raft struct {
	mu        sync.Mutex
	committed *sync.Cond
	peers     []*labrpc.ClientEnd
	me        int
	persister *Persister

	saved
	snapshot    []byte
	leads       bool
	commit      int
	deadline    time.Time
	next, match []int
}

// Make starts a server, which continues from the state in the persister.
func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, snapshot: persister.ReadSnapshot()}
	if json.Unmarshal(persister.ReadRaftState(), &rf.saved) != nil {
		rf.saved = saved{VotedFor: nobody, Log: []Entry{{}}}
	}
	rf.committed, rf.commit = sync.NewCond(&rf.mu), rf.First
	rf.resetTimer()
	go rf.deliver(applyCh, rf.First)
	go rf.tick()
	return rf
}

// GetState returns the term, and whether this server leads it.
func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.Term, rf.leads
}

// Start appends the command if this server leads.
func (rf *Raft) Start(command any) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.leads {
		rf.Log = append(rf.Log, Entry{rf.Term, command})
		rf.persist()
		rf.sendAppends()
	}
	return rf.lastIndex(), rf.Term, rf.leads
}

// Snapshot replaces the entries up to the index, which the service has applied.
func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.First {
		rf.cutLog(index, rf.entry(index).Term, snapshot)
	}
}

func (rf *Raft) lastIndex() int        { return rf.First + len(rf.Log) - 1 }
func (rf *Raft) entry(index int) Entry { return rf.Log[index-rf.First] }

func (rf *Raft) holds(index, term int) bool {
	return rf.First <= index && index <= rf.lastIndex() && rf.entry(index).Term == term
}

func (rf *Raft) persist() {
	state, _ := json.Marshal(rf.saved)
	rf.persister.Save(state, rf.snapshot)
}

func (rf *Raft) cutLog(index, term int, snapshot []byte) {
	log := []Entry{{Term: term}}
	if rf.holds(index, term) {
		log = append(log, rf.Log[index-rf.First+1:]...)
	}
	rf.First, rf.Log, rf.snapshot = index, log, snapshot
	rf.persist()
}

func (rf *Raft) resetTimer() {
	rf.deadline = time.Now().Add(electionMin + time.Duration(rand.Int63n(int64(electionMin))))
}

// observe adopts a later term, and returns whether the term is the current one.
func (rf *Raft) observe(term int) bool {
	if term > rf.Term {
		rf.Term, rf.VotedFor, rf.leads = term, nobody, false
		rf.persist()
	}
	return term == rf.Term
}

func (rf *Raft) commitUpTo(index int) {
	rf.commit = max(rf.commit, index)
	rf.committed.Signal()
}

func (rf *Raft) tick() {
	for {
		pause := heartbeat
		rf.mu.Lock()
		if rf.leads {
			rf.resetTimer()
			rf.sendAppends()
		} else if pause = time.Until(rf.deadline); pause <= 0 {
			rf.campaign()
		}
		rf.mu.Unlock()
		time.Sleep(min(pause, heartbeat))
	}
}

func (rf *Raft) deliver(applyCh chan ApplyMsg, applied int) {
	for {
		rf.mu.Lock()
		for applied >= rf.commit {
			rf.committed.Wait()
		}
		message := ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.First, SnapshotTerm: rf.Log[0].Term}
		if applied >= rf.First {
			message = ApplyMsg{CommandValid: true, Command: rf.entry(applied + 1).Command, CommandIndex: applied + 1}
		}
		applied = max(applied+1, rf.First)
		rf.mu.Unlock() // The service may call Snapshot before it receives again.
		applyCh <- message
	}
}

// RequestVoteArgs asks for a vote.
type RequestVoteArgs struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }

// RequestVoteReply grants or refuses it.
type RequestVoteReply struct {
	Term        int
	VoteGranted bool
}

// RequestVote is called by candidates.
func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	own := []int{rf.entry(rf.lastIndex()).Term, rf.lastIndex()}
	upToDate := slices.Compare([]int{args.LastLogTerm, args.LastLogIndex}, own) >= 0
	if rf.observe(args.Term) && upToDate && (rf.VotedFor == nobody || rf.VotedFor == args.CandidateId) {
		rf.VotedFor, reply.VoteGranted = args.CandidateId, true
		rf.persist() // The vote must survive a restart.
		rf.resetTimer()
	}
	reply.Term = rf.Term
}

func (rf *Raft) campaign() {
	rf.Term, rf.VotedFor = rf.Term+1, rf.me
	rf.persist()
	rf.resetTimer()
	args := RequestVoteArgs{rf.Term, rf.me, rf.lastIndex(), rf.entry(rf.lastIndex()).Term}
	votes := 1
	for peer := range rf.peers {
		if peer != rf.me {
			go rf.requestVote(peer, args, &votes)
		}
	}
}

func (rf *Raft) requestVote(peer int, args RequestVoteArgs, votes *int) {
	var reply RequestVoteReply
	if !rf.peers[peer].Call("Raft.RequestVote", &args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.observe(reply.Term); rf.Term != args.Term || !reply.VoteGranted {
		return
	}
	if *votes++; *votes == len(rf.peers)/2+1 {
		rf.leads, rf.next, rf.match = true, make([]int, len(rf.peers)), make([]int, len(rf.peers))
		for each := range rf.next {
			rf.next[each] = rf.lastIndex() + 1
		}
		rf.sendAppends()
	}
}

// AppendEntriesArgs carries entries, or is a heartbeat.
type AppendEntriesArgs struct {
	Term, LeaderId, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                                 []Entry
}

// AppendEntriesReply accepts them, or says where to continue.
type AppendEntriesReply struct {
	Term, ConflictIndex int
	Success             bool
}

// AppendEntries is called by the leader.
func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	current := rf.observe(args.Term)
	if reply.Term, reply.ConflictIndex = rf.Term, rf.commit+1; !current {
		return
	}
	if rf.resetTimer(); !rf.holds(args.PrevLogIndex, args.PrevLogTerm) {
		return
	}
	for offset, entry := range args.Entries {
		if index := args.PrevLogIndex + 1 + offset; !rf.holds(index, entry.Term) {
			rf.Log = append(rf.Log[:index-rf.First], args.Entries[offset:]...)
			rf.persist() // The leader counts on these entries.
			break
		}
	}
	rf.commitUpTo(min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries)))
	reply.Success = true
}

// InstallSnapshotArgs replaces entries that the leader no longer has.
type InstallSnapshotArgs struct {
	Term, LeaderId, LastIncludedIndex, LastIncludedTerm int
	Data                                                []byte
}

// InstallSnapshotReply has the follower's term.
type InstallSnapshotReply struct{ Term int }

// InstallSnapshot is called by the leader.
func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	current := rf.observe(args.Term)
	if reply.Term = rf.Term; !current {
		return
	}
	if rf.resetTimer(); args.LastIncludedIndex > rf.commit {
		rf.cutLog(args.LastIncludedIndex, args.LastIncludedTerm, args.Data)
		rf.commitUpTo(rf.First)
	}
}

func (rf *Raft) sendAppends() {
	for peer := range rf.peers {
		if previous := rf.next[peer] - 1; peer != rf.me && previous < rf.First {
			go rf.sendSnapshot(peer, InstallSnapshotArgs{rf.Term, rf.me, rf.First, rf.Log[0].Term, rf.snapshot})
		} else if peer != rf.me {
			entries := slices.Clone(rf.Log[previous-rf.First+1:])
			go rf.sendEntries(peer, AppendEntriesArgs{rf.Term, rf.me, previous, rf.entry(previous).Term, rf.commit, entries})
		}
	}
}

func (rf *Raft) sendSnapshot(peer int, args InstallSnapshotArgs) {
	var reply InstallSnapshotReply
	if !rf.peers[peer].Call("Raft.InstallSnapshot", &args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.observe(reply.Term); rf.Term == args.Term {
		rf.matched(peer, args.LastIncludedIndex)
	}
}

func (rf *Raft) sendEntries(peer int, args AppendEntriesArgs) {
	var reply AppendEntriesReply
	if !rf.peers[peer].Call("Raft.AppendEntries", &args, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.observe(reply.Term); rf.Term != args.Term {
		return
	}
	if reply.Success {
		rf.matched(peer, args.PrevLogIndex+len(args.Entries))
	} else {
		rf.next[peer] = max(rf.match[peer]+1, min(reply.ConflictIndex, rf.lastIndex()+1))
	}
}

func (rf *Raft) matched(peer, index int) {
	rf.match[peer], rf.match[rf.me] = max(rf.match[peer], index), rf.lastIndex()
	rf.next[peer] = rf.match[peer] + 1
	held := slices.Clone(rf.match)
	slices.Sort(held)
	if majority := held[(len(held)-1)/2]; rf.holds(majority, rf.Term) {
		rf.commitUpTo(majority)
	}
}
