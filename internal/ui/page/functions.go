package page

import (
	"errors"
	"fmt"
	"html/template"
	"math"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/schedule"
)

// functions are those that templates can call.
func functions(texts Catalogue, lang Language) template.FuncMap {
	return template.FuncMap{
		"t":            func(key string, args ...any) (string, error) { return texts.Text(lang, key, args...) },
		"lang":         lang.String,
		"icon":         icon,
		"number":       Number,
		"bytes":        Bytes,
		"duration":     func(seconds any) (string, error) { return texts.duration(lang, seconds) },
		"timesInWords": func(times string) string { return schedule.Words(times, lang.String()) },

		"graph":            newGraph,
		"worstAuditsFirst": audit.WorstFirst,
		"lower":            func(v any) string { return strings.ToLower(fmt.Sprint(v)) },
		"join":             strings.Join,
		"segment":          url.PathEscape,
		"add":              func(a, b int) int { return a + b },
		"excess":           func(a, b float64) float64 { return max(a-b, 0) },
		"list":             func(items ...any) []any { return items },
		"dict":             dict,

		"beforeCommands": beforeCommands,
		"remedies":       remedies,
		"causeOf":        CauseOf,
	}
}

// dict makes the argument of a template from names and values.
func dict(pairs ...any) (map[string]any, error) {
	if len(pairs)%2 != 0 {
		return nil, errors.New("dict needs a value for each name")
	}
	m := make(map[string]any, len(pairs)/2)
	for i := 0; i < len(pairs); i += 2 {
		m[fmt.Sprint(pairs[i])] = pairs[i+1]
	}
	return m, nil
}

// unknown stands for a number or a time that is not known.
const unknown = "–"

// whole rounds a number of any type. It returns -1 for anything else.
func whole(number any) int64 {
	switch v := reflect.Indirect(reflect.ValueOf(number)); {
	case v.CanInt():
		return v.Int()
	case v.CanUint():
		return int64(v.Uint())
	case v.CanFloat():
		return int64(math.Round(v.Float()))
	}
	return -1
}

// Number formats a count as 1,234,567. A negative one is unknown.
func Number(number any) string {
	n := whole(number)
	if n < 0 {
		return unknown
	}
	text := strconv.FormatInt(n, 10)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// Bytes formats a size as 1.5 MiB. A negative one is unknown.
func Bytes(number any) string {
	n := whole(number)
	switch {
	case n < 0:
		return unknown
	case n < 1024:
		return fmt.Sprintf("%d B", n)
	}
	size, unit := float64(n)/1024, 0
	for ; size >= 1024; unit++ {
		size /= 1024
	}
	return fmt.Sprintf("%.1f %ciB", size, "KMGTPE"[unit])
}

// duration formats seconds or a time.Duration with the two largest units.
func (c Catalogue) duration(lang Language, seconds any) (string, error) {
	if d, ok := seconds.(time.Duration); ok {
		seconds = d.Truncate(time.Second).Seconds() // as in the lists of runs
	}
	switch n := whole(seconds); {
	case n < 0:
		return unknown, nil
	case n == 0:
		return c.Text(lang, "time.instant")
	case n < 60:
		return c.Text(lang, "time.seconds", n)
	case n < 3600:
		return c.Text(lang, "time.minutes", n/60, n%60)
	default:
		return c.Text(lang, "time.hours", n/3600, n/60%60)
	}
}
