package krb

import "encoding/binary"

// cacheWalker steps through a cache file as gokrb5 does, without reading its values.
type cacheWalker struct {
	rest    []byte
	version byte
	order   binary.ByteOrder
	isShort bool
}

// hasValidLengths reports whether each length and count in a cache file stays within the file. gokrb5 allocates a list
// before it reads the items, so a damaged count would end the process for lack of memory.
func hasValidLengths(raw []byte) bool {
	if len(raw) < 2 {
		return false
	}
	w := cacheWalker{rest: raw[2:], version: raw[1], order: binary.BigEndian}
	if w.version < 3 {
		w.order = binary.NativeEndian
	}
	if w.version == 4 {
		headerLength := int(w.uint16())
		for !w.isShort && len(raw)-len(w.rest) <= headerLength {
			w.skip(2) // the tag
			w.skip(uint32(w.uint16()))
		}
	}
	w.skipPrincipal()
	for !w.isShort && len(w.rest) > 0 {
		w.skipTicket()
	}
	return !w.isShort
}

func (w *cacheWalker) skipTicket() {
	w.skipPrincipal() // the client
	w.skipPrincipal() // the server
	w.skip(2)         // the type of the key
	if w.version == 3 {
		w.skip(2)
	}
	w.skip(w.uint32())  // the key
	w.skip(4*4 + 1 + 4) // four times, a switch, and the flags
	w.skipList()        // the addresses
	w.skipList()        // the authorization data
	w.skip(w.uint32())  // the ticket
	w.skip(w.uint32())  // the second ticket
}

// skipPrincipal skips a realm and the parts of a name. Version 1 has no type of name, and counts the realm as a part.
func (w *cacheWalker) skipPrincipal() {
	if w.version != 1 {
		w.skip(4)
	}
	parts := int64(w.uint32())
	if w.version == 1 {
		parts--
	}
	w.skip(w.uint32())
	for ; parts > 0 && !w.isShort; parts-- {
		w.skip(w.uint32())
	}
}

// skipList skips a count and its items. Each item has a type and a value.
func (w *cacheWalker) skipList() {
	for items := w.uint32(); items > 0 && !w.isShort; items-- {
		w.skip(2)
		w.skip(w.uint32())
	}
}

// skip returns the next bytes; nil if the file ends before them.
func (w *cacheWalker) skip(length uint32) []byte {
	if w.isShort || uint64(length) > uint64(len(w.rest)) {
		w.isShort = true
		return nil
	}
	skipped := w.rest[:length]
	w.rest = w.rest[length:]
	return skipped
}

func (w *cacheWalker) uint16() uint16 {
	if next := w.skip(2); next != nil {
		return w.order.Uint16(next)
	}
	return 0
}

func (w *cacheWalker) uint32() uint32 {
	if next := w.skip(4); next != nil {
		return w.order.Uint32(next)
	}
	return 0
}
