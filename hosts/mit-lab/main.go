//go:build squall

// The host for a solution of MIT's Raft lab.
package main

import "squallhost/lab"

// solution is set by the file that the build writes beside this one.
var solution lab.Solution

func main() { lab.Serve(solution) }
