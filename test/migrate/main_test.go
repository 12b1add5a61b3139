//go:build long

package migrate

import (
	"log/slog"
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql"
	"github.com/weft-hadoop/weft/plugins/postgresql"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestMain(m *testing.M) { dbrig.Main(m) }

// seeded returns random numbers. WEFT_SEED repeats them.
func seeded(t *testing.T, stream uint64) *rand.Rand {
	seed := testenv.Seed(t)
	return rand.New(rand.NewPCG(seed, stream))
}

// schemaJob returns the arguments of schemacopy for a job that copies all tables. rule and writer have further settings.
func schemaJob(source, target *dbrig.Database, rule, writer dbrig.Settings) (schemacopy.Options, []job.Table) {
	t := target.T
	t.Helper()
	all, settings := dbrig.Settings{"match": "*"}, dbrig.Settings{"table": "{table}", "create": "missing", "createWith": []string{"schema"}}
	maps.Copy(all, rule)
	maps.Copy(settings, writer)
	file := dbrig.NewJob(t, dbrig.Settings{"reader": source.Side(nil), "writer": target.Side(settings), "tables": []dbrig.Settings{all}})
	registry := dbrig.Must(plugins.NewRegistry(mysql.Plugin(), postgresql.Plugin()))(t)
	spec, mistakes := jobfile.Load(file.Path, jobfile.Options{Registry: registry})
	if spec == nil {
		t.Fatal(mistakes)
	}
	o := tables.Options{Spec: spec, Run: "test", Registry: registry, Log: slog.New(slog.DiscardHandler)}
	return schemacopy.Options(o), dbrig.Must(tables.List(t.Context(), o))(t)
}

// missingLines returns "kind name: reason" for each object.
func missingLines(list []schemacopy.Missing) (lines []string) {
	for _, m := range list {
		lines = append(lines, m.Kind+" "+m.Name+": "+m.Reason)
	}
	return lines
}
