package mysql

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/test/cluster"
)

var shared = cluster.Shared{Own: true}

func TestMain(m *testing.M) { os.Exit(shared.Run(m)) }

// schema is an empty schema of the shared server with ways to fill it.
type schema struct {
	t    testing.TB
	name string
	db   *cluster.Database
}

func newSchema(t testing.TB) *schema {
	t.Helper()
	return schemaOf(t, shared.MariaDB(t))
}

func schemaOf(t testing.TB, db *cluster.Database) *schema {
	t.Helper()
	return &schema{t: t, name: db.Schema(t), db: db}
}

var onAllServers = flag.Bool("all", false, "run each test on each version of MySQL")

// onServers runs a test on MariaDB, and on the oldest and the newest version of MySQL.
func onServers(t *testing.T, test func(t *testing.T, s *schema, mariaDB bool)) {
	versions := mysqlVersions
	if len(versions) > 2 && !*onAllServers {
		versions = []cluster.MySQLVersion{versions[0], versions[len(versions)-1]}
	}
	onMariaDBAnd(t, versions, test)
}

// onServersFrom runs a test on MariaDB, and on each version of MySQL from the oldest that has its feature.
func onServersFrom(t *testing.T, oldest cluster.MySQLVersion, test func(t *testing.T, s *schema, mariaDB bool)) {
	onMariaDBAnd(t, slices.DeleteFunc(slices.Clone(mysqlVersions), func(v cluster.MySQLVersion) bool { return v < oldest }), test)
}

func onMariaDBAnd(t *testing.T, versions []cluster.MySQLVersion, test func(t *testing.T, s *schema, mariaDB bool)) {
	t.Run("mariadb", func(t *testing.T) { test(t, newSchema(t), true) })
	for _, version := range versions {
		t.Run(string(version), func(t *testing.T) { test(t, schemaOf(t, shared.MySQL(t, version)), false) })
	}
}

func onEachMySQL(t *testing.T, test func(*testing.T, cluster.MySQLVersion)) {
	for _, version := range mysqlVersions {
		t.Run(string(version), func(t *testing.T) { test(t, version) })
	}
}

func (s *schema) isMySQL57() bool { return strings.HasPrefix(s.db.Version, "5.7.") && !s.isOceanBase() }

func (s *schema) isOceanBase() bool { return strings.Contains(s.db.Version, "OceanBase") }

// lacksCharsetOf reports whether a type names a character set on OceanBase's engine, which has only utf8mb4.
func (s *schema) lacksCharsetOf(typ string) bool {
	return s.isOceanBase() && (strings.Contains(typ, "charset") || strings.Contains(typ, "character set"))
}

// ownServer takes the result of a start. The server ends with the test.
func ownServer(t *testing.T, db *cluster.Database, err error) *cluster.Database {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	return db
}

// on returns the schema for a subtest, which ends with its readers.
func (s *schema) on(t testing.TB) *schema { return &schema{t: t, name: s.name, db: s.db} }

func (s *schema) exec(statements ...string) {
	s.t.Helper()
	conn, err := s.db.Admin().Conn(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	defer conn.Close()
	for _, statement := range append([]string{"USE " + s.name, "SET sql_mode = ''"}, statements...) {
		if _, err := conn.ExecContext(s.t.Context(), statement); err != nil {
			s.t.Fatalf("%.200s: %v", statement, err)
		}
	}
}

// sequence returns a derived table whose column seq has the numbers first to last.
func sequence(first, last int) string {
	const digits = "(SELECT 0 d UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4 UNION SELECT 5 UNION SELECT 6 UNION SELECT 7)"
	sum, tables := "0", []string{}
	for weight := 1; weight <= last; weight *= 8 {
		sum += fmt.Sprintf(" + %d * t%[1]d.d", weight)
		tables = append(tables, fmt.Sprintf("%s t%d", digits, weight))
	}
	return fmt.Sprintf("(SELECT %s seq FROM %s WHERE %[1]s BETWEEN %[3]d AND %d ORDER BY 1) numbered", sum, strings.Join(tables, ", "), first, last)
}

// config returns a config for the schema, with the JSON of settings over it.
func (s *schema) config(settings string) *Config {
	s.t.Helper()
	c := newConfig().(*Config)
	text := fmt.Sprintf(`{"url": "jdbc:mysql://%s/%s?useSSL=false", "username": "test", "password": "test"}`, s.db.Addr(), s.name)
	for _, part := range []string{text, settings} {
		if err := json.Unmarshal([]byte(part), c); err != nil {
			s.t.Fatal(err)
		}
	}
	for _, f := range c.Validate() {
		if f.Severity == plugins.Fail {
			s.t.Fatalf("%s: %s", f.Key, f.Text)
		}
	}
	return c
}

func (s *schema) setup() plugins.Setup {
	return plugins.Setup{Run: "r", Job: "j", Zone: time.UTC, MaxRowBytes: 64 << 20, Log: slog.New(slog.DiscardHandler)}
}

// reader returns a described reader; it is closed at the end of the test.
func (s *schema) reader(settings string, change ...func(*plugins.Setup)) *Reader {
	s.t.Helper()
	return s.readerOf(s.config(settings), change...)
}

func (s *schema) readerOf(c *Config, change ...func(*plugins.Setup)) *Reader {
	s.t.Helper()
	setup := s.setup()
	for _, f := range change {
		f(&setup)
	}
	made, err := NewReader(c, setup)
	if err != nil {
		s.t.Fatal(err)
	}
	r := made.(*Reader)
	s.t.Cleanup(func() {
		if err := r.Close(); err != nil {
			s.t.Error(err)
		}
	})
	if r.Setup.Columns, err = r.Describe(s.t.Context()); err != nil {
		s.t.Fatal(err)
	}
	return r
}

// readAll reads splits one after the other and returns the rows as texts and
// the refusals.
func readAll(t testing.TB, r *Reader, splits []plugins.Split) (rows []string, refused []plugins.RowError) {
	t.Helper()
	for _, split := range splits {
		got, bad := readSplit(t, r, split, "", nil)
		rows, refused = append(rows, got...), append(refused, bad...)
	}
	return rows, refused
}

// readSplit is plugintest.ReadSplit without an error.
func readSplit(t testing.TB, r *Reader, split plugins.Split, from plugins.Position, seen func(plugins.Position, int)) ([]string, []plugins.RowError) {
	t.Helper()
	rows, refused, err := plugintest.ReadSplit(t.Context(), r, r.Setup.Columns, split, from, seen)
	if err != nil {
		t.Fatal(err)
	}
	return rows, refused
}

func whole() []plugins.Split { return []plugins.Split{{Rows: -1}} }

func splitsOf(t testing.TB, r *Reader, want int) []plugins.Split {
	t.Helper()
	list, err := r.Splits(t.Context(), want)
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func errorOf(t testing.TB, err error) *plugins.Error {
	t.Helper()
	var classed *plugins.Error
	if !errors.As(err, &classed) {
		t.Fatalf("%v is no *plugins.Error", err)
	}
	return classed
}
