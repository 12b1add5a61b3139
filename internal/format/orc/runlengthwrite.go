package orc

import (
	"encoding/binary"
	"math/bits"
)

// intWriter writes a stream of integers.
type intWriter struct {
	streamWriter
	signed bool
	held   []int64 // fewer than a run
	// repeated counts pending copies of value. Only one of repeated and held is in use at a time.
	value    int64
	repeated int
}

// write appends values.
func (w *intWriter) write(v []int64) {
	if w.repeated > 0 {
		w.flush()
	}
	if len(w.held) > 0 {
		n := min(maxRun-len(w.held), len(v))
		w.held = append(w.held, v[:n]...)
		v = v[n:]
		if len(w.held) < maxRun {
			return
		}
		w.run(w.held)
		w.held = w.held[:0]
	}
	for len(v) >= maxRun {
		w.run(v[:maxRun])
		v = v[maxRun:]
	}
	w.held = append(w.held, v...)
}

// repeat appends the same value n times.
func (w *intWriter) repeat(value int64, n int) {
	if w.repeated == 0 && len(w.held) > 0 || w.value != value {
		w.flush()
	}
	w.value = value
	w.repeated += n
	for w.repeated >= maxRun {
		w.equal(value, maxRun)
		w.repeated -= maxRun
	}
	w.spill()
}

// flush ends the run, so that a reader can begin with the next value.
func (w *intWriter) flush() {
	if w.repeated > 0 {
		w.equal(w.value, w.repeated)
		w.repeated = 0
		w.spill()
	}
	if len(w.held) > 0 {
		w.run(w.held)
		w.held = w.held[:0]
	}
}

// position flushes and appends the place of the next value.
func (w *intWriter) position(to []uint64) []uint64 {
	w.flush()
	return append(w.streamWriter.position(to), 0)
}

func (w *intWriter) finish() int64 {
	w.flush()
	return w.streamWriter.finish()
}

// shape is what decides how values are stored.
type shape struct {
	min, max         int64
	rises, falls     bool // some value is above, or below, the one before it
	equal            int  // values that are equal to the one before them
	overflow         bool // differences can be longer than 63 bits
	unsigned, signed int  // bits of the largest value without and with a sign
}

func shapeOf(v []int64) shape {
	s := shape{min: v[0], max: v[0]}
	var rises, falls int64
	last := v[0]
	for _, x := range v[1:] {
		rises |= last - x // negative if x is larger
		falls |= x - last
		if x == last {
			s.equal++
		}
		s.min, s.max = min(s.min, x), max(s.max, x)
		last = x
	}
	s.rises, s.falls = rises < 0, falls < 0
	s.overflow = s.max-s.min < 0
	s.unsigned = max(bitsOf(uint64(s.min)), bitsOf(uint64(s.max)))
	s.signed = max(bitsOf(zigzag(s.min)), bitsOf(zigzag(s.max)))
	return s
}

// width is the number of bits with which values are stored directly.
func (w *intWriter) width(s *shape) int {
	if w.signed {
		return wholeWidth(s.signed)
	}
	return wholeWidth(s.unsigned)
}

// run writes 1 to 512 values.
func (w *intWriter) run(v []int64) {
	s := shapeOf(v)
	width := w.width(&s)
	// A separate run for equal values costs about 4 bytes plus the value.
	long := max(minRepeat, 33/width+2)
	if s.equal < long-1 {
		w.different(v, &s)
		w.spill()
		return
	}
	start := 0
	for i := 0; i < len(v); {
		end := i + 1
		for end < len(v) && v[end] == v[i] {
			end++
		}
		if end-i >= long || end-i == len(v) {
			w.part(v[start:i])
			w.equal(v[i], end-i)
			start = end
		}
		i = end
	}
	if start == 0 {
		w.different(v, &s)
	} else {
		w.part(v[start:])
	}
	w.spill()
}

func (w *intWriter) part(v []int64) {
	if len(v) > 0 {
		s := shapeOf(v)
		w.different(v, &s)
	}
}

// equal writes the same value n times, 1 to 512.
func (w *intWriter) equal(value int64, n int) {
	u := uint64(value)
	if w.signed {
		u = zigzag(value)
	}
	switch {
	case n < minRepeat:
		s := shapeOf([]int64{value})
		w.direct([]int64{value, value}[:n], w.width(&s))
	case n <= maxRepeat:
		size := (bitsOf(u) + 7) / 8
		w.raw = append(w.raw, byte(runShort<<6|(size-1)<<3|(n-minRepeat)))
		for size--; size >= 0; size-- {
			w.raw = append(w.raw, byte(u>>(8*size)))
		}
	default:
		w.head(runDelta, 0, n)
		w.raw = append(binary.AppendUvarint(w.raw, u), 0)
	}
}

