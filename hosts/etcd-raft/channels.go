//go:build !squallplain

// The library's Node, which wraps a RawNode in a goroutine. That goroutine takes one call at a time from
// its channels, so sequential calls reach the same states as concurrent ones.

package main

import (
	"context"
	"reflect"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"squallhost"
	"squallhost/sim"
)

func init() {
	choices["node"] = []any{false, false, false, true}
	startChannels = func(env *squallhost.Env, config *raft.Config) library {
		c := &channels{background: sim.NewBackground(env), config: config}
		c.start(raft.RestartNode)
		return c
	}
}

// channels adapts a Node to the methods of a RawNode.
type channels struct {
	inspector  // The Node's private RawNode, because Status would copy too much for each trace.
	node       raft.Node
	background *sim.Background
	config     *raft.Config
	ready      raft.Ready
}

func (c *channels) start(create func(*raft.Config) raft.Node) {
	c.run(func() { c.node = create(c.config) })
	c.inspector = (*raft.RawNode)(reflect.ValueOf(c.node).Elem().FieldByName("rn").UnsafePointer())
}

// run makes a call that must not block.
func (c *channels) run(call func()) {
	returned := false
	if c.background.Run(func() { call(); returned = true }); !returned {
		panic("a call of the library's Node blocks")
	}
}

// try cancels a call that blocks, as a proposal does without a leader.
func (c *channels) try(call func(context.Context) error) (err error) {
	ctx, cancel := context.WithCancel(context.Background())
	returned := false
	if c.background.Run(func() { defer cancel(); err, returned = call(ctx), true }); !returned {
		c.run(cancel)
	}
	if !returned {
		panic("a call of the library's Node ignores its context")
	}
	return err
}

// Stop makes no call, because the library may have panicked.
func (c *channels) Stop() { c.background.Stop() }

func (c *channels) Bootstrap(peers []raft.Peer) error {
	c.run(c.node.Stop)
	c.start(func(config *raft.Config) raft.Node { return raft.StartNode(config, peers) })
	return nil
}

// HasReady takes the Ready, so a call of Ready must follow.
func (c *channels) HasReady() (has bool) {
	c.run(func() {
		select {
		case c.ready, has = <-c.node.Ready():
		default:
		}
	})
	return has
}

func (c *channels) Ready() raft.Ready  { return c.ready }
func (c *channels) Advance(raft.Ready) { c.run(c.node.Advance) }
func (c *channels) Tick()              { c.run(c.node.Tick) }
func (c *channels) TickQuiesced()      {} // With a Node, an application can only omit the tick.
func (c *channels) Campaign() error    { return c.try(c.node.Campaign) }

func (c *channels) ForgetLeader() error {
	return c.try(c.node.(interface{ ForgetLeader(context.Context) error }).ForgetLeader)
}

func (c *channels) Propose(data []byte) error {
	return c.try(func(ctx context.Context) error { return c.node.Propose(ctx, data) })
}

func (c *channels) ProposeConfChange(change pb.ConfChangeI) error {
	return c.try(func(ctx context.Context) error { return c.node.ProposeConfChange(ctx, change) })
}

func (c *channels) Step(m pbMessage) error {
	return c.try(func(ctx context.Context) error { return c.node.Step(ctx, m) })
}

func (c *channels) ApplyConfChange(change pb.ConfChangeI) (members *pb.ConfState) {
	c.run(func() { members = c.node.ApplyConfChange(change) })
	return members
}

func (c *channels) Status() (status raft.Status) {
	c.run(func() { status = c.node.Status() })
	return status
}

func (c *channels) ReadIndex(round []byte) {
	c.run(func() { must(c.node.ReadIndex(context.Background(), round)) })
}

func (c *channels) TransferLeader(to uint64) {
	c.run(func() { c.node.TransferLeadership(context.Background(), c.BasicStatus().Lead, to) })
}

func (c *channels) ReportUnreachable(id uint64) { c.run(func() { c.node.ReportUnreachable(id) }) }

func (c *channels) ReportSnapshot(id uint64, status raft.SnapshotStatus) {
	c.run(func() { c.node.ReportSnapshot(id, status) })
}
