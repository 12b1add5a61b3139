package wire

import "encoding/binary"

// CivilTime is a DATE, DATETIME or TIMESTAMP as the wire has it. TIMESTAMP comes
// in the zone of the session.
type CivilTime struct {
	Year, Month, Day     int
	Hour, Minute, Second int
	Micros               int
}

// AppendText writes t as the server would in a column of this type, zero fields included.
func (t CivilTime) AppendText(dst []byte, typ byte, decimals int) []byte {
	dst = AppendDigits(dst, t.Year, 4)
	dst = AppendDigits(append(dst, '-'), t.Month, 2)
	dst = AppendDigits(append(dst, '-'), t.Day, 2)
	if typ == TypeDate {
		return dst
	}
	dst = AppendDigits(append(dst, ' '), t.Hour, 2)
	dst = AppendDigits(append(dst, ':'), t.Minute, 2)
	dst = AppendDigits(append(dst, ':'), t.Second, 2)
	scale := min(decimals, 6)
	if scale == 0 {
		return dst
	}
	dst = AppendDigits(append(dst, '.'), t.Micros, 6)
	return dst[:len(dst)-(6-scale)]
}

// AppendDigits appends the last digits of a number, with zeros before a short one.
func AppendDigits(dst []byte, n, width int) []byte {
	start := len(dst)
	for range width {
		dst = append(dst, '0')
	}
	for i := len(dst) - 1; i >= start; i-- {
		dst[i] = byte('0' + n%10)
		n /= 10
	}
	return dst
}

// AppendBinary appends t as a row of the binary protocol has it.
func (t CivilTime) AppendBinary(dst []byte) []byte {
	dst = binary.LittleEndian.AppendUint16(append(dst, 11), uint16(t.Year))
	return binary.LittleEndian.AppendUint32(append(dst, byte(t.Month), byte(t.Day), byte(t.Hour), byte(t.Minute), byte(t.Second)), uint32(t.Micros))
}
