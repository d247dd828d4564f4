//go:build squall

// The host for a solution of MIT's Raft lab. The build writes solution.go beside it.
package main

import "squallhost/lab"

func main() { lab.Serve(solution) }
