package tablesync

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/transform"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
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

// repeats reports whether the run selects its rows as another day has done, whatever its own day is. A record of weft
// 0.5.0 has no digest.
func (s *selection) repeats(other string) bool {
	return s.Digest == other || s.Digest == allRows || !s.HasDate && (other == "" || other == allRows)
}
