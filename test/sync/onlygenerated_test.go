package sync

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// SQLite needs one plain column, which the source lacks.
func TestTableWithOnlyGeneratedColumns(t *testing.T) {
	const table = "CREATE TABLE g (x int GENERATED ALWAYS AS (1) STORED%s)"
	for system, more := range map[string]string{"mariadb": "", "postgresql": "", "sqlite": ", own int DEFAULT 5"} {
		t.Run(system, func(t *testing.T) {
			u := dbrig.NewUser(t, nil)
			source, target := dbrig.NewMariaDB(t).Exec(fmt.Sprintf(table, "")), dbrig.Systems[system](t).Exec(fmt.Sprintf(table, more))
			for _, step := range []struct {
				rows    int
				command string
			}{{1002, "sync --data-only"}, {1001, "sync --data-only"}, {1001, "sync --data-only"}, {1000, "copy --replace"}} {
				source.Exec("DELETE FROM g", "INSERT INTO g VALUES ()"+strings.Repeat(", ()", step.rows-1))
				u.Says(0, "", append(strings.Fields(step.command), source.URL()+"/g", target.URL()+"/g")...)
				dbrig.Same(t, step.command, []string{fmt.Sprint(step.rows)}, target.Rows("SELECT SUM(x) FROM g"))
			}
		})
	}
}
