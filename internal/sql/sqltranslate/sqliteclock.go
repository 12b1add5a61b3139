package sqltranslate

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// SQLiteClock is a default of SQLite that gives the current time in UTC. It has the format of strftime for that value.
type SQLiteClock string

// The clocks that SQLite has names for.
const (
	dateClock     SQLiteClock = "%Y-%m-%d"
	timeClock     SQLiteClock = "%H:%M:%S"
	datetimeClock             = dateClock + " " + timeClock
	// epochClock gives the whole seconds since 1970.
	epochClock SQLiteClock = "%s"
)

var namedClocks = map[string]SQLiteClock{"current_date": dateClock, "current_time": timeClock, "current_timestamp": datetimeClock,
	"date": dateClock, "time": timeClock, "datetime": datetimeClock, "unixepoch": epochClock}

// The patterns match the result of compactWords.
var (
	namedClock     = lazyregexp.New(`^(?:(current_date|current_time|current_timestamp)|(date|time|datetime|unixepoch)\((?i:'now')?\))$`)
	subsecondClock = lazyregexp.New(`^(time|datetime)\((?i:(?:'now',)?'subsec(?:ond)?')\)$`)
	formattedClock = lazyregexp.New(`^strftime\('((?:%[YmdHMSfFT]|[-+:./ TZ\d])+|%s)'(?i:,'now')?\)$`)
	// wholeSeconds has a clock, and perhaps the factor for a smaller unit.
	wholeSeconds = lazyregexp.New(`^(?:cast\((.+)as(?:int|integer|bigint)\)|(.+?))(?:\*(1000|1000000))?$`)
)

// The formats that weft reads as a date with a time, and as a time of day.
var (
	datetimeFormat = lazyregexp.New(`^%Y-%m-%d[ T]%H:%M:(%S(\.0+)?|%f0{0,3})(Z|\+00:00)?$`)
	timeFormat     = lazyregexp.New(`^%H:%M:(%S(\.0+)?|%f0{0,3})$`)
)

// compactWords returns an expression without its spaces, its comments and the parentheses around all of it. Only texts keep their case.
func compactWords(expression string) string {
	var words []string
	for token := range (sqltext.Syntax{Quotes: "'\"`["}).Scan(expression) {
		if token.Kind != sqltext.Comment {
			words = append(words, pick.If(token.Kind == sqltext.Quoted, token.Text, strings.ToLower(token.Text)))
		}
	}
	for len(words) > 2 && words[0] == "(" && words[len(words)-1] == ")" {
		words = words[1 : len(words)-1] // (a) + (b) loses its balance, and then is no clock
	}
	return strings.Join(words, "")
}

// ParseSQLiteClock returns "" for any other expression, such as a local or a later time.
func ParseSQLiteClock(expression string) SQLiteClock {
	words := compactWords(expression)
	if found := namedClock().FindStringSubmatch(words); found != nil {
		return namedClocks[found[1]+found[2]]
	}
	if found := subsecondClock().FindStringSubmatch(words); found != nil {
		return SQLiteClock(strings.Replace(string(namedClocks[found[1]]), "%S", "%f", 1))
	}
	if found := formattedClock().FindStringSubmatch(words); found != nil {
		return SQLiteClock(strings.NewReplacer("%F", string(dateClock), "%T", string(timeClock)).Replace(found[1]))
	}
	return ""
}

// IsNow reports whether a column of a kind reads the value of the clock as the current time.
func (c SQLiteClock) IsNow(kind plugins.Kind) bool {
	switch kind {
	case plugins.KindTime:
		return timeFormat().MatchString(string(c))
	case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		return c == dateClock || c == epochClock || datetimeFormat().MatchString(string(c))
	}
	return false
}

// IsDate reports whether the clock has no time of day.
func (c SQLiteClock) IsDate() bool { return c == dateClock }

// Digits returns the digits of its seconds.
func (c SQLiteClock) Digits() int { return pick.If(strings.Contains(string(c), "%f"), 3, 0) }

// clockOfSQLite translates a clock in a column of texts or numbers. It returns nil for any other default.
func (t *Table) clockOfSQLite(expression string, c Column) *plugins.Default {
	if t.toMySQL() && t.Target.ExactCollation == "" { // such a server has no expressions in defaults
		return nil
	}
	isNumber := slices.Contains([]plugins.Kind{plugins.KindInt64, plugins.KindDecimal, plugins.KindFloat64}, c.Target.Kind)
	isText := c.Source.Kind == plugins.KindString && c.Target.Kind == plugins.KindString && !c.IsOverridden
	if found := wholeSeconds().FindStringSubmatch(compactWords(expression)); found != nil && ParseSQLiteClock(found[1]+found[2]) == epochClock && (isNumber || isText) {
		seconds := pick.If(t.toMySQL(), "unix_timestamp()", "floor(extract(epoch FROM now()))::bigint")
		return &plugins.Default{Expression: "(" + seconds + pick.If(found[3] == "", "", " * "+found[3]) + ")"}
	}
	clock := ParseSQLiteClock(expression)
	switch {
	case clock == "" || clock == epochClock:
		return nil
	case isText:
		return &plugins.Default{Expression: pick.If(t.toMySQL(), clock.textInMySQL(), clock.textInPostgreSQL())}
	case clock.IsNow(c.Target.Kind): // the setting types has made a time of a text
		return &plugins.Default{IsNow: true}
	}
	return nil
}

// otherCharacters matches the letters and digits in a format, and the fields that have such characters.
var otherCharacters = lazyregexp.New(`%.|[TZ\d]+`)

func (c SQLiteClock) textInPostgreSQL() string {
	fields := map[string]string{"%Y": "YYYY", "%m": "MM", "%d": "DD", "%H": "HH24", "%M": "MI", "%S": "SS", "%f": "SS.MS"}
	format := otherCharacters().ReplaceAllStringFunc(string(c), func(part string) string {
		return pick.If(part[0] == '%', fields[part], `"`+part+`"`)
	})
	return "to_char(now() AT TIME ZONE 'UTC', '" + format + "')"
}

// textInMySQL cuts the fraction, because a format of MySQL has six digits or none.
func (c SQLiteClock) textInMySQL() string {
	formatted := func(format string) string { return "date_format(utc_timestamp(3), '" + format + "')" }
	var parts []string
	for i, format := range strings.Split(strings.ReplaceAll(string(c), "%M", "%i"), "%f") {
		if i > 0 {
			parts = append(parts, "left("+formatted("%S.%f")+", 6)")
		}
		if format != "" {
			parts = append(parts, formatted(format))
		}
	}
	return "(concat(" + strings.Join(parts, ", ") + "))"
}
