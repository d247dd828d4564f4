// Just enough MessagePack to read the library's RPCs in place. Its own decoder is slower, and has a
// different import path in each major version.

package rafthost

// packed begins with an encoded value.
type packed []byte

// shape returns the sizes of a value's header and payload, and the number of values nested in it.
// If the header is incomplete, only its own size is right.
func (p packed) shape() (header, payload, children int) {
	length := func(width int) int { return int(bigEndian(p[1:min(1+width, len(p))])) }
	switch tag := int(p[0]); {
	case tag < 0x80 || tag >= 0xe0 || (tag >= 0xc0 && tag <= 0xc3): // Small integers, nil and Booleans.
		return 1, 0, 0
	case tag < 0x90: // A short map.
		return 1, 0, 2 * (tag - 0x80)
	case tag < 0xa0: // A short array.
		return 1, 0, tag - 0x90
	case tag < 0xc0: // A short string.
		return 1, tag - 0xa0, 0
	case tag < 0xc7: // Binary data.
		width := 1 << (tag - 0xc4)
		return 1 + width, length(width), 0
	case tag < 0xca: // An extension.
		width := 1 << (tag - 0xc7)
		return 2 + width, length(width), 0
	case tag < 0xd4: // Floats and integers.
		return 1, 1 << (tag & 3), 0
	case tag < 0xd9: // An extension of fixed size.
		return 2, 1 << (tag - 0xd4), 0
	case tag < 0xdc: // A string.
		width := 1 << (tag - 0xd9)
		return 1 + width, length(width), 0
	case tag < 0xde: // An array.
		width := 2 << (tag - 0xdc)
		return 1 + width, 0, length(width)
	default: // A map.
		width := 2 << (tag - 0xde)
		return 1 + width, 0, 2 * length(width)
	}
}

func bigEndian(data []byte) (number uint64) {
	for _, b := range data {
		number = number<<8 | uint64(b)
	}
	return number
}

// skip returns what follows so many values, or nil if they are incomplete.
func (p packed) skip(values int) packed {
	for ; values > 0; values-- {
		if len(p) == 0 {
			return nil
		}
		header, payload, children := p.shape()
		if header+payload > len(p) {
			return nil
		}
		p, values = p[header+payload:], values+children
	}
	return p
}

func (p packed) bytes() []byte {
	header, payload, _ := p.shape()
	return p[header : header+payload]
}

func (p packed) number() uint64 {
	if p[0] < 0x80 {
		return uint64(p[0])
	}
	return bigEndian(p.bytes())
}

func (p packed) isTrue() bool { return p[0] == 0xc3 }

func (p packed) eachElement(visit func(packed)) {
	header, _, children := p.shape()
	for p = p[header:]; children > 0; children-- {
		visit(p)
		p = p.skip(1)
	}
}

func (p packed) eachField(visit func(name []byte, value packed)) {
	header, _, children := p.shape()
	for p = p[header:]; children > 0; children -= 2 {
		value := p.skip(1)
		visit(p.bytes(), value)
		p = value.skip(1)
	}
}