// head writes the first two bytes of a run of n values.
func (w *intWriter) head(kind, code, n int) {
	w.raw = append(w.raw, byte(kind<<6|code<<1|(n-1)>>8), byte(n-1))
}

// different writes values with the shortest kind of run.
func (w *intWriter) different(v []int64, s *shape) {
	width := w.width(s)
	if len(v) > 2 && s.rises != s.falls && !s.overflow && v[0] != v[1] && w.delta(v, width) {
		return
	}
	if len(v) >= 16 && width > 8 && !s.overflow && w.patched(v, s, width) {
		return
	}
	w.direct(v, width)
}

func (w *intWriter) direct(v []int64, width int) {
	w.head(runDirect, widthCode(width), len(v))
	var room [maxRun]uint64
	u := room[:len(v)]
	if w.signed {
		for i, x := range v {
			u[i] = zigzag(x)
		}
	} else {
		for i, x := range v {
			u[i] = uint64(x)
		}
	}
	w.raw = pack(w.raw, u, width)
}

// delta writes ascending or descending values, unless direct values are shorter.
func (w *intWriter) delta(v []int64, direct int) bool {
	var room [maxRun]uint64
	u := room[:len(v)-2]
	first := v[1] - v[0]
	var all, other uint64
	for i := range u {
		d := v[i+2] - v[i+1]
		other |= uint64(d ^ first)
		u[i] = uint64(max(d, -d))
		all |= u[i]
	}
	width, code := 0, 0
	if other != 0 {
		// The code of 1 bit says here that all differences are equal.
		width = max(2, wholeWidth(bitsOf(all)))
		code = widthCode(width)
	}
	if width*len(u)+40 > direct*len(v) {
		return false
	}
	w.head(runDelta, code, len(v))
	if w.signed {
		w.raw = binary.AppendVarint(w.raw, v[0])
	} else {
		w.raw = binary.AppendUvarint(w.raw, uint64(v[0]))
	}
	w.raw = binary.AppendVarint(w.raw, first)
	if width > 0 {
		w.raw = pack(w.raw, u, width)
	}
	return true
}

// maxPatches is how many patches the header of a run can count.
const maxPatches = 31

// patched uses the patched base encoding if it is shorter. It subtracts the minimum and writes only the low bits. Each
// large value gets a patch with its distance from the previous patch and its high bits.
func (w *intWriter) patched(v []int64, s *shape, direct int) bool {
	full := bitsOf(uint64(s.max - s.min))
	width := wholeWidth(full)
	narrow := width
	for _, try := range [...]int{1, 2, 4, 8, 16, 24, 32, 40, 48} {
		if try >= width {
			break
		}
		above := 0
		for _, x := range v {
			if uint64(x-s.min)>>try != 0 {
				above++
			}
		}
		if above*4 <= len(v) && above <= maxPatches {
			narrow = try
			break
		}
	}
	base := uint64(s.min)
	if s.min < 0 {
		base = uint64(-s.min)
	}
	baseBytes := (bits.Len64(base) + 1 + 7) / 8 // the highest bit is the sign
	if baseBytes > 8 || s.min == -1<<63 {
		return false
	}
	var room [maxRun]uint64
	u := room[:len(v)]
	var patchRoom [maxPatches]uint64
	var gaps [maxPatches]int
	patches := patchRoom[:0]
	last, widest := 0, 0
	mask := uint64(1)<<narrow - 1
	if narrow == 64 {
		mask = ^uint64(0)
	}
	for i, x := range v {
		r := uint64(x - s.min)
		u[i] = r & mask
		upper := r >> narrow
		if narrow == 64 || upper == 0 {
			continue
		}
		for i-last > 255 { // an empty patch bridges a long gap
			if len(patches) == maxPatches {
				return false
			}
			gaps[len(patches)], last, widest = 255, last+255, 255
			patches = append(patches, 0)
		}
		if len(patches) == maxPatches {
			return false
		}
		gaps[len(patches)] = i - last
		widest = max(widest, i-last)
		last = i
		patches = append(patches, upper)
	}
	if len(patches) == 0 { // readers need at least one
		patches = append(patches, 0)
	}
	patchCode := widthCode(max(1, full-narrow))
	patchBits, gapBits := int(bitWidths[patchCode]), bitsOf(uint64(widest))
	if patchBits+gapBits > 64 {
		return false
	}
	entry := int(bitWidths[widthCode(patchBits+gapBits)])
	if 8*(2+baseBytes)+len(v)*narrow+len(patches)*entry >= direct*len(v) {
		return false
	}
	w.head(runPatched, widthCode(narrow), len(v))
	w.raw = append(w.raw, byte((baseBytes-1)<<5|patchCode), byte((gapBits-1)<<5|len(patches)))
	if s.min < 0 {
		base |= 1 << (8*baseBytes - 1)
	}
	for i := baseBytes - 1; i >= 0; i-- {
		w.raw = append(w.raw, byte(base>>(8*i)))
	}
	w.raw = pack(w.raw, u, narrow)
	for i := range patches {
		patches[i] |= uint64(gaps[i]) << patchBits
	}
	w.raw = pack(w.raw, patches, entry)
	return true
}

