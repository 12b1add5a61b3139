package clickhouse

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"math/big"
	"net/netip"
	"slices"
	"time"
	"uuid"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/plugins"
)

// decoder reads RowBinary.
type decoder struct {
	in       *bufio.Reader
	maxBytes int
	// bytes is the size of the row so far.
	bytes int
	// err ends the stream. misfit only makes the row dirty.
	err, misfit error
	zeros       [32]byte
}

// next returns up to 32 bytes, which are valid until the next call. After an error they are 0.
func (d *decoder) next(n int) []byte {
	data, err := d.in.Peek(n)
	if d.err != nil || err != nil {
		d.err = cmp.Or(d.err, err)
		return d.zeros[:n]
	}
	d.bytes += n
	_, d.err = d.in.Discard(n)
	return data
}

func (d *decoder) length() int {
	n, err := binary.ReadUvarint(d.in)
	if d.err = cmp.Or(d.err, err); d.err != nil {
		return 0
	}
	d.bytes++
	return int(min(n, math.MaxInt32))
}

func (d *decoder) integer(t *valueType) int64 {
	data := d.next(t.size)
	if len(data) == 8 {
		return int64(binary.LittleEndian.Uint64(data))
	}
	x, shift := int64(0), 64-8*t.size
	for i, b := range data {
		x |= int64(b) << (8 * i)
	}
	if t.isUnsigned {
		return x
	}
	return x << shift >> shift
}

// value appends one value, also if that is a misfit.
func (d *decoder) value(v *plugins.Vector, t *valueType) {
	if t.Nullable && d.next(1)[0] != 0 {
		v.AppendNull()
		return
	}
	switch t.layout {
	case integerLayout:
		v.AppendInt(d.integer(t))
	case floatLayout:
		if bits := uint64(d.integer(t)); t.size == 4 {
			v.AppendFloat(float64(math.Float32frombits(uint32(bits))))
		} else {
			v.AppendFloat(math.Float64frombits(bits))
		}
	case timeLayout:
		v.AppendInt(d.time(t))
	default:
		v.Data = d.text(v.Data, t)
		v.EndValue()
	}
}

func (d *decoder) text(dst []byte, t *valueType) []byte {
	switch t.layout {
	case stringLayout, jsonLayout:
		return d.string(dst, t)
	case decimalLayout:
		return d.decimal(dst, t)
	case enumLayout:
		label, ok := t.labels[d.integer(t)]
		if !ok {
			d.misfit = errors.New("the enum has no label for its number")
		}
		return append(dst, label...)
	case uuidLayout:
		return append(dst, swapHalves(uuid.UUID(d.next(t.size))).String()...)
	case addressLayout:
		data := slices.Clone(d.next(t.size))
		if t.size == 4 {
			slices.Reverse(data)
		}
		address, _ := netip.AddrFromSlice(data)
		return address.AppendTo(dst)
	}
	return d.nested(dst, t)
}

// swapHalves turns the bytes of each half, because a UUID is stored as two integers.
func swapHalves(id uuid.UUID) uuid.UUID {
	slices.Reverse(id[:8])
	slices.Reverse(id[8:])
	return id
}

func (d *decoder) string(dst []byte, t *valueType) []byte {
	n, start := t.size, len(dst)
	if n == 0 {
		n = d.length()
	}
	if d.bytes += n; d.err != nil {
		return dst
	} else if d.bytes > d.maxBytes {
		_, d.err = d.in.Discard(n)
		return dst
	}
	dst = slices.Grow(dst, n)[:start+n]
	if _, d.err = io.ReadFull(d.in, dst[start:]); t.Kind == plugins.KindBytes {
		return dst
	}
	if !plugins.ValidUTF8(dst[start:]) {
		d.misfit = errors.New("the text is no UTF-8; the setting binaryColumns reads it as bytes")
	}
	if t.size > 0 {
		return dst[:start+len(bytes.TrimRight(dst[start:], "\x00"))]
	}
	return dst
}

func (d *decoder) decimal(dst []byte, t *valueType) []byte {
	start := len(dst)
	if t.size <= 8 {
		x := d.integer(t)
		dst = orc.AppendDecimal(dst, x, x>>63, t.Scale)
	} else {
		data := slices.Clone(d.next(t.size))
		slices.Reverse(data)
		n := new(big.Int).SetBytes(data)
		if !t.isUnsigned && data[0] >= 0x80 {
			n.Sub(n, t.modulus())
		}
		unit := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(t.Scale)), nil)
		dst = append(dst, new(big.Rat).SetFrac(n, unit).FloatString(t.Scale)...)
	}
	if len(bytes.TrimLeft(dst[start:], "-0")) > t.Precision+min(t.Scale, 1) {
		d.misfit = fmt.Errorf("%s has more digits than its type", dst[start:])
	}
	return dst
}

func (t *valueType) modulus() *big.Int { return new(big.Int).Lsh(big.NewInt(1), uint(8*t.size)) }

func (d *decoder) time(t *valueType) int64 {
	ticks := d.integer(t)
	micros := ticks * int64(math.Pow10(max(6-t.digits, 0))) / int64(math.Pow10(max(t.digits-6, 0)))
	if t.ticks(micros) != ticks {
		d.misfit = errors.New("the time has nanoseconds; a query can read it with toString")
	}
	if t.Kind == plugins.KindDatetime {
		_, offset := time.UnixMicro(micros).In(t.zone).Zone()
		micros += int64(offset) * 1_000_000
	}
	return micros
}

func (t *valueType) ticks(micros int64) int64 {
	return micros * int64(math.Pow10(max(t.digits-6, 0))) / int64(math.Pow10(max(6-t.digits, 0)))
}

// nested appends JSON. A tuple without names is an array.
func (d *decoder) nested(dst []byte, t *valueType) []byte {
	n, brackets := len(t.parts), "[]"
	if t.layout != tupleLayout {
		n = d.length()
	}
	if t.layout == mapLayout || t.names != nil {
		brackets = "{}"
	}
	dst = append(dst, brackets[0])
	for i, start := 0, len(dst); i < n && d.err == nil; i++ {
		part := t.parts[i%len(t.parts)]
		if t.layout == mapLayout {
			key := d.json(nil, t.parts[0])
			if key[0] != '"' {
				key = hivetype.AppendString(nil, key)
			}
			dst, part = append(append(dst, key...), ':'), t.parts[1]
		} else if t.names != nil {
			dst = append(hivetype.AppendString(dst, t.names[i]), ':')
		}
		if dst = append(d.json(dst, part), ','); d.bytes > d.maxBytes {
			dst = dst[:start]
		}
	}
	return append(bytes.TrimSuffix(dst, []byte(",")), brackets[1])
}

func (d *decoder) json(dst []byte, t *valueType) []byte {
	t.leaf.Reset(t.Kind)
	if d.value(&t.leaf, t); t.Kind == plugins.KindJSON && !t.leaf.IsNull(0) {
		return append(dst, t.leaf.Bytes(0)...)
	}
	return hivetype.AppendJSON(dst, &t.leaf, 0)
}
