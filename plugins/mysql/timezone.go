package mysql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// sessionZone is the time zone of a session. In it the server shows TIMESTAMP values, runs the
// job's SQL and computes defaults.
type sessionZone bool

const (
	// inUTC makes a TIMESTAMP an instant.
	inUTC sessionZone = false
	// ofServer is what Connector/J has. A TIMESTAMP is then the wall-clock time that the server shows.
	ofServer sessionZone = true
)

func zoneOf(s plugins.Setup) sessionZone { return sessionZone(s.ToolSessions) }

// statements set the zone.
func (z sessionZone) statements() []sessionStatement {
	if z == ofServer {
		return nil
	}
	return []sessionStatement{{statement: "SET SESSION time_zone = '+00:00'"}}
}

// kindOf returns the kind in which values are read and written.
func (z sessionZone) kindOf(kind plugins.Kind) plugins.Kind {
	return pick.If(z == ofServer && kind == plugins.KindTimestamp, plugins.KindDatetime, kind)
}

// keyKind returns the kind of an index column. In a zone with summer time one hour has the same
// wall-clock times as the next, so a TIMESTAMP cannot say where reading goes on.
func (z sessionZone) keyKind(ctx context.Context, conn *catalogConn, kind plugins.Kind) (plugins.Kind, error) {
	if z.kindOf(kind) == kind {
		return kind, nil
	}
	row, err := conn.queryRow(ctx, "SELECT (UNIX_TIMESTAMP('2024-07-15') - UNIX_TIMESTAMP('2024-01-15')) % 86400 = 0")
	if err != nil {
		return kind, err
	}
	return pick.If(sqlconn.Text(row[0]) == "1", plugins.KindDatetime, plugins.KindInvalid), nil
}

// dialect returns the SQL of sessions in the zone. Positions and bounds of the kind timestamp are in UTC in both zones.
func (z sessionZone) dialect() sqlread.SQL {
	s := dialect()
	if z == ofServer {
		s.Compare, s.KeyText = compareInstant, keyTextInUTC
	}
	return s
}

// epoch is the beginning of 1970 as wall-clock time.
const epoch = "CAST('1970-01-01' AS DATETIME)"

// compareInstant compares a TIMESTAMP with a time in UTC. The first condition is a range of the
// index. The second is exact, also in the hour that is repeated at the end of summer time.
func compareInstant(k sqlread.KeyColumn, operator, text string) string {
	if k.Kind != plugins.KindTimestamp {
		return ""
	}
	column, value := quote(k.Name), "CAST("+literal(k.Kind, text)+" AS DATETIME(6))"
	wall := "CONVERT_TZ(" + value + ", '+00:00', @@session.time_zone)"
	near := pick.If(operator[0] == '<', " <= "+wall+" + INTERVAL 1 HOUR", " >= "+wall+" - INTERVAL 1 HOUR")
	return fmt.Sprintf("(%s%s AND COALESCE(UNIX_TIMESTAMP(%[1]s), 0) * 1000000 %[3]s TIMESTAMPDIFF(MICROSECOND, %s, %s))",
		column, near, operator, epoch, value)
}

// keyTextInUTC is keyText with a TIMESTAMP in UTC.
func keyTextInUTC(kind plugins.Kind, expression string) string {
	if kind == plugins.KindTimestamp {
		return "(" + epoch + " + INTERVAL UNIX_TIMESTAMP(" + expression + ") SECOND)"
	}
	return keyText(kind, expression)
}
