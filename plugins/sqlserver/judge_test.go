//go:build long

package sqlserver

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/sqlfront"
	"github.com/weft-hadoop/weft/test/cluster/tds"
)

// The parser gets the statements of the other tests of this process, so it needs them to have run.
func TestJudgeParsesEveryStatement(t *testing.T) {
	t.Parallel() // it goes on when all other tests have ended
	s := newSchema(t)
	sent := tds.ForParser(server.Statements())
	wrong := []string{`SELECT * FROM [t] ORDER BY [a] LIMIT 1`, `INSERT INTO [t] ([a]) VALUE (1)`, `DROP TABLE IF EXISTS [t]`, // the last one needs 2016
		`MERGE INTO t USING s ON t.a = s.a WHEN MATCHED THEN UPDATE SET a = 1`}
	refused, err := sqlfront.Parser(cluster.RunWithScriptDom).Refused(t.Context(), t.TempDir(), "testdata/Parse.cs", append(sent, wrong...))
	s.must(err)
	for _, statement := range wrong {
		if refused[statement] == "" {
			t.Errorf("the parser accepts %s", statement)
		}
		delete(refused, statement)
	}
	for statement, why := range refused {
		t.Errorf("%.2000s\n%.300s", statement, why)
	}
	if t.Logf("%d statements", len(sent)); len(sent) < 200 {
		t.Error("the tests send more")
	}
}

func TestJudgeDecodesAlike(t *testing.T) {
	out, err := cluster.RunJava(t.Context(), "com.microsoft.sqlserver:mssql-jdbc:12.8.1.jre11", "testdata/CodePages.java")
	if err != nil {
		t.Fatal(err)
	}
	completeTables()
	tables, pairs := map[int]*driverTable{932: table932(), 936: table936(), 949: table949(), 950: table950()}, map[int]int{}
	for line := range strings.Lines(out) {
		var page, code int
		var want rune
		if _, err := fmt.Sscan(line, &page, &code, &want); err != nil {
			t.Fatal(line, err)
		}
		if pairs[page]++; tables[page].pairs[code] != want || tables[page].single[code>>8] != -1 {
			t.Fatalf("code page %d: %X is %U, want %U", page, code, tables[page].pairs[code], want)
		}
	}
	for page, table := range tables {
		if len(table.pairs) != pairs[page] {
			t.Errorf("code page %d has %d pairs, want %d", page, len(table.pairs), pairs[page])
		}
	}
}
