package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/test/cluster/tns"
)

var _ = register("oracle", oracleCases)

// Cases with large values show the peak of memory.
const lobRows, lobBytes = 20, 3_000_000

// oracleCases compare weft with go-ora alone. Only processor time and memory count, because the
// test server decides the wall time.
func oracleCases(ctx context.Context, p *place) ([]testCase, error) {
	rows := min(p.rows, 500_000)
	file, err := p.textFile(rows)
	if err != nil {
		return nil, err
	}
	bare, err := p.buildBareDriver(ctx)
	if err != nil {
		return nil, err
	}
	server, user, err := startOracle(ctx, p, file)
	if err != nil {
		return nil, err
	}
	end := func(table string) string {
		return fmt.Sprintf(`{"name":"oracle","parameter":{"url":%q,"table":%q,"username":%q,"password":%q}}`, server.URL(), table, user, tns.Password)
	}
	address := user + ":" + tns.Password + "@" + server.Addr() + "/" + tns.Service
	empty := func(ctx context.Context) error { return server.Exec(ctx, user, "TRUNCATE TABLE loaded") }
	for _, lob := range []string{"CLOB", "NCLOB"} {
		err = errors.Join(err, server.Exec(ctx, user, "CREATE TABLE "+lob+"s (c "+lob+")", "CREATE TABLE copied_"+lob+"s (c "+lob+")",
			fmt.Sprintf("INSERT INTO %ss SELECT RPAD('x', %d, 'y') FROM dual CONNECT BY LEVEL <= %d", lob, lobBytes, lobRows)))
	}
	return []testCase{
		{name: "driverread", title: "go-ora scans the rows", rows: rows, args: []string{bare, "oracle", "read", address}},
		{name: "read", title: "Oracle to nowhere", rows: rows, reader: end("bench"), writer: nullWriter, against: []string{"driverread"}},
		{name: "driverload", title: "array binds of a text by go-ora", rows: rows, before: empty, args: []string{bare, "oracle", "write", address, file}},
		{name: "load", title: "text to Oracle", rows: rows, before: empty, reader: textReader("file://" + file), writer: end("loaded"), against: []string{"driverload"}},
		p.toText("lobs", "CLOBs of 3 MB to text", lobRows, end("clobs")),
		p.toText("nlobs", "NCLOBs of 3 MB to text", lobRows, end("nclobs")),
		{name: "lobcopy", title: "CLOBs of 3 MB to Oracle", rows: lobRows, reader: end("clobs"), writer: end("copied_clobs")},
		{name: "nlobcopy", title: "NCLOBs of 3 MB to Oracle", rows: lobRows, reader: end("nclobs"), writer: end("copied_nclobs")},
	}, err
}

// startOracle starts a test server with the rows of a file in the table bench, and the empty table loaded.
func startOracle(ctx context.Context, p *place, file string) (server *tns.Server, user string, err error) {
	if server, err = tns.Start(ctx); err != nil {
		return nil, "", err
	}
	p.closeAfterSuite(server)
	const columns = " (id NUMBER(18) PRIMARY KEY, user_id NUMBER(10), status NUMBER(10), created_at DATE, amount NUMBER(12,2), " +
		"city VARCHAR2(32 CHAR), name VARCHAR2(32 CHAR), remark VARCHAR2(32 CHAR))"
	if user, err = server.NewUser(ctx); err == nil {
		err = server.Exec(ctx, user, "CREATE TABLE bench"+columns, "CREATE TABLE loaded"+columns)
	}
	if err == nil {
		_, err = command{Args: []string{"psql", "-X", "-q", "-d", server.Postgres.URL(""), "-c", fmt.Sprintf(`\copy %q."BENCH" FROM '%s'`, user, file)}}.run(ctx)
	}
	return server, user, err
}
