package roundtrip

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	_ "modernc.org/sqlite"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	shared  cluster.Shared
	program rig.Program
	runs    atomic.Int64
)

func TestMain(m *testing.M) {
	code := shared.Run(m)
	if err := program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// database is an empty database of one system.
type database struct {
	t      *testing.T
	plugin string
	login  rig.Params
	query  func(string) ([][]*string, error)
}

func open(t *testing.T, plugin, address string, login rig.Params) database {
	pool, err := sql.Open(plugin, address)
	must(t, err)
	t.Cleanup(func() { pool.Close() })
	return database{t, plugin, login, func(query string) ([][]*string, error) {
		result, err := pool.Query(query)
		if err != nil {
			return nil, err
		}
		_, rows, err := sqlconn.ReadRows(result)
		return rows, err
	}}
}

var account = rig.Params{"username": cluster.DatabaseUser, "password": cluster.DatabasePassword, "connectTimeout": 300}

func newMariaDB(t *testing.T) database {
	server := shared.MariaDB(t)
	name := server.Schema(t)
	return open(t, "mysql", server.DSN(name), account.And(rig.Params{"url": "jdbc:mysql://" + server.Addr() + "/" + name}))
}

func newPostgres(t *testing.T) database {
	server := shared.Postgres(t)
	name, err := server.NewDatabase(t.Context())
	must(t, err)
	return database{t, "postgresql", account.And(rig.Params{"url": "jdbc:postgresql://" + server.Addr() + "/" + name}),
		func(query string) ([][]*string, error) { return server.Query(t.Context(), name, query) }}
}

func newSQLite(t *testing.T) database {
	file := filepath.Join(t.TempDir(), "created.db")
	d := open(t, "sqlite", file, rig.Params{"url": "sqlite:" + file})
	d.exec("VACUUM") // it makes the file
	return d
}

var systems = map[string]func(*testing.T) database{"mysql": newMariaDB, "postgresql": newPostgres, "sqlite": newSQLite}

// exec runs statements that end with a semicolon and a line end.
func (d database) exec(script string) {
	d.t.Helper()
	for statement := range strings.SplitSeq(script, ";\n") {
		if _, err := d.query(statement); err != nil {
			d.t.Fatalf("%.300s: %v", statement, err)
		}
	}
}

// rows returns the rows of queries, with | between the values.
func (d database) rows(queries ...string) (lines []string) {
	d.t.Helper()
	for _, query := range queries {
		rows, err := d.query(query)
		must(d.t, err)
		for _, row := range rows {
			texts := sqlconn.Texts(row)
			for i, cell := range row {
				if cell == nil {
					texts[i] = "<null>"
				}
			}
			lines = append(lines, strings.Split(strings.Join(texts, "|"), "\n")...)
		}
	}
	return lines
}

func (d database) side(settings rig.Params) rig.Side {
	return rig.Side{Name: d.plugin, Parameter: d.login.And(settings)}
}

// run runs a job. With rules it has many tables.
func run(t *testing.T, reader, writer rig.Side, rules ...rig.Params) {
	t.Helper()
	content := rig.Params{"reader": reader, "writer": writer}
	if rules != nil {
		content["tables"] = rules
	}
	text, err := json.Marshal(rig.Params{"weft": 1, "name": "created", "job": rig.Params{"content": []any{content}, "setting": rig.Params{"verify": "checksum"}}})
	must(t, err)
	r, state, id := rig.New(t, nil, nil, &program), t.TempDir(), fmt.Sprint("r", runs.Add(1))
	ran := r.Weft(t, "run", rig.File(t, "job.json", string(text)), "--run-id", id, "--state-dir", state)
	if ran.Code != 0 {
		t.Fatalf("exit code %d:\n%s%s%s", ran.Code, ran.Stdout, ran.Stderr, r.Weft(t, "dirty", id, "--state-dir", state).Stdout)
	}
}

func wantEqual(t *testing.T, got, want []string) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" || len(want) == 0 {
		t.Errorf("%d lines (-want +got):\n%s", len(want), diff)
	}
}
