package mysql

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// sessionZone is the time zone of a session. In it the server shows TIMESTAMP values, and runs the job's SQL. It is one of
// the constants, or a value of the setting sessionTimezone.
type sessionZone string

const (
	// inUTC makes a TIMESTAMP an instant.
	inUTC sessionZone = ""
	// ofDriver is the zone of the server, as Connector/J has it. A TIMESTAMP is then the wall-clock time that the server shows.
	ofDriver sessionZone = "driver"
)

// utcOffset names UTC for a server without tables of time zones.
const utcOffset = "+00:00"

func zoneOf(s plugins.Setup) sessionZone {
	if s.ToolSessions {
		return ofDriver
	}
	return pick.If(jobsetting.IsUTC(s.SessionZone), inUTC, sessionZone(s.SessionZone))
}

// isChosen reports whether a TIMESTAMP is an instant, although the session is not in UTC.
func (z sessionZone) isChosen() bool { return z != inUTC && z != ofDriver }

// statements set the zone.
func (z sessionZone) statements() []sessionStatement {
	switch z {
	case ofDriver:
		return nil
	case jobsetting.ZoneOfServer:
		return []sessionStatement{required("time_zone = @@global.time_zone")}
	}
	return []sessionStatement{required("time_zone = " + quoteText(cmp.Or(string(z), utcOffset)))}
}

// serverZone is the zone in which a new session begins.
type serverZone struct{ name, ofSystem string }

// serverZoneSQL selects the fields of a serverZone.
const serverZoneSQL = "@@global.time_zone, @@system_time_zone"

// isUTC does not trust a system that says GMT, which is also the winter time of London.
func (z serverZone) isUTC() bool {
	return jobsetting.IsUTC(z.name) || z.name == "SYSTEM" && z.ofSystem == "UTC"
}

// ofApplication returns the zone of the application's sessions. chosen is the setting sessionTimezone.
func (z serverZone) ofApplication(chosen string) serverZone {
	return pick.If(chosen == "" || chosen == jobsetting.ZoneOfServer, z, serverZone{name: chosen})
}

// String names the zone in a message.
func (z serverZone) String() string {
	if z.isUTC() {
		return "UTC"
	}
	return pick.If(z.name == "SYSTEM", "SYSTEM ("+z.ofSystem+")", z.name)
}

// seasonsOf returns the offsets of a zone in one winter and one summer. Two servers may have different names for one zone.
func seasonsOf(ctx context.Context, query sqlddl.Query, zone string) (string, error) {
	const january2024, july2024 = 1_705_276_800, 1_721_001_600
	offsets, err := askOffsets(ctx, query, quoteText(zone), []int64{january2024, july2024})
	return fmt.Sprint(offsets), err
}

// kindOf returns the kind in which values are read and written.
func (z sessionZone) kindOf(kind plugins.Kind) plugins.Kind {
	return pick.If(z == ofDriver && kind == plugins.KindTimestamp, plugins.KindDatetime, kind)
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

// dialect returns the SQL of sessions in the zone. Positions and bounds of the kind timestamp are in UTC in all zones.
func (z sessionZone) dialect() sqlread.SQL {
	s := dialect()
	if z != inUTC {
		s.Compare, s.KeyText = compareInstant, keyTextInUTC
	}
	return s
}

// epoch is the beginning of 1970 as wall-clock time.
const epoch = "CAST('1970-01-01' AS DATETIME)"

// compareInstant compares a TIMESTAMP with a time in UTC. The first condition is a range of the
// index. The second is exact, also in the hour that is repeated at the end of summer time.
func compareInstant(k sqlread.KeyColumn, operator, text string) string {
	if k.Kind != plugins.KindTimestamp || isZeroDate(text) {
		return ""
	}
	column, value := quote(k.Name), "CAST("+literal(k.Kind, text)+" AS DATETIME(6))"
	wall := "CONVERT_TZ(" + value + ", '+00:00', @@session.time_zone)"
	near := pick.If(operator[0] == '<', " <= "+wall+" + INTERVAL 1 HOUR", " >= "+wall+" - INTERVAL 1 HOUR")
	if operator == "=" {
		near += " AND " + column + " <= " + wall + " + INTERVAL 1 HOUR"
	}
	return fmt.Sprintf("(%s%s AND COALESCE(UNIX_TIMESTAMP(%[1]s), 0) * 1000000 %[3]s TIMESTAMPDIFF(MICROSECOND, %s, %s))",
		column, near, operator, epoch, value)
}

// instantInUTC returns a TIMESTAMP column as a DATETIME in UTC, whatever the zone of the session. A zero date stays one.
func instantInUTC(column string) string {
	return fmt.Sprintf("IF(UNIX_TIMESTAMP(%[1]s) > 0, %[2]s + INTERVAL UNIX_TIMESTAMP(%[1]s) SECOND, %[1]s)", column, epoch)
}

// keyTextInUTC is keyText with a TIMESTAMP in UTC. The MAX of a TIMESTAMP is a wall clock, which may stand for two instants.
func keyTextInUTC(kind plugins.Kind, expression string) string {
	if kind != plugins.KindTimestamp {
		return keyText(kind, expression)
	}
	for _, function := range []string{"MAX(", "MIN("} {
		if column, isAggregate := strings.CutPrefix(expression, function); isAggregate {
			return function + instantInUTC(strings.TrimSuffix(column, ")")) + ")"
		}
	}
	return instantInUTC(expression)
}

// literalInAnyZone is literal for the keys of a target. A statement may run in UTC or in the zone of the application.
func literalInAnyZone(kind plugins.Kind, text string) string {
	if kind != plugins.KindTimestamp || isZeroDate(text) {
		return literal(kind, text)
	}
	return "CONVERT_TZ(" + literal(kind, text) + ", '+00:00', @@session.time_zone)"
}
