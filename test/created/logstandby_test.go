//go:build long

package created

import "testing"

func TestSyncByLogNamesTheStandbyForWhichItWaits(t *testing.T) {
	source, target := postgresOn(t, startNewestPostgres(t, nil)).exec("CREATE PUBLICATION weft FOR ALL TABLES"), newSQLite(t)
	source.follows(target, firstSync)
	source.exec("SELECT pg_create_physical_replication_slot('absent', true)", "ALTER SYSTEM SET synchronized_standby_slots = 'absent'",
		"SELECT pg_reload_conf()", increment.change)
	source.awaitTrue("current_setting('synchronized_standby_slots') = 'absent'")
	source.syncWaitsFor(target, "not connected: slot absent", func() {
		source.exec("ALTER SYSTEM RESET synchronized_standby_slots", "SELECT pg_reload_conf()")
	})
	source.follows(target, logCase{"SELECT 1", ""})
}
