// The library's NetworkTransport on simulated connections.

package rafthost

import (
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	"squallhost/sim"
)

// transport can decline the two features that the Transport interface makes optional.
type transport struct {
	*raft.NetworkTransport
	node *node
}

func newTransport(n *node) *transport {
	s := &n.settings
	config := &raft.NetworkTransportConfig{Stream: &streams{n, make(chan struct{})}, Logger: n.logger,
		MaxPool: s.MaxPool, Timeout: milliseconds(s.RPCMs)}
	if s.Provider {
		config.ServerAddressProvider = n
	}
	setOption(config, "MaxRPCsInFlight", s.MaxInFlight)
	setOption(config, "MsgpackUseNewTimeFormat", s.NewTimes)
	return &transport{raft.NewNetworkTransportWithConfig(config), n}
}

func (t *transport) SetHeartbeatHandler(handle func(raft.RPC)) {
	if t.node.settings.FastPath {
		t.NetworkTransport.SetHeartbeatHandler(handle)
	}
}

func (t *transport) AppendEntriesPipeline(id raft.ServerID, to raft.ServerAddress) (raft.AppendPipeline, error) {
	if !t.node.settings.Pipeline {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	return t.NetworkTransport.AppendEntriesPipeline(id, to)
}

func withPort(name string, offset int) raft.ServerAddress {
	return raft.ServerAddress(fmt.Sprintf("%s:%d", name, 8300+offset))
}

func addressIn(members *raft.Configuration, name string) raft.ServerAddress {
	for _, server := range members.Servers {
		if string(server.ID) == name {
			return server.Address
		}
	}
	return ""
}

// address returns where a server listens. Before protocol version 3, that must be its id.
func (n *node) address(name string) raft.ServerAddress {
	if n.current != nil && addressIn(n.current.latest, name) != "" {
		return addressIn(n.current.latest, name)
	}
	if n.settings.Ports && n.settings.ProtocolVersion >= 3 {
		return withPort(name, 0)
	}
	return raft.ServerAddress(name)
}

// ServerAddr overrides the address that the library passes to its transport.
func (n *node) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	return n.address(string(id)), nil
}

// isRetired tells whether a member has left this address. It does so once its move is committed.
func (n *node) isRetired(address raft.ServerAddress) bool {
	name := nameAt(string(address))
	return n.current != nil && address != n.address(name) && addressIn(n.current.latest, name) != "" &&
		address != addressIn(n.current.committed, name)
}

func nameAt(address string) string {
	name, _, _ := strings.Cut(address, ":")
	return name
}

// listen opens the node's port, which outlives each instance's transport.
func (n *node) listen() {
	n.Label, n.Observe = label, observe
	n.listener, n.accepted = n.Listen(), make(chan net.Conn)
	go func() {
		for {
			n.accepted <- checked(n.listener.Accept())
		}
	}()
}

// streams is the StreamLayer of one instance.
type streams struct {
	node   *node
	closed chan struct{}
}

func (s *streams) Addr() net.Addr { return sim.Addr(s.node.address(s.node.Name)) }

func (s *streams) Close() error {
	close(s.closed)
	return nil
}

func (s *streams) Accept() (net.Conn, error) {
	select {
	case conn := <-s.node.accepted:
		return newWire(s.node, conn.(*sim.Conn)), nil
	case <-s.closed:
		return nil, net.ErrClosed
	}
}

func (s *streams) Dial(to raft.ServerAddress, limit time.Duration) (net.Conn, error) {
	if s.node.isRetired(to) {
		return nil, fmt.Errorf("nobody listens at %s any longer", to)
	}
	conn, err := s.node.Dial(nameAt(string(to)), limit)
	if err != nil {
		return nil, err
	}
	return newWire(s.node, conn.(*sim.Conn)), nil
}
