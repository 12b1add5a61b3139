package sqlsum_test

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// fill creates a table whose rows are computed from the number n.
func fill(d *dbrig.Database, table, columns, values string, rows int) {
	digits := "(SELECT 0 AS d UNION ALL SELECT " + strings.Join(strings.Split("123456789", ""), " UNION ALL SELECT ") + ")"
	numbers := fmt.Sprintf("SELECT a.d + 10 * b.d + 100 * c.d + 1000 * d.d + 10000 * e.d AS n FROM %[1]s a, %[1]s b, %[1]s c, %[1]s d, %[1]s e WHERE e.d <= %d", digits, rows/10000)
	d.Exec("CREATE TABLE "+table+" ("+columns+")", fmt.Sprintf("INSERT INTO %s SELECT %s FROM (%s) numbers WHERE n < %d ORDER BY n", table, values, numbers, rows),
		inSystem(d, "ANALYZE TABLE ", "ANALYZE ")+table)
}

// readSpans returns the sorted rows of some splits, with their first columns.
func readSpans(t *testing.T, r *sqlread.Reader, splits []plugins.Split, columns int) (rows []string) {
	t.Helper()
	b := plugins.NewBatch(r.Setup.Columns)
	for _, split := range splits {
		err := r.Open(t.Context(), split, "")
		for err == nil {
			b.Reset(r.Setup.Columns)
			err = r.Read(t.Context(), b)
			for row := range b.Rows {
				var text []byte
				for c := range columns {
					text = append(plugins.AppendText(text, &b.Columns[c], row, 0), '|')
				}
				rows = append(rows, string(text))
			}
		}
		if err != io.EOF {
			t.Fatal(err)
		}
	}
	slices.Sort(rows)
	return rows
}

// onlyIn returns the rows that the other sorted list lacks.
func onlyIn(rows, other []string) []string {
	return slices.DeleteFunc(slices.Clone(rows), func(row string) bool {
		_, isFound := slices.BinarySearch(other, row)
		return isFound
	})
}

// checkDifferences checks that each row is either read or counted, and that the read rows have the wanted differences.
func checkDifferences(t *testing.T, o sqlsum.Options, sizes [2]int, mostRead int, want string) {
	t.Helper()
	c := dbrig.Must(sqlsum.Open(t.Context(), o))(t)
	found := dbrig.Must(c.Differences(t.Context()))(t)
	columns := len(o.Key) + len(o.Values)
	source := readSpans(t, o.Source, c.Splits(sqlsum.Source, found.Spans), columns)
	target := readSpans(t, o.Target, c.Splits(sqlsum.Target, found.Spans), columns)
	if got := [2]int{len(source) + int(found.EqualRows), len(target) + int(found.EqualRows+found.MarkedRows)}; got != sizes || len(source) > mostRead {
		t.Errorf("the sides have %v rows, want %v; %d were read", got, sizes, len(source))
	}
	if got := fmt.Sprint(onlyIn(source, target), onlyIn(target, source)); got != want {
		t.Errorf("the differences are %.300s, want %s", got, want)
	}
}

func TestOnlyTheSpansThatDifferAreRead(t *testing.T) { checkSpans(t, usualDatabases(t)) }

func checkSpans(t *testing.T, databases map[string]*dbrig.Database) {
	for _, d := range databases {
		fill(d, "s", "a int, b varchar(9), v int, PRIMARY KEY (a, b)", "FLOOR(n / 100), CONCAT('k', 100 + n % 100), n", 12_000)
		fill(d, "t", "a int, b varchar(9), v int, gone date, PRIMARY KEY (a, b)", "FLOOR(n / 100), CONCAT('k', 100 + n % 100), n, NULL", 12_000)
		d.Exec("UPDATE t SET v = -1 WHERE v = 2047", "DELETE FROM t WHERE v = 5000", "INSERT INTO t VALUES (-1, 'a', 0, NULL), (999, 'z', 0, NULL), (90, 'x', 0, '2024-01-01')",
			"INSERT INTO s VALUES (70, 'filtered', -5)")
	}
	eachPair(t, databases, func(t *testing.T, from, to *dbrig.Database) {
		o := allColumns(newReader(t, from, "s", dbrig.Settings{"where": "v >= 0 -- a comment"}), newReader(t, to, "t", nil), 2)
		o.Live = "gone IS NULL"
		checkDifferences(t, o, [2]int{12_000, 12_002}, 1000, "[20|k147|2047| 50|k100|5000|] [-1|a|0| 20|k147|-1| 999|z|0|]")
	})
}

