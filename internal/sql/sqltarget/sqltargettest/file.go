package sqltargettest

import (
	"database/sql"
	"encoding/json"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/sqlite"
)

// File is a database of SQLite. Its methods end the test after an error.
type File struct {
	t    *testing.T
	path string
	db   *sql.DB
}

// fastCommits keeps a connection from waiting for the disk. No test kills a process, so none needs a journal file.
const fastCommits = "PRAGMA synchronous = OFF; PRAGMA journal_mode = MEMORY"

// NewFile makes a database, and runs some statements in it.
func NewFile(t *testing.T, statements ...string) *File {
	t.Helper()
	f := &File{t: t, path: filepath.Join(t.TempDir(), "shop.db")}
	var err error
	f.db, err = sql.Open("sqlite", f.path)
	Must(t, err)
	t.Cleanup(func() { Must(t, f.db.Close()) })
	f.db.SetMaxOpenConns(1)
	f.Exec(fastCommits)
	f.Exec(statements...)
	return f
}

// Must ends the test after an error.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// WantReason ends the test unless err is an error with that reason.
func WantReason(t *testing.T, err error, reason plugins.Reason) {
	t.Helper()
	if err == nil || plugins.ReasonOf(err) != reason {
		t.Fatalf("want an error with the reason %q, got %q: %v", reason, plugins.ReasonOf(err), err)
	}
}

// Exec runs statements.
func (f *File) Exec(statements ...string) {
	f.t.Helper()
	for _, statement := range statements {
		if _, err := f.db.Exec(statement); err != nil {
			f.t.Fatalf("%s: %v", statement, err)
		}
	}
}

// Rows returns the sorted rows of a query, in the form "1|a|NULL".
func (f *File) Rows(query string) (texts []string) {
	f.t.Helper()
	rows, err := f.db.Query(query)
	Must(f.t, err)
	defer rows.Close()
	names, err := rows.Columns()
	Must(f.t, err)
	for rows.Next() {
		values := make([]any, len(names))
		for i := range values {
			values[i] = new(sql.NullString)
		}
		Must(f.t, rows.Scan(values...))
		cells := slices.Repeat([]string{"NULL"}, len(names))
		for i, value := range values {
			if text := value.(*sql.NullString); text.Valid {
				cells[i] = text.String
			}
		}
		texts = append(texts, strings.Join(cells, "|"))
	}
	Must(f.t, rows.Err())
	slices.Sort(texts)
	return texts
}

// Want checks that a query returns exactly these rows, in any order.
func (f *File) Want(query string, want ...string) {
	f.t.Helper()
	if got := f.Rows(query); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		f.t.Errorf("%s\n got %q\nwant %q", query, got, want)
	}
}

// WantTables checks the names of all tables, including weft's own.
func (f *File) WantTables(names ...string) {
	f.t.Helper()
	f.Want("SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite%'", names...)
}

// NewSetup returns the setup of a native run without a plan.
func NewSetup(run string) plugins.Setup {
	return plugins.Setup{Run: run, Job: "test", Dialect: plugins.DialectNative, Zone: time.UTC, MaxRowBytes: 1 << 20, Log: slog.New(slog.DiscardHandler)}
}

// Database returns the database of a table, and closes it when the test ends. settings are JSON objects with those of a writer.
func (f *File) Database(table string, setup plugins.Setup, settings ...string) *sqldb.Database {
	f.t.Helper()
	config := sqlite.Plugin().NewWriterConfig()
	f.configure(config, table, append([]string{`{"session": "` + fastCommits + `"}`}, settings...)...)
	db, err := config.(sqldb.Opener).OpenDatabase(setup)
	Must(f.t, err)
	f.t.Cleanup(func() { Must(f.t, db.Close()) })
	return db
}

// configure fills and validates the settings of a reader or a writer.
func (f *File) configure(config plugins.Config, table string, settings ...string) {
	f.t.Helper()
	place, err := json.Marshal(map[string]string{"url": "sqlite:" + f.path, "table": table})
	Must(f.t, err)
	for _, object := range append([]string{string(place)}, settings...) {
		Must(f.t, json.Unmarshal([]byte(object), config))
	}
	Must(f.t, firstFailure(config.Validate()))
}

func firstFailure(found []plugins.Finding) error {
	for _, finding := range found {
		if finding.Severity == plugins.Fail {
			return sqlconfig.ErrorOf(finding)
		}
	}
	return nil
}

// newReader returns a reader of a table. The caller closes it.
func (f *File) newReader(table string, columns []plugins.Column) plugins.Reader {
	f.t.Helper()
	config := sqlite.Plugin().NewReaderConfig()
	f.configure(config, table)
	setup := NewSetup("read")
	setup.Columns = columns
	reader, err := sqlite.Plugin().NewReader(config, setup)
	Must(f.t, err)
	return reader
}

// describe returns what the plugin's reader says about a table.
func (f *File) describe(table string) ([]plugins.Column, *plugins.Definition) {
	f.t.Helper()
	describer := f.newReader(table, nil)
	defer describer.Close()
	columns, err := describer.(plugins.Describer).Describe(f.t.Context())
	Must(f.t, err)
	definer := f.newReader(table, columns)
	defer definer.Close()
	definition, err := definer.(plugins.Definer).Define(f.t.Context())
	Must(f.t, err)
	return columns, definition
}

// Read returns all rows of a small table in one batch, as the plugin's reader delivers them.
func (f *File) Read(table string, columns []plugins.Column) *plugins.Batch {
	f.t.Helper()
	ctx := f.t.Context()
	reader := f.newReader(table, columns)
	defer reader.Close()
	splits, err := reader.(plugins.Splitter).Splits(ctx, 1)
	Must(f.t, err)
	Must(f.t, reader.Open(ctx, splits[0], ""))
	b := plugins.NewBatch(columns)
	if err := reader.Read(ctx, b); err != io.EOF {
		Must(f.t, err)
	}
	if len(b.Refused) > 0 {
		f.t.Fatalf("the reader refuses rows of %s: %v", table, b.Refused)
	}
	f.Want("SELECT COUNT(*) FROM "+table, strconv.Itoa(b.Rows))
	return b
}
