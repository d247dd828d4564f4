// A store of one node in memory, which needs neither goroutines nor build-go.
package main

import (
	"time"

	"squallhost"
)

type node struct {
	*squallhost.Env
	store squallhost.Store
}

func (n *node) Step(inbox []squallhost.Message) time.Duration {
	for _, m := range inbox {
		n.Respond(m.Request(), n.store.Execute(m.Body))
	}
	return squallhost.Never
}

func main() {
	squallhost.Serve(squallhost.Hello{ElectionTimeoutMs: 600},
		func(env *squallhost.Env, _ squallhost.Start) squallhost.Node { return &node{Env: env} })
}
