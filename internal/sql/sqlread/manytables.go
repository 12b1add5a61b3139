package sqlread

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// SchemaLister is a reader whose Database serves jobs with many tables.
type SchemaLister interface {
	plugins.Reader
	// ListSchema returns the tables and views of a schema, with estimates of their sizes. The schema "" is
	// that of the session. The tables have the real name of their schema.
	ListSchema(ctx context.Context, endpoint int, schema string) ([]plugins.Table, error)
	// Shared returns the embedded Reader.
	Shared() *Reader
}

// Shared implements SchemaLister for the plugins.
func (r *Reader) Shared() *Reader { return r }

// ForListing returns the settings that a reader needs to connect. They name a table, to be valid.
func (c *Config) ForListing() Config {
	own := Config{Servers: c.Servers, Session: c.Session, ReadTimeout: c.ReadTimeout}
	own.Table, own.Connection = nil, slices.Clone(c.Connection)
	if len(own.Connection) == 0 {
		own.Table = []string{"any"}
	}
	for i := range own.Connection {
		own.Connection[i].Table, own.Connection[i].QuerySQL = []string{"any"}, nil
	}
	return own
}

// ListTables implements plugins.TableSource.List. The config has the settings of ForListing. Several servers hold
// shards: tables of one name are one table, which every server must have.
func ListTables(ctx context.Context, newReader func(plugins.Config, plugins.Setup) (plugins.Reader, error), c plugins.Config, setup plugins.Setup, schema string) (list []plugins.Table, err error) {
	for _, f := range c.Validate() {
		if f.Severity == plugins.Fail {
			return nil, sqlconn.Fatal("list tables", plugins.ReasonConfig, remedy.OfFinding(f), "%s: %s", f.Key, f.Text)
		}
	}
	reader, err := newReader(c, setup)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	lister := reader.(SchemaLister)
	r := lister.Shared()
	index := make(map[string]int)
	for endpoint, e := range r.Job.Endpoints {
		found, err := lister.ListSchema(ctx, endpoint, cmp.Or(schema, e.Tables[0].Schema))
		if err != nil {
			return nil, r.db.WrapError("list tables", err)
		}
		for _, t := range found {
			if schema == "" && len(r.Job.Endpoints) > 1 {
				t.Schema = "" // each server has its own
			}
			if at, known := index[t.Name]; known {
				list[at].Rows, list[at].Bytes = addEstimates(list[at].Rows, t.Rows), addEstimates(list[at].Bytes, t.Bytes)
			} else if !sqlconn.IsOwn(t.Name) {
				index[t.Name], list = len(list), append(list, t)
			}
		}
	}
	slices.SortFunc(list, func(a, b plugins.Table) int { return cmp.Compare(a.Name, b.Name) })
	return list, nil
}

// addEstimates adds two sizes, of which -1 is unknown.
func addEstimates(a, b int64) int64 {
	if a < 0 || b < 0 {
		return max(a, b)
	}
	return a + b
}

// ScanTables takes the result of a query with the columns schema, name, rows, bytes and is-view.
func ScanTables(rows [][]*string, err error) ([]plugins.Table, error) {
	if err != nil {
		return nil, err
	}
	list := make([]plugins.Table, len(rows))
	for i, row := range rows {
		t := &list[i]
		t.Rows, t.Bytes = -1, -1
		sqlconn.Scan(row, &t.Schema, &t.Name, &t.Rows, &t.Bytes, &t.IsView)
	}
	return list, nil
}

// SelectTables implements plugins.TableSource.Select. fold is that of the job's dialect, or nil.
func (c *Config) SelectTables(system sqlconn.System, fold Folding, tables []plugins.Table) (plugins.Edits, error) {
	if c.HasTables() || c.CustomSQL != "" {
		return nil, sqlconn.Fatal("", plugins.ReasonConfig, "remove table, querySql and customSql from the reader: the rules in tables select the tables",
			"the reader names a table or a query, but the job has tables")
	}
	entries := make([]string, len(tables))
	for i, t := range tables {
		entries[i] = system.Exact(sqlconn.Table{Schema: t.Schema, Name: t.Name}, fold)
	}
	return c.SetTables(entries), nil
}
