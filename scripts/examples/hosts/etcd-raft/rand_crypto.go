//go:build cryptorand

package main

import (
	crypto "crypto/rand"
	"math/rand"
)

// lendRand must precede calls to the library whenever another node may have run. Since 3.6, the
// library draws election timeouts from the system's generator.
func lendRand(source *rand.Rand) { crypto.Reader = source }
