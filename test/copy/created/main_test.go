package created

import (
	"maps"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestMain(m *testing.M) { dbrig.Main(m) }

// allTables returns the job that copies a database. writer has more settings.
func allTables(from, to *dbrig.Database, writer dbrig.Settings) dbrig.Job {
	p := dbrig.Settings{"table": "{table}"}
	maps.Copy(p, writer)
	return dbrig.NewJob(to.T, dbrig.Settings{"reader": from.Side(nil), "writer": to.Side(p), "tables": []dbrig.Settings{{"match": "*"}}})
}

func plan(j dbrig.Job, texts ...string) string {
	j.T.Helper()
	return j.Weft(true, []string{"plan", j.Path}, texts...)
}
