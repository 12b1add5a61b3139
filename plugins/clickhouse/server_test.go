//go:build long

package clickhouse_test

import (
	"context"
	"crypto/rand"
	"errors"
	"log"
	"os"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	current, old *cluster.ClickHouse
	servers      cluster.Shared
	program      = rig.Program{Points: true}
)

func TestMain(m *testing.M) {
	const zone = "Asia/Shanghai"
	var err error
	if current, err = cluster.BorrowClickHouse(context.Background(), zone); err != nil {
		log.Fatal(err)
	}
	if old, err = cluster.StartOldClickHouse(context.Background(), zone); err != nil {
		log.Fatal(errors.Join(err, current.Close()))
	}
	code := servers.Run(m)
	if err := errors.Join(program.Close(), current.Close(), old.Close()); err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// database belongs to one test.
type database struct {
	t      *testing.T
	server *cluster.ClickHouse
	name   string
}

func newDatabase(t *testing.T, server *cluster.ClickHouse, statements ...string) database {
	d := database{t, server, "d" + rand.Text()}
	_, err := server.Query(t.Context(), "default", "CREATE DATABASE "+d.name)
	must(t, err)
	t.Cleanup(func() { // each table takes some of the server's time, also when it is idle
		_, err := server.Query(context.Background(), "default", "DROP DATABASE "+d.name)
		must(t, err)
	})
	d.run(statements...)
	return d
}

// run returns the answer to the last statement.
func (d database) run(statements ...string) (answer string) {
	d.t.Helper()
	for _, statement := range statements {
		var err error
		answer, err = d.server.Query(d.t.Context(), d.name, statement)
		must(d.t, err)
	}
	return answer
}

func (d database) want(query, want string) {
	d.t.Helper()
	if got := d.run(query); got != want {
		d.t.Errorf("%s:\n got %.3000q\nwant %.3000q", query, got, want)
	}
}

func (d database) wantSame(source, target string) {
	d.t.Helper()
	d.want("SELECT * FROM "+target+" ORDER BY id", d.run("SELECT * FROM "+source+" ORDER BY id"))
	d.want("SHOW TABLES LIKE 'weft_stage%'", "")
}

func (d database) url(table string) string {
	return "clickhouse://" + d.server.Addr + "/" + d.name + "/" + table
}

func weft(t *testing.T, args ...string) rig.Ran {
	t.Helper()
	return rig.New(t, nil, nil, &program).Weft(t, args...)
}

func (d database) copy(source, target string, flags ...string) rig.Ran {
	d.t.Helper()
	return weft(d.t, append([]string{"copy", d.url(source), d.url(target)}, flags...)...)
}

const verified, direct = "--setting=verify=checksum", "--writer=atLeastOnce=true"

// numbered creates the table a with 1,000 rows in three partitions.
const numbered = `CREATE TABLE a ENGINE = MergeTree PARTITION BY id % 3 ORDER BY id
	AS SELECT toInt64(number) AS id, toString(number) AS s FROM numbers(1000)`

func TestCreateAppendAndReplace(t *testing.T) {
	for server, flag := range map[*cluster.ClickHouse]string{current: verified, old: direct} {
		d := newDatabase(t, server, numbered)
		d.copy("a", "b", flag).Want(t, 0)
		d.wantSame("a", "b")
		d.copy("a", "b", flag).Want(t, 1, "--append")
		d.copy("a", "b", flag, "--append").Want(t, 0)
		d.want("SELECT count() FROM b", "2000")
		d.copy("a", "b", flag, "--replace").Want(t, 0)
		d.wantSame("a", "b")
	}
}
