//go:build long

package created

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// edgeColumn is a column with its type in PostgreSQL and in MySQL, and its values as SQL.
type edgeColumn struct{ name, postgres, mysql, values string }

const edgeTexts = `'';' ';'a';'A';'a ';' a';'á';'ab';'a''b';'a_';'%';'ß';'ss';'😀';'10'`

var edgeColumns = []edgeColumn{
	{"i", "int", "int", "0;1;-1;2;7;-7;2147483647;-2147483648"},
	{"s", "smallint", "tinyint unsigned", "0;1;2;255"},
	{"b", "bigint", "bigint", "0;1;-1;9007199254740993;9223372036854775807;-9223372036854775808"},
	{"n", "numeric(10,2)", "decimal(10,2)", "0;0.1;0.5;-0.5;1;2.5;99999999.99"},
	{"f", "float8", "double", "0;0.1;-2.5;1e300;9007199254740992"},
	{"r", "real", "float", "0;0.1;0.5;16777216"},
	{"o", "boolean", "tinyint(1)", "true;false"},
	{"v", "varchar(9)", "varchar(9)", edgeTexts},
	{"x", "text", "text COLLATE utf8mb4_bin", edgeTexts},
	{"g", `varchar(9) COLLATE "C"`, "varchar(9) COLLATE utf8mb4_general_ci", edgeTexts},
	{"c", "char(3)", "char(3) COLLATE utf8mb4_bin", edgeTexts},
	{"m", "mood", "enum('b','a','ab')", "'a';'b';'ab'"},
	{"d", "date", "date", "'1000-01-01';'2000-01-01';'2000-01-02'"},
	{"e", "timestamp", "datetime(6)", "'2000-01-01';'2000-01-01 00:00:00.000001';'9999-12-31 23:59:59'"},
	{"z", "timestamptz", "timestamp NULL", "'2000-01-01';'2020-10-25 00:30:00'"},
}

// expressions makes random conditions of a system. Some have no translation, and the server refuses a few.
type expressions struct {
	*rand.Rand
	isMySQL bool
}

// grammar has the forms of a Condition, a Number, a Text and an Operator. A form of one system begins with its letter.
var grammar = map[string][]string{
	"C": {"<N> <O> <N>", "<N> <O> <N>", "<T> = <T>", "<T> <> <T>", "<T> <O> <T>", "(<C>) AND (<C>)", "(<C>) OR (<C>)", "NOT (<C>)", "(<C>) = (<C>)", "(<C>) <> (<C>)",
		"(<C>) IS TRUE", "(<C>) IS NOT FALSE", "(<C>) IS NULL", "<N> IS NULL", "<T> IS NOT NULL", "<N> IN (<N>, 1, -7)", "<N> NOT IN (0.5, NULL, 2)", "<N> BETWEEN <N> AND <N>",
		"<N> NOT BETWEEN -1 AND 1", "<T> IN ('a', 'ss', '')", "<T> NOT IN ('a ', 'á')", "<T> <> ''", "<T> LIKE 'a%'", "<T> NOT LIKE '_'", "m IN ('a', 'b')", "m <> 'ab'", "m > 'a'",
		"f <O> 0.1", "r <O> 0.1", "r IN (0.1, 1)", "f <O> r", "f <O> b", "f <O> 9007199254740993", "d <O> '2000-01-01'", "e <O> '2000-01-01'", "d <O> e", "z <O> '2000-01-01'",
		"d IS NULL OR d > '2000-01-01'", "CASE WHEN <C> THEN <C> ELSE <C> END", "coalesce(<C>, <C>)", "o = true", "NOT o",
		"M:<N> <=> <N>", "M:(<C>) XOR (<C>)", "M:m = 'A'", "M:m = 1", "M:<T> = <N>", "M:<N> AND <N>", "M:(<N>) IS TRUE",
		"P:<N> IS DISTINCT FROM <N>", "P:<T> IS NOT DISTINCT FROM <T>", "P:o"},
	"N": {"i", "s", "b", "n", "0", "1", "-1", "2.5", "2147483647", "(<N> + <N>)", "(<N> - <N>)", "(<N> * <N>)", "(<N> / 2)", "(<N> % 3)", "(<N> % -2)", "-(<N>)", "abs(<N>)",
		"length(<T>)", "char_length(<T>)", "octet_length(<T>)", "coalesce(<N>, <N>)", "nullif(<N>, 1)", "CASE WHEN <C> THEN <N> END", "CASE i WHEN 1 THEN <N> ELSE <N> END",
		"M:o", "M:(<C>)", "M:if(<C>, <N>, <N>)", "P:(<C>)::int", "P:num_nonnulls(i, v, d)", "P:(<N>)::int"},
	"T": {"v", "x", "g", "c", "x", "c", "'a'", "'A'", "'a '", "'a''b'", "'á'", "trim(<T>)", "ltrim(<T>)", "rtrim(<T>)", "lower(<T>)", "coalesce(<T>, 'a')",
		"CASE WHEN <C> THEN <T> ELSE <T> END", "P:m::text", "M:(v COLLATE utf8mb4_bin)"},
	"O": {"=", "<>", "<", "<=", ">", ">="},
}

var placeholder = regexp.MustCompile(`<[CNTO]>`)

