package job

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// DayPattern matches a day. The years before 2001 are left out, because 1970-01-01 and 2000-01-01 often stand for "never".
const DayPattern = `(20(?:0[1-9]|[1-9]\d))([-_/.]?)(0[1-9]|1[0-2])([-_/.]?)(0[1-9]|[12]\d|3[01])`

var (
	// selectingDay matches a day, as its group 1, that ends the selected rows, or names their folder or file. A lower bound
	// alone says nothing, because the source may have other rows each night.
	selectingDay  = lazyregexp.New(`(?i)(?:[^>!]=|<|'\s+and\b)\s*(?:date\b|timestamp\b|\w+\()?[\s'"\\]*(` + DayPattern + `)(?:$|\D)`)
	dayInFileName = lazyregexp.New(`/[^/"]*?\b(?:\w+_)?(` + DayPattern + `)(?:[^\d/"][^/"]*)?"`)
	// clockOfSource matches the functions by which a query takes its day from the server.
	clockOfSource = lazyregexp.New(`(?i)\b(current_date|current_timestamp|localtimestamp|sysdate|systimestamp|(now|today|yesterday|curdate|getdate|getutcdate|sysdatetime|utc_date|utc_timestamp|unix_timestamp)\s*\(\s*\))|'(now|today|yesterday)'|"now[-+/]`)
)

// withoutEscapes undoes the escapes that JSON has for the signs of comparisons.
var withoutEscapes = strings.NewReplacer(`\u003c`, "<", `\u003e`, ">", `\n`, " ", `\t`, " ")

// FixedDateIn returns the day by which the settings of a reader select their rows; "" if they have none.
func FixedDateIn(reads string) string {
	reads = withoutEscapes.Replace(reads)
	return cmp.Or(PastDay(selectingDay().FindAllStringSubmatch(reads, -1)), PastDay(dayInFileName().FindAllStringSubmatch(reads, -1)))
}

// PastDay returns the first day of some matches that is not in a later year. A day such as 2099-12-31 stands for "always".
func PastDay(matches [][]string) string {
	for _, match := range matches {
		if match[1][:4] <= strconv.Itoa(time.Now().Year()) {
			return match[1]
		}
	}
	return ""
}

// UsesClockOfSource reports whether the settings of a reader take a date from its server.
func UsesClockOfSource(reads string) bool { return clockOfSource().MatchString(reads) }
