// build-go adds this file to encoding/gob. A process numbers its types in the order of their first
// use, and the numbers appear in the output. Each node therefore needs its own registry.

package gob

import (
	"maps"
	"reflect"
	"runtime"
	"slices"
	"unsafe"
)

type simRegistry struct {
	types map[reflect.Type]gobType
	byID  []gobType
	infos any // Immutable, so registries can share it.
}

var (
	simOutside simRegistry
	simLoaded  = &simOutside // Its content is in the package's variables.
)

// simSwitch loads the registry of the current node.
func simSwitch() {
	wanted := &simOutside
	if local := runtime.SimLocal(unsafe.Pointer(wanted)); local != nil {
		if *local == nil {
			*local = new(simRegistry)
		}
		wanted = (*local).(*simRegistry)
	}
	if wanted == simLoaded {
		return
	}
	*simLoaded = simRegistry{types, idToTypeSlice, typeInfoMap.Load()}
	if wanted.types == nil {
		*wanted = simRegistry{maps.Clone(simOutside.types), slices.Clone(simOutside.byID), simOutside.infos}
	}
	simLoaded, types, idToTypeSlice = wanted, wanted.types, wanted.byID
	typeInfoMap.Store(wanted.infos)
}
