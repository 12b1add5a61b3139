package sqlserver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster/tds"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	server *tds.Server
	start  = sync.OnceValue(func() (err error) {
		server, err = tds.Start(context.Background())
		return err
	})
	schemas atomic.Int64
)

func TestMain(m *testing.M) {
	code := m.Run()
	err := program.Close()
	if server != nil {
		err = errors.Join(err, server.Close())
	}
	if err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

// schema is the part of the server that belongs to one test. In statements and settings, ~ stands
// for its name. The usual table is ~.t.
type schema struct {
	t     *testing.T
	name  string
	setup plugins.Setup
}

func newSchema(t *testing.T, statements ...string) *schema {
	t.Helper()
	testenv.Need(t, "a server")
	if err := start(); err != nil {
		t.Fatal(err)
	}
	s := &schema{t, fmt.Sprint("s", schemas.Add(1)),
		plugins.Setup{Run: "test", Job: "test", Dialect: plugins.DialectNative, Zone: time.UTC, MaxRowBytes: 1 << 20, Log: slog.New(slog.DiscardHandler)}}
	s.exec(append([]string{"CREATE SCHEMA ~"}, statements...)...)
	return s
}

// in returns the schema for a subtest.
func (s *schema) in(t *testing.T) *schema { return &schema{t, s.name, s.setup} }

func (s *schema) expand(text string) string { return strings.ReplaceAll(text, "~", s.name) }

func (s *schema) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *schema) equal(got []string, want ...string) {
	s.t.Helper()
	if !slices.Equal(got, want) {
		s.t.Errorf("\ngot  %.300q\nwant %.300q", got, want)
	}
}

func (s *schema) exec(statements ...string) {
	s.t.Helper()
	var list []string
	for _, statement := range statements {
		list = append(list, s.expand(statement))
	}
	s.must(server.Exec(context.Background(), list...))
}

// behave changes the server until the end of the test.
func (s *schema) behave(b tds.Behaviour) {
	server.Behave(b)
	s.t.Cleanup(func() { server.Behave(tds.Behaviour{}) })
}

// stored asks PostgreSQL directly, without TDS and the plugin. It joins the values of a row by "|".
func (s *schema) stored(query string) (rows []string) {
	s.t.Helper()
	c, err := server.Connect(s.t.Context(), "")
	s.must(err)
	defer c.Close(s.t.Context())
	result := c.ExecParams(s.t.Context(), s.expand(query), nil, nil, nil, nil)
	for result.NextRow() {
		var texts []string
		for _, value := range result.Values() {
			if value == nil {
				value = []byte("NULL")
			}
			texts = append(texts, string(value))
		}
		rows = append(rows, strings.Join(texts, "|"))
	}
	_, err = result.Close()
	s.must(err)
	return rows
}

// settings returns those for the table ~.t, with further keys that replace them.
func (s *schema) settings(keys string) []byte {
	s.t.Helper()
	all := map[string]any{"url": server.URL(), "username": tds.User, "password": tds.Password, "table": s.name + ".t", "connectTimeout": 300}
	s.must(json.Unmarshal([]byte("{"+s.expand(keys)+"}"), &all))
	text, err := json.Marshal(all)
	s.must(err)
	return text
}

func (s *schema) configure(c plugins.Config, keys string) plugins.Config {
	s.t.Helper()
	s.must(json.Unmarshal(s.settings(keys), c))
	s.equal(failures(c.Validate()))
	return c
}

// failures returns the findings that fail as "reason: text; hint".
func failures(found []plugins.Finding) (list []string) {
	for _, f := range found {
		if f.Severity == plugins.Fail {
			list = append(list, fmt.Sprintf("%s: %s; %s", f.Reason, f.Text, f.Hint))
		}
	}
	return list
}

// reader returns one with small pages and splits.
func (s *schema) reader(keys string) *reader {
	s.t.Helper()
	made, err := Plugin().NewReader(s.configure(Plugin().NewReaderConfig(), keys), s.setup)
	s.must(err)
	r := made.(*reader)
	r.PageRows, r.MinRows = 7, 10
	s.t.Cleanup(func() { r.Close() })
	return r
}

