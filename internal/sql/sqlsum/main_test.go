package sqlsum_test

import (
	"encoding/json"
	"log/slog"
	"maps"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql"
	"github.com/weft-hadoop/weft/plugins/postgresql"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestMain(m *testing.M) { dbrig.Main(m) }

// newReader returns a described reader of a table, which forces checksums unless the settings say otherwise.
func newReader(t *testing.T, d *dbrig.Database, table string, more dbrig.Settings) *sqlread.Reader {
	t.Helper()
	plugin := mysql.Plugin()
	if d.Plugin == "postgresql" {
		plugin = postgresql.Plugin()
	}
	settings := dbrig.Settings{"url": d.URL(), "password": "test", "table": []string{table}, "serverChecksums": "always"}
	maps.Copy(settings, more)
	config := plugin.NewReaderConfig()
	if err := json.Unmarshal(dbrig.Must(json.Marshal(settings))(t), config); err != nil {
		t.Fatal(err)
	}
	if found := config.Validate(); len(found) > 0 {
		t.Fatal(found)
	}
	setup := plugins.Setup{Dialect: plugins.DialectNative, Zone: time.UTC, MaxRowBytes: 64 << 20, Log: slog.New(slog.DiscardHandler)}
	reader := dbrig.Must(plugin.NewReader(config, setup))(t)
	t.Cleanup(func() { reader.Close() })
	shared := reader.(sqlread.SharedReader).Shared()
	shared.Setup.Columns = dbrig.Must(shared.Describe(t.Context()))(t)
	return shared
}

// allColumns pairs the columns by their places. The first ones are the key.
func allColumns(source, target *sqlread.Reader, keyColumns int) sqlsum.Options {
	var pairs []sqlsum.Pair
	for i := range source.Setup.Columns {
		pairs = append(pairs, sqlsum.Pair{i, i})
	}
	return sqlsum.Options{Source: source, Target: target, Key: pairs[:keyColumns], Values: pairs[keyColumns:]}
}

// eachRow returns for each row of the source whether its checksum is equal.
func eachRow(t *testing.T, o sqlsum.Options) (areEqual []bool) {
	t.Helper()
	c := dbrig.Must(sqlsum.Open(t.Context(), o))(t)
	for after := sqlread.Tuple(nil); ; {
		step := dbrig.Must(c.Next(t.Context(), after, 1))(t)
		if after = step.Last; after == nil {
			return areEqual
		}
		areEqual = append(areEqual, step.IsEqual)
	}
}

// eachPair runs a test for all pairs of some databases, also for each with itself.
func eachPair(t *testing.T, databases map[string]*dbrig.Database, test func(t *testing.T, source, target *dbrig.Database)) {
	for from, source := range databases {
		for to, target := range databases {
			t.Run(from+"-"+to, func(t *testing.T) { test(t, source, target) })
		}
	}
}

func usualDatabases(t *testing.T) map[string]*dbrig.Database {
	return map[string]*dbrig.Database{"mariadb": dbrig.NewMariaDB(t), "postgresql": dbrig.NewPostgres(t)}
}

func inSystem[T any](d *dbrig.Database, inMySQL, inPostgres T) T {
	if d.Plugin == "mysql" {
		return inMySQL
	}
	return inPostgres
}
