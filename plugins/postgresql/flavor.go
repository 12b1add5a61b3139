package postgresql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// families are the relatives of PostgreSQL. version() has their names.
var families = []sqlconn.Family{
	{Name: "Greenplum", LacksSnapshot: true},
	{Name: "openGauss", LacksSnapshot: true},
	{Name: "GaussDB", LacksSnapshot: true},
	{Name: "Kingbase"},
	{Name: "PolarDB"},
}

// flavor says what a server can do. The zero value is a current PostgreSQL.
type flavor struct {
	sqlconn.Family
	release string // of PostgreSQL: "9.4"

	lacksCatalog      bool // the functions with which weft reads it
	lacksIdentity     bool // identity columns, and pg_sequence
	lacksPublications bool
	lacksNotNullNames bool // NOT NULL is no constraint with a name
	hidesSetFunctions bool // a plan does not show functions such as unnest()
	changesValues     bool // see isChangedByOldServers
	callsLogXlog      bool // in the names of functions
}

// flavorOf reads version() and the setting server_version.
func flavorOf(product, serverVersion string) flavor {
	var f flavor
	if i := slices.IndexFunc(families, func(f sqlconn.Family) bool { return strings.Contains(product, f.Name) }); i >= 0 {
		f.Family = families[i]
	}
	var major, minor int
	if found, _ := fmt.Sscanf(serverVersion, "%d.%d", &major, &minor); found > 0 && major < 10 { // a beta has no minor version
		f.release = fmt.Sprintf("%d.%d", major, minor)
		f.lacksCatalog = major*100+minor < 9_05
		f.lacksIdentity, f.lacksPublications, f.callsLogXlog = true, true, true
		f.hidesSetFunctions, f.changesValues = true, true
	}
	f.lacksNotNullNames = major > 0 && major < 18
	return f
}

// flavorBehind returns the flavor of a writer's connection.
func flavorBehind(conn any) flavor {
	if s, ok := conn.(*writeSession); ok {
		return s.flavor
	}
	return flavor{}
}

// checkRelease refuses a server whose tables weft cannot describe.
func (f flavor) checkRelease() error {
	if !f.lacksCatalog {
		return nil
	}
	return sqlconn.Fatal("", plugins.ReasonConfig, "use a newer server; from this one weft can at most read a query",
		"the server is %s with the catalog of version %s, and weft needs that of PostgreSQL 9.5 or later for tables", cmp.Or(f.Name, "PostgreSQL"), f.release)
}

// checkFlavor refuses a server whose tables weft could read or write wrongly. Relatives have modes that imitate Oracle or MySQL.
func (s *session) checkFlavor(ctx context.Context) error {
	if err := s.flavor.checkRelease(); err != nil || !s.flavor.IsRelative() {
		return err
	}
	isNull, err := sqlconn.FirstValue(s.query(ctx, "SELECT ''::text IS NULL"))
	if err != nil || isNull == "f" {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonConfig, "use a database in PostgreSQL mode, or turn the mode off with a statement in the setting session",
		"the server is %s in a mode that takes empty texts for NULL, or booleans for numbers", s.flavor.Name)
}

// overriding lets an INSERT set identity columns.
func overriding(c sqldb.Conn) string {
	return pick.If(flavorBehind(c).lacksIdentity, "", " OVERRIDING SYSTEM VALUE")
}

// logPosition is SQL for the end of the log.
func (f flavor) logPosition() string {
	if f.callsLogXlog {
		return "CASE WHEN pg_is_in_recovery() THEN pg_last_xlog_replay_location() ELSE pg_current_xlog_location() END"
	}
	return "CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END"
}

// sequences returns pg_sequence, or a stand-in with the row of one sequence. id is SQL for its regclass.
func (f flavor) sequences(id string) string {
	if !f.lacksIdentity {
		return "pg_sequence"
	}
	return "(SELECT " + id + "::oid AS seqrelid, increment AS seqincrement, minimum_value AS seqmin, maximum_value AS seqmax " +
		"FROM pg_sequence_parameters(" + id + ")) AS pg_sequence"
}

// isChangedByOldServers reports whether a server before version 10 can store another value without an error. Amounts of
// money overflow, and the check for the cut fields of an interval finds nothing.
func (c columnInfo) isChangedByOldServers() bool {
	const allFields = 0x7fff // in the upper half of the modifier
	cutsFields := c.element == oidInterval && c.typmod >= 0 && c.typmod>>16 != allFields
	return c.element == oidMoney || cutsFields || slices.ContainsFunc(c.fields, columnInfo.isChangedByOldServers)
}
