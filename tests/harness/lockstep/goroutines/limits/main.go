// A host whose requests reach the limit of the simulator that its argument names.
package main

import (
	"os"
	"sync"
	"time"

	"squallhost"
	"squallhost/sim"
)

var (
	sharedLock    sync.Mutex
	sharedChannel chan int
)

// descend needs a kilobyte of stack per level.
func descend(levels int) byte {
	var frame [1000]byte
	if frame[levels%len(frame)] = 1; levels == 0 {
		return 0
	}
	return descend(levels-1) + frame[levels*7%len(frame)]
}

func start(*sim.Node) sim.Handler {
	if sharedChannel == nil {
		sharedChannel = make(chan int, 100)
	}
	return func(squallhost.Message) {
		switch os.Args[1] {
		case "lock":
			sharedLock.Lock()
			defer sharedLock.Unlock()
			time.Sleep(time.Second)
		case "channel":
			sharedChannel <- 1
		case "stack":
			descend(100000)
		default:
			panic("a real defect")
		}
	}
}

func main() {
	sim.Serve(squallhost.Hello{ElectionTimeoutMs: 600}, []string{"main"}, start)
}