func (s *schema) writer(keys string) *sqldriver.Writer {
	s.t.Helper()
	w, err := Plugin().NewWriter(s.configure(Plugin().NewWriterConfig(), keys), s.setup)
	s.must(err)
	s.t.Cleanup(func() { w.Close() })
	return w.(*sqldriver.Writer)
}

// read returns the rows of all splits as texts joined by "|". A dirty row is its code.
func (s *schema) read(r *reader) (rows []string) {
	s.t.Helper()
	defer r.Close()
	splits, err := r.Splits(s.t.Context(), 12)
	s.must(err)
	for _, split := range splits {
		s.must(r.Open(s.t.Context(), split, ""))
		rows = append(rows, s.rest(r)...)
	}
	return rows
}

// rest reads the open split to its end.
func (s *schema) rest(r *reader) (rows []string) {
	s.t.Helper()
	for {
		b := plugins.NewBatch(r.Setup.Columns)
		err := r.Read(s.t.Context(), b)
		if err == io.EOF {
			return rows
		}
		s.must(err)
		for i := range b.Rows {
			texts := make([]string, len(b.Columns))
			for c := range texts {
				if texts[c] = "NULL"; !b.Columns[c].IsNull(i) {
					texts[c] = string(plugins.AppendText(nil, &b.Columns[c], i, plugins.AnyScale))
				}
			}
			rows = append(rows, strings.Join(texts, "|"))
		}
		for _, e := range b.Refused {
			rows = append(rows, string(e.Code))
		}
	}
}

// load is an open attempt whose source has texts.
type load struct {
	*schema
	w       *sqldriver.Writer
	attempt plugins.Attempt
}

func (s *schema) load(keys string, names ...string) *load {
	s.t.Helper()
	l := &load{s, s.writer(keys), plugins.Attempt{Run: "test", Generation: 1, Number: 1}}
	for _, name := range names {
		l.attempt.Columns = append(l.attempt.Columns, plugins.Column{Name: name, Kind: plugins.KindString, Nullable: true})
	}
	target, found, err := l.w.Map(s.t.Context(), l.attempt.Columns)
	s.must(err)
	s.equal(failures(found))
	l.attempt.Target = target
	s.must(l.w.Prepare(s.t.Context()))
	s.must(l.w.Fence(s.t.Context(), 1, nil))
	_, err = l.w.Open(s.t.Context(), l.attempt)
	s.must(err)
	return l
}

// send writes rows whose values are joined by "|".
func (l *load) send(rows ...string) error {
	b := plugins.NewBatch(l.attempt.Columns)
	for _, row := range rows {
		for i, text := range strings.Split(row, "|") {
			if text == "NULL" {
				b.Columns[i].AppendNull()
			} else {
				b.Columns[i].AppendString(text)
			}
		}
		b.EndRow(10)
	}
	return l.w.Write(l.t.Context(), b)
}

// finish writes rows and commits the run. It returns the dirty rows with their codes.
func (l *load) finish(rows ...string) (dirty []string) {
	l.t.Helper()
	defer l.w.Close()
	refused := new(plugins.RowErrors)
	if err := l.send(rows...); !errors.As(err, &refused) {
		l.must(err)
	}
	for _, e := range refused.Rows {
		dirty = append(dirty, rows[e.Index]+" "+string(e.Code))
	}
	unit, err := l.w.Seal(l.t.Context(), plugins.Unit{})
	l.must(err)
	ops, err := l.w.Plan(l.t.Context(), []plugins.Manifest{unit})
	l.must(err)
	for _, op := range ops {
		l.must(l.w.Apply(l.t.Context(), op))
	}
	return dirty
}

// numbers is a table with the column i from 1 to n.
func numbers(n int) string { return fmt.Sprintf(" FROM GENERATE_SERIES(1, %d) AS n(i)", n) }

var program rig.Program
