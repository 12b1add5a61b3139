package syncrig

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// NumberTarget is a system that has no type for all values of PostgreSQL's numeric.
type NumberTarget struct {
	// URL returns the location of a missing table. Password may be empty.
	URL      func(table string) string
	Password string
	// Table names such a table in a query.
	Table func(table string) string
	// Ask lets the engine of the target run queries. It returns the rows of all, with | between their values.
	Ask func(queries []string) []string
	// Digits is the most that its numbers have. WidensInPlace says that a run which adds rows can widen its first type.
	Digits        int
	WidensInPlace bool
	// Rewrites says that a sync without a log writes all rows anew.
	Rewrites bool
	// HasNoKeys says that its tables have no keys, so that it refuses --key.
	HasNoKeys bool
}

// numberCase fills the table (id, amount) of a source with 9.5 and 100, and with one more value before a second run.
type numberCase struct {
	table, later string
	// command is sync, unless it says otherwise. The source is a query if it has --query.
	command []string
	// keyType is that of id.
	keyType string
}

const (
	longFraction = "0.123456789012345678901"
	longWhole    = "123456789012345678901234567890.5"
)

var numberCases = []numberCase{
	{table: "plain", later: "0.25"},
	{table: "compared", later: longFraction},
	{table: "logged", later: longWhole, command: []string{"sync", "--by=log"}},
	{table: "keyed", later: longFraction, command: []string{"sync", "--by=log"}, keyType: "numeric"},
	{table: "queried", later: longFraction, command: []string{"sync", "--key=id", "--query", "SELECT id, sum(amount) AS amount FROM queried GROUP BY id"}},
	{table: "replaced", later: longWhole, command: []string{"copy", "--replace"}},
	{table: "grown", later: longFraction, command: []string{"copy", "--incremental=id"}},
	{table: "endless", later: "1" + strings.Repeat("0", 80)},
	{table: "special", later: "NaN", command: []string{"sync", "--by=log"}},
}

// ProveNumbers shows that a numeric without a precision stays a number, also when a later value has more digits. The
// engine of the target must give the answers of the source. Where only a text holds the values, weft must say so.
func ProveNumbers(t *testing.T, program *rig.Program, servers *cluster.Shared, target NumberTarget) {
	server := servers.LoggedPostgres(t)
	database, err := server.NewDatabase(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	source := func(statement string) (lines []string) {
		t.Helper()
		rows, err := server.Query(t.Context(), database, statement)
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range rows {
			var values []string
			for _, value := range row {
				values = append(values, *value)
			}
			lines = append(lines, strings.Join(values, "|"))
		}
		return lines
	}
	source("CREATE PUBLICATION weft FOR ALL TABLES")
	runner, state := rig.New(t, nil, nil, program), "--state-dir="+t.TempDir()
	logins := []string{"WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword}
	if target.Password != "" {
		logins = append(logins, "WEFT_TARGET_PASSWORD="+target.Password)
	}
	weft := func(args ...[]string) rig.Ran {
		return runner.Start(t, rig.Call{Args: slices.Concat(args...), Concurrent: true, Env: logins}).Wait(t)
	}
	var queries, want []string
	for _, c := range numberCases {
		if c.table == "grown" && !target.WidensInPlace {
			continue
		}
		from := "postgresql://" + cluster.DatabaseUser + "@" + server.Addr() + "/" + database
		whole := []string{from + "/" + c.table, target.URL(c.table)}
		places := whole
		if slices.Contains(c.command, "--query") {
			places = []string{from, whole[1]}
		}
		if c.command == nil {
			c.command = []string{"sync"}
		}
		if target.HasNoKeys {
			c.command = slices.DeleteFunc(slices.Clone(c.command), func(arg string) bool { return strings.HasPrefix(arg, "--key") })
		}
		run := func(texts ...string) string {
			t.Helper()
			ran := weft(c.command, places, []string{state, "-o", "json"})
			ran.Want(t, 0, append(texts, `"rows_dirty":0`)...)
			return ran.Stdout + ran.Stderr
		}
		keys := []string{"1", "2", "3"}
		if c.keyType != "" {
			keys = []string{"1.50", "2", "3.25"}
		} else {
			c.keyType = "int"
		}
		source(fmt.Sprintf("CREATE TABLE %s (id %s PRIMARY KEY, amount numeric)", c.table, c.keyType))
		source(fmt.Sprintf("INSERT INTO %s VALUES (%s, 9.5), (%s, 100)", c.table, keys[0], keys[1]))
		const measures, warns = "looking at the numbers", `the numbers become text, because the source has`
		if said := run(); strings.Contains(said, warns) {
			t.Errorf("%s: the first run warns: %s", c.table, said)
		}
		source(fmt.Sprintf("INSERT INTO %s VALUES (%s, '%s')", c.table, keys[2], c.later))
		isText := c.later == "NaN" || len(c.later) > target.Digits
		if said := run(); strings.Contains(said, warns) != isText {
			t.Errorf("%s: want a text with a warning: %t: %s", c.table, isText, said)
		}
		weft([]string{"diff"}, whole).Want(t, 0)
		if c.command[0] == "sync" {
			source(fmt.Sprintf("UPDATE %s SET amount = amount + 1 WHERE id = %s", c.table, keys[0]))
			source(fmt.Sprintf("DELETE FROM %s WHERE id = %s", c.table, keys[1]))
			said, nothing := run(), []string{`"inserted":0`, `"updated":0`, `"deleted":0`}
			if target.Rewrites && !slices.Contains(c.command, "--by=log") {
				nothing = nil
			}
			if said += run(nothing...); strings.Contains(said, "schema_changes") || strings.Contains(said, measures) {
				t.Errorf("%s: a later sync looks at the types again: %s", c.table, said)
			}
		}
		asked := []string{"SELECT max(amount), sum(amount) FROM %s", "SELECT id FROM %s ORDER BY amount"}
		if isText {
			asked = []string{"SELECT id, amount FROM %s ORDER BY id"}
		}
		for _, query := range asked {
			want = append(want, source(fmt.Sprintf(query, c.table))...)
			queries = append(queries, fmt.Sprintf(query, target.Table(c.table)))
		}
	}
	if diff := cmp.Diff(withoutEndingZeros(want), withoutEndingZeros(target.Ask(queries))); diff != "" {
		t.Errorf("the answers to %q differ (-source +target):\n%s", queries, diff)
	}
}

var endingZeros = regexp.MustCompile(`(\.\d*[1-9])0+\b|\.0+\b`)

func withoutEndingZeros(lines []string) string {
	return endingZeros.ReplaceAllString(strings.Join(lines, "\n"), "$1")
}
