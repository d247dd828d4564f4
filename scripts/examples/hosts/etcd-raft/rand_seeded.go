//go:build !cryptorand

package main

import (
	"math/rand"
	"sync"
	_ "unsafe" // For go:linkname.
)

// Before 3.6, the library draws election timeouts from a private generator that it seeds with the
// time. The layout must match its lockedRand.
//
//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand *struct {
	mu   sync.Mutex
	rand *rand.Rand
}

// lendRand must precede calls to the library whenever another node may have run.
func lendRand(source *rand.Rand) { globalRand.rand = source }
