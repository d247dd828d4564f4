// The channels on which the library reports changes. Their readers stall with the state machine.

package rafthost

import "github.com/hashicorp/raft"

// watchLeadership returns a NotifyCh, which may miss a change only during a shutdown.
func (n *node) watchLeadership(r *instance) chan<- bool {
	changes := make(chan bool)
	go func() {
		led := false
		for leads := range changes {
			if leads == led && *r.state != raft.Shutdown {
				panic("NotifyCh repeats a value")
			}
			led = leads
			n.Apply.Wait()
		}
	}()
	return changes
}

// observe reacts to LeaderCh and to an observer, which may block the library, as an application would.
func (n *node) observe(r *instance) {
	events := make(chan raft.Observation, n.Rand.Intn(2))
	observer := raft.NewObserver(events, n.Rand.Intn(2) == 0, nil)
	go func() {
		for range events {
			n.Apply.Wait()
		}
	}()
	go func() {
		r.RegisterObserver(observer)
		defer r.DeregisterObserver(observer)
		for {
			select {
			case leads := <-r.LeaderCh():
				if n.Apply.Wait(); leads {
					r.Barrier(n.enqueueLimit())
				}
				_, _, _, _ = r.Leader(), r.LastContact(), r.AppliedIndex(), n.await(r, r.GetConfiguration())
			case <-r.stopped:
				return
			}
		}
	}()
}
