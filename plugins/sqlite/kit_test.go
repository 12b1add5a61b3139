package sqlite

import (
	"context"
	"database/sql"
	"encoding/json"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// file is a database of a test.
type file struct {
	t    *testing.T
	path string
	db   *sql.DB
}

// newFile makes a database with the results of the statements.
func newFile(t *testing.T, statements ...string) *file {
	t.Helper()
	f := &file{t: t, path: filepath.Join(t.TempDir(), "shop 1%.db")}
	var err error
	if f.db, err = sql.Open("sqlite", f.path); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := f.db.Close(); err != nil {
			t.Error(err)
		}
	})
	f.exec(statements...)
	return f
}

func (f *file) exec(statements ...string) {
	f.t.Helper()
	for _, s := range statements {
		if _, err := f.db.Exec(s); err != nil {
			f.t.Fatalf("%s: %v", s, err)
		}
	}
}

// config returns validated settings of the reader.
func (f *file) config(settings string) plugins.Config {
	f.t.Helper()
	c := Plugin().NewReaderConfig()
	for _, part := range []string{`{"url": "jdbc:sqlite:` + f.path + `"}`, settings} {
		if err := json.Unmarshal([]byte(part), c); err != nil {
			f.t.Fatal(err)
		}
	}
	for _, found := range c.Validate() {
		if found.Severity == plugins.Fail {
			f.t.Fatalf("%s: %s", found.Key, found.Text)
		}
	}
	return c
}

func setup() plugins.Setup {
	return plugins.Setup{Run: "test", Job: "test", Dialect: plugins.DialectNative, Zone: time.UTC, MaxRowBytes: 1 << 20, Log: slog.New(slog.DiscardHandler)}
}

// columns returns what a reader with these settings delivers.
func (f *file) columns(settings string) []plugins.Column {
	f.t.Helper()
	r, err := Plugin().NewReader(f.config(settings), setup())
	if err != nil {
		f.t.Fatal(err)
	}
	defer r.Close()
	columns, err := r.(plugins.Describer).Describe(context.Background())
	if err != nil {
		f.t.Fatal(err)
	}
	return columns
}

// reader is an open reader with its columns.
type reader struct {
	plugins.Reader
	columns []plugins.Column
}

// reader returns a reader with these settings, which the end of the test closes.
func (f *file) reader(settings string) reader {
	f.t.Helper()
	set := setup()
	set.Columns = f.columns(settings)
	r, err := Plugin().NewReader(f.config(settings), set)
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { r.Close() })
	return reader{r, set.Columns}
}

// read is readWith for a new reader with these settings.
func (f *file) read(settings string) (rows []string, refused []plugins.RowError) {
	f.t.Helper()
	return f.readWith(f.reader(settings))
}

// readWith returns the rows that a reader delivers as texts, joined by "|", and the refused ones.
func (f *file) readWith(r reader) (rows []string, refused []plugins.RowError) {
	f.t.Helper()
	splits, err := r.Reader.(plugins.Splitter).Splits(context.Background(), 3)
	if err != nil {
		f.t.Fatal(err)
	}
	for _, split := range splits {
		if err := r.Open(context.Background(), split, ""); err != nil {
			f.t.Fatal(err)
		}
		for b := plugins.NewBatch(r.columns); ; b.Reset(r.columns) {
			if err := r.Read(context.Background(), b); err != nil {
				break
			}
			refused = append(refused, b.Refused...)
			for i := range b.Rows {
				var texts []string
				for c := range b.Columns {
					text := "NULL"
					if !b.Columns[c].IsNull(i) {
						text = string(plugins.AppendText(nil, &b.Columns[c], i, 6))
					}
					texts = append(texts, text)
				}
				rows = append(rows, strings.Join(texts, "|"))
			}
		}
	}
	return rows, refused
}
