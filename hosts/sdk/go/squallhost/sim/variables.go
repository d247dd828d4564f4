//go:build squall

package sim

import (
	"debug/dwarf"
	"debug/elf"
	"encoding/binary"
	"strings"
)

const wordSize = 8

// variableFinder finds the memory of package variables in a program's file. For `var x = &T{}` or a
// slice literal, the compiler reserves memory that has no symbol. Only the variable's type in the
// debug information tells its size.
type variableFinder struct {
	file    *elf.File
	symbols []elf.Symbol
	found   map[uint64]bool
	add     func(address uintptr, content []byte)
}

// findVariables calls add once for each variable of the packages, with its content before initialization.
func findVariables(file *elf.File, symbols []elf.Symbol, includes func(string) bool, add func(uintptr, []byte)) error {
	f := variableFinder{file, symbols, map[uint64]bool{}, add}
	referring := map[string]elf.Symbol{}
	for _, symbol := range symbols {
		if !includes(symbol.Name) || strings.Contains(symbol.Name, "..inittask") {
			continue
		}
		content := f.take(symbol.Value, symbol.Size)
		for offset := 0; offset+wordSize <= len(content); offset += wordSize {
			if f.isUnnamed(binary.LittleEndian.Uint64(content[offset:])) {
				referring[symbol.Name] = symbol
			}
		}
	}
	// Most programs are spared the time for the debug information.
	if len(referring) == 0 {
		return nil
	}
	data, err := file.DWARF()
	if err != nil {
		return err
	}
	for reader := data.Reader(); ; {
		entry, err := reader.Next()
		if entry == nil || err != nil {
			return err
		}
		name, _ := entry.Val(dwarf.AttrName).(string)
		offset, _ := entry.Val(dwarf.AttrType).(dwarf.Offset)
		if symbol, wanted := referring[name]; wanted && entry.Tag == dwarf.TagVariable {
			kind, err := data.Type(offset)
			if err != nil {
				return err
			}
			f.follow(kind, f.read(symbol.Value, symbol.Size))
		} else if entry.Tag != dwarf.TagCompileUnit {
			reader.SkipChildren()
		}
	}
}

// read returns nil unless the memory is writable.
func (f *variableFinder) read(address, size uint64) []byte {
	for _, section := range f.file.Sections {
		// Any word of a variable is tried as an address, so sums could overflow.
		if address < section.Addr || size > section.Size || address-section.Addr > section.Size-size {
			continue
		}
		content := make([]byte, size)
		switch section.Name {
		case ".data", ".noptrdata":
			if _, err := section.ReadAt(content, int64(address-section.Addr)); err != nil {
				panic(err)
			}
			return content
		case ".bss", ".noptrbss":
			return content
		}
	}
	return nil
}

// take adds writable memory that is new, and returns its content.
func (f *variableFinder) take(address, size uint64) []byte {
	content := f.read(address, size)
	if len(content) == 0 || f.found[address] {
		return nil
	}
	f.found[address] = true
	f.add(uintptr(address), content)
	return content
}

func (f *variableFinder) isUnnamed(address uint64) bool {
	if f.read(address, 1) == nil {
		return false
	}
	for _, symbol := range f.symbols {
		if symbol.Value <= address && address < symbol.Value+symbol.Size {
			return false
		}
	}
	return true
}

// follow takes the unnamed memory that a value refers to, except through an interface.
func (f *variableFinder) follow(kind dwarf.Type, value []byte) {
	refer := func(element dwarf.Type, count uint64) {
		if address := binary.LittleEndian.Uint64(value); element.Size() > 0 && f.isUnnamed(address) {
			f.follow(&dwarf.ArrayType{Type: element}, f.take(address, count*uint64(element.Size())))
		}
	}
	switch kind := kind.(type) {
	case *dwarf.TypedefType:
		f.follow(kind.Type, value)
	case *dwarf.PtrType:
		refer(kind.Type, 1)
	case *dwarf.ArrayType:
		for size := int(kind.Type.Size()); size > 0 && len(value) >= size; value = value[size:] {
			f.follow(kind.Type, value[:size])
		}
	case *dwarf.StructType:
		if len(kind.Field) == 3 && kind.Field[0].Name == "array" && kind.Field[2].Name == "cap" {
			if array, isSlice := kind.Field[0].Type.(*dwarf.PtrType); isSlice {
				refer(array.Type, binary.LittleEndian.Uint64(value[2*wordSize:]))
				return
			}
		}
		for _, field := range kind.Field {
			if size := field.Type.Size(); size > 0 {
				f.follow(field.Type, value[field.ByteOffset:][:size])
			}
		}
	}
}
