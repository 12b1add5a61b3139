//go:build long

package oracle

import (
	"fmt"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/sqlfront"
	"github.com/weft-hadoop/weft/test/cluster/tns"
)

// The parser gets the statements of the other tests of this process, so it needs them to have run.
func TestJudgeParsesEveryStatement(t *testing.T) {
	t.Parallel() // it goes on when all other tests have ended
	newSchema(t)
	sent := server.Statements()
	wrong := []string{`SELECT * FROM "T" LIMIT 1 OFFSET 2`, `INSERT INTO "T" ("A") VALUE (:b1)`, `MERGE INTO t USING s WHEN MATCHED THEN UPDATE SET a = 1`, `DROP TABLE`}
	refused, err := sqlfront.Parser(cluster.RunWithSQLcl).Refused(t.Context(), t.TempDir(), "testdata/Parse.java", append(sent, wrong...))
	must(t, err)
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

// Oracle's JDBC driver must find the same instants in the answers of the test server as TestLocalTimeZone.
func TestJudgeReadsLocalTimesAlike(t *testing.T) {
	s := newSchema(t, "CREATE TABLE t (l TIMESTAMP WITH LOCAL TIME ZONE)", "INSERT INTO t VALUES (TIMESTAMP '2024-01-01 00:00:00')",
		"INSERT INTO t VALUES (TIMESTAMP '2024-07-01 00:00:00')")
	for _, zone := range []string{"-03:30", "Europe/Berlin"} {
		server.Behave(tns.Behaviour{Zone: zone})
		out, err := cluster.RunWithSQLcl(t.Context(), "testdata/LocalTimes.java", server.URL(), s.user, tns.Password)
		must(t, err)
		wantRows(t, strings.Fields(out), "2024-01-01T00:00:00Z", "2024-07-01T00:00:00Z")
	}
}

func TestJudgeDecodesAlike(t *testing.T) {
	out, err := cluster.RunWithSQLcl(t.Context(), "testdata/Characters.java")
	must(t, err)
	same := make(map[int]int)
	for line := range strings.Lines(out) {
		var charset int
		var data, want []byte
		_, err := fmt.Sscanf(line, "%d %x %x", &charset, &data, &want)
		must(t, err)
		r, _ := utf8.DecodeRune(want)
		switch got := converterOf(charset).Decode(data); {
		case got == string(want):
			same[charset]++
		case charset == gb18030 && (!utf8.ValidString(got) || unicode.Is(unicode.Co, r)): // dirty, or the standard character of an older edition
		default:
			t.Fatalf("character set %d: %x is %+q, want %+q", charset, data, got, want)
		}
	}
	if same[852] < 24_000 || same[gb18030] < 62_000 || same[cesu8] < 64_000 {
		t.Errorf("too few characters are the same: %v", same)
	}
}
