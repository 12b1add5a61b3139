package mysql

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// askProgressSQL gives 4 columns on MariaDB, 3 on MySQL, 1 elsewhere. Local transactions of a
// read-only server are ignored, because no other server has them. Galera nodes number theirs
// independently.
const askProgressSQL = "SELECT 1 /*M!100105 , IF(@@GLOBAL.wsrep_on, '', IF(@@GLOBAL.read_only, @@GLOBAL.gtid_slave_pos, @@GLOBAL.gtid_current_pos)), " +
	"@@GLOBAL.gtid_binlog_state, @@GLOBAL.gtid_slave_pos */ /*!50706 , @@GLOBAL.gtid_executed, IF(@@GLOBAL.read_only, @@GLOBAL.server_uuid, '') */"

// askProgress records the server's replication position.
func (w *bulkConn) askProgress(ctx context.Context) error {
	row, err := w.ask(ctx, askProgressSQL)
	if serverErrorOf(err) != nil {
		return nil // a MySQL derivative without this feature
	}
	w.who.progress = progressOf(row)
	return err
}

// Stamp implements sqlread.Stamper.
func (r *Reader) Stamp(ctx context.Context, whole *sqlread.Split) (err error) {
	if whole.Since, err = r.since(ctx, whole.Endpoint); err == nil {
		whole.Shape, err = r.shape(ctx, *whole)
	}
	return err
}

// since returns the newest transactions of the server that the plan queried; "" if unknown.
func (r *Reader) since(ctx context.Context, end int) (string, error) {
	if r.Setup.Consistency == plugins.ConsistencyNone {
		return "", nil
	}
	m, err := r.catalog(ctx, end)
	if err != nil {
		return "", err
	}
	cells, err := m.row(ctx, askProgressSQL)
	if serverErrorOf(err) != nil {
		return "", nil
	}

	var list []string
	for _, t := range progressOf(sqlconn.Texts(cells)).newest {
		list = append(list, t.text)
	}
	return strings.Join(list, ","), fault("ask "+m.name+" how far it has come", err)
}

// awaitReplica waits for a server that lags behind the plan, or refuses it. In a snapshot it does
// not wait, because the view cannot change.
func (r *Reader) awaitReplica(ctx context.Context, p sqlread.Split) error {
	if p.Since == "" || r.Setup.Consistency == plugins.ConsistencyNone {
		return nil
	}
	limit := r.bulk.timeout
	if r.view != nil {
		limit = 0
	}
	return sqlread.CatchUp(ctx, r.Setup, limit, func(ctx context.Context) (string, error) {
		if r.view == nil {
			if err := r.bulk.askProgress(ctx); err != nil {
				return "", err
			}
		}
		return r.bulk.who.progress.lacks(p.Since), nil
	})
}

// transaction is a global transaction id, or its origin's newest one.
//
//	MariaDB  0-1-100        origin 0-1 (domain and server), domain 0
//	MySQL    3e11fa47-...:100, 3e11fa47-...:tag:100
type transaction struct {
	text, origin, domain string
	number               uint64
}

// progress is a server's replication position, as transaction ids. The zero value means unknown.
type progress struct {
	newest  []transaction // the transactions that a new plan requires
	written []transaction // the newest of each origin in the server's own log
	applied []transaction // the newest of each domain that came by replication
}

// progressOf reads the answer to askProgressSQL.
func progressOf(row []string) progress {
	switch len(row) {
	case 4:
		return progress{newest: transactions(row[1]), written: transactions(row[2]), applied: transactions(row[3])}
	case 3:
		all := transactions(row[1])
		return progress{written: all, newest: slices.DeleteFunc(slices.Clone(all), func(t transaction) bool {
			return row[2] != "" && strings.HasPrefix(t.origin, row[2])
		})}
	}
	return progress{}
}

// transactions parses a list of ids or MySQL intervals, and returns the newest of each origin.
func transactions(list string) []transaction {
	var found []transaction
	for part := range strings.SplitSeq(list, ",") {
		part = strings.TrimSpace(part)
		if source, intervals, ok := strings.Cut(part, ":"); ok {
			found = append(found, lastOf(source, intervals)...)
			continue
		}
		domain, _, _ := strings.Cut(part, "-")
		i := strings.LastIndex(part, "-")
		if n, err := strconv.ParseUint(part[i+1:], 10, 64); err == nil && i > len(domain) {
			found = append(found, transaction{text: part, origin: part[:i], domain: domain, number: n})
		}
	}
	return found
}

// lastOf parses the intervals of one MySQL server: 1-5:7:tag:1-3. A tag starts a new origin.
func lastOf(source, intervals string) []transaction {
	var found []transaction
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
		found = append(found, transaction{text: origin + ":" + last, origin: origin, number: n})
	}
	return found
}

// lacks returns the first transaction of since that the server is missing. It returns "" if
// none is missing or the server's position is unknown.
func (p progress) lacks(since string) string {
	if len(p.written)+len(p.applied) == 0 {
		return ""
	}
	for _, t := range transactions(since) {
		written := slices.ContainsFunc(p.written, func(w transaction) bool { return w.origin == t.origin && w.number >= t.number })
		applied := slices.ContainsFunc(p.applied, func(a transaction) bool { return a.domain == t.domain && a.number >= t.number })
		if !written && !applied {
			return "transaction " + t.text
		}
	}
	return ""
}