// pack appends values with width bits each, the highest bits first.
func pack(to []byte, u []uint64, width int) []byte {
	switch width {
	case 8:
		for _, x := range u {
			to = append(to, byte(x))
		}
		return to
	case 16:
		for _, x := range u {
			to = append(to, byte(x>>8), byte(x))
		}
		return to
	case 24:
		for _, x := range u {
			to = append(to, byte(x>>16), byte(x>>8), byte(x))
		}
		return to
	case 32:
		for _, x := range u {
			to = binary.BigEndian.AppendUint32(to, uint32(x))
		}
		return to
	case 40, 48, 56, 64:
		for _, x := range u {
			to = binary.BigEndian.AppendUint64(to, x<<(64-width))[:len(to)+width/8]
		}
		return to
	case 1, 2, 4:
		var all uint64
		filled := 0
		for _, x := range u {
			all = all<<width | x
			if filled += width; filled == 64 {
				to = binary.BigEndian.AppendUint64(to, all)
				filled = 0
			}
		}
		for filled > 0 {
			n := min(8, filled)
			to = append(to, byte(all<<(64-filled)>>56))
			filled -= n
		}
		return to
	}
	return packAny(to, u, width)
}

// packAny is pack for every width.
func packAny(to []byte, u []uint64, width int) []byte {
	var current byte
	room := 8
	for _, x := range u {
		left := width
		for left > 0 {
			n := min(left, room)
			left -= n
			room -= n
			current |= byte(x>>left) & (1<<n - 1) << room
			if room == 0 {
				to = append(to, current)
				current, room = 0, 8
			}
		}
	}
	if room < 8 {
		to = append(to, current)
	}
	return to
}

// byteWriter writes a stream of bytes in runs.
type byteWriter struct {
	streamWriter
	held []byte
}

// heldBytes is how many bytes are collected before runs are looked for.
const heldBytes = 4096

func (w *byteWriter) add(b byte) {
	w.held = append(w.held, b)
	if len(w.held) >= heldBytes {
		w.flush()
	}
}

func (w *byteWriter) flush() {
	held := w.held
	start := 0
	for i := 0; i < len(held); {
		end := i + 1
		for end < len(held) && held[end] == held[i] && end-i < maxByteRun {
			end++
		}
		if end-i >= minByteRun {
			w.literals(held[start:i])
			w.raw = append(w.raw, byte(end-i-minByteRun), held[i])
			start = end
		}
		i = end
	}
	w.literals(held[start:])
	w.held = held[:0]
	w.spill()
}

func (w *byteWriter) literals(p []byte) {
	for len(p) > 0 {
		n := min(len(p), maxLiterals)
		w.raw = append(append(w.raw, byte(-n)), p[:n]...)
		p = p[n:]
	}
}

func (w *byteWriter) position(to []uint64) []uint64 {
	w.flush()
	return append(w.streamWriter.position(to), 0)
}

func (w *byteWriter) finish() int64 {
	w.flush()
	return w.streamWriter.finish()
}

// bitWriter writes a stream of bits, the highest bit of a byte first.
type bitWriter struct {
	byteWriter
	current byte
	filled  int
}

// write appends the lowest n bits of word, beginning with the lowest.
func (w *bitWriter) write(word uint64, n int) {
	if n < 64 {
		word &= 1<<n - 1
	}
	for n > 0 {
		take := min(n, 8-w.filled)
		w.current |= bits.Reverse8(byte(word)&(1<<take-1)) >> w.filled
		word >>= take
		n -= take
		if w.filled += take; w.filled == 8 {
			w.add(w.current)
			w.current, w.filled = 0, 0
		}
	}
}

func (w *bitWriter) position(to []uint64) []uint64 {
	return append(w.byteWriter.position(to), uint64(w.filled))
}

func (w *bitWriter) finish() int64 {
	if w.filled > 0 {
		w.add(w.current)
		w.current, w.filled = 0, 0
	}
	return w.byteWriter.finish()
}

// reset also discards the values of an unfinished stream, as left by a column without NULLs.
func (w *bitWriter) reset() {
	w.current, w.filled = 0, 0
	w.held = w.held[:0]
	w.byteWriter.reset()
}
