package lake

import (
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

// StoredForm returns nil unless a constant is plainly a value of the type, so that no rule of a comparison matters.
func StoredForm(t *hivetype.Type, c plugins.Constant, zone *time.Location) []byte {
	switch kind := t.Value.Kind; {
	case c.IsNumber != (kind == plugins.KindInt64):
		return nil
	case kind == plugins.KindInt64:
		n, err := strconv.ParseInt(c.Text, 10, 64)
		if err != nil || IsInt32(t) && n != int64(int32(n)) {
			return nil
		}
		return AppendInteger(nil, t, n)
	case kind == plugins.KindString:
		return append([]byte{}, c.Text...)
	case kind == plugins.KindDate:
		if day, err := time.Parse(time.DateOnly, c.Text); err == nil {
			return AppendInteger(nil, t, day.UnixMicro()/MicrosPerDay)
		}
	case kind == plugins.KindDatetime:
		return storedTime(t, c.Text, time.UTC)
	case kind == plugins.KindTimestamp:
		return storedTime(t, c.Text, zone)
	}
	return nil
}

// storedTime leaves out the times near a change of the zone's offset, which may stand for two instants.
func storedTime(t *hivetype.Type, text string, zone *time.Location) []byte {
	for _, layout := range []string{time.DateOnly, time.DateTime} {
		at, err := time.ParseInLocation(layout, text, zone)
		if err != nil || at.Format(layout) != text {
			continue
		}
		_, before := at.Add(-24 * time.Hour).Zone()
		if _, after := at.Add(24 * time.Hour).Zone(); before == after {
			return AppendInteger(nil, t, at.UnixMicro())
		}
	}
	return nil
}
