package binlog

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// This file reads the times of the log (MySQL, "Date and Time Data Type Representation").

func rewriteYear(dst, value []byte) ([]byte, error) {
	return binary.LittleEndian.AppendUint16(dst, pick.If(value[0] == 0, 0, 1900+uint16(value[0]))), nil
}

func rewriteDate(dst, value []byte) ([]byte, error) {
	n := wire.Uint24(value)
	return wire.CivilTime{Year: n >> 9, Month: n >> 5 & 15, Day: n & 31}.AppendBinary(dst), nil
}

// fractionUnits are the microseconds that 1 stands for in a fraction of 0 to 3 bytes.
var fractionUnits = [4]int{0, 10_000, 100, 1}

func fractionOf(p []byte) int { return int(bigEndian(p)) * fractionUnits[len(p)&3] }

// unpackDatetime reads 17 bits of months, of which a year has 13, and then day, hour, minute and second.
func unpackDatetime(n uint64, micros int) wire.CivilTime {
	months := int(n >> 22 & (1<<17 - 1))
	return wire.CivilTime{Year: months / 13, Month: months % 13, Day: int(n >> 17 & 31), Hour: int(n >> 12 & 31), Minute: int(n >> 6 & 63), Second: int(n & 63), Micros: micros}
}

func rewriteDatetime(dst, value []byte) ([]byte, error) {
	return unpackDatetime(bigEndian(value[:5]), fractionOf(value[5:])).AppendBinary(dst), nil
}

func (d *Rewriter) rewriteTimestamp(dst, value []byte) ([]byte, error) {
	seconds, t := int64(bigEndian(value[:4])), wire.CivilTime{Micros: fractionOf(value[4:])}
	if seconds == 0 && t.Micros == 0 {
		return t.AppendBinary(dst), nil
	}
	if d.WantsWallClocks { // clocks change at whole quarters of an hour
		text, err := d.askOnce(fmt.Sprintf("TIMESTAMPDIFF(SECOND, CAST('1970-01-01' AS DATETIME), FROM_UNIXTIME(%d))", seconds-seconds%900))
		if err != nil {
			return dst, err
		}
		quarter, err := strconv.ParseInt(text, 10, 64)
		if seconds = quarter + seconds%900; err != nil {
			return dst, err
		}
	}
	at := time.Unix(seconds, 0).UTC()
	year, month, day := at.Date()
	t.Year, t.Month, t.Day = year, int(month), day
	t.Hour, t.Minute, t.Second = at.Clock()
	return t.AppendBinary(dst), nil
}

// rewriteTime appends what binaryTime reads. The value and its fraction are one number, whose highest bit stands for 0.
func rewriteTime(dst, value []byte) ([]byte, error) {
	signed, fractionBytes := int64(bigEndian(value))-1<<(8*len(value)-1), len(value)-3
	n := int(max(signed, -signed))
	clock, micros := n>>(8*fractionBytes), n&(1<<(8*fractionBytes)-1)*fractionUnits[fractionBytes&3]
	hours := clock >> 12
	dst = binary.LittleEndian.AppendUint32(append(dst, 12, pick.If[byte](signed < 0, 1, 0)), uint32(hours/24))
	return binary.LittleEndian.AppendUint32(append(dst, byte(hours%24), byte(clock>>6&63), byte(clock&63)), uint32(micros)), nil
}
