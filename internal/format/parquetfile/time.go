package parquetfile

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	microsPerDay = 86_400_000_000
	// julianEpoch is the Julian day number of 1970-01-01.
	julianEpoch = 2_440_588
	// firstGregorianTime is 1582-10-15 in microseconds since 1970.
	firstGregorianTime = hivetype.FirstGregorianDay * microsPerDay
	// maxDays is how many days 64 bits of microseconds hold.
	maxDays = math.MaxInt64 / microsPerDay
)

// divide returns the quotient rounded down, and a remainder that is not negative.
func divide(a, b int64) (quotient, remainder int64) {
	if a%b < 0 {
		return a/b - 1, a%b + b
	}
	return a / b, a % b
}

// appendInt96 appends microseconds since 1970 as nanoseconds of a Julian day.
func appendInt96(dst []byte, micros int64) []byte {
	day, rest := divide(micros, microsPerDay)
	dst = binary.LittleEndian.AppendUint64(dst, uint64(rest)*1000)
	return binary.LittleEndian.AppendUint32(dst, uint32(day+julianEpoch))
}

// inJulian returns the number that has the same date and time in the Julian calendar, if that is before 1582-10-15.
// The caller has refused the ten days that lack one.
func inJulian(micros int64) int64 {
	if micros >= firstGregorianTime {
		return micros
	}
	stamper := hivetype.Stamper{Clock: hivetype.Clock{Zone: time.UTC, IsJulian: true}}
	micros, _ = stamper.Stamp(micros)
	return micros
}

// refuse implements TypedFormat.Refuse. It refuses the times that INT96 has no instant for.
func refuse(settings fileformat.TypedOptions, c plugins.Column, v *plugins.Vector, refused *plugins.Refusals) {
	if !HasTimes(c) || c.HasStandardTimes {
		return
	}
	o, err := parseOptions(settings)
	if err != nil || o.clock.Zone == nil {
		return // create reports the error
	}
	stamper, firstInstant := hivetype.Stamper{Clock: o.clock}, plugins.DaysOf(1, 1, 1)*microsPerDay
	isSkipped := func(v *plugins.Vector, i int) bool {
		if v.Kind != plugins.KindDatetime || v.IsNull(i) {
			return false
		}
		if o.isJulian && !o.clock.IsJulian && v.Ints[i] < firstGregorianTime {
			return true // Hive 1 and 2 have other offsets for those years
		}
		micros, ok := stamper.Stamp(v.Ints[i])
		return !ok || micros < firstInstant && !o.clock.IsJulian // Hive 3 would show it a year later
	}
	for row := range hivetype.RowsWithLeaf(c, v, isSkipped) {
		refused.Add(plugins.RowError{Index: row, Column: c.Name, Code: plugins.RowConversion,
			Cause: fmt.Sprintf(`%.60q has a time without an instant in %s, so Hive and Spark cannot both show it: "parquet": {"timezone": "UTC"} keeps it for Hive`,
				plugins.AppendText(nil, v, row, plugins.AnyScale), o.clock.Zone)})
	}
}

// int96Decoder returns the decoder of INT96. Spark's writer overflows after the year 287,000 and
// stores a negative day. The sum here overflows in the same way, which restores the time.
func int96Decoder(clock hivetype.Clock) valueDecoder {
	return func(v *plugins.Vector, b []byte) {
		day := int32Of(b[8:]) - julianEpoch
		if day >= maxDays || day < -maxDays-julianEpoch {
			fileformat.AppendOutOfRange(v, day, "days")
			return
		}
		micros, nanos := divide(int64Of(b), 1000)
		fileformat.AppendTime(v, clock.Time(day*microsPerDay+micros), int(nanos))
	}
}

// timeDecoder returns the decoder of integers that count a unit of time.
func timeDecoder(unit time.Duration, clock hivetype.Clock) valueDecoder {
	return func(v *plugins.Vector, b []byte) {
		micros, nanos := integerOf(b), int64(0)
		switch unit {
		case time.Nanosecond:
			micros, nanos = divide(micros, 1000)
		case time.Millisecond:
			if micros > math.MaxInt64/1000 || micros < math.MinInt64/1000 {
				fileformat.AppendOutOfRange(v, micros, "milliseconds")
				return
			}
			micros *= 1000
		}
		fileformat.AppendTime(v, clock.Time(micros), int(nanos))
	}
}
