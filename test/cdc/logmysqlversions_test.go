//go:build long

package cdc

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestSyncByLogOfMySQL(t *testing.T) { checkLogOfMySQL(t, cluster.MySQL84) }

func TestSyncByLogOfOlderMySQL(t *testing.T) {
	for _, version := range []cluster.MySQLVersion{cluster.MySQL57, cluster.MySQL80} {
		t.Run(string(version), func(t *testing.T) { checkLogOfMySQL(t, version) })
	}
}

func checkLogOfMySQL(t *testing.T, version cluster.MySQLVersion) {
	o, reset := cluster.Replicated(1), "RESET MASTER"
	switch version {
	case cluster.MySQL80:
		o.Server["gtid_mode"], o.Server["enforce_gtid_consistency"] = "ON", "ON"
	case cluster.MySQL84:
		reset = "RESET BINARY LOGS AND GTIDS"
	}
	server := dbrig.Must(cluster.StartMySQL(t.Context(), version, o))(t)
	defer server.Close()
	newTarget := func(t *testing.T) *dbrig.Database { return dbrig.NewMySQL(t, server) }
	checkLogSync(t, dbrig.NewLoggedMySQL(t, server), newTarget(t))
	checkLoggedTypes(t, dbrig.NewLoggedMySQL(t, server), newTarget, mysqlLogTypes+"\nvarchar(9) CHARSET gb18030 | '中a😀'\njson | JSON_ARRAY(x'ff00')")
	dbrig.CheckZeroDates(t, dbrig.NewLoggedMySQL(t, server), newTarget(t))
	if slices.Contains(rig.Sample([]cluster.MySQLVersion{cluster.MySQL84}, cluster.MySQL57, cluster.MySQL80), version) {
		checkRandomLogSyncs(t, dbrig.NewLoggedMySQL(t, server), dbrig.NewPostgres(t))
	}
	checkBinlogGrants(t, server)
	source, target := checkBinlogEvents(t, server)
	if version != cluster.MySQL57 {
		follows(source, target,
			logCase{"ALTER TABLE t ADD INDEX ((n + 1)), ADD j json; UPDATE t SET j = JSON_ARRAY(1, repeat('x', 200))", ""},
			logCase{inSession("binlog_transaction_compression", "ON", increment.change), ""},
			logCase{inSession("binlog_row_value_options", "PARTIAL_JSON", "UPDATE t SET j = JSON_SET(j, '$[0]', 2)"), "JSON"})
	}
	if version == cluster.MySQL84 {
		checkAuditOfFractionsInJSON(t, newTarget(t))
	}
	checkLostBinlog(t, server, reset)
	source.Exec("INSTALL PLUGIN rpl_semi_sync_master SONAME 'semisync_master.so'")
	checkWaitingCommit(t, server)
}

// The JSON parser of MySQL changes the last digit of some of these numbers. That is no drift, but an edit is.
func checkAuditOfFractionsInJSON(t *testing.T, target *dbrig.Database) {
	source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, j jsonb)",
		"INSERT INTO t SELECT i, jsonb_build_object('lat', 90 * sin(i)) FROM generate_series(1, 200) i")
	source.SyncSays(target, 0, "200 inserted", dbrig.ByLog()...)
	target.Exec("UPDATE t SET j = JSON_SET(j, '$.lat', j->'$.lat' + 1e-12) WHERE id = 7")
	dbrig.Same(t, "the drift", []string{"t changed 7"}, audits(source, target))
}
