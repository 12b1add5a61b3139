package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
)

// place has what suites share: a folder, and the benchmark table in MariaDB and in a text file.
type place struct {
	options
	dir      string
	database *cluster.Database // nil before startMySQL
	pool     *sql.DB
	servers  []io.Closer // of the current suite
	// oldPlace is nil without the flag -old.
	oldPlace *place
}

func newPlace(o options) (p *place, err error) {
	p = &place{options: o}
	if p.weft, err = filepath.Abs(p.weft); err != nil {
		return nil, err
	}
	if p.dir, err = os.MkdirTemp("", "weft-bench"); err != nil {
		return nil, err
	}
	if o.old != "" {
		o.weft, o.old = o.old, ""
		if p.oldPlace, err = newPlace(o); err != nil {
			return nil, errors.Join(err, os.RemoveAll(p.dir))
		}
	}
	return p, os.Mkdir(p.out(""), 0o755)
}

// out is the file or folder for the output of a case. It is removed before each round of the case.
func (p *place) out(caseName string) string { return filepath.Join(p.dir, "out", caseName) }

func (p *place) closeAfterSuite(server io.Closer) { p.servers = append(p.servers, server) }

func (p *place) endSuite() (err error) {
	for _, server := range slices.Backward(p.servers) {
		err = errors.Join(err, server.Close())
	}
	p.servers = nil
	return errors.Join(err, os.RemoveAll(p.out("")), os.Mkdir(p.out(""), 0o755))
}

func (p *place) close() (err error) {
	if p.pool != nil {
		err = p.pool.Close()
	}
	if p.database != nil {
		err = errors.Join(err, p.database.Close())
	}
	if p.oldPlace != nil {
		err = errors.Join(err, p.oldPlace.close())
	}
	return errors.Join(err, os.RemoveAll(p.dir))
}

// startMySQL starts MariaDB, once, with the tables bench and tenrows and the empty table loaded.
func (p *place) startMySQL(ctx context.Context) (err error) {
	if p.database != nil {
		return nil
	}
	// The tables fit into memory, so that the disk is not measured.
	server := map[string]string{"innodb_buffer_pool_size": "4G"}
	if p.database, err = cluster.StartMariaDB(ctx, cluster.DatabaseOptions{Server: server}); err != nil {
		return err
	}
	if p.pool, err = sql.Open("mysql", p.database.DSN("")); err != nil {
		return err
	}
	for table, rows := range map[string]int64{"bench": p.rows, "tenrows": 10, "loaded": 0} {
		if err := p.loadMySQL(ctx, table, dataset.Bench(), rows); err != nil {
			return err
		}
	}
	return nil
}

// newPostgres starts the release that the flag -newest chooses.
func (p *place) newPostgres(ctx context.Context, settings map[string]string) (*cluster.Postgres, error) {
	return cluster.StartPostgres(ctx, cluster.PostgresOptions{Server: settings, IsNewest: p.newest})
}

func (p *place) loadMySQL(ctx context.Context, table string, shape dataset.Shape, rows int64) error {
	if err := dataset.Load(ctx, p.pool, table, shape, rows, dataset.Seed); err != nil {
		return err
	}
	_, err := p.pool.ExecContext(ctx, "ANALYZE TABLE "+table)
	return err
}

// textFile returns a file with the first rows of the benchmark table, separated by tabs.
func (p *place) textFile(rows int64) (string, error) {
	path := filepath.Join(p.dir, fmt.Sprintf("rows-%d.tsv", rows))
	if _, err := os.Stat(path); err == nil {
		return path, nil
	}
	file, err := os.Create(path)
	if err != nil {
		return "", err
	}
	return path, errors.Join(dataset.Bench().WriteRows(file, rows, dataset.Seed), file.Close())
}

// nullWriter drops all rows.
const nullWriter = `{"name":"null","parameter":{}}`

// table is a reader or a writer of a table of the test servers.
func table(plugin, url, name, moreSettings string) string {
	return fmt.Sprintf(`{"name":%q,"parameter":{"url":%q,"table":%q,"username":%q,"password":%q%s}}`,
		plugin, url, name, cluster.DatabaseUser, cluster.DatabasePassword, moreSettings)
}

// mysqlURL turns encryption off, because the programs that weft is compared with have none.
func mysqlURL(address string) string {
	return fmt.Sprintf("jdbc:mysql://%s/%s?useSSL=false", address, cluster.DatabaseSchema)
}

// mysql is a reader or a writer of a table in MariaDB.
func (p *place) mysql(name string) string {
	return table("mysql", mysqlURL(p.database.Addr()), name, "")
}

// textReader reads the benchmark table from text files.
func textReader(uri string) string {
	return fmt.Sprintf(`{"name":"hdfs","parameter":{"path":%q,"fileType":"text","fieldDelimiter":"\t","column":[
		{"index":0,"name":"id","type":"bigint"},{"index":1,"name":"user_id","type":"int"},{"index":2,"name":"status","type":"int"},
		{"index":3,"name":"created_at","type":"timestamp"},{"index":4,"name":"amount","type":"decimal(12,2)"},
		{"index":5,"name":"city","type":"string"},{"index":6,"name":"name","type":"string"},{"index":7,"name":"remark","type":"string"}]}}`, uri)
}

// textWriter writes text files. It escapes special characters, as the clients of databases do.
func textWriter(uri string) string {
	return fmt.Sprintf(`{"name":"hdfs","parameter":{"path":%q,"fileType":"text","fieldDelimiter":"\t","writeMode":"overwrite",
		"onDelimiter":"escape","escapeCrlf":true}}`, uri)
}

// toText is a case that writes local text files.
func (p *place) toText(name, title string, rows int64, reader string, against ...string) testCase {
	return testCase{name: name, title: title, rows: rows, reader: reader, writer: textWriter("file://" + p.out(name)), against: against}
}
