package dbrig

import (
	"cmp"
	"database/sql"
	"path/filepath"
	"strings"
	"testing"

	_ "github.com/jackc/pgx/v5/stdlib"
	_ "modernc.org/sqlite"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/test/cluster"
)

// Database is a new, empty database of one system.
type Database struct {
	T             *testing.T
	Plugin        string
	Address, Name string
	User          string // of weft copy; empty for test
	Query         func(statement string) ([][]*string, error)
}

// Connections returns a pool whose sessions can hold transactions.
func (d *Database) Connections() *sql.DB {
	driver, source := "pgx", "postgres://test:test@"+d.Address+"/"+d.Name+"?sslmode=disable&default_query_exec_mode=simple_protocol"
	switch d.Plugin {
	case "mysql":
		driver, source = "mysql", "test:test@tcp("+d.Address+")/"+d.Name+"?multiStatements=true"
	case "sqlite":
		driver, source = "sqlite", d.Name+"?_pragma=busy_timeout(60000)"
	}
	db := Must(sql.Open(driver, source))(d.T)
	d.T.Cleanup(func() { db.Close() })
	return db
}

// URL returns the location of a database for weft copy.
func (d *Database) URL() string {
	if d.Plugin == "sqlite" {
		return "sqlite:" + d.Name
	}
	return d.Plugin + "://" + cmp.Or(d.User, "test") + "@" + d.Address + "/" + d.Name
}

// AsOwner lets weft log in as an account that is no superuser, and owns the tables that it creates.
func (d *Database) AsOwner() *Database {
	if d.Plugin == "postgresql" {
		d.User = "owner_" + d.Name
		d.Exec("CREATE ROLE "+d.User+" LOGIN PASSWORD 'test'", "GRANT ALL ON SCHEMA public TO "+d.User)
	}
	return d
}

// EachServer runs a test on MariaDB and on PostgreSQL, with two new databases.
func EachServer(t *testing.T, test func(t *testing.T, source, target *Database)) {
	for _, name := range []string{"mariadb", "postgresql"} {
		t.Run(name, func(t *testing.T) { test(t, Systems[name](t), Systems[name](t)) })
	}
}

// Systems make a database each.
var Systems = map[string]func(*testing.T) *Database{"mariadb": NewMariaDB, "postgresql": NewPostgres, "sqlite": NewSQLite}

// EachSystem runs a test for each of Systems.
func EachSystem(t *testing.T, test func(t *testing.T, newDatabase func(*testing.T) *Database)) {
	for name, newDatabase := range Systems {
		t.Run(name, func(t *testing.T) { test(t, newDatabase) })
	}
}

// QueryOf returns a function that sends statements to a database.
func QueryOf(t *testing.T, driver, source string) func(string) ([][]*string, error) {
	db := Must(sql.Open(driver, source))(t)
	t.Cleanup(func() { db.Close() })
	return func(statement string) ([][]*string, error) {
		rows, err := db.QueryContext(t.Context(), statement)
		if err != nil {
			return nil, err
		}
		_, list, err := sqlconn.ReadRows(rows)
		return list, err
	}
}

// NewMariaDB returns a new database on the shared MariaDB.
func NewMariaDB(t *testing.T) *Database { return NewMySQL(t, Shared.MariaDB(t)) }

// NewMySQL returns a new database on a server of MySQL or MariaDB.
func NewMySQL(t *testing.T, server *cluster.Database) *Database {
	name := server.Schema(t)
	return &Database{T: t, Plugin: "mysql", Address: server.Addr(), Name: name, Query: QueryOf(t, "mysql", server.DSN(name))}
}

// NewPostgres returns a new database on the shared PostgreSQL.
func NewPostgres(t *testing.T) *Database { return PostgresOn(t, Shared.Postgres(t)) }

// PostgresOn returns a new database on a server of PostgreSQL.
func PostgresOn(t *testing.T, server *cluster.Postgres) *Database {
	name := Must(server.NewDatabase(t.Context()))(t)
	return &Database{T: t, Plugin: "postgresql", Address: server.Addr(), Name: name,
		Query: func(statement string) ([][]*string, error) { return server.Query(t.Context(), name, statement) }}
}

