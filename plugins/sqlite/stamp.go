package sqlite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

// These functions never open a file of the database. To close it again would drop the locks of the whole process.

// The times after which a further write is sure to give a file another time of modification, and is visible.
const (
	fileClockTick   = 20 * time.Millisecond
	coarseClockTick = 2 * time.Second // of a file system that stores only seconds
	logSyncTime     = time.Second     // a commit is in the write-ahead log before readers see it
)

// newJournal is the age up to which any rollback journal may belong to an open transaction.
const newJournal = 5 * time.Second

// stampOf is that of sqldriver.System. It has the sizes and the times of the file and of its write-ahead log, so a write to
// any table changes it. The query begins the view, if a transaction is open.
func stampOf(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Target) (sqlread.Stamp, error) {
	mode, err := sqlconn.FirstValue(query(ctx, "SELECT journal_mode, (SELECT 1 FROM sqlite_master LIMIT 1) FROM pragma_journal_mode"))
	stamp := sqlread.Stamp{HasViews: mode == "wal"}
	if err != nil {
		return stamp, err
	}
	add := func(info os.FileInfo, delay time.Duration) {
		if info.ModTime().Nanosecond() == 0 {
			delay = coarseClockTick
		}
		stamp.Text += fmt.Sprintln(info.Size(), info.ModTime().UnixNano())
		stamp.Wait = max(stamp.Wait, delay-time.Since(info.ModTime()))
	}
	file := statBeside(t, "")
	if file == nil {
		return stamp, nil
	}
	add(file, fileClockTick)
	if log := statBeside(t, "-wal"); log != nil {
		add(log, logSyncTime)
	}
	return stamp, nil
}

// hasWaitingWriter is that of sqldriver.System. A transaction fills the rollback journal before it asks for the whole file.
// With journal_mode=PERSIST the journal of the last commit stays. It is as old as the file, and counts only while it is new.
func hasWaitingWriter(t sqlconn.Target) bool {
	journal := statBeside(t, "-journal")
	if journal == nil {
		return false
	}
	file := statBeside(t, "")
	return file != nil && (journal.ModTime().Sub(file.ModTime()) > logSyncTime || time.Since(journal.ModTime()) < newJournal)
}

// statBeside describes the file whose name is that of the database with a suffix. It returns nil if that is missing or empty.
func statBeside(t sqlconn.Target, suffix string) os.FileInfo {
	name, err := filepath.EvalSymlinks(t.Addresses[0]) // as SQLite does
	if err != nil {
		return nil
	}
	info, err := os.Stat(name + suffix)
	if err != nil || info.Size() == 0 {
		return nil
	}
	return info
}
