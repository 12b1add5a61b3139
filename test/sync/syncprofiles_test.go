//go:build long

package sync

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/plugins/mysql"
	"github.com/weft-hadoop/weft/plugins/postgresql"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// isSampled reports whether the suite runs under a profile. test/profiles syncs under each of them.
func isSampled(profile string) bool {
	usual := []string{"ansi in berlin", "required keys in berlin", "transaction pool"}
	return slices.Contains(rig.Sample(usual, profile), profile)
}

func TestSyncConformsUnderProfiles(t *testing.T) {
	for _, p := range cluster.MySQLProfiles {
		if !isSampled(p.Name) {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			server := p.Start(t)
			checkSyncInDatabase(t, mysql.Plugin(), func(t *testing.T) *dbrig.Database { return dbrig.NewMySQL(t, server) })
		})
	}
	for _, p := range cluster.PostgresProfiles {
		if !isSampled(p.Name) {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			server := p.Start(t)
			checkSyncInDatabase(t, postgresql.Plugin(), func(t *testing.T) *dbrig.Database { return dbrig.PostgresOn(t, server) })
		})
	}
}
