package postgresql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// A timestamptz travels with its offset, so no zone changes an instant. The zone of a session decides what the job's SQL
// means, and what the server computes.
//
// A reader has the zone of the job. A writer is in UTC, and takes the zone of the application for each statement that
// computes something in it: a check, an index, a generated column or a materialized view. With sessionTimezone that also
// holds for defaults, triggers, preSql and postSql.

const utc = "'UTC'"

// zoneValue spells a value of sessionTimezone for SET. The server would read +08:00 by the rule of POSIX, as west of Greenwich.
func zoneValue(zone string) string {
	switch {
	case zone == jobsetting.ZoneOfServer:
		return "DEFAULT"
	case jobsetting.IsZoneOffset(zone):
		return "'<" + strings.Replace(zone, ":", "", 1) + ">" + pick.If(zone[0] == '+', "-", "+") + zone[1:] + "'"
	}
	return sqltext.QuoteText(cmp.Or(zone, "UTC"))
}

// sessionZone returns the statement that sets the zone of the job. The JDBC driver sets the zone of its machine, for which
// the timezone of a FlinkX or DataX job stands.
func sessionZone(setup plugins.Setup) string {
	return "SET TimeZone = " + zoneValue(pick.If(setup.ToolSessions, setup.Zone.String(), setup.SessionZone))
}

func setLocalZone(value string) string { return "SET LOCAL TimeZone = " + value + "; " }

// queryInUTC serves a reader with a chosen zone. The constants in definitions are always printed in UTC.
func (s *session) queryInUTC(ctx context.Context, statement string) ([][]*string, error) {
	rows, err := s.queryAsIs(ctx, setLocalZone(utc)+statement)
	if err == nil && s.pg.TxStatus() == txOpen {
		_, err = s.queryAsIs(ctx, setLocalZone(zoneValue(s.chosenZone)))
	}
	return rows, err
}

var _ sqlread.ZonedDatabase = (*Reader)(nil)

// ServerZone implements sqlread.ZonedDatabase. It is unknown if the job's own statements set the zone.
func (r *Reader) ServerZone(ctx context.Context, endpoint int) (string, error) {
	s, err := r.connect(ctx, endpoint)
	if err != nil || s.pooled == nil && !jobsetting.IsUTC(s.pg.ParameterStatus("TimeZone")) {
		return "", err
	}
	return s.serverZone, nil
}

// FindComputed implements sqlread.ZonedDatabase.
func (r *Reader) FindComputed(ctx context.Context, endpoint int, t sqlconn.Table) (string, error) {
	view, err := r.QueryRow(ctx, endpoint, "SELECT 1 FROM pg_class WHERE relkind = 'v' AND oid = "+regclass(t))
	return pick.If(view != nil, "the view "+t.String(), ""), err
}

// writerZones is the state of a writer's session.
type writerZones struct {
	// ofApplication is a value for SET. It is empty if all statements run in the zone with which the session has begun.
	ofApplication string
	// isChosen says that it comes from sessionTimezone.
	isChosen bool
	// isUsed says that the open transaction may have that zone.
	isUsed bool
	// tables caches findZoneUse, by the names in statements.
	tables map[string]zoneUse
}

func newWriterZones(setup plugins.Setup, serverZone string) writerZones {
	zone := cmp.Or(setup.SessionZone, jobsetting.ZoneOfServer)
	if setup.ToolSessions || jobsetting.IsUTC(pick.If(zone == jobsetting.ZoneOfServer, serverZone, zone)) {
		return writerZones{}
	}
	return writerZones{ofApplication: zoneValue(zone), isChosen: setup.SessionZone != "", tables: map[string]zoneUse{}}
}

// zoneUse says what a table computes in the zone of the session.
type zoneUse struct {
	// isStored is true for an index, a generated column or a partition key. Their functions claim to be immutable, which the server does not check.
	isStored, hasCheck bool
	// clockDefaults has the quoted columns whose defaults are a wall clock.
	clockDefaults []string
}

// zoneUseQuery lists the expressions of a table, of its partitions and of its domains that may depend on the zone. Such an
// expression has CURRENT_DATE or its like. Or it has a timestamptz, whose id is 1184, and a function that is not known to be immutable.
const zoneUseQuery = `WITH RECURSIVE family (id) AS (SELECT to_regclass(%s)::oid UNION SELECT inhrelid FROM pg_inherits JOIN family ON inhparent = id),
	expression (kind, name, tree) AS (
		SELECT 'check', conname, conbin::text FROM pg_constraint JOIN family ON conrelid = id
		UNION ALL SELECT 'check', conname, conbin::text FROM pg_constraint JOIN pg_attribute ON atttypid = contypid AND NOT attisdropped JOIN family ON attrelid = id
		UNION ALL SELECT 'stored', NULL, concat(indexprs, indpred) FROM pg_index JOIN family ON indrelid = id
		%s
		UNION ALL SELECT CASE WHEN to_jsonb(a) ->> 'attgenerated' <> '' THEN 'stored' WHEN atttypid <> 1184 THEN 'default' END, attname, adbin::text
			FROM pg_attrdef JOIN family ON adrelid = id JOIN pg_attribute a ON (attrelid, attnum) = (adrelid, adnum))
	SELECT DISTINCT kind, name FROM expression WHERE tree ~ 'SQLVALUEFUNCTION :op \d+ :type (1082|1083|1114|1266) '
		OR tree ~ '(type|typeId) 1184 ' AND (tree ~ 'COERCEVIAIO' OR EXISTS (
			SELECT FROM regexp_matches(tree, 'funcid (\d+)', 'g') AS found (id) JOIN pg_proc ON pg_proc.oid = found.id[1]::oid
			WHERE pronargs > 0 AND (provolatile <> 'i' OR pg_proc.oid >= 16384)))`

