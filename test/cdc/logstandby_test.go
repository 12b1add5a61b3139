//go:build long

package cdc

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSyncByLogNamesTheStandbyForWhichItWaits(t *testing.T) {
	source, target := dbrig.PostgresOn(t, startNewestPostgres(t, nil)).Exec("CREATE PUBLICATION weft FOR ALL TABLES"), dbrig.NewSQLite(t)
	follows(source, target, firstSync)
	source.Exec("SELECT pg_create_physical_replication_slot('absent', true)", "ALTER SYSTEM SET synchronized_standby_slots = 'absent'",
		"SELECT pg_reload_conf()", increment.change)
	source.AwaitTrue("current_setting('synchronized_standby_slots') = 'absent'")
	syncWaitsFor(source, target, "not connected: slot absent", func() {
		source.Exec("ALTER SYSTEM RESET synchronized_standby_slots", "SELECT pg_reload_conf()")
	})
	follows(source, target, logCase{"SELECT 1", ""})
}
