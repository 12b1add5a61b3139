package mysql

import "encoding/binary"

// civilTime is a DATE, DATETIME or TIMESTAMP as the wire has it. TIMESTAMP comes
// in the zone of the session.
type civilTime struct {
	year, month, day     int
	hour, minute, second int
	micros               int
}

// appendText writes t as the server would in a column of this type, zero fields included.
func (t civilTime) appendText(dst []byte, typ byte, decimals int) []byte {
	dst = appendDigits(dst, t.year, 4)
	dst = appendDigits(append(dst, '-'), t.month, 2)
	dst = appendDigits(append(dst, '-'), t.day, 2)
	if typ == typeDate {
		return dst
	}
	dst = appendDigits(append(dst, ' '), t.hour, 2)
	dst = appendDigits(append(dst, ':'), t.minute, 2)
	dst = appendDigits(append(dst, ':'), t.second, 2)
	scale := min(decimals, 6)
	if scale == 0 {
		return dst
	}
	dst = appendDigits(append(dst, '.'), t.micros, 6)
	return dst[:len(dst)-(6-scale)]
}

func appendDigits(dst []byte, n, width int) []byte {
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

// appendBinary appends t as a row of the binary protocol has it.
func (t civilTime) appendBinary(dst []byte) []byte {
	dst = binary.LittleEndian.AppendUint16(append(dst, 11), uint16(t.year))
	return binary.LittleEndian.AppendUint32(append(dst, byte(t.month), byte(t.day), byte(t.hour), byte(t.minute), byte(t.second)), uint32(t.micros))
}