// partitionKeyTrees has the keys that route a row, and the key of the parent, which checks it.
const partitionKeyTrees = `UNION ALL SELECT 'stored', NULL, partexprs::text FROM pg_partitioned_table
	WHERE partrelid IN (SELECT id FROM family UNION SELECT inhparent FROM pg_inherits JOIN family ON inhrelid = id)`

func (s *writeSession) findZoneUse(ctx context.Context, table string) (zoneUse, error) {
	use, isKnown := s.zones.tables[table]
	if isKnown || s.flavor.IsRelative() {
		return use, nil
	}
	found, err := s.runAsIs(ctx, withoutJIT+forEachTable+fmt.Sprintf(zoneUseQuery, sqltext.QuoteText(table), pick.If(s.flavor.lacksIdentity, "", partitionKeyTrees)))
	if err != nil {
		return use, err
	}
	for _, row := range found.rows {
		switch sqlconn.Text(row[0]) {
		case "stored":
			use.isStored = true
		case "check":
			use.hasCheck = true
		case "default":
			use.clockDefaults = append(use.clockDefaults, quote(sqlconn.Text(row[1])))
		}
	}
	s.zones.tables[table] = use
	return use, nil
}

// writesInZone reports whether a statement that writes some quoted columns of a table needs the zone of the application.
// One statement has one zone. A default that must stay in UTC counts more than a check, which can only refuse a row.
func (s *writeSession) writesInZone(ctx context.Context, table, columns string) (bool, error) {
	if s.zones.ofApplication == "" || s.zones.isChosen {
		return s.zones.isChosen, nil
	}
	use, err := s.findZoneUse(ctx, table)
	usesDefault := slices.ContainsFunc(use.clockDefaults, func(name string) bool { return !strings.Contains(columns, name) })
	return use.isStored || use.hasCheck && !usesDefault, err
}

// computesRows matches the statements of weft that compute something from existing rows. Their constants have offsets.
var computesRows = lazyregexp.New(`(?s)^(SET [^;]*;\s*)*(REFRESH MATERIALIZED|CREATE (UNIQUE )?INDEX|ALTER (TABLE|DOMAIN) .* (CHECK|VALIDATE|EXCLUDE|STORED))\b`)

// needsZone reports whether a statement of weft needs the zone of the application.
func (s *writeSession) needsZone(ctx context.Context, statement string) (bool, error) {
	if s.zones.ofApplication == "" || s.txStatus == txFailed {
		return false, nil
	}
	change := sqltext.ChangeIn(statement)
	if change.IsDDL() {
		defer clear(s.zones.tables)
	}
	switch {
	case computesRows().MatchString(statement):
		return true, nil
	case change.Verb == "":
		return false, nil
	case change.IsDDL(): // it may build the indexes again
		use, err := s.findZoneUse(ctx, change.Table)
		return use.isStored, err
	}
	return s.writesInZone(ctx, change.Table, change.Rest)
}

// withZone returns statements that run in UTC, or in the zone of the application.
func (s *writeSession) withZone(statements string, isInZone bool) string {
	s.zones.isUsed = isInZone || s.zones.isUsed && s.InTransaction()
	switch {
	case isInZone:
		return setLocalZone(s.zones.ofApplication) + statements
	case s.zones.isUsed && s.txStatus == txOpen && !keepsZone().MatchString(statements):
		return setLocalZone(utc) + statements
	}
	return statements
}

// keepsZone matches the statements that compute nothing, or that only fire the deferred triggers of the changes before them.
var keepsZone = lazyregexp.New(`^(COMMIT|ROLLBACK|SAVEPOINT|SET)\b`)

var _ sqldb.ZonedSession = (*writeSession)(nil)

// ServerZone implements sqldb.ZonedSession.
func (s *writeSession) ServerZone() string { return s.serverZone }

// CheckJobSQL implements sqldb.ZonedSession.
func (s *writeSession) CheckJobSQL(_ context.Context, statement string) error {
	if s.pooled != nil && leavesState(statement) {
		return sqldb.OwnSessionError("the statement")
	}
	return nil
}

// ExecJobSQL implements sqldb.ZonedSession.
func (s *writeSession) ExecJobSQL(ctx context.Context, statement string) error {
	_, err := s.runJobSQL(ctx, statement)
	return err
}

func (s *writeSession) runJobSQL(ctx context.Context, statement string) (result, error) {
	clear(s.zones.tables)
	s.plans.noteJobSQL(statement)
	isInZone := s.zones.isChosen && !beginsWithSet().MatchString(statement)
	r, err := s.runAsIs(ctx, s.withZone(statement, isInZone))
	const needsOwnMessage = "25001" // such as VACUUM
	if hasPrefix := isInZone || s.pooled != nil; hasPrefix && sqlState(err) == needsOwnMessage && !s.InTransaction() {
		return s.exchange(ctx, statement)
	}
	return r, err
}
