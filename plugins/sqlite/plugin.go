package sqlite

import (
	"context"
	"database/sql"
	_ "embed"
	"fmt"
	"net/url"
	"time"

	driver "modernc.org/sqlite"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Plugin returns the plugin for plugins/all.
func Plugin() plugins.Plugin {
	p := system.Plugin("reads tables and queries of SQLite files, and writes tables", sample)
	p.Presentation = presentation
	p.URLs = urls.URLs(urlForm)
	p.Traits.HasSubsets = true
	return p
}

// system describes SQLite to package sqldriver. Results stay open only briefly: without a
// write-ahead log they block all writers, including this job's.
var system = &sqldriver.System{
	URLs: urls, Parameters: parameters, Begin: "BEGIN IMMEDIATE", BeginSnapshot: "BEGIN", EndSnapshot: "ROLLBACK", IdleLimit: time.Second, OpensReadOnly: true,
	// (a, b) > (1, 'x') becomes a range of the index.
	SQL: sqlread.SQL{Quotes: quotes, Syntax: sqltext.Syntax{Quotes: "'\"`"}, CaseInsensitive: true, UnquotedInFlinkX: true, RowComparison: true, TimesAreText: true, DecimalsAreFloats: true, Misordered: misordered, Literal: sqlread.StandardLiteral, KeyText: keyText, LengthFunction: lengthFunction},
	Writes: sqldb.System{
		Dialect: sqldb.Dialect{Quotes: quotes, Placeholder: func(int) string { return "?" }, NameLimit: 128, NeedsWholeKey: true, TimesAreText: true,
			CreateCheckpoints: createCheckpoints, Insert: sqldb.OnConflict, MaxParameters: 32_766, TotalChangesQuery: "SELECT total_changes()", AnyOrder: true},
		FindTrigger: triggerOf, DDL: newDDL, Inventory: listObjects, Parents: sqldb.Parents{Lineage: readLineage, Orphans: orphansOf}, Suspender: suspender, Rebuilder: rebuilder, FileStager: fileStager,
		Merger: &sqldb.Merger{Update: sqldb.UpdateFrom("UPDATE OR ABORT"), Refuse: refuseSync, Content: rowContent,
			DeleteEach: sqldb.DeleteNumbered("_rowid_"), StrictInsert: "INSERT OR ABORT", StoresAnyValue: true},
		ForeignKeys: targetForeignKeys, Linker: &sqldb.Linker{Text: valueText},
		ErrorClassifier: sqldb.ErrorClassifier{IsLockConflict: isBusy, IsCreateConflict: isBusy, IsTableMissing: isTableMissing, RowError: rowError, WrapError: wrapError,
			IsCommitUnknown: func(err error) bool { return primaryCode(err) == codeDisk }},
	},
	Open: open, DescribeServer: describeServer, QueryColumns: queryColumns, ListTables: listTables, ListSchema: listSchema, DescribeTable: describeTable, DefineTable: defineTable, SelectExpression: selectExpression,
	MayKeepView: hasWriteAheadLog, Stamp: stampOf, HasWaitingWriter: hasWaitingWriter, Reinterpret: reinterpret, HasLocalTimes: hasLocalTimes, NewSender: newSender, CreateLike: createLike, RefuseStaging: refuseStaging, ReplacesByEveryKey: true,
}

// lockWait is how long a statement waits for the file's lock, in milliseconds.
const lockWait = "60000"

// open opens an existing file. It disables double-quoted strings, because a misspelled name would
// become a string and select other rows.
func open(t sqlconn.Target, _ sqlconn.Login, writes bool) (*sql.DB, error) {
	pragmas := []string{"busy_timeout(" + lockWait + ")", fmt.Sprintf("query_only(%t)", !writes)}
	if text := t.Parameters["busy_timeout"]; text != "" {
		pragmas[0] = "busy_timeout(" + text + ")"
	}
	// With _dqs=0, double quotes always enclose a name. Otherwise SQLite takes a misspelled column for a string.
	name := url.URL{Scheme: "file", OmitHost: true, Path: t.Addresses[0], RawQuery: url.Values{"mode": {"rw"}, "_dqs": {"0"}, "_pragma": pragmas}.Encode()}
	return sql.Open("sqlite", name.String())
}

func describeServer(ctx context.Context, query sqldriver.QueryFunc, t sqlconn.Target) (string, error) {
	rows, err := query(ctx, "SELECT sqlite_version(), journal_mode FROM pragma_journal_mode")
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s with SQLite %s, journal mode %s", t.Addresses[0], *rows[0][0], *rows[0][1]), nil
}

func hasWriteAheadLog(ctx context.Context, query sqldriver.QueryFunc) (bool, error) {
	mode, err := sqlconn.FirstValue(query(ctx, "SELECT journal_mode FROM pragma_journal_mode"))
	return mode == "wal", err
}

func queryColumns(ctx context.Context, c *sql.Conn, query string) (list []plugins.Column, _ error) {
	var found []driver.ColumnInfo
	err := c.Raw(func(c any) (err error) {
		found, err = c.(interface {
			ColumnInfo(string) ([]driver.ColumnInfo, error)
		}).ColumnInfo(query)
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, f := range found {
		list = append(list, columnOf(f.Name, f.DeclType, true))
	}
	return list, refuseContentless(ctx, c, found)
}

// lengthFunction is sqlread.SQL.LengthFunction. octet_length does not read the value.
func lengthFunction(c sqlread.TableColumn) string {
	if c.Column.Kind == plugins.KindString || c.Column.Kind == plugins.KindBytes || c.Column.Kind == plugins.KindJSON {
		return "octet_length"
	}
	return ""
}
