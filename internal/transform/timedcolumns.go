package transform

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/transform/expr"
)

// unixNow matches the only form of unix_timestamp that reads the clock.
var unixNow = lazyregexp.New(`(?i)\bunix_timestamp\s*\(\s*\)`)

// DependsOnTime reports whether a column of the result is computed from the time of the run.
func (list Steps) DependsOnTime(column string) bool {
	if len(list) == 0 {
		return false
	}
	before, last := list[:len(list)-1], list[len(list)-1]
	if last.SnakeCase {
		return slices.ContainsFunc(before.spellingsOf(column), before.DependsOnTime)
	}
	if at := slices.IndexFunc(last.Rename, func(r Rename) bool { return sameName(column)(r.To) }); at >= 0 {
		column = last.Rename[at].From
	}
	at := slices.IndexFunc(last.Columns, func(c Computed) bool { return sameName(column)(c.Name) })
	if at < 0 {
		return before.DependsOnTime(column)
	}
	text := last.Columns[at].Expression
	e, err := expr.Parse(text)
	if err != nil { // Compile reports it
		return false
	}
	readsClock := slices.ContainsFunc([]string{"now", "current_date", "current_timestamp"}, e.Calls) ||
		e.Calls("unix_timestamp") && unixNow().MatchString(text)
	return readsClock || slices.ContainsFunc(e.Columns(), before.DependsOnTime)
}
