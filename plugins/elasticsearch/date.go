package elasticsearch

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// Units of time in microseconds.
const (
	millisecond = 1000
	second      = 1000 * millisecond
	day         = 86400 * second
)

const (
	defaultDateFormat = "strict_date_optional_time||epoch_millis"
	isoMillis         = "2006-01-02T15:04:05.000Z07:00"
)

// dateFormat is one alternative in the format of a date field: a pattern, a number since
// 1970, or ISO 8601.
type dateFormat struct {
	pattern *textfile.DatePattern
	epoch   bool
	layout  string // of ISO 8601, for writing
	unit    int64  // the smallest step that it can express
}

// dateFormats are the alternatives that weft knows, in the order in which the server tries them.
type dateFormats []dateFormat

// parseDateFormats reads the format of a mapping. all says that weft knows every alternative.
func parseDateFormats(text string) (formats dateFormats, all bool) {
	names := strings.Split(cmp.Or(text, defaultDateFormat), "||")
	for _, name := range names {
		if f, ok := parseDateFormat(strings.TrimSpace(name)); ok {
			formats = append(formats, f)
		}
	}
	return formats, len(formats) == len(names)
}

func parseDateFormat(name string) (dateFormat, bool) {
	switch strings.TrimPrefix(name, "strict_") {
	case "date_optional_time", "date_optional_time_nanos", "dateOptionalTime", "iso8601":
		return dateFormat{layout: time.RFC3339Nano, unit: 1}, true
	case "date_time", "yyyy-MM-dd'T'HH:mm:ss.SSSXXX", "yyyy-MM-dd'T'HH:mm:ss.SSSX":
		return dateFormat{layout: isoMillis, unit: millisecond}, true
	case "date_time_no_millis", "yyyy-MM-dd'T'HH:mm:ssXXX":
		return dateFormat{layout: time.RFC3339, unit: second}, true
	case "epoch_millis":
		return dateFormat{epoch: true, unit: millisecond}, true
	case "epoch_second":
		return dateFormat{epoch: true, unit: second}, true
	case "date", "year_month_day":
		name = "yyyy-MM-dd"
	case "basic_date":
		name = "yyyyMMdd"
	case "date_hour_minute_second":
		name = "yyyy-MM-dd'T'HH:mm:ss"
	case "date_hour_minute_second_millis":
		name = "yyyy-MM-dd'T'HH:mm:ss.SSS"
	}
	pattern, err := textfile.NewDatePattern(strings.ReplaceAll(name, "uuuu", "yyyy"))
	f := dateFormat{pattern: pattern, unit: day}
	for i, unit := range []int64{3600 * second, 60 * second, second, millisecond} {
		if strings.IndexByte(name, "HmsS"[i]) >= 0 {
			f.unit = unit
		}
	}
	// For the server S is a digit of the fraction, for DatePattern it counts milliseconds.
	digits := strings.Count(name, "S")
	return f, err == nil && strings.Contains(name, "d") && (digits == 0 || digits == 3)
}

// column returns the column that holds the values. The first alternative with a time of
// day decides: a pattern has no zone, so its values are wall-clock times.
func (formats dateFormats) column() plugins.Column {
	first := slices.IndexFunc(formats, func(f dateFormat) bool { return f.unit < day })
	switch {
	case first < 0:
		return plugins.Column{Kind: plugins.KindDate}
	case formats[first].pattern != nil:
		return plugins.Column{Kind: plugins.KindDatetime, Scale: plugins.AnyScale}
	}
	return plugins.Column{Kind: plugins.KindTimestamp, Scale: plugins.AnyScale}
}

// scale returns the most digits of a second that can be written.
func (formats dateFormats) scale() int {
	scale := 0
	for _, f := range formats {
		scale = max(scale, 7-len(strconv.FormatInt(f.unit, 10)))
	}
	return scale
}

// append appends a time as JSON, in the first alternative that keeps all of it.
func (formats dateFormats) append(dst []byte, t time.Time, dateOnly bool) (_ []byte, ok bool) {
	micros := t.UnixMicro()
	for _, f := range formats {
		switch {
		case micros%f.unit != 0:
			continue
		case f.epoch:
			return strconv.AppendInt(dst, micros/f.unit, 10), true
		case f.pattern != nil:
			var text [64]byte
			return appendString(dst, f.pattern.AppendTime(text[:0], t.UTC())), true
		case dateOnly && f.unit == 1:
			f.layout = time.DateOnly
		}
		if _, offset := t.Zone(); offset%60 != 0 { // local mean time, which the layout would cut
			t = t.UTC()
		}
		return append(t.AppendFormat(append(dst, '"'), f.layout), '"'), true
	}
	return dst, false
}

// parse reads a date. A text without a zone is in the given one; for the server that is UTC.
func (formats dateFormats) parse(text string, zone *time.Location) (t time.Time, ok bool) {
	for _, f := range formats {
		switch {
		case f.epoch:
			t, ok = parseEpoch(text, f.unit)
		case f.pattern != nil:
			t, ok = parsePattern(f.pattern, []byte(text), zone)
		default:
			t, ok = parseISO(text, zone)
		}
		if ok {
			break
		}
	}
	return t, ok
}

func parsePattern(pattern *textfile.DatePattern, text []byte, zone *time.Location) (time.Time, bool) {
	var buffer [32]byte
	canonical, ok := pattern.Append(buffer[:0], text, true)
	if !ok {
		return time.Time{}, false
	}
	t, err := time.ParseInLocation(time.DateTime, string(canonical), zone)
	return t, err == nil
}

var isoLayouts = []string{time.RFC3339, "2006-01-02T15:04:05", time.DateTime, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05Z07",
	"2006-01-02T15:04Z07:00", "2006-01-02T15:04", "2006-01-02T15"}

func parseISO(text string, zone *time.Location) (time.Time, bool) {
	switch n := len(text); {
	case n < 4 || n > 4 && text[4] != '-':
		return time.Time{}, false
	case n == 4 || n == 7 || n == 10:
		t, err := time.ParseInLocation(time.DateOnly[:n], text, zone)
		return t, err == nil
	}
	for _, layout := range isoLayouts {
		if t, err := time.ParseInLocation(layout, text, zone); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

func parseEpoch(text string, unit int64) (time.Time, bool) {
	whole, fraction, _ := strings.Cut(text, ".")
	n, err := strconv.ParseInt(whole, 10, 64)
	if limit := 1 << 62 / unit; err != nil || n > limit || n < -limit || len(fraction) > 9 {
		return time.Time{}, false
	}
	billionths, err := strconv.ParseUint((fraction + "000000000")[:9], 10, 64)
	rest := time.Duration(int64(billionths) * unit / second)
	if whole[0] == '-' {
		rest = -rest
	}
	return time.UnixMicro(n * unit).Add(rest), err == nil
}
