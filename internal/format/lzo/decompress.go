package lzo

import "errors"

var errInvalid = errors.New("invalid LZO data")

// Decompress returns the content of a block, which may have limit bytes. It reuses dst. The instructions of a block are
//
//	0000LLLL             literals, if the last instruction had none; else 2 bytes (or 3) from nearby
//	01LLLDDD ... 1LLDDDDD a short match; length and distance are in the first byte and the next one
//	001LLLLL             a match of any length, up to 16 KiB back
//	0001HLLL             a match of any length, 16 to 48 KiB back; distance 0 ends the block
//
// The lowest 2 bits of the second to last byte of a match count the literals behind it.
func Decompress(dst, src []byte, limit int) ([]byte, error) {
	l := decoder{dst: dst[:0], src: src, limit: limit}
	if len(src) == 0 {
		return nil, errInvalid
	}
	literals := 0 // behind the last instruction: 0 to 3, or 4 for more
	if first := int(src[0]); first > 17 {
		l.at++
		l.literals(first - 17)
		literals = min(first-17, 4)
	}
	for l.err == nil {
		op := l.byte()
		length, distance, next := 0, 0, op
		switch {
		case op >= 64:
			length = op>>5 + 1
			distance = l.byte()<<3 + op>>2&7 + 1
		case op >= 32:
			length = l.length(op&31, 31) + 2
			low := l.byte()
			distance = l.byte()<<6 + low>>2 + 1
			next = low
		case op >= 16:
			length = l.length(op&7, 7) + 2
			low := l.byte()
			distance = op&8<<11 + l.byte()<<6 + low>>2
			if distance == 0 {
				if l.err == nil && (length != 3 || l.at != len(src)) {
					l.err = errInvalid
				}
				return l.dst, l.err
			}
			distance += 1 << 14
			next = low
		case literals == 0:
			l.literals(l.length(op, 15) + 3)
			literals = 4
			continue
		case literals == 4:
			length = 3
			distance = l.byte()<<2 + op>>2 + 1 + 1<<11
		default:
			length = 2
			distance = l.byte()<<2 + op>>2 + 1
		}
		l.match(length, distance)
		literals = next & 3
		l.literals(literals)
	}
	return nil, l.err
}

type decoder struct {
	dst, src []byte
	at       int
	limit    int
	err      error
}

func (l *decoder) byte() int {
	if l.at >= len(l.src) {
		l.err = errInvalid
		return 0
	}
	l.at++
	return int(l.src[l.at-1])
}

// length reads the rest of a length that is not in the instruction itself.
func (l *decoder) length(n, most int) int {
	if n > 0 {
		return n
	}
	n = most
	for l.err == nil {
		b := l.byte()
		if b > 0 {
			return n + b
		}
		if n += 255; n > l.limit {
			l.err = errInvalid
		}
	}
	return n
}

func (l *decoder) literals(n int) {
	if l.err != nil || n > len(l.src)-l.at || len(l.dst)+n > l.limit {
		if l.err == nil {
			l.err = errInvalid
		}
		return
	}
	l.dst = append(l.dst, l.src[l.at:l.at+n]...)
	l.at += n
}

func (l *decoder) match(length, distance int) {
	if l.err != nil || distance > len(l.dst) || len(l.dst)+length > l.limit {
		if l.err == nil {
			l.err = errInvalid
		}
		return
	}
	for from := len(l.dst) - distance; length > 0; length-- {
		l.dst = append(l.dst, l.dst[from])
		from++
	}
}