func TestNoRowIsInTwoSpansOfATargetWithAnotherOrder(t *testing.T) {
	mariadb, postgres := dbrig.NewMariaDB(t), dbrig.NewPostgres(t)
	const key = "CONCAT(CASE WHEN n < 2500 THEN 'B' WHEN n < 5000 THEN 'D' WHEN n < 7500 THEN 'a' WHEN n < 10000 THEN 'c' ELSE 'e' END, n), n"
	fill(mariadb, "t", "k varchar(9) CHARSET utf8mb4 COLLATE utf8mb4_general_ci PRIMARY KEY, v int", key, 15_000)
	fill(postgres, "t", `k text COLLATE "C" PRIMARY KEY, v int`, key, 15_000)
	eachPair(t, map[string]*dbrig.Database{"mariadb": mariadb, "postgresql": postgres}, func(t *testing.T, from, to *dbrig.Database) {
		checkDifferences(t, allColumns(newReader(t, from, "t", nil), newReader(t, to, "t", nil), 1), [2]int{15_000, 15_000}, 15_000, "[] []")
	})
}

func TestBoundThatIsNoLiteralOfTheTargetEndsTheChecksums(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (k date PRIMARY KEY)", "INSERT INTO t VALUES ('infinity')")
	target := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (k date PRIMARY KEY)")
	c := dbrig.Must(sqlsum.Open(t.Context(), allColumns(newReader(t, source, "t", nil), newReader(t, target, "t", nil), 1)))(t)
	if _, err := c.Next(t.Context(), nil, 1); !errors.Is(err, sqlsum.ErrReadRows) {
		t.Errorf("got %v", err)
	}
}

func TestChecksumBeyondTheTimeoutEndsTheChecksums(t *testing.T) {
	d := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)")
	slow := newReader(t, d, "t", dbrig.Settings{"where": "pg_sleep(id * 60) IS NOT NULL", "queryTimeOut": 1})
	c, err := sqlsum.Open(t.Context(), allColumns(slow, newReader(t, d, "t", nil), 1))
	if err == nil {
		_, err = c.Differences(t.Context())
	}
	if !errors.Is(err, sqlsum.ErrReadRows) || !strings.Contains(err.Error(), "no answer within") {
		t.Errorf("got %v", err)
	}
}

func TestEachStepSeesThePresentRows(t *testing.T) {
	d := dbrig.NewMariaDB(t).Exec("CREATE TABLE s (id int PRIMARY KEY)", "CREATE TABLE t LIKE s")
	source := newReader(t, d, "s", dbrig.Settings{"session": []string{"SET autocommit = 0"}})
	c := dbrig.Must(sqlsum.Open(t.Context(), allColumns(source, newReader(t, d, "t", nil), 1)))(t)
	for n, want := range []bool{true, false} {
		if step := dbrig.Must(c.Next(t.Context(), nil, 10))(t); step.IsEqual != want {
			t.Errorf("step %d is %+v", n, step)
		}
		d.Exec(fmt.Sprintf("INSERT INTO s VALUES (%d)", n))
	}
}

func TestMeasurementChoosesChecksumsOnlyOnASlowLink(t *testing.T) {
	d := dbrig.NewPostgres(t)
	fill(d, "t", "id int PRIMARY KEY, f float8, g float8, h float8, v text", "n, n + 0.5, n + 0.5, n + 0.5, REPEAT('x', 100)", 12_000)
	slow, link := dbrig.BehindProxy(d)
	link.LimitRate(1 << 20)
	auto := dbrig.Settings{"serverChecksums": "auto"}
	if _, err := sqlsum.Open(t.Context(), allColumns(newReader(t, d, "t", auto), newReader(t, slow, "t", nil), 1)); err != nil {
		t.Errorf("a slow link: %v", err)
	}
	if _, err := sqlsum.Open(t.Context(), allColumns(newReader(t, d, "t", auto), newReader(t, d, "t", nil), 1)); !errors.Is(err, sqlsum.ErrReadRows) {
		t.Errorf("a fast link: %v", err)
	}
}
