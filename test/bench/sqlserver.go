package main

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/weft-hadoop/weft/test/cluster/tds"
)

var _ = register("sqlserver", sqlServerCases)

// sqlServerCases compare weft with go-mssqldb alone. Only processor time and memory count, because
// the test server decides the wall time.
func sqlServerCases(ctx context.Context, p *place) ([]testCase, error) {
	rows := min(p.rows, 1_000_000)
	file, err := p.textFile(rows)
	if err != nil {
		return nil, err
	}
	bare, err := p.buildBareDriver(ctx)
	if err != nil {
		return nil, err
	}
	server, err := startSQLServer(ctx, p, file)
	if err != nil {
		return nil, err
	}
	end := func(table, more string) string {
		return fmt.Sprintf(`{"name":"sqlserver","parameter":{"url":"%s;encrypt=disable","table":%q,"username":%q,"password":%q%s}}`,
			server.URL(), table, tds.User, tds.Password, more)
	}
	empty := func(ctx context.Context) error { return server.Exec(ctx, "TRUNCATE TABLE loaded") }
	err = server.Exec(ctx, "CREATE TABLE lobs (c nvarchar(max))", "CREATE TABLE copied (c nvarchar(max))",
		fmt.Sprintf("INSERT INTO lobs SELECT REPLICATE(N'x', %d) FROM GENERATE_SERIES(1, %d) AS n(i)", lobBytes, lobRows),
		"CREATE TABLE accents (c nvarchar(max))", // the driver needs much more memory to decode a text that is not ASCII
		fmt.Sprintf("INSERT INTO accents SELECT REPLICATE(N'abcdefghé', %d) FROM GENERATE_SERIES(1, %d) AS n(i)", lobBytes/10, lobRows))
	return []testCase{
		{name: "driverread", title: "go-mssqldb scans the rows", rows: rows, args: []string{bare, "sqlserver", "read", server.Addr()}},
		{name: "read", title: "SQL Server to nowhere", rows: rows, reader: end("bench", ""), writer: nullWriter, against: []string{"driverread"}},
		{name: "driverload", title: "bulk copy of a text by go-mssqldb", rows: rows, before: empty, args: []string{bare, "sqlserver", "write", server.Addr(), file}},
		{name: "load", title: "text to SQL Server", rows: rows, before: empty,
			reader: textReader("file://" + file), writer: end("loaded", ""), against: []string{"driverload"}},
		{name: "merge", title: "text to SQL Server by MERGE", rows: rows, before: empty,
			reader: textReader("file://" + file), writer: end("loaded", `,"writeMode":"update"`), against: []string{"driverload"}},
		p.toText("lobs", "texts of 3 MB to text", lobRows, end("lobs", "")),
		{name: "lobcopy", title: "texts of 3 MB to SQL Server", rows: lobRows, reader: end("lobs", ""), writer: end("copied", "")},
		{name: "accentcopy", title: "texts of 3 MB with accents to SQL Server", rows: lobRows, reader: end("accents", ""), writer: end("copied", "")},
	}, err
}

// buildBareDriver returns the path of the program in the folder baredriver.
func (p *place) buildBareDriver(ctx context.Context) (string, error) {
	program := filepath.Join(p.dir, "baredriver")
	_, err := command{Args: []string{"go", "build", "-ldflags", "-s -w", "-o", program, "./test/bench/baredriver"}, Env: []string{"CGO_ENABLED=0"}}.run(ctx)
	return program, err
}

// startSQLServer starts a test server with the rows of a file in the table bench, and the empty table loaded.
func startSQLServer(ctx context.Context, p *place, file string) (*tds.Server, error) {
	server, err := tds.Start(ctx)
	if err != nil {
		return nil, err
	}
	p.closeAfterSuite(server)
	const columns = " (id bigint PRIMARY KEY, user_id int, status int, created_at datetime2(0), amount decimal(12,2), city varchar(32), name nvarchar(32), remark nvarchar(32))"
	if err := server.Exec(ctx, "CREATE TABLE bench"+columns, "CREATE TABLE loaded"+columns); err != nil {
		return nil, err
	}
	_, err = command{Args: []string{"psql", "-X", "-q", "-v", "ON_ERROR_STOP=1", "-d", server.Postgres.URL(""), "-c", `\copy bench FROM '` + file + "'", "-c", "ANALYZE bench"}}.run(ctx)
	return server, err
}
