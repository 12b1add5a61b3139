package targets

import (
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/tds"
	"github.com/weft-hadoop/weft/test/cluster/tns"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// missingTable matches what the servers say about a table, an index or a topic that does not exist.
var missingTable = regexp.MustCompile(`(?i)no such (table|index)|does(n't| not) exist|not found|invalid object name|unknown.table|NoSuchTable`)

func unlessMissing(rows []row, err error) ([]row, error) {
	if err != nil && missingTable.MatchString(err.Error()) {
		return nil, nil
	}
	return rows, err
}

func queryRows(ctx context.Context, db *sql.DB, query string) (rows []row, _ error) {
	result, err := db.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer result.Close()
	names, err := result.Columns()
	if err != nil {
		return nil, err
	}
	for result.Next() {
		values := make([]any, len(names))
		for i := range values {
			values[i] = new(sql.NullString)
		}
		if err := result.Scan(values...); err != nil {
			return nil, err
		}
		r := row{}
		for i, name := range names {
			r[name] = values[i].(*sql.NullString).String
		}
		rows = append(rows, r)
	}
	return rows, result.Err()
}

// sqlTable opens a new connection for each statement, because a restore replaces the file of SQLite.
func sqlTable(t *testing.T, url string, db *sql.DB, table, listing string) *place {
	db.SetMaxIdleConns(0)
	return &place{url: url,
		read: func() ([]row, error) { return unlessMissing(queryRows(t.Context(), db, "SELECT * FROM "+table)) },
		list: func() ([]string, error) { return firstValues(queryRows(t.Context(), db, listing)) },
		loseLedger: func() error {
			_, err := db.ExecContext(t.Context(), "DELETE FROM _weft_checkpoint WHERE split = -2")
			return err
		},
		dropDay: func(day string) error {
			_, err := db.ExecContext(t.Context(), "DELETE FROM "+table+" WHERE "+dayColumn+" = '"+day+"'")
			return err
		},
		drop: func() error {
			_, err := db.ExecContext(t.Context(), "DROP TABLE "+table)
			return err
		}}
}

func inSQLite(t *testing.T, _ *site) schema {
	folder := t.TempDir()
	d := &dbrig.Database{T: t, Plugin: "sqlite", Name: folder + "/file.db"}
	return func(table string) *place {
		p := sqlTable(t, d.URL()+"/"+table, d.Connections(), table, "SELECT name FROM sqlite_master")
		p.folder = folder
		return p
	}
}

func inMariaDB(t *testing.T, _ *site) schema {
	d := dbrig.NewMariaDB(t)
	return func(table string) *place {
		return sqlTable(t, d.URL()+"/"+table, d.Connections(), table, "SHOW TABLES")
	}
}

func inPostgres(t *testing.T, _ *site) schema {
	d := dbrig.NewPostgres(t)
	return func(table string) *place {
		return sqlTable(t, d.URL()+"/"+table, d.Connections(), table, "SELECT relname FROM pg_class")
	}
}

// inOracle reads the tables in the PostgreSQL behind the simulator.
func inOracle(t *testing.T, _ *site) schema {
	oracle := server(t, "Oracle", tns.Start)
	user := dbrig.Must(oracle.NewUser(t.Context()))(t)
	return func(table string) *place {
		table = strings.ToUpper(table)
		return &place{
			url: fmt.Sprintf("oracle://%s@%s/%s/%[1]s.%[4]s", user, oracle.Addr(), tns.Service, table),
			env: []string{"WEFT_TARGET_PASSWORD=" + tns.Password},
			read: func() (rows []row, _ error) {
				found, err := oracle.Postgres.Query(t.Context(), "", fmt.Sprintf(`SELECT row_to_json(t) FROM %q.%q t`, user, table))
				for _, values := range found {
					rows = append(rows, rowOfJSON(*values[0]))
				}
				return unlessMissing(rows, err)
			},
			list: func() (names []string, _ error) {
				found, err := oracle.Postgres.Query(t.Context(), "", "SELECT tablename FROM pg_tables WHERE schemaname = '"+user+"'")
				for _, values := range found {
					names = append(names, *values[0])
				}
				return names, err
			},
			dropDay: func(day string) error {
				return oracle.Exec(t.Context(), user, "DELETE FROM "+table+" WHERE "+dayColumn+" = DATE '"+day+"'")
			},
			drop: func() error { return oracle.Exec(t.Context(), user, "DROP TABLE "+table) },
		}
	}
}

func inSQLServer(t *testing.T, _ *site) schema {
	sqlserver, name := server(t, "SQL Server", tds.Start), newName()
	must(t, sqlserver.Exec(t.Context(), "CREATE SCHEMA "+name))
	db := sqlserver.Open()
	t.Cleanup(func() { must(t, db.Close()) })
	return func(table string) *place {
		p := sqlTable(t, fmt.Sprintf("sqlserver://%s@%s/%s/%s.%s", tds.User, sqlserver.Addr(), tds.Database, name, table), db, name+"."+table,
			"SELECT name FROM sys.objects WHERE schema_id = SCHEMA_ID('"+name+"')")
		p.env = []string{"WEFT_TARGET_PASSWORD=" + tds.Password}
		return p
	}
}
