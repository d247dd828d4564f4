//go:build squall

package sim

import (
	"debug/elf"
	"flag"
	"fmt"
	"runtime"
	"unsafe"
)

// globals gives each life its own package variables, by exchanging their memory at each step. The
// program's symbol table has their addresses, and its file their content before initialization.
type globals struct {
	plain        []span
	pointers     []*unsafe.Pointer
	initial      []byte
	initializers []uintptr
	loaded       *values
	first        *values // Keeps alive what the initialization of the process has created.
}

type span struct {
	memory []byte
	offset int // In values.bytes.
}

// values keeps pointers apart, so that the collector sees them.
type values struct {
	bytes    []byte
	pointers []unsafe.Pointer
}

// ownGlobals is nil unless OwnGlobals was called.
var ownGlobals *globals

// OwnGlobals makes the variables of these packages belong to one life of one node, as if each node
// were a process. Their initialization runs again for each life, so it must not register anything
// that can exist only once. Call it before Serve, in a program that is not stripped.
func OwnGlobals(packages []string) error {
	tested, err := newPoints(packages)
	if err != nil {
		return err
	}
	file, err := elf.Open("/proc/self/exe")
	if err != nil {
		return err
	}
	defer file.Close()
	symbols, err := file.Symbols()
	if err != nil || file.Type != elf.ET_EXEC {
		return fmt.Errorf("package variables need a program with symbols and fixed addresses")
	}
	g := new(globals)
	if err := findVariables(file, symbols, tested.include, g.add); err != nil {
		return err
	}
	for _, function := range runtime.SimInitializers() {
		if tested.include(runtime.FuncForPC(function).Name()) {
			g.initializers = append(g.initializers, function)
		}
	}
	g.first = g.fresh()
	g.loaded, ownGlobals = g.first, g
	return nil
}

func (g *globals) add(address uintptr, content []byte) {
	first, _ := runtime.SimGlobal(address)
	g.plain = append(g.plain, span{unsafe.Slice((*byte)(first), len(content)), len(g.initial)})
	g.initial = append(g.initial, content...)
	for offset := 0; offset+wordSize <= len(content); offset += wordSize {
		if word, pointer := runtime.SimGlobal(address + uintptr(offset)); pointer {
			g.pointers = append(g.pointers, (*unsafe.Pointer)(word))
		}
	}
}

func (g *globals) fresh() *values {
	return &values{append([]byte(nil), g.initial...), make([]unsafe.Pointer, len(g.pointers))}
}

// load needs no write barriers, because the collector runs only between steps. The saved pointers
// merely keep their objects alive; the bytes have them, too.
func (g *globals) load(next *values) {
	if next == g.loaded {
		return
	}
	for i, word := range g.pointers {
		g.loaded.pointers[i] = *word
	}
	for _, each := range g.plain {
		copy(g.loaded.bytes[each.offset:], each.memory)
		copy(each.memory, next.bytes[each.offset:])
	}
	g.loaded = next
}

// initialize runs in the first goroutine of a life.
func (g *globals) initialize() {
	flag.CommandLine = flag.NewFlagSet("", flag.ContinueOnError)
	for i := range g.initializers {
		// A function value points to the address of its code.
		code := &g.initializers[i]
		(*(*func())(unsafe.Pointer(&code)))()
	}
}
