package tablesync

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/transform"
)

// selection says which rows a run reads from its source. Days with the same one are snapshots. A job that selects the
// rows of one day has another one each day.
type selection struct {
	// Digest is allRows, or stands for the condition, the query and the path. The record stores it with the source.
	Digest string `json:"digest"`
	// HasDate says that one of these has a date near the day of the target.
	HasDate bool `json:"has_date,omitempty"`
	// HasClock says that the rows depend on the time of the run, as with CURRENT_DATE.
	HasClock bool `json:"has_clock,omitempty"`
}

const allRows = "all"

var (
	digits    = lazyregexp.New(`\d+`)
	clockCall = lazyregexp.New(`(?i)\b(current_(date|time\w*)|localtime\w*|utc_(date|time\w*)|sysdate|systimestamp)\b|['"$](now|today|yesterday)\b|` +
		`\b(now|today|yesterday|curdate|get(utc)?date|sys(utc)?datetime|unix_timestamp|(clock|statement|transaction)_timestamp)\s*\(`)
)

// selectionOf describes a job whose target is a day of this year.
func selectionOf(spec *job.Spec, from *source, year int) *selection {
	settings := spec.SelectingSettings(from.namesTables(spec.Reader.Plugin))
	removeLabels(settings)
	if len(settings) == 0 && spec.Filter() == "" {
		return &selection{Digest: allRows}
	}
	encoded, _ := json.Marshal(settings) // they were read from JSON
	text := fmt.Sprint(settings, " ", spec.Filter())
	s := &selection{Digest: digest(string(encoded), spec.Filter()), HasClock: transform.Steps(spec.Transforms).FiltersByTime() ||
		clockCall().MatchString(text) || clockCall().Match(encoded)}
	for _, number := range digits().FindAllString(text, -1) {
		s.HasDate = s.HasDate || isDateNear(number, year)
	}
	return s
}

// label matches a column of a query that has one value in all rows, such as the day or the time of the load. Its groups are
// the text before the column, its name, and the text after it.
var label = lazyregexp.New(`(?i)(\bselect\b|,)\s*(?:` +
	`(?:date\s*|timestamp\s*)?'[^']*'(?:::\w+)?|\d+|cast\s*\(\s*'[^']*'\s+as\s+\w+\s*\)|(?:to_?)?date\s*\(\s*'[^']*'(?:\s*,\s*'[^']*')?\s*\)|` +
	`current_date|current_timestamp|localtimestamp|sysdate|systimestamp|(?:now|curdate|getdate|current_date|current_timestamp)\s*\(\s*\)` +
	`)\s+(?:as\s+)?["\x60]?(\w+)["\x60]?\s*(,|\bfrom\b)`)

var word = lazyregexp.New(`\w+`)

// removeLabels takes the labels out of all texts in some settings, because they select no rows. It returns the changed value.
func removeLabels(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key, element := range v {
			v[key] = removeLabels(element)
		}
	case []any:
		for i, element := range v {
			v[i] = removeLabels(element)
		}
	case string:
		return withoutLabels(withoutLabels(v)) // two labels in a row share a comma, so one pass finds only the first
	}
	return value
}

// withoutLabels keeps a label whose name stands twice in the query. A condition may refer to it.
func withoutLabels(query string) string {
	uses := make(map[string]int)
	for _, name := range word().FindAllString(strings.ToLower(query), -1) {
		uses[name]++
	}
	return label().ReplaceAllStringFunc(query, func(column string) string {
		parts := label().FindStringSubmatch(column)
		before, name, after := parts[1], parts[2], parts[3]
		if uses[strings.ToLower(name)] > 1 {
			return column
		}
		return before + " " + name + " " + after
	})
}

// isDateNear reports whether digits may be a date within a year of another one, or a Unix time.
func isDateNear(number string, year int) bool {
	for near := year - 1; near <= year+1; near++ {
		text := strconv.Itoa(near)
		if strings.HasPrefix(number, text) || len(number) == 6 && strings.HasPrefix(number, text[len(text)/2:]) {
			return true
		}
	}
	return number[0] == '1' && (len(number) == 10 || len(number) == 13)
}

// repeats reports whether the run selects its rows as another day has done, whatever its own day is. other is empty
// if the selection of that day is unknown.
func (s *selection) repeats(other string) bool {
	return s.Digest == other || s.Digest == allRows || !s.HasDate && (other == "" || other == allRows)
}
