// build-go adds this file to Go's maps. Addresses do not repeat, so all keys that contain one get the
// same hash. Their order then depends only on the history of the map, and lookups take linear time.

package maps

import (
	"internal/abi"
	"unsafe"
)

func simHash(typ *abi.MapType, key unsafe.Pointer, seed uintptr) uintptr {
	if typ.Key.Pointers() && simHasAddress(typ.Key, key) {
		return seed
	}
	return typ.Hasher(key, seed)
}

// simWordHash makes the hash of a key of one word agree with simHash.
func simWordHash(typ *abi.MapType, m *Map, hash uintptr) uintptr {
	if typ.Key.Pointers() {
		return m.seed
	}
	return hash
}

func simHasAddress(typ *abi.Type, value unsafe.Pointer) bool {
	switch typ.Kind() {
	case abi.Pointer, abi.UnsafePointer, abi.Chan:
		return true
	case abi.Interface:
		boxed := *(*abi.EmptyInterface)(value)
		if boxed.Type != nil && len(typ.InterfaceType().Methods) > 0 {
			boxed.Type = (*abi.NonEmptyInterface)(value).ITab.Type
		}
		hashable := boxed.Type != nil && boxed.Type.Equal != nil
		return hashable && (boxed.Type.IsDirectIface() || simHasAddress(boxed.Type, boxed.Data))
	case abi.Struct:
		for _, field := range typ.StructType().Fields {
			if simHasAddress(field.Typ, unsafe.Add(value, field.Offset)) {
				return true
			}
		}
	case abi.Array:
		array := typ.ArrayType()
		for i := range array.Len {
			if simHasAddress(array.Elem, unsafe.Add(value, i*array.Elem.Size_)) {
				return true
			}
		}
	}
	return false
}

// simCheckSplit ends the endless splitting of a full table whose keys all collide.
func simCheckSplit(t *table) {
	if t.localDepth > 14 {
		fatal("squall: a map has over 7,000 keys that contain pointers; use numbers or strings as keys")
	}
}
