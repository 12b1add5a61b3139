package oracle

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster/tns"
	"github.com/weft-hadoop/weft/test/rig"
)

// server is shared by all tests, which therefore do not run in parallel.
var server *tns.Server

func TestMain(m *testing.M) {
	m.Run()
	if err := program.Close(); err != nil {
		log.Fatal(err)
	}
	if server != nil {
		if err := server.Close(); err != nil {
			log.Fatal(err)
		}
	}
}

// schema is a user of the test server.
type schema struct {
	t     *testing.T
	user  string
	setup plugins.Setup
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newSchema(t *testing.T, statements ...string) *schema {
	t.Helper()
	var err error
	if server == nil {
		testenv.Need(t, "a server")
		server, err = tns.Start(t.Context())
		must(t, err)
	}
	s := &schema{t: t, setup: plugins.Setup{Run: "test", Job: "test", Dialect: plugins.DialectNative, Zone: time.UTC, MaxRowBytes: 8 << 20, Log: slog.New(slog.DiscardHandler)}}
	server.Behave(tns.Behaviour{Zone: "+08:00"})
	s.user, err = server.NewUser(t.Context())
	must(t, err)
	s.exec(statements...)
	t.Cleanup(func() { server.Intercept(nil) })
	return s
}

// numbers makes table T with a constraint on ID, and rows 1 to n.
func numbers(constraint string, n int) []string {
	return []string{"CREATE TABLE t (id NUMBER " + constraint + ", v VARCHAR2(20))", fmt.Sprint("INSERT INTO t SELECT LEVEL, 'row ' || LEVEL FROM dual CONNECT BY LEVEL <= ", n)}
}

func (s *schema) exec(statements ...string) {
	s.t.Helper()
	must(s.t, server.Exec(s.t.Context(), s.user, statements...))
}

// stored reads a table of the schema directly from PostgreSQL. Rows are sorted.
func (s *schema) stored(list, table string) []string {
	s.t.Helper()
	rows, err := server.Postgres.Query(s.t.Context(), "", fmt.Sprintf("SELECT %s FROM %q.%q", list, s.user, table))
	must(s.t, err)
	var texts []string
	for _, row := range rows {
		cells := slices.Repeat([]string{"NULL"}, len(row))
		for i, cell := range row {
			if cell != nil {
				cells[i] = *cell
			}
		}
		texts = append(texts, strings.Join(cells, "|"))
	}
	slices.Sort(texts)
	return texts
}

func wantRows(t *testing.T, got []string, want ...string) {
	t.Helper()
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
		t.Errorf("%d rows, want %d (-want +got):\n%.3000s", len(got), len(want), diff)
	}
}

// config fills in the login, table T and the settings.
func (s *schema) config(c plugins.Config, settings string) plugins.Config {
	s.t.Helper()
	login := fmt.Sprintf(`{"url": %q, "username": %q, "password": %q, "table": "T", "connectTimeout": 120}`, server.URL(), s.user, tns.Password)
	must(s.t, json.Unmarshal([]byte(login), c))
	must(s.t, json.Unmarshal([]byte(settings), c))
	for _, found := range c.Validate() {
		if found.Severity == plugins.Fail {
			s.t.Fatalf("%s: %s", found.Key, found.Text)
		}
	}
	return c
}

func (s *schema) reader(settings string) *reader {
	s.t.Helper()
	r, err := Plugin().NewReader(s.config(Plugin().NewReaderConfig(), settings), s.setup)
	must(s.t, err)
	s.t.Cleanup(func() { r.Close() })
	r.(*reader).MinRows, r.(*reader).FullRows = 10, 10
	return r.(*reader)
}

func (s *schema) writer(settings string) *sqldriver.Writer {
	s.t.Helper()
	w, err := Plugin().NewWriter(s.config(Plugin().NewWriterConfig(), settings), s.setup)
	must(s.t, err)
	s.t.Cleanup(func() { w.Close() })
	return w.(*sqldriver.Writer)
}

func (s *schema) splits(r *reader) []plugins.Split {
	s.t.Helper()
	splits, err := r.Splits(s.t.Context(), 16) // for four slots
	must(s.t, err)
	return splits
}

// read returns the rows of the splits as texts, and the codes of refused rows.
func read(ctx context.Context, r *reader, splits ...plugins.Split) (rows []string, err error) {
	for _, split := range splits {
		for err = r.Open(ctx, split, ""); err == nil; {
			b := plugins.NewBatch(r.Setup.Columns)
			err = r.Read(ctx, b)
			for i := range b.Rows {
				cells := slices.Repeat([]string{"NULL"}, len(b.Columns))
				for c := range cells {
					if !b.Columns[c].IsNull(i) {
						cells[c] = string(plugins.AppendText(nil, &b.Columns[c], i, r.Setup.Columns[c].Scale))
					}
				}
				rows = append(rows, strings.Join(cells, "|"))
			}
			for _, refused := range b.Refused {
				rows = append(rows, "dirty: "+string(refused.Code))
			}
		}
		if err != io.EOF {
			return rows, err
		}
	}
	return rows, nil
}

func (s *schema) read(settings string) []string {
	s.t.Helper()
	r := s.reader(settings)
	defer r.Close()
	rows, err := read(s.t.Context(), r, s.splits(r)...)
	must(s.t, err)
	return rows
}

// batchOf makes a batch of rows such as "1|NULL".
func batchOf(t *testing.T, columns []plugins.Column, rows ...string) *plugins.Batch {
	t.Helper()
	b := plugins.NewBatch(columns)
	for _, row := range rows {
		for c, cell := range strings.Split(row, "|") {
			if cell == "NULL" {
				b.Columns[c].AppendNull()
			} else {
				must(t, plugins.ParseText(&b.Columns[c], []byte(cell)))
			}
		}
		b.EndRow(len(row))
	}
	return b
}

func textColumns(names string) (columns []plugins.Column) {
	for name := range strings.FieldsSeq(names) {
		columns = append(columns, plugins.Column{Name: name, Kind: plugins.KindString, Nullable: true})
	}
	return columns
}

// write writes rows as a whole run. It returns index, code and column of each refused row.
func (s *schema) write(settings string, columns []plugins.Column, rows ...string) (refused []string) {
	s.t.Helper()
	for _, e := range sqlwritetest.Move(s.t, s.writer(settings).Writer, columns, batchOf(s.t, columns, rows...)) {
		refused = append(refused, strings.TrimSpace(fmt.Sprint(e.Index, " ", e.Code, " ", e.Column)))
	}
	return refused
}

// at calls f when the server gets the nth statement that begins with a text. f returns an ORA code or 0.
func at(t *testing.T, prefix string, nth int64, f func() int) {
	var seen atomic.Int64
	server.Intercept(func(statement string) int {
		if strings.HasPrefix(statement, prefix) && seen.Add(1) == nth {
			return f()
		}
		return 0
	})
	t.Cleanup(func() {
		if seen.Load() < nth {
			t.Errorf("the fault did not happen: %d times %s, want %d", seen.Load(), prefix, nth)
		}
	})
}

var program rig.Program
