package mysql

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

var _ sqlread.Stamper = (*Reader)(nil)

// The stamp of a table is its update_time. InnoDB sets that in each commit that has changed the table, also through a
// trigger, a cascade or replication. Any account that reads the table can see it, with or without a binary log. The log
// itself would not do, because it also moves for all other tables.

// stampSQL returns the fields of tableStamp. MySQL before 5.7 and MariaDB before 10.3 keep no such time. Neither does a
// server that only reads the storage of another, as a replica of Aurora does. MySQL 8 would answer from a cache.
const stampSQL = "SELECT t.engine, e.transactions, t.create_options, UNIX_TIMESTAMP(t.create_time), UNIX_TIMESTAMP(t.update_time), UNIX_TIMESTAMP(NOW(6)), " +
	"0 /*!50706 + (@@innodb_read_only = 0) */ /*M!100300 + (@@innodb_read_only = 0) */ /*!80003 * (@@information_schema_stats_expiry = 0) */, 0 /*M! + 1 */ " +
	"FROM information_schema.tables t LEFT JOIN information_schema.engines e ON e.engine = t.engine WHERE "

// tableStamp is the answer to stampSQL. The times are seconds since 1970; updated is "" if the server remembers no change.
type tableStamp struct {
	engine, transactions, options, created, updated, now, isKept, isMariaDB string
}

// stampDelay is the second that update_time cannot resolve, and the time in which a stamped commit becomes visible.
const stampDelay = 1100 * time.Millisecond

// neverQuiet is the Wait of a table that has neither views nor a stamp, as with Aria. Only one statement reads it at one moment.
const neverQuiet = time.Hour

// Stamp implements sqlread.Stamper.
func (r *Reader) Stamp(ctx context.Context, s sqlread.Split) (sqlread.Stamp, error) {
	if err := r.connect(ctx, s.Endpoint); err != nil {
		return sqlread.Stamp{}, err
	}
	stamp, err := r.askStamp(ctx, s)
	if wire.ServerErrorOf(err) != nil {
		r.Setup.Log.Debug("the server does not tell whether the table is written", "err", err)
		return sqlread.Stamp{HasViews: !r.hasNoViews}, nil
	}
	stamp.HasViews = stamp.HasViews && !r.hasNoViews
	return stamp, r.noteFailure(ctx, err)
}

func (r *Reader) askStamp(ctx context.Context, s sqlread.Split) (sqlread.Stamp, error) {
	stamp := sqlread.Stamp{HasViews: true}
	if !r.ReadsOnlyItsTable(s) || r.bulk.family.Name != "" {
		return stamp, nil
	}
	table, schema := r.Job.Endpoints[s.Endpoint].Tables[s.Table], "DATABASE()"
	if table.Schema != "" {
		schema = literal(plugins.KindString, table.Schema)
	}
	row, err := r.bulk.queryRow(ctx, stampSQL+"t.table_schema = "+schema+" AND t.table_name = "+literal(plugins.KindString, table.Name))
	if err != nil || len(row) != 8 {
		return stamp, err
	}
	t := tableStamp{row[0], row[1], row[2], row[3], row[4], row[5], row[6], row[7]}
	stamp.HasViews = t.transactions != "NO" // a view has no engine
	if !t.followsChanges() {
		if !stamp.HasViews {
			stamp.Wait = neverQuiet
		}
		return stamp, nil
	}
	if stamp.Wait = t.wait(); stamp.Wait <= 0 {
		if mayHide, err := r.mayHideCommit(ctx, t); mayHide || err != nil {
			return stamp, err
		}
	}
	started, err := r.serverStart(ctx)
	stamp.Server, stamp.Text = r.bulk.server.name+" "+started, t.created+" "+t.updated
	return stamp, err
}

// followsChanges reports whether each change of the table sets its update_time. For MyISAM that is the time of its file.
func (t tableStamp) followsChanges() bool {
	return t.isKept == "1" && (t.engine == "InnoDB" || t.engine == "MyISAM" && t.updated != "")
}

// wait returns the time after which a further commit is sure to get another update_time.
func (t tableStamp) wait() time.Duration {
	updated, _ := strconv.ParseFloat(t.updated, 64) // 0 for none
	now, _ := strconv.ParseFloat(t.now, 64)
	return max(time.Duration((updated+stampDelay.Seconds()-now)*float64(time.Second)), 0)
}

// mayHideCommit reports whether an open transaction could commit, and leave update_time as it is. MariaDB stores the time
// at which the transaction began, and shows the latest time of all partitions. Only an account with PROCESS can see that.
func (r *Reader) mayHideCommit(ctx context.Context, t tableStamp) (bool, error) {
	if t.isMariaDB != "1" || t.engine != "InnoDB" || t.updated == "" {
		return false, nil
	}
	began := "="
	if strings.Contains(t.options, "partitioned") {
		began = "<="
	}
	row, err := r.bulk.queryRow(ctx, "SELECT 1 FROM information_schema.innodb_trx WHERE trx_mysql_thread_id <> CONNECTION_ID() AND trx_started "+began+
		" CONVERT_TZ('1970-01-01' + INTERVAL "+t.updated+" SECOND, '+00:00', 'SYSTEM') LIMIT 1")
	if wire.ServerErrorOf(err) != nil {
		return false, nil
	}
	return row != nil, err
}

// serverStart returns when the server has started, because it then forgets each update_time; "" if it does not tell.
func (r *Reader) serverStart(ctx context.Context) (string, error) {
	row, err := r.bulk.queryRow(ctx, "SELECT UNIX_TIMESTAMP() - variable_value FROM /*M! information_schema.global_status */ "+
		"/*!50706 performance_schema.global_status */ WHERE variable_name = 'Uptime'")
	if wire.ServerErrorOf(err) != nil {
		return "", nil
	}
	return strings.Join(row, ""), err
}
