package targets

import (
	"cmp"
	"encoding/json"
	"maps"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// jobZone has summer time. On 26 October 2025 its clocks show the hour from 2:00 twice.
const jobZone = "Europe/Berlin"

// The columns of these two tables have the values that targets get wrong most often.
var (
	columnsOfMariaDB = []column{
		{name: "userId", sqlType: "integer", values: []string{"1", "2"}},
		{name: "born", sqlType: "date", values: []string{"'2025-03-30'", "'2025-10-26'", "'2025-01-01'"}, spell: spellDate},
		{name: "ends", sqlType: "date", values: []string{"'9999-12-31'", "'2025-01-01'"}, spell: spellDate},
		{name: "big", sqlType: "bigint unsigned", values: []string{"18446744073709551615", "9007199254740993", "0"}, spell: spellNumber},
		{name: "amount", sqlType: "decimal(30,10)", values: []string{"12345678901234567890.0123456789", "-0.0000000001"}, spell: spellNumber},
	}
	columnsOfPostgres = []column{
		{name: "moment", sqlType: "timestamptz", hasInstants: true, spell: spellTime,
			values: []string{"'2025-10-26 00:30:00+00'", "'2025-10-26 01:30:00+00'", "'2025-01-01 12:00:00+00'"}},
		{name: "numbers", sqlType: "integer[]", hasLists: true, values: []string{"'{1,2,3}'", "'{4,5}'"}, spell: spellList},
		{name: "details", sqlType: "jsonb", values: []string{`'{"a":1,"b":"x"}'`, `'{"a":2}'`}, spell: spellJSON},
	}
)

// secondKey is the column that a history with a key of two texts adds.
const secondKey = "other"

var inJobZone = []string{"--setting=timezone=" + jobZone}

var valueHistories = []history{
	{name: "values of MariaDB", play: playValues, applies: hasOwnWay, columns: columnsOfMariaDB, flags: inJobZone},
	{name: "values of PostgreSQL", play: playValues, applies: hasOwnWay, columns: columnsOfPostgres, flags: inJobZone, isOfPostgres: true},
	{name: "key of two texts", play: playKeyOfTwoTexts, key: "note," + secondKey,
		applies: func(c cell, _ *site) bool { return c.mode.NeedsKey || c.target.hasKey && c.mode != increment }},
	{name: "repeated key", play: playRepeatedKey, applies: func(c cell, _ *site) bool { return c.mode == upsert }},
}

// hasOwnWay reports whether a mode has its own way to send values. Each other mode takes one of these ways.
func hasOwnWay(c cell, _ *site) bool { return c.mode == appending || c.mode.NeedsKey }

// playValues loads some columns, and then changes their values.
func playValues(p *play) {
	p.loadNextNight()
	p.loadNextNight()
}

// playKeyOfTwoTexts has keys whose parts give one text if a target joins them.
func playKeyOfTwoTexts(p *play) {
	p.night++
	p.source.Exec(`INSERT INTO t VALUES (1, 1, 'a_b', 'c'), (2, 1, 'a', 'b_c'), (3, 1, 'ab', 'c'), (4, 1, 'a', 'bc'), (5, 1, 'a-b', 'c'), (6, 1, 'a', 'b-c')`)
	p.expectSource()
	p.attempt(keyOfTwoTexts, p.home, p.command(p.night))
}

// playRepeatedKey upserts a query whose different rows have one key. No target can hold both, so it must be refused.
func playRepeatedKey(p *play) {
	p.nextNight()
	if p.declared().Repeat != plugins.RepeatMerges {
		p.fail("the target takes an upsert, but does not declare that it merges rows")
	}
	const query = "SELECT id, night, note FROM t UNION ALL SELECT id, night, 'other' FROM t"
	p.want = append(p.want, p.want...)
	p.attempt(repeatedKey, p.home, p.commandFrom(p.source.URL(), p.night, "--query="+query))
}

// withWallClocks returns rows whose instants show the clock of the job's zone.
func withWallClocks(t *testing.T, rows []row, name string) (changed []row) {
	zone := dbrig.Must(time.LoadLocation(jobZone))(t)
	for _, r := range rows {
		if moment, isTime := parseTime(r[name]); isTime { // or else it is NULL
			r = maps.Clone(r)
			r[name] = moment.In(zone).Format(time.DateTime)
		}
		changed = append(changed, r)
	}
	return changed
}

// withEmptyLists returns rows that have an empty list in place of NULL.
func withEmptyLists(rows []row, name string) (changed []row) {
	for _, r := range rows {
		r = maps.Clone(r)
		r[name] = cmp.Or(r[name], "[]")
		changed = append(changed, r)
	}
	return changed
}

// parseTime takes a time without an offset for one in UTC.
func parseTime(text string) (moment time.Time, isTime bool) {
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05Z07", "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly} {
		if moment, err := time.Parse(layout, strings.Replace(text, " ", "T", 1)); err == nil {
			return moment.UTC(), true
		}
	}
	return time.Time{}, false
}

func spellTime(text string) string {
	if moment, isTime := parseTime(text); isTime {
		return moment.Format(time.RFC3339Nano)
	}
	return text
}

// spellDate lets a target without dates store midnight in UTC.
func spellDate(text string) string { return strings.TrimSuffix(spellTime(text), "T00:00:00Z") }

func spellNumber(text string) string {
	if number, isNumber := new(big.Rat).SetString(text); isNumber {
		return number.FloatString(10)
	}
	return text
}

// spellList accepts the braces of PostgreSQL, which a target without lists keeps in a text.
func spellList(text string) string {
	return spellJSON(strings.NewReplacer("{", "[", "}", "]").Replace(text))
}

// spellJSON sorts the members of an object.
func spellJSON(text string) string {
	var value any
	if json.Unmarshal([]byte(text), &value) != nil {
		return text
	}
	sorted, _ := json.Marshal(value) // it was JSON before
	return string(sorted)
}
