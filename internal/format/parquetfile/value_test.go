package parquetfile

import (
	"bytes"
	"encoding/binary"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// These values come only from other writers.
func TestForeignValues(t *testing.T) {
	long := func(x int64) []byte { return binary.LittleEndian.AppendUint64(nil, uint64(x)) }
	int96 := func(day, nanos int64) []byte { return append(long(nanos), long(day)[:4]...) }
	overflowed := time.Date(290_000, 1, 2, 3, 0, 0, 0, time.UTC).UnixMicro() + julianEpoch*microsPerDay
	var utc hivetype.Clock
	for want, test := range map[string]struct {
		kind   plugins.Kind
		decode valueDecoder
		value  []byte
	}{
		"1970-01-01 01:00:00.000001002": {plugins.KindDatetime, int96Decoder(hivetype.Clock{Zone: time.FixedZone("", 3600)}), int96(julianEpoch, 1002)},
		"+290000-01-02 03:00:00":        {plugins.KindDatetime, int96Decoder(utc), int96(overflowed/microsPerDay, overflowed%microsPerDay*1000)},
		"1000000000 days since 1970":    {plugins.KindDatetime, int96Decoder(utc), int96(julianEpoch+1e9, 0)},
		"1969-12-31 23:59:59.999999999": {plugins.KindDatetime, timeDecoder(time.Nanosecond, utc), long(-1)},
		"00:00:01.500":                  {plugins.KindTime, timeDecoder(time.Millisecond, utc), long(1500)[:4]},
		"-0.01":                         {plugins.KindDecimal, decimalDecoder(false, 76, 2), bytes.Repeat([]byte{0xff}, 32)},
	} {
		var v plugins.Vector
		v.Reset(test.kind)
		test.decode(&v, test.value)
		if got := plugins.AppendText(nil, &v, 0, plugins.AnyScale); string(got) != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
