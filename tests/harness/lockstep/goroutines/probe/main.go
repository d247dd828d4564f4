//go:build squall && go1.22

// A host that exercises one part of the runtime for each type of request, and says what it sees.
package main

import (
	"bytes"
	"context"
	secure "crypto/rand"
	"crypto/subtle"
	"encoding/gob"
	"fmt"
	"io"
	"math/rand"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"squallhost"
	"squallhost/sim"
)

var (
	pool   sync.Pool
	shared = make(chan int)
)

type probe struct{ *sim.Node }

func (p probe) say(values ...any) { p.Body("c1", "said").Text("text", fmt.Sprint(values...)).Send() }

func encoded(value any) []byte {
	var data bytes.Buffer
	gob.NewEncoder(&data).Encode(value)
	return data.Bytes()
}

// chance uses everything that differs between two runs of an ordinary Go program.
func (p probe) chance() {
	rand.Seed(1)
	secret := make([]byte, 8)
	secure.Read(secret)
	p.say(rand.Int(), secret, time.Now(), pool.Get(), encoded(struct{ A []string }{}))
	pool.Put("used")
	mixed, pointers := map[any]int{}, map[*int]int{}
	parent, cancel := context.WithCancel(context.Background())
	for i := range 60 {
		mixed[new([9]int)], mixed[fmt.Sprint(i)], mixed[struct{ a, b *int }{a: &i}] = i, i, i
		pointers[&i] = i
		context.AfterFunc(parent, func() {
			select {
			case <-time.After(time.Second):
				p.say(i)
			case <-time.After(time.Second):
				p.say(-i)
			}
		})
	}
	cancel()
	runtime.GC()
	for _, i := range mixed {
		p.say(i)
	}
	for key := range pointers {
		p.say(pointers[key])
	}
}

// count loses updates only if a goroutine is interrupted between its two critical sections.
func (p probe) count() {
	var lock sync.Mutex
	var all sync.WaitGroup
	total := 0
	for range 20 {
		all.Add(1)
		go func() {
			defer all.Done()
			lock.Lock()
			seen := total
			lock.Unlock()
			lock.Lock()
			total = seen + 1
			lock.Unlock()
		}()
	}
	all.Wait()
	p.say(total)
}

// countAtomically says, for each form of atomics, how many of 20 split increments survive.
func (p probe) countAtomically() {
	var word uint64
	var typed atomic.Int32
	var pointer atomic.Pointer[int]
	var value atomic.Value
	pointer.Store(new(int))
	value.Store(0)
	for _, increment := range []func(){
		func() { atomic.StoreUint64(&word, atomic.LoadUint64(&word)+1) },
		func() { typed.Store(typed.Load() + 1) },
		func() { next := *pointer.Load() + 1; pointer.Store(&next) },
		func() { value.Store(value.Load().(int) + 1) },
	} {
		for range 20 {
			go increment()
		}
	}
	time.Sleep(time.Millisecond)
	// The last call inlines an intrinsic that has no definition.
	p.say(word, typed.Load(), *pointer.Load(), value.Load(), subtle.ConstantTimeByteEq(1, 1))
}

// block leaves goroutines in every kind of wait, each of which keeps memory alive.
func (p probe) block() {
	var lock sync.RWMutex
	var group sync.WaitGroup
	lock.Lock()
	group.Add(1)
	cond := sync.NewCond(new(sync.Mutex))
	for _, wait := range []func(){lock.Lock, lock.Lock, lock.RLock, group.Wait, func() { <-shared },
		func() { cond.L.Lock(); cond.Wait() }, func() { time.Sleep(time.Hour) }, func() { select {} },
		func() { p.Call("n2", "No.Reply", 1, new(int)) }} {
		go func() {
			ballast := bytes.Repeat([]byte{1}, 1<<10)
			defer func() { println("a deferred call ran", ballast) }()
			wait()
		}()
	}
}

func (p probe) spin() {
	done := false
	time.AfterFunc(time.Millisecond, func() { done = true })
	for !done {
		runtime.Gosched()
	}
	p.say("done")
}

func (p probe) poll() {
	var done atomic.Bool
	go done.Store(true)
	for !done.Load() {
	}
	p.say("done")
}

func (p probe) dial() {
	conn, err := p.Dial("n2:80", time.Second)
	if err != nil {
		p.say(err)
		return
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	conn.Write([]byte("ping"))
	data, err := io.ReadAll(conn)
	p.say(string(data), " ", err)
}

type Box struct{ Content any }

func (probe) Echo(args Box, reply *Box) { *reply = args }

func (p probe) handle(m squallhost.Message) {
	switch m.Type {
	case "chance":
		p.chance()
	case "other types":
		encoded(struct{ B map[int]int }{})
	case "count":
		p.count()
	case "atomics":
		p.countAtomically()
	case "poll":
		p.poll()
	case "atomically":
		p.Atomically(func() { p.Yield(); p.say("uninterrupted") })
	case "block":
		p.block()
	case "memory":
		var memory runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&memory)
		p.say(runtime.NumGoroutine(), memory.HeapObjects)
	case "spin":
		p.spin()
	case "panic":
		go func() { p.say(m.Body[len(m.Body)]) }()
	case "unlock":
		new(sync.Mutex).Unlock()
	case "sync":
		p.Sync("file")
		p.say("synced")
	case "save":
		p.Save("file", []byte(m.Body.Get("state").Text()), []byte("snapshot"))
	case "load":
		p.say(string(p.Load("file", 0)), string(p.Load("file", 1)), string(p.Load("file", 2)))
	case "apply":
		p.Apply.Wait()
		p.say("apply")
	case "dial":
		p.dial()
	case "echo":
		conn, _ := p.Listen().Accept()
		io.Copy(conn, conn)
		conn.Close()
	case "call":
		var reply Box
		answered := p.Call("n2", "probe.Echo", Box{7}, &reply)
		p.say(fmt.Sprintf("%t %T", answered, reply.Content))
	}
}

func main() {
	sim.Serve(squallhost.Hello{Connections: true}, []string{"main"}, func(n *sim.Node) sim.Handler {
		n.Label = func(_ *sim.Conn, data []byte) (string, string) { return string(data), `,"term":3` }
		n.Register(probe{n})
		return probe{n}.handle
	})
}
