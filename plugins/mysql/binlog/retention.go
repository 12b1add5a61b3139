package binlog

import (
	"context"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// Retention implements cdc.Log. A file expires some time after its last change. Managed servers and backup scripts
// purge files earlier than the settings say, so the time that is left is at most the age of the last purged file.
func (l *Log) Retention(ctx context.Context) (r cdc.Retention, _ error) {
	files, err := l.query(ctx, "SHOW BINARY LOGS")
	if err != nil {
		return r, err
	}
	for _, file := range files {
		var size int64
		sqlconn.Scan(file[1:], &size)
		r.RetainedBytes += size
	}
	seconds, _ := strconv.ParseFloat(l.variables["binlog_expire_logs_seconds"], 64) // a server may lack either
	days, _ := strconv.ParseFloat(l.variables["expire_logs_days"], 64)              // likewise
	if left := int64(max(seconds, days*86_400)); left > 0 {
		r.LeftSeconds = &left
	}
	if len(files) == 0 || isFirstLogFile(sqlconn.Text(files[0][0])) {
		return r, nil
	}
	kept, err := l.secondsSince(ctx, sqlconn.Text(files[0][0]))
	if wire.ServerErrorOf(err) != nil { // the server has just purged this file too
		return r, nil
	}
	if err == nil && (r.LeftSeconds == nil || kept < *r.LeftSeconds) {
		r.LeftSeconds = &kept
	}
	return r, wire.WrapError(readLog, err)
}

// isFirstLogFile reports whether a file has the number 1, so that the server has purged none.
func isFirstLogFile(name string) bool {
	return strings.TrimLeft(name[strings.LastIndex(name, ".")+1:], "0") == "1"
}

// secondsSince returns the age of a file of the log by the clock of the server. It is at least 1.
func (l *Log) secondsSince(ctx context.Context, file string) (int64, error) {
	const firstEvent = 4
	if l.oldest.file != file {
		stream, err := l.dump(ctx, logPosition{file: file, offset: firstEvent})
		if err != nil {
			return 0, err
		}
		l.oldest = logPosition{file: file, created: stream.created}
		stream.Close()
	}
	row, err := sqlconn.FirstRow(l.query(ctx, "SELECT UNIX_TIMESTAMP()"))
	var now int64
	sqlconn.Scan(row, &now)
	return max(now-int64(l.oldest.created), 1), err
}