func (e expressions) make(symbol string, depth int) string {
	for {
		form := grammar[symbol][e.IntN(len(grammar[symbol]))]
		form = strings.TrimPrefix(form, map[bool]string{true: "M:", false: "P:"}[e.isMySQL])
		isTooDeep := depth <= 0 && placeholder.MatchString(strings.ReplaceAll(form, "<O>", ""))
		if !isTooDeep && !strings.HasPrefix(form, "M:") && !strings.HasPrefix(form, "P:") {
			return placeholder.ReplaceAllStringFunc(form, func(inner string) string { return e.make(inner[1:2], depth-1-e.IntN(2)) })
		}
	}
}

const edgeRows = 120

// createEdges creates the table edge with random rows of edge values, and the empty table ruled with the same columns.
func createEdges(d *dbrig.Database, random *rand.Rand) {
	columns, options := []string{"id int PRIMARY KEY"}, " CHARACTER SET utf8mb4"
	if d.Plugin == "postgresql" {
		d.Exec("CREATE TYPE mood AS ENUM ('b', 'a', 'ab')")
		options = ""
	}
	for _, c := range edgeColumns {
		columns = append(columns, c.name+" "+map[string]string{"postgresql": c.postgres, "mysql": c.mysql}[d.Plugin])
	}
	rows := make([]string, edgeRows)
	for id := range rows {
		row := []string{strconv.Itoa(id)}
		for _, c := range edgeColumns {
			values := strings.Split(c.values+";NULL", ";")
			row = append(row, values[random.IntN(len(values))])
		}
		rows[id] = "(" + strings.Join(row, ", ") + ")"
	}
	body := " (" + strings.Join(columns, ", ") + ")" + options
	d.Exec("CREATE TABLE edge"+body, "CREATE TABLE ruled"+body, "INSERT INTO edge VALUES "+strings.Join(rows, ", "))
}

// verdicts says for each row of edge whether it violates a condition. It has no entry if the server fails on that row.
func verdicts(d *dbrig.Database, condition string) map[string]string {
	query := "SELECT id, CASE WHEN NOT (" + condition + ") THEN 'refuses' ELSE 'accepts' END FROM edge"
	rows, err := d.Query(query)
	for id := 0; err != nil && id < edgeRows; id++ {
		one, _ := d.Query(fmt.Sprint(query, " WHERE id = ", id))
		rows = append(rows, one...)
	}
	found := map[string]string{}
	for _, row := range rows {
		found[*row[0]] = *row[1]
	}
	return found
}

var addedCheck = regexp.MustCompile(`(?s)CONSTRAINT .(?:ruled_)?k(\d+)\w*. CHECK \((.*)\)$`)

// TestTranslatedChecksHaveTheVerdictsOfTheirSource lets the servers judge. WEFT_SEED chooses the checks and the rows.
func TestTranslatedChecksHaveTheVerdictsOfTheirSource(t *testing.T) {
	seed := testenv.Seed(t)
	newMySQL := func(t *testing.T) *dbrig.Database {
		return dbrig.NewMySQL(t, dbrig.Shared.MySQL(t, cluster.MySQL84))
	}
	for name, pair := range map[string][2]func(*testing.T) *dbrig.Database{"postgresql to mariadb": {dbrig.NewPostgres, dbrig.NewMariaDB},
		"postgresql to mysql": {dbrig.NewPostgres, newMySQL}, "mariadb to postgresql": {dbrig.NewMariaDB, dbrig.NewPostgres}, "mysql to postgresql": {newMySQL, dbrig.NewPostgres}} {
		t.Run(name, func(t *testing.T) {
			judgeChecks(t, pair[0](t), pair[1](t), rand.New(rand.NewPCG(seed, uint64(len(name)+int(name[0])))))
		})
	}
}

func judgeChecks(t *testing.T, source, target *dbrig.Database, random *rand.Rand) {
	createEdges(source, random)
	var checks []string
	for len(checks) < 150 {
		condition := expressions{random, source.Plugin == "mysql"}.make("C", 3)
		if _, err := source.Query(fmt.Sprintf("ALTER TABLE ruled ADD CONSTRAINT k%d CHECK (%s)", len(checks), condition)); err == nil {
			checks = append(checks, condition)
		}
	}
	var plan struct{ Tables []struct{ DDL []string } }
	out, _ := source.CopyTo(target, 0, "--with", "schema", "--dry-run")
	if err := json.Unmarshal([]byte(out[strings.LastIndex("\n"+out, "\n{"):]), &plan); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	if out, _ = source.CopyTo(target, 0, "--with", "schema"); strings.Contains(out, "each run tries to add it again") {
		t.Errorf("the target has refused a translation:\n%s", regexp.MustCompile(`(?m)^.*is not copied.*$`).FindAllString(out, -1))
	}
	translated := 0
	for _, table := range plan.Tables {
		for _, statement := range table.DDL {
			found := addedCheck.FindStringSubmatch(statement)
			if found == nil {
				continue
			}
			translated++
			condition := checks[dbrig.Must(strconv.Atoi(found[1]))(t)]
			got := verdicts(target, found[2])
			for id, want := range verdicts(source, condition) {
				if got[id] != want {
					t.Errorf("%s\n%s the row %s, but the target %q it with\n%s", condition, want, source.Rows("SELECT * FROM edge WHERE id = "+id), got[id], found[2])
					break
				}
			}
		}
	}
	if t.Logf("%d of %d checks are translated", translated, len(checks)); translated < len(checks)/4 {
		t.Errorf("too few checks are translated:\n%s", out)
	}
}
