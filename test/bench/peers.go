package main

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"

	"github.com/weft-hadoop/weft/test/cluster"
)

var _ = register("peers", peerCases)

//go:embed wide.sql
var wideSQL []byte

// The sizes at the default of -rows.
const (
	wideRows     = 400_000
	accountRows  = 1_000_000
	pgbenchScale = 100_000
)

// duckDBRuns runs statements in two threads. DuckDB checks the signature of its extension.
const duckDBRuns = `
import duckdb, pathlib, sys
duckdb.sql("SET threads = 2")
if "postgres" in sys.argv[1]:
    duckdb.sql(f"LOAD '{next(pathlib.Path(sys.prefix).rglob('postgres_scanner.duckdb_extension'))}'")
duckdb.sql(sys.argv[1])
`

// wideWithJSON is the table wide with a time zone, a UUID and JSON. As CSV, each of its rows has doubled quotes.
const wideWithJSON = `SELECT id, customer_id, product_id, quantity, status, is_paid, price, total, discount, latitude, longitude, ordered_on, ` +
	`created_at, updated_at::timestamptz, country, city, email, token::uuid, address, ` +
	`json_build_object('customer', customer_id, 'tags', ARRAY[status, country], 'note', left(remark, 37)) AS details FROM wide`

// peers has a PostgreSQL server with the databases shop, ledger and copy, and the table wide of shop as two CSV files.
type peers struct {
	*place
	server                     *cluster.Postgres
	file, fileWithJSON, python string
}

// peerCases compare weft with DuckDB and with the tools of PostgreSQL. Each gets two threads.
func peerCases(ctx context.Context, p *place) ([]testCase, error) {
	s, err := p.startPeers(ctx)
	if err != nil {
		return nil, err
	}
	wide, both := p.scaled(wideRows), p.scaled(wideRows)+p.scaled(accountRows)
	dump := p.out("pgdump")
	emptyCopy := func(ctx context.Context) error {
		return s.server.Exec(ctx, "", "DROP DATABASE IF EXISTS copy", "CREATE DATABASE copy", "CHECKPOINT")
	}
	emptyTable := func(ctx context.Context) error { return s.server.Exec(ctx, "ledger", "TRUNCATE loaded", "CHECKPOINT") }
	cases := []testCase{
		s.duckDB("duckcsv", "CSV to Parquet", fmt.Sprintf("COPY (FROM read_csv('%s')) TO '%s' (FORMAT parquet)", s.file, p.out("duckcsv"))),
		s.weftCase("csvparquet", "CSV to Parquet", wide, "duckcsv", "copy", s.file, p.out("csvparquet")+"/wide.parquet"),
		{name: "psql", title: "`\\copy` of `psql`", rows: wide, before: emptyTable, args: s.psql("ledger", "-c", `\copy loaded FROM '`+s.file+"' CSV HEADER")},
		s.weftCase("csvload", "CSV to PostgreSQL", wide, "psql", "copy", s.file, s.url("ledger/loaded")),
		{name: "pgdump", title: "`pg_dump` and `pg_restore`", rows: both, before: emptyCopy, server: s.server.Pid(), args: []string{"sh", "-c",
			`"$3" -Fd -j2 -Z0 -f "$0" -d "$1" && "$4" -j2 -d "$2" "$0"`,
			dump, s.server.URL("shop"), s.server.URL("copy"), s.server.Program("pg_dump"), s.server.Program("pg_restore")}},
		s.weftCase("database", "a database with its indexes", both, "pgdump", "copy", s.url("shop"), s.url("copy"), "--with=indexes"),
		s.duckDB("duckpg", "PostgreSQL to Parquet", fmt.Sprintf("COPY (FROM postgres_scan('%s', 'public', 'wide')) TO '%s' (FORMAT parquet)", s.server.URL("shop"), p.out("duckpg"))),
		s.weftCase("pgparquet", "PostgreSQL to Parquet", wide, "duckpg", "copy", s.url("shop/wide"), p.out("pgparquet")+"/wide.parquet"),
		s.duckDB("duckjson", "CSV with JSON to Parquet", fmt.Sprintf("COPY (FROM read_csv('%s')) TO '%s' (FORMAT parquet)", s.fileWithJSON, p.out("duckjson"))),
		s.weftCase("jsonparquet", "CSV with JSON to Parquet", wide, "duckjson", "copy", s.fileWithJSON, p.out("jsonparquet")+"/wide.parquet"),
	}
	cases[3].before, cases[5].before = emptyTable, emptyCopy
	return append(cases, s.syncCases()...), nil
}

