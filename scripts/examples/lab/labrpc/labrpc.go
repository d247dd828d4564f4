// Package labrpc stands in for the package of that name in a checkout of the course.
package labrpc

// ClientEnd leads to one peer.
type ClientEnd struct {
}

// Call returns whether the peer has run the method and filled in the reply. Squall connects it.
func (e *ClientEnd) Call(method string, args any, reply any) bool {
	return false
}
