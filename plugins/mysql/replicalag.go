package mysql

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// gtidPositionSQL gives 4 columns on MariaDB, 3 on MySQL, 1 elsewhere. Local transactions of a
// read-only server are ignored, because no other server has them. Galera nodes number theirs
// independently.
const gtidPositionSQL = "SELECT 1 /*M!100105 , IF(@@GLOBAL.wsrep_on, '', IF(@@GLOBAL.read_only, @@GLOBAL.gtid_slave_pos, @@GLOBAL.gtid_current_pos)), " +
	"@@GLOBAL.gtid_binlog_state, @@GLOBAL.gtid_slave_pos */ /*!50706 , @@GLOBAL.gtid_executed, IF(@@GLOBAL.read_only, @@GLOBAL.server_uuid, '') */"

// queryGTIDPosition records the server's replication position.
func (conn *bulkConn) queryGTIDPosition(ctx context.Context) error {
	row, err := conn.queryRow(ctx, gtidPositionSQL)
	if wire.ServerErrorOf(err) != nil {
		return nil // a MySQL derivative without this feature
	}
	conn.server.position = parseGTIDPosition(row)
	return err
}

// RecordVersion implements sqlread.VersionRecorder.
func (r *Reader) RecordVersion(ctx context.Context, whole *sqlread.Split) (err error) {
	if r.SharesSnapshot() { // before preSql changes the target
		if err := r.checkEngines(ctx); err != nil {
			return err
		}
	}
	if whole.LogPosition, err = r.logPosition(ctx, whole.Endpoint); err == nil {
		whole.TableVersion, err = r.tableVersion(ctx, *whole)
	}
	return err
}

// logPosition returns the newest transactions of the server that the plan queried; "" if unknown.
func (r *Reader) logPosition(ctx context.Context, endpoint int) (string, error) {
	if r.Setup.Consistency == plugins.ConsistencyNone || r.IsPlannedInSnapshot() {
		return "", nil
	}
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return "", err
	}
	cells, err := conn.queryRow(ctx, gtidPositionSQL)
	if wire.ServerErrorOf(err) != nil {
		return "", nil
	}

	var list []string
	for _, t := range parseGTIDPosition(sqlconn.Texts(cells)).newest {
		list = append(list, t.text)
	}
	return strings.Join(list, ","), wire.WrapError("ask "+conn.address+" how far it has come", err)
}

// awaitReplica waits for a server that lags behind the plan, or refuses it. In a snapshot it does
// not wait, because the view cannot change.
//
// Only GTIDs show a lag, so it notices none without them, or in Galera. It can also miss that a MariaDB was promoted without
// the newest transactions, if its replicas follow it.
func (r *Reader) awaitReplica(ctx context.Context, split sqlread.Split) error {
	if split.LogPosition == "" || r.Setup.Consistency == plugins.ConsistencyNone {
		return nil
	}
	limit := r.bulk.timeout
	if r.snapshot != nil {
		limit = 0
	}
	return sqlread.AwaitReplica(ctx, r.Setup, limit, func(ctx context.Context) (string, error) {
		if r.snapshot == nil {
			if err := r.bulk.queryGTIDPosition(ctx); err != nil {
				return "", err
			}
		}
		return r.bulk.server.position.lacks(split.LogPosition), nil
	})
}

// gtid is a global transaction id, or its origin's newest one.
//
//	MariaDB  0-1-100        origin 0-1 (domain and server), domain 0
//	MySQL    3e11fa47-...:100, 3e11fa47-...:tag:100
type gtid struct {
	text, origin, domain string
	number               uint64
}

// gtidPosition is a server's replication position, as transaction ids. The zero value means unknown.
type gtidPosition struct {
	newest  []gtid // the transactions that a new plan requires
	written []gtid // the newest of each origin in the server's own log
	applied []gtid // the newest of each domain that came by replication
}

// parseGTIDPosition reads the answer to gtidPositionSQL.
func parseGTIDPosition(row []string) gtidPosition {
	switch len(row) {
	case 4:
		return gtidPosition{newest: parseGTIDs(row[1]), written: parseGTIDs(row[2]), applied: parseGTIDs(row[3])}
	case 3:
		all := parseGTIDs(row[1])
		return gtidPosition{written: all, newest: slices.DeleteFunc(slices.Clone(all), func(t gtid) bool {
			return row[2] != "" && strings.HasPrefix(t.origin, row[2])
		})}
	}
	return gtidPosition{}
}

// parseGTIDs parses a list of ids or MySQL intervals, and returns the newest of each origin.
func parseGTIDs(list string) []gtid {
	var found []gtid
	for part := range strings.SplitSeq(list, ",") {
		part = strings.TrimSpace(part)
		if source, intervals, ok := strings.Cut(part, ":"); ok {
			found = append(found, parseGTIDIntervals(source, intervals)...)
			continue
		}
		domain, _, _ := strings.Cut(part, "-")
		i := strings.LastIndex(part, "-")
		if n, err := strconv.ParseUint(part[i+1:], 10, 64); err == nil && i > len(domain) {
			found = append(found, gtid{text: part, origin: part[:i], domain: domain, number: n})
		}
	}
	return found
}

// parseGTIDIntervals parses the intervals of one MySQL server: 1-5:7:tag:1-3. A tag starts a new origin.
func parseGTIDIntervals(source, intervals string) []gtid {
	var found []gtid
	origin := source
	for interval := range strings.SplitSeq(intervals, ":") {
		last := interval[strings.LastIndex(interval, "-")+1:]
		n, err := strconv.ParseUint(last, 10, 64)
		if err != nil {
			origin = source + ":" + interval
			continue
		}
		if i := len(found) - 1; i >= 0 && found[i].origin == origin {
			found = found[:i]
		}
		found = append(found, gtid{text: origin + ":" + last, origin: origin, number: n})
	}
	return found
}

// lacks returns the first transaction of since that the server is missing. It returns "" if
// none is missing or the server's position is unknown.
func (p gtidPosition) lacks(since string) string {
	if len(p.written)+len(p.applied) == 0 {
		return ""
	}
	for _, t := range parseGTIDs(since) {
		written := slices.ContainsFunc(p.written, func(w gtid) bool { return w.origin == t.origin && w.number >= t.number })
		applied := slices.ContainsFunc(p.applied, func(a gtid) bool { return a.domain == t.domain && a.number >= t.number })
		if !written && !applied {
			return "transaction " + t.text
		}
	}
	return ""
}