// syncCases bring a table up to date of which 1 row in 1,000 has changed.
func (s *peers) syncCases() []testCase {
	from, to, rows := s.url("ledger/pgbench_accounts"), s.url("ledger/mirror"), s.scaled(syncRows)
	replace := s.weftCase("replace", "`weft copy --replace`", rows, "", "copy", from, to, "--replace")
	compare := s.weftCase("sync", "`weft sync` into PostgreSQL", rows, replace.name, "sync", from, to, "--take-over")
	replace.against = nil
	compare.before = func(ctx context.Context) error {
		return s.server.Exec(ctx, "ledger", "UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid % 1000 = 0", "VACUUM ANALYZE", "CHECKPOINT")
	}
	return []testCase{replace, compare}
}

func (p *place) startPeers(ctx context.Context) (_ *peers, err error) {
	s := &peers{place: p, file: filepath.Join(p.dir, "wide.csv"), fileWithJSON: filepath.Join(p.dir, "json.csv")}
	if s.python, err = cluster.Python(ctx, "test/bench/duckdb.txt"); err != nil {
		return nil, err
	}
	settings := map[string]string{"shared_buffers": "1GB", "max_wal_size": "4GB"}
	if s.server, err = p.newPostgres(ctx, settings); err != nil {
		return nil, err
	}
	p.closeAfterSuite(s.server)
	script := filepath.Join(p.dir, "wide.sql")
	if err := os.WriteFile(script, wideSQL, 0o600); err != nil {
		return nil, err
	}
	accounts := func(database string, rows int64) []string {
		return []string{"pgbench", "-i", "-q", "-I", "dtGvp", "-s", fmt.Sprint(max(1, rows/pgbenchScale)), s.server.URL(database)}
	}
	for _, args := range [][]string{
		s.psql("", "-c", "CREATE DATABASE shop", "-c", "CREATE DATABASE ledger"),
		accounts("shop", p.scaled(accountRows)),
		accounts("ledger", p.scaled(syncRows)),
		s.psql("shop", "-v", fmt.Sprint("rows=", p.scaled(wideRows)), "-f", script, "-c", "VACUUM ANALYZE", "-c", `\copy wide TO '`+s.file+"' CSV HEADER"),
		s.psql("shop", "-c", `\copy (`+wideWithJSON+") TO '"+s.fileWithJSON+"' CSV HEADER"),
		s.psql("ledger", "-v", "rows=0", "-f", script, "-c", "CREATE TABLE loaded (LIKE wide)"),
	} {
		if _, err := (command{Args: args}).run(ctx); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *peers) psql(database string, args ...string) []string {
	return append([]string{"psql", "-X", "-q", "-v", "ON_ERROR_STOP=1", "-d", s.server.URL(database)}, args...)
}

func (s *peers) url(path string) string {
	return fmt.Sprintf("postgresql://%s@%s/%s?sslmode=disable", cluster.DatabaseUser, s.server.Addr(), path)
}

func (s *peers) duckDB(name, title, statement string) testCase {
	return testCase{name: name, title: title + " by DuckDB", rows: s.scaled(wideRows), args: []string{s.python, "-c", duckDBRuns, statement}}
}

func (s *peers) weftCase(name, title string, rows int64, against string, args ...string) testCase {
	return testCase{name: name, title: title, rows: rows, against: []string{against}, byTime: true, server: s.server.Pid(),
		env:  []string{"WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword, "WEFT_TARGET_PASSWORD=" + cluster.DatabasePassword},
		args: append(append([]string{s.weft}, args...), "--slots=2")}
}
