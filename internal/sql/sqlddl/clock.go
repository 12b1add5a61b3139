package sqlddl

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltranslate"
	"github.com/weft-hadoop/weft/plugins"
)

// Clock says what a default with the current time gives in its source.
type Clock struct {
	// IsUTC says that the zone of the session does not count. IsDate says that the time of day is midnight.
	IsUTC, IsDate bool
	// Digits are those of the seconds.
	Digits int
}

// ClockWriter is a Dialect that can repeat the clock of another system.
type ClockWriter interface {
	// ClockSQL returns the default of a column; "" if the plain current time does the same, or is all that the server has.
	ClockSQL(column plugins.Column, c Clock) string
}

// withClock gives the default of column i the words for the clock of its source.
func (d *designer) withClock(i int, def plugins.Default) plugins.Default {
	writer, ok := d.dialect.(ClockWriter)
	if !ok || d.sameSystem || !def.IsNow {
		return def
	}
	from, to := d.Columns[i], d.dialect.Parse(d.table.Columns[i].ValueType())
	words := strings.ToLower(d.Definition.Columns[i].Default.Expression)
	c := Clock{Digits: SecondDigits(from)}
	becomesWallClock := from.Kind == plugins.KindTimestamp && to.Kind == plugins.KindDatetime
	c.IsUTC = strings.Contains(words, "utc") || becomesWallClock && d.IsUTC
	c.IsDate = from.Kind == plugins.KindDate || strings.Contains(words, "curdate") || strings.HasPrefix(words, "date(") ||
		words == "current_date" && d.source.System != "oracle"
	if d.source.System == "sqlite" {
		clock := sqltranslate.ParseSQLiteClock(d.Definition.Columns[i].Default.Expression)
		c = Clock{IsUTC: true, IsDate: c.IsDate || clock.IsDate(), Digits: clock.Digits()}
	}
	def.Expression = writer.ClockSQL(to, c)
	return def
}
