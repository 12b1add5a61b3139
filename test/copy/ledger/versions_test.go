package ledger

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// No source declares its key. Day 2 is upserted before day 1.
func TestValuesDecideAboutAnOldDayOfAnUpsert(t *testing.T) {
	const ownKeys, oneKey = "(1, 1, 'old'), (2, 2, 'new')", "(2, 1, 'old'), (2, 2, 'new')"
	for name, c := range map[string]struct {
		rows, table string
		flags       []string
		isRefused   bool
	}{
		"each row has its key":   {ownKeys, "t", nil, false},
		"a renamed key":          {ownKeys, "t", []string{"--rename=id=code", "--key=code"}, false},
		"a view":                 {ownKeys, "present", nil, false},
		"versions":               {oneKey, "t", nil, true},
		"a table for each day":   {oneKey, "t_2026030DAY", nil, true},
		"a key that is computed": {ownKeys, "t", []string{"--column=id=id - id"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id integer, day integer, state text)", "INSERT INTO t VALUES "+c.rows,
				"CREATE VIEW present AS SELECT * FROM t")
			for day := 1; day <= 3; day++ {
				source.Exec(fmt.Sprintf("CREATE TABLE t_2026030%d AS SELECT * FROM t WHERE day = %[1]d", day))
			}
			target, u := dbrig.NewSQLite(t), dbrig.NewUser(t, nil)
			upsert := func(day string, code int, text string) string {
				t.Helper()
				command := []string{"copy", source.URL() + "/" + strings.ReplaceAll(c.table, "DAY", day), target.URL() + "/t", "--upsert",
					"--name=nightly", "--where=day = " + day, "--run-id=day-" + day, fmt.Sprint("--logical-date=2026-03-0", day), "-v"}
				if !strings.Contains(fmt.Sprint(c.flags), "--key") {
					command = append(command, "--key=id")
				}
				return u.Says(code, text, append(command, c.flags...)...)
			}
			upsert("2", 0, "1 written")
			if c.isRefused {
				upsert("1", 1, "E7009")
			} else {
				upsert("1", 0, "another day may have written newer values")
			}
			target.Expect("SELECT state FROM t ORDER BY day", pick.If(c.isRefused, []string{"new"}, []string{"old", "new"})...)
			if out := upsert("3", 0, "0 written"); strings.Contains(out, "another day") {
				t.Errorf("the newest day has searched the whole source:\n%s", out)
			}
		})
	}
}