// NewSQLite returns a file that does not exist until its first statement.
func NewSQLite(t *testing.T) *Database {
	path := filepath.Join(t.TempDir(), "file.db")
	return &Database{T: t, Plugin: "sqlite", Name: path, Query: QueryOf(t, "sqlite", path)}
}

// Exec runs statements, and fails the test if one fails.
func (d *Database) Exec(statements ...string) *Database {
	d.T.Helper()
	for _, statement := range statements {
		d.Rows(statement)
	}
	return d
}

// Rows returns a line for each row, with | between its values.
func (d *Database) Rows(query string) (lines []string) {
	d.T.Helper()
	rows, err := d.Query(query)
	if err != nil {
		d.T.Fatalf("%s: %v", query, err)
	}
	for _, row := range rows {
		values := make([]string, len(row))
		for i, cell := range row {
			if values[i] = "NULL"; cell != nil {
				values[i] = *cell
			}
		}
		lines = append(lines, strings.Join(values, "|"))
	}
	return lines
}

// Catalogue returns all that the server says about the tables that are not weft's own.
func (d *Database) Catalogue() (lines []string) {
	d.T.Helper()
	switch d.Plugin {
	case "mysql":
		for _, table := range d.Rows("SHOW TABLES") {
			if !sqlconn.IsOwn(table) {
				lines = append(lines, strings.Split(d.Rows("SHOW CREATE TABLE `" + table + "`")[0], "\n")...)
			}
		}
		return lines
	case "postgresql":
		return d.Rows(`SELECT c.relname, x FROM pg_class c, LATERAL (SELECT obj_description(c.oid, 'pg_class')
			UNION ALL SELECT concat_ws(' ', attnum, attname, format_type(atttypid, atttypmod), attnotnull, attidentity, attcollation,
				col_description(c.oid, attnum), (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = c.oid AND adnum = attnum))
				FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
			UNION ALL SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = c.oid
			UNION ALL SELECT conname || ' ' || pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = c.oid) AS part (x)
			WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND relname NOT LIKE '\_weft%' ORDER BY 1, 2`)
	}
	const tables = ` WHERE t.type = 'table' AND t.name NOT LIKE '\_weft%' ESCAPE '\'`
	return d.Rows(`SELECT t.name, c.cid, c.name, c.type, c."notnull", c.dflt_value, c.pk FROM sqlite_schema t, pragma_table_info(t.name) c` + tables +
		` UNION ALL SELECT t.name, i.name, i."unique", c.seqno, c.name, c.desc, c.coll FROM sqlite_schema t, pragma_index_list(t.name) i, pragma_index_xinfo(i.name) c` + tables +
		` UNION ALL SELECT t.name, k."table", k.seq, k."from", k."to", k.on_delete, k.on_update FROM sqlite_schema t, pragma_foreign_key_list(t.name) k` + tables + ` ORDER BY 1, 2, 3, 4`)
}

// LoggedSystems make a database whose log weft can read. A query may have several statements.
var LoggedSystems = map[string]func(*testing.T) *Database{"mariadb": NewLoggedMariaDB, "postgresql": NewLoggedPostgres}

// NewLoggedMariaDB returns a new database on the shared MariaDB with a binlog.
func NewLoggedMariaDB(t *testing.T) *Database { return NewLoggedMySQL(t, Shared.LoggedMariaDB(t)) }

// NewLoggedMySQL returns a new database on a server with a binlog.
func NewLoggedMySQL(t *testing.T, server *cluster.Database) *Database {
	d := NewMySQL(t, server)
	d.Query = QueryOf(t, "mysql", server.DSN(d.Name)+"&multiStatements=true")
	return d
}

// NewLoggedPostgres returns a new database in which all tables are published.
func NewLoggedPostgres(t *testing.T) *Database {
	return PostgresOn(t, Shared.LoggedPostgres(t)).Exec("CREATE PUBLICATION weft FOR ALL TABLES")
}
