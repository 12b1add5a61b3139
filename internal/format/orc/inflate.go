package orc

import (
	"encoding/binary"
	"errors"
	"slices"
)

// inflater decompresses DEFLATE (RFC 1951) from one slice into another. The decoders of libraries read
// a stream byte by byte, which took most of the time of reading a zlib file.
type inflater struct {
	src []byte
	at  uint // in bits
	// literals also has the end of the block and the lengths of matches.
	literals, distances huffmanCode
}

var errDeflate = errors.New("invalid zlib data")

const (
	endOfBlock      = 256
	literalSymbols  = 286
	distanceSymbols = 30
	maxMatch        = 258
)

// inflate appends the content of src to dst, which is empty. The content may have limit bytes.
func (f *inflater) inflate(dst, src []byte, limit int) (_ []byte, err error) {
	f.src, f.at = src, 0
	for isLast := false; !isLast; {
		isLast = f.take(1) == 1
		switch kind := f.take(2); {
		case kind == 0:
			dst, err = f.storedBlock(dst)
		case kind == 1 && f.setFixedCodes(), kind == 2 && f.readCodes():
			dst, err = f.codedBlock(dst, limit)
		default:
			err = errDeflate
		}
		if len(dst) > limit {
			err = errTooLong
		}
		if err != nil {
			return nil, err
		}
	}
	if (f.at+7)/8 != uint(len(src)) {
		return nil, errDeflate
	}
	return dst, nil
}

// bitsAt returns at least 57 bits of src. Those after its end are 0.
func bitsAt(src []byte, at uint) uint64 {
	if i := at / 8; i+8 <= uint(len(src)) {
		return binary.LittleEndian.Uint64(src[i:i+8]) >> (at % 8)
	}
	var last [8]byte
	copy(last[:], src[min(at/8, uint(len(src))):])
	return binary.LittleEndian.Uint64(last[:]) >> (at % 8)
}

// take reads a number of n bits.
func (f *inflater) take(n uint) int {
	x := bitsAt(f.src, f.at) & (1<<n - 1)
	f.at += n
	return int(x)
}

func (f *inflater) storedBlock(dst []byte) ([]byte, error) {
	f.at = (f.at + 7) &^ 7
	n, inverted := f.take(16), f.take(16)
	start := int(f.at / 8)
	if n^inverted != 0xffff || start+n > len(f.src) {
		return dst, errDeflate
	}
	f.at += 8 * uint(n)
	return append(dst, f.src[start:start+n]...), nil
}

func (f *inflater) setFixedCodes() bool {
	var lengths [maxSymbols + 32]uint8
	for symbol := range lengths {
		switch {
		case symbol >= maxSymbols: // distances
			lengths[symbol] = 5
		case symbol < 144 || symbol >= 280:
			lengths[symbol] = 8
		case symbol < endOfBlock:
			lengths[symbol] = 9
		default:
			lengths[symbol] = 7
		}
	}
	return f.literals.build(lengths[:maxSymbols]) && f.distances.build(lengths[maxSymbols:])
}

// readCodes reads the code lengths of a block, which have a Huffman code themselves.
func (f *inflater) readCodes() bool {
	literals, distances, listed := f.take(5)+257, f.take(5)+1, f.take(4)+4
	var header [19]uint8
	for _, symbol := range []uint8{16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15}[:listed] {
		header[symbol] = uint8(f.take(3))
	}
	var code huffmanCode
	if literals > literalSymbols || distances > distanceSymbols || !code.build(header[:]) {
		return false
	}
	lengths := make([]uint8, 0, literalSymbols+distanceSymbols)
	for len(lengths) < literals+distances {
		e := code.decode(bitsAt(f.src, f.at))
		f.at += e.bits()
		length, times := uint8(0), 1
		switch symbol := e.symbol(); {
		case symbol < 16:
			length = uint8(symbol)
		case symbol == 16 && len(lengths) > 0:
			length, times = lengths[len(lengths)-1], 3+f.take(2)
		case symbol == 17:
			times = 3 + f.take(3)
		case symbol == 18:
			times = 11 + f.take(7)
		default:
			return false
		}
		for range times {
			lengths = append(lengths, length)
		}
	}
	return len(lengths) == literals+distances && f.literals.build(lengths[:literals]) && f.distances.build(lengths[literals:])
}

// codedBlock appends literals and matches up to the end of the block.
func (f *inflater) codedBlock(dst []byte, limit int) ([]byte, error) {
	f.literals.pairLiterals()
	for len(dst) <= limit && f.at <= 8*uint(len(f.src)) {
		dst = slices.Grow(dst, maxMatch+8)
		word := bitsAt(f.src, f.at)
		e := f.literals.decode(word)
		switch symbol := e.symbol(); {
		case e.literals() > 0:
			dst = f.appendLiterals(dst)
		case symbol < endOfBlock:
			f.at += e.bits()
			dst = append(dst, byte(symbol))
		case symbol == endOfBlock:
			f.at += e.bits()
			return dst, nil
		default:
			length, distance := f.readMatch(word, e)
			if distance == 0 || distance > len(dst) {
				return dst, errDeflate
			}
			dst = appendMatch(dst, length, distance)
		}
	}
	return dst, errDeflate
}

// appendLiterals appends the next literals, as long as the table has them and dst has capacity.
func (f *inflater) appendLiterals(dst []byte) []byte {
	const lookUps = 57 / tableBits
	out, n, at := dst[:cap(dst)], len(dst), f.at
	for n+2*lookUps <= len(out) {
		word := bitsAt(f.src, at)
		for range lookUps {
			e := f.literals.table[word%tableSize]
			if e.literals() == 0 {
				f.at = at
				return out[:n]
			}
			binary.LittleEndian.PutUint16(out[n:n+2], uint16(e.symbol()))
			n, at, word = n+e.literals(), at+e.bits(), word>>e.bits()
		}
	}
	f.at = at
	return out[:n]
}

// readMatch reads the match that word begins with. e is its first code. The distance of an invalid
// match is 0.
func (f *inflater) readMatch(word uint64, e huffmanEntry) (length, distance int) {
	length, used := withExtraBits(e.symbol()-257, 2, word>>e.bits())
	if e.symbol() == literalSymbols-1 {
		length, used = maxMatch-3, 0
	}
	used += e.bits()
	word >>= used & 63
	d := f.distances.decode(word)
	if e.symbol() >= literalSymbols || d.symbol() >= distanceSymbols {
		return 0, 0
	}
	distance, extra := withExtraBits(d.symbol(), 1, word>>d.bits())
	f.at += used + d.bits() + extra
	return length + 3, distance + 1
}

// withExtraBits returns the number that a symbol and the bits after it stand for. The lowest bits of
// the symbol are the leading digits of the number. Its other bits say how many digits follow in word.
func withExtraBits(symbol, digits uint, word uint64) (number int, extra uint) {
	extra = (max(symbol>>digits, 1) - 1) & 63
	return int((symbol-extra<<digits)<<extra | uint(word)&(1<<extra-1)), extra
}

// appendMatch repeats earlier bytes. dst has capacity for 8 bytes more than that.
func appendMatch(dst []byte, length, distance int) []byte {
	from, end := len(dst)-distance, len(dst)+length
	if distance < 8 {
		for len(dst) < end {
			dst = append(dst, dst[from:min(len(dst), from+end-len(dst))]...)
		}
		return dst
	}
	for at := len(dst); at < end; at, from = at+8, from+8 {
		*(*[8]byte)(dst[at : at+8]) = [8]byte(dst[from : from+8])
	}
	return dst[:end]
}
