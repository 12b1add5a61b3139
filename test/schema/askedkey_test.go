package schema

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestPlainCopyGetsItsKeyIfTheRowsFit(t *testing.T) {
	for name, newDatabase := range map[string]func(*testing.T) *dbrig.Database{"mariadb": dbrig.NewMariaDB, "postgresql": dbrig.NewPostgres} {
		t.Run(name, func(t *testing.T) {
			target := newDatabase(t)
			load := func(table, rows string, flags ...string) []string {
				return append([]string{"copy", rig.File(t, "in.csv", "code,n\n"+rows), target.URL() + "/" + table}, flags...)
			}
			dbrig.Says(t, load("keyed", "a,1\nA,2\n", "--key=code"), 0)
			dbrig.Says(t, load("keyed", "a,3\n", "--upsert"), 0)
			target.Expect("SELECT code, n FROM keyed ORDER BY n", "A|2", "a|3")

			dbrig.Says(t, load("twice", "a,1\na,2\n", "--key=code"), 0, "2 written", "several rows have the same values")
			dbrig.Says(t, load("nulls", "a,1\nb,\n", "--key=n"), 0, "2 written", "a row has NULL")
			dbrig.Says(t, load("wide", strings.Repeat("x", 5000)+",1\n", "--key=code"), 0, "1 written")
			target.Expect("SELECT length(code) FROM wide", "5000")
		})
	}
}
