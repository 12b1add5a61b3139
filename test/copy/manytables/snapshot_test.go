// Package manytables runs jobs with many tables between real databases.
package manytables

import (
	"fmt"
	"log"
	"os"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	shared  cluster.Shared
	program rig.Program
)

func TestMain(m *testing.M) {
	code := shared.Run(m)
	if err := program.Close(); err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

// database is an empty database. query returns the first value of a statement.
type database struct {
	plugin, url string
	query       func(statement string) (string, error)
}

func mariaDB(t *testing.T, r *rig.Rig) database {
	schema, pool := r.Schema(t)
	return database{"mysql", r.JDBC(schema), func(statement string) (string, error) {
		rows, err := pool.QueryContext(t.Context(), statement)
		if err != nil {
			return "", err
		}
		_, list, err := sqlconn.ReadRows(rows)
		return sqlconn.FirstValue(list, err)
	}}
}

func postgres(t *testing.T, _ *rig.Rig) database {
	server := shared.Postgres(t)
	name, err := server.NewDatabase(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return database{"postgresql", fmt.Sprintf("jdbc:postgresql://%s/%s", server.Addr(), name), func(statement string) (string, error) {
		return sqlconn.FirstValue(server.Query(t.Context(), name, statement))
	}}
}

// The preSql of each table adds a row to all sources. It runs after the snapshot was taken.
func TestRowsAfterTheSnapshotArriveInTheNextRun(t *testing.T) {
	for name, open := range map[string]func(*testing.T, *rig.Rig) database{"mariadb": mariaDB, "postgresql": postgres} {
		t.Run(name, func(t *testing.T) {
			r := rig.New(t, nil, shared.MariaDB(t), &program)
			db := open(t, r)
			query := func(statement string) string {
				t.Helper()
				value, err := db.query(statement)
				if err != nil {
					t.Fatal(err)
				}
				return value
			}
			const tables = 12
			var grow []string
			for i := range tables {
				query(fmt.Sprintf("CREATE TABLE t%d (id serial PRIMARY KEY, n int)", i))
				grow = append(grow, fmt.Sprintf("INSERT INTO t%d (n) VALUES (0)", i))
				query(grow[i])
			}
			login := rig.Params{"url": db.url, "username": cluster.DatabaseUser, "password": cluster.DatabasePassword}
			state := t.TempDir()
			run := func(preSQL []string, want string) {
				t.Helper()
				job := rig.Job{Name: "shop", Reader: rig.Side{Name: db.plugin, Parameter: login},
					Writer:  rig.Side{Name: db.plugin, Parameter: login.And(rig.Params{"table": "copy_{table}", "preSql": preSQL})},
					Setting: rig.Params{"consistency": "snapshot", "speed": rig.Params{"channel": 2}},
					Content: rig.Params{"tables": []rig.Params{{"match": "t[0-9]+", "reader": rig.Params{"increColumn": "id"}}}}}
				r.Run(t, rig.Call{Args: []string{"run", job.File(t)}, Env: []string{"HOME=" + state}}).Want(t, 0)
				for i := range tables {
					if got := query(fmt.Sprintf("SELECT count(*) FROM copy_t%d", i)); got != want {
						t.Errorf("copy_t%d has %s rows, want %s", i, got, want)
					}
				}
			}
			run(grow, "1")
			run([]string{}, fmt.Sprint(1+tables))
		})
	}
}
