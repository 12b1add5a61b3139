package mysql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// family says how a relative differs from MySQL. The zero value is MySQL or MariaDB.
type family struct {
	sqlconn.Family
	marks         []string           // VERSION() has one of them
	session       []sessionStatement // run before all others
	loadMayCommit bool               // LOAD DATA is not known to stay in its transaction

	needsTextInserts bool // a prepared INSERT refuses values that a text may have, so bisection would blame the wrong row
	hidesFullText    bool // the catalog lacks the columns of a full-text index, so each run would add it again
	assignsOnce      bool // only the last assignment to a column is evaluated
	keepsLocks       bool // a user lock outlives its session
	hidesLockHolder  bool // IS_USED_LOCK gives 1 for each other session, so KILL would hit a stranger
	// hasCollections says that it has the types ARRAY and VECTOR of OceanBase.
	hasCollections bool
}

var families = []family{
	{
		Family: sqlconn.Family{Name: "OceanBase", LacksSnapshot: true}, marks: []string{"OceanBase"}, hasCollections: true,
		loadMayCommit: true, needsTextInserts: true, hidesFullText: true, assignsOnce: true, keepsLocks: true,
		// The limits are 30 days, in microseconds. Without ob_trx_lock_timeout a statement would wait as long for a row.
		session: []sessionStatement{
			{statement: "SET SESSION ob_query_timeout = 2592000000000, ob_trx_timeout = 2592000000000, ob_read_consistency = 'STRONG'"},
			{statement: "SET SESSION ob_trx_lock_timeout = 50000000, ob_trx_idle_timeout = 86400000000, wait_timeout = 86400", optional: true},
		},
	},
	{
		Family: sqlconn.Family{Name: "TiDB", LacksSnapshot: true}, marks: []string{"TiDB"}, loadMayCommit: true, hidesLockHolder: true,
		// An optimistic transaction locks no checkpoint, and finds duplicates only at its commit.
		session: []sessionStatement{{statement: "SET SESSION tidb_txn_mode = 'pessimistic'", optional: true}},
	},
	{Family: sqlconn.Family{Name: "PolarDB-X", LacksSnapshot: true}, marks: []string{"-TDDL-", "-PXC-"}, loadMayCommit: true},
}

// polarDB has MySQL's engine and version text. Only the variable polardb_version tells it apart.
var polarDB = sqlconn.Family{Name: "PolarDB"}

// versionQuery finds the family. The greeting does not: that of OceanBase has only a version of MySQL.
const versionQuery = "SELECT VERSION()"

func familyOf(version string) family {
	for _, f := range families {
		if slices.ContainsFunc(f.marks, func(mark string) bool { return strings.Contains(version, mark) }) {
			return f
		}
	}
	return family{}
}

// familyFrom reads the answer to versionQuery.
func familyFrom(row []string, err error) (family, error) {
	if e := wire.ServerErrorOf(err); e != nil && (strings.HasPrefix(e.Message, "ORA-") || strings.HasPrefix(e.Message, "OBE-")) {
		return family{}, sqlconn.Fatal("", plugins.ReasonConfig, "use a tenant in MySQL mode", "the server is OceanBase in Oracle mode, which has another SQL")
	}
	if err != nil {
		return family{}, fmt.Errorf("ask the server for its version: %w", err)
	}
	return familyOf(strings.Join(row, "")), nil
}
