//go:build squall

package sim

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"squallhost"
)

type network struct {
	declared bool
	conns    map[string]*Conn // Those for which something may still arrive.
	listener *listener        // It exists before Listen, so that peers need not wait for start.
}

func newNetwork(declared bool) network { return network{declared, map[string]*Conn{}, new(listener)} }

func (n *Node) requireConnections() {
	if !n.declared {
		panic("sim: Listen and Dial need Connections: true in the Hello")
	}
}

// Addr is a node's name as a net.Addr.
type Addr string

func (a Addr) Network() string { return "tcp" }
func (a Addr) String() string  { return string(a) }

// Listen returns the node's only listener.
func (n *Node) Listen() net.Listener {
	n.requireConnections()
	if n.listener.closed {
		n.listener = new(listener)
	}
	n.listener.addr = Addr(n.Name)
	return n.listener
}

type listener struct {
	addr    Addr
	backlog []*Conn
	closed  bool
	changed signal
}

func (l *listener) Addr() net.Addr { return l.addr }

func (l *listener) Accept() (net.Conn, error) {
	for len(l.backlog) == 0 {
		if l.closed {
			return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.addr, Err: net.ErrClosed}
		}
		l.changed.wait(time.Time{})
	}
	c := l.backlog[0]
	l.backlog = l.backlog[1:]
	return c, nil
}

func (l *listener) Close() error {
	for _, c := range l.backlog {
		c.abort()
	}
	l.closed, l.backlog = true, nil
	l.changed.notify()
	return nil
}

// Dial connects to a node such as "n2"; a port is ignored. A timeout of 0 means none.
func (n *Node) Dial(address string, timeout time.Duration) (net.Conn, error) {
	ctx := context.Background()
	if timeout != 0 {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	return n.DialContext(ctx, "tcp", address)
}

// DialContext is Dial in the form of net.Dialer.
func (n *Node) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	n.requireConnections()
	peer, _, _ := strings.Cut(address, ":")
	if peer == "" || peer != squallhost.Name(squallhost.ID(peer)) {
		return nil, &net.DNSError{Err: "no such node", Name: address, IsNotFound: true}
	}
	c := &Conn{Peer: peer, Dialed: true, node: n, ID: fmt.Sprintf("%s.%d.%d", n.Name, n.Start.Life, n.nextSerial())}
	n.conns[c.ID] = c
	c.control("connect")
	c.changed.waiters = make(chan struct{})
	select {
	case <-c.changed.waiters:
		if c.reset {
			return nil, c.failure("dial", syscall.ECONNREFUSED)
		}
		return c, nil
	case <-ctx.Done():
		c.abort()
		return nil, c.failure("dial", ctx.Err())
	}
}

func (n *Node) receive(m squallhost.Message) {
	if m.Type == "connect" {
		n.accept(&Conn{Peer: m.Src, node: n, ID: m.Conn})
	} else if c := n.conns[m.Conn]; c != nil {
		c.receive(m)
	}
}

func (n *Node) accept(c *Conn) {
	n.conns[c.ID] = c
	if l := n.listener; l.closed {
		c.abort()
	} else {
		l.backlog = append(l.backlog, c)
		l.changed.notify()
	}
}

// Conn is a net.Conn with TCP's semantics and errors. Each Write is one message, and never blocks.
type Conn struct {
	ID     string // The same at both ends.
	Peer   string
	Dialed bool // This node opened it.
	State  any  // For Node.Label and Node.Observe.

	node                        *Node
	current                     []byte   // The rest of the message that Read has reached.
	unread                      [][]byte // The messages after it.
	sentEnd, receivedEnd        bool
	closed, reset               bool
	readDeadline, writeDeadline time.Time
	changed                     signal
}

func (c *Conn) receive(m squallhost.Message) {
	switch {
	case m.Type == "connected":
	case m.Type == "close":
		c.receivedEnd = true
	case m.Type == "reset":
		c.reset = true
	case c.closed:
		c.abort()
	default:
		c.unread = append(c.unread, m.Body.Get("base64").Base64())
	}
	c.update()
}

func (c *Conn) over() bool { return c.reset || c.sentEnd && c.receivedEnd }

func (c *Conn) update() {
	if c.over() {
		delete(c.node.conns, c.ID)
	}
	c.changed.notify()
}

func (c *Conn) control(kind string) { c.node.BodyOn(c.ID, c.Peer, kind).Send() }

func (c *Conn) abort() {
	if !c.over() {
		c.control("reset")
	}
	c.reset = true
	c.update()
}

func (c *Conn) failure(operation string, cause error) error {
	return &net.OpError{Op: operation, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: cause}
}

func passed(deadline time.Time) bool { return !deadline.IsZero() && !time.Now().Before(deadline) }

func (c *Conn) Read(into []byte) (int, error) {
	for {
		switch {
		case c.closed:
			return 0, c.failure("read", net.ErrClosed)
		case passed(c.readDeadline):
			return 0, c.failure("read", os.ErrDeadlineExceeded)
		case len(c.current) > 0 || len(into) == 0:
			size := copy(into, c.current)
			c.current = c.current[size:]
			return size, nil
		case len(c.unread) > 0:
			if c.current, c.unread = c.unread[0], c.unread[1:]; c.node.Observe != nil {
				c.node.Atomically(func() { c.node.Observe(c, c.current) })
			}
		case c.receivedEnd:
			return 0, io.EOF
		case c.reset:
			return 0, c.failure("read", syscall.ECONNRESET)
		default:
			c.changed.wait(c.readDeadline)
		}
	}
}

func (c *Conn) Write(data []byte) (int, error) {
	switch n := c.node; {
	case c.closed:
		return 0, c.failure("write", net.ErrClosed)
	case passed(c.writeDeadline):
		return 0, c.failure("write", os.ErrDeadlineExceeded)
	case c.reset || c.sentEnd:
		return 0, c.failure("write", syscall.EPIPE)
	case len(data) > 0:
		kind, members := "data", ""
		if n.Label != nil {
			n.Atomically(func() { kind, members = n.Label(c, data) })
		}
		n.SendOn(c.ID, c.Peer, kind, `%s,"base64":"%s"`, members, base64.StdEncoding.EncodeToString(data))
	}
	return len(data), nil
}

// CloseWrite ends the stream to the peer, which can still respond.
func (c *Conn) CloseWrite() error {
	if !c.sentEnd && !c.reset {
		c.control("close")
	}
	c.sentEnd = true
	c.update()
	return nil
}

// Close resets the connection if data are unread, as Linux does.
func (c *Conn) Close() error {
	if c.closed {
		return c.failure("close", net.ErrClosed)
	}
	if c.closed = true; len(c.current)+len(c.unread) > 0 {
		c.abort()
	}
	return c.CloseWrite()
}

func (c *Conn) LocalAddr() net.Addr  { return Addr(c.node.Name) }
func (c *Conn) RemoteAddr() net.Addr { return Addr(c.Peer) }

func (c *Conn) SetDeadline(t time.Time) error {
	c.writeDeadline = t
	return c.SetReadDeadline(t)
}

func (c *Conn) SetReadDeadline(t time.Time) error {
	c.readDeadline = t
	c.changed.notify()
	return nil
}

func (c *Conn) SetWriteDeadline(t time.Time) error {
	c.writeDeadline = t
	return nil
}
