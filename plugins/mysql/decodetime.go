package mysql

import (
	"encoding/binary"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// zeroPolicy says what happens to MySQL's zero dates: '0000-00-00' and days
// or months of 00, which no calendar has.
type zeroPolicy string

// The policies of the setting zeroDate.
const (
	// zeroNull delivers NULL, as Connector/J's convertToNull.
	zeroNull zeroPolicy = "null"
	// zeroError refuses the row.
	zeroError zeroPolicy = "error"
	// zeroKeep delivers all dates and datetimes as the server's text.
	zeroKeep zeroPolicy = "keep"
	// zeroMin delivers 0001-01-01, as Connector/J's round.
	zeroMin zeroPolicy = "min"
)

// zeroSpecial delivers special values, also for days such as 30 February. It is the default of a sync into MySQL.
const zeroSpecial zeroPolicy = "special"

// zeroOnlyNull delivers NULL for 0000-00-00, which stands for no value. It refuses a date such as 2024-05-00, whose year and
// month would be lost. It is the default of any other native job.
const zeroOnlyNull zeroPolicy = "only null"

// policyForOtherSystems is the policy for dates that do not stay in MySQL. Only Sqoop sets TakesWallClocks.
func (r *Reader) policyForOtherSystems() zeroPolicy {
	isOwnJob := plugins.RulesOf(r.Setup.Dialect, "mysql") == "" && !r.Setup.TakesWallClocks
	if isOwnJob && r.config.mayKeepDates && r.zeroPolicy() == zeroNull {
		return zeroOnlyNull
	}
	return r.zeroPolicy()
}

const (
	microsPerSecond = 1_000_000
	microsPerDay    = 86_400 * microsPerSecond
)

// binaryDatetime decodes ("ProtocolBinary: MYSQL_TYPE_DATETIME"); missing
// fields are zero:
//
//	| 0, 4, 7 or 11 | year, 2 | month | day | hour | minute | second | microseconds, 4 |
func binaryDatetime(c *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i >= len(p) {
		return malformed
	}
	n := int(p[i])
	f := p[i+1:]
	if n > len(f) || n != 0 && n != 4 && n != 7 && n != 11 {
		return malformed
	}
	var t wire.CivilTime
	if n >= 4 {
		t.Year, t.Month, t.Day = int(binary.LittleEndian.Uint16(f)), int(f[2]), int(f[3])
	}
	if n >= 7 {
		t.Hour, t.Minute, t.Second = int(f[4]), int(f[5]), int(f[6])
	}
	if n == 11 {
		t.Micros = int(binary.LittleEndian.Uint32(f[7:]))
	}
	return c.appendCivilTime(v, t, i+1+n)
}

// appendCivilTime appends t in the kind of the column. next is what to return if
// all is well.
func (c *resultColumn) appendCivilTime(v *plugins.Vector, t wire.CivilTime, next decodeResult) decodeResult {
	if c.column.Kind == plugins.KindString { // zeroKeep
		v.Data = t.AppendText(v.Data, c.Type, c.Decimals)
		v.EndValue()
		return next
	}
	isZero := t.Month == 0 || t.Day == 0
	if isZero && c.zero == zeroOnlyNull && t.Year+t.Month+t.Day > 0 {
		return partialDate
	}
	if isZero && c.zero != zeroSpecial {
		return c.appendZero(v, next)
	}
	if t.Month > 12 || t.Day > 31 || t.Hour > 23 || t.Minute > 59 || t.Second > 59 || t.Micros >= microsPerSecond {
		return noDate
	}
	var days int64
	switch {
	case !isZero && t.Day <= plugins.DaysIn(t.Year, t.Month):
		days = plugins.DaysOf(t.Year, t.Month, t.Day)
	case c.zero == zeroSpecial && t.Year <= 9999:
		days = special.DaysOf(t.Year, t.Month, t.Day)
	default:
		return noDate
	}
	if c.column.Kind == plugins.KindDate {
		v.AppendInt(days)
		return next
	}
	v.AppendInt(days*microsPerDay + int64(t.Hour*3600+t.Minute*60+t.Second)*microsPerSecond + int64(t.Micros))
	return next
}

func (c *resultColumn) appendZero(v *plugins.Vector, next decodeResult) decodeResult {
	switch c.zero {
	case zeroError:
		return zeroDate
	case zeroMin:
		days := plugins.DaysOf(1, 1, 1)
		v.AppendInt(pick.If(c.column.Kind == plugins.KindDate, days, days*microsPerDay))
	default:
		v.AppendNull()
		if c.onZero != nil {
			c.onZero(c.column.Name)
			c.onZero = nil
		}
	}
	return next
}

// warnOfZero reports once for each column that a zero date has become NULL.
func (r *Reader) warnOfZero(column string) {
	if _, isKnown := r.zeroColumns.LoadOrStore(column, true); !isKnown {
		r.Setup.Log.Warn("column "+column+" has zero dates, which become NULL", "hint", "the reader's zeroDate can make them dirty rows, or keep them as text; with zeroDate=keep another MySQL gets them as they are")
	}
}

// binaryTime decodes ("ProtocolBinary: MYSQL_TYPE_TIME"):
//
//	| 0, 8 or 12 | negative | days, 4 | hour | minute | second | microseconds, 4 |
func binaryTime(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	if i >= len(p) {
		return malformed
	}
	n := int(p[i])
	f := p[i+1:]
	if n > len(f) || n != 0 && n != 8 && n != 12 {
		return malformed
	}
	var micros int64
	if n >= 8 {
		hours := int64(binary.LittleEndian.Uint32(f[1:]))*24 + int64(f[5])
		micros = ((hours*60+int64(f[6]))*60 + int64(f[7])) * microsPerSecond
	}
	if n == 12 {
		micros += int64(binary.LittleEndian.Uint32(f[8:]))
	}
	if n > 0 && f[0] != 0 {
		micros = -micros
	}
	v.AppendInt(micros)
	return i + 1 + n
}
