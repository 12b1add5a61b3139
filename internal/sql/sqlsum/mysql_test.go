//go:build long

package sqlsum_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestVersionsOfMySQL(t *testing.T) {
	for _, version := range []cluster.MySQLVersion{cluster.MySQL57, cluster.MySQL80, cluster.MySQL84} {
		t.Run(string(version), func(t *testing.T) {
			server := dbrig.Shared.MySQL(t, version)
			databases := map[string]*dbrig.Database{"mysql": dbrig.NewMySQL(t, server), "postgresql": dbrig.NewPostgres(t)}
			checkTypes(t, databases)
			checkSpans(t, map[string]*dbrig.Database{"mysql": dbrig.NewMySQL(t, server)})
			checkZeroDates(t, dbrig.NewMySQL(t, server))
			checkLargeRow(t, dbrig.NewMySQL(t, server))
		})
	}
}
