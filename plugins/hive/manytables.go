package hive

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// tableSource implements plugins.TableSource.
type tableSource struct{ connect Connect }

// ownTable matches the tables that a run makes to load a transactional table; see stagingName.
var ownTable = lazyregexp.New(`^weft_[0-9a-f]{16}(_rows)?$`)

func badSettings(hint, format string, args ...any) error {
	return filesource.Fatal(plugins.ReasonConfig, "", hint, fmt.Errorf(format, args...))
}

// List implements plugins.TableSource.
func (s tableSource) List(ctx context.Context, config plugins.Config, setup plugins.Setup, schema string) (list []plugins.Table, err error) {
	c := config.(*ReaderConfig)
	database := strings.ToLower(cmp.Or(schema, c.Database, "default"))
	if !isPlainName(database) {
		return nil, badSettings("", "%.300q is no name of a database", database)
	}
	w := warehouse{Address: &c.Address, connect: s.connect}
	defer w.disconnect()
	err = w.withMetastore(func(client *metastore.Client) error {
		kinds, err := client.TableKinds(ctx, database)
		for _, name := range slices.Sorted(maps.Keys(kinds)) {
			if !ownTable().MatchString(name) {
				list = append(list, plugins.Table{Schema: database, Name: name, Rows: -1, Bytes: -1,
					IsView: kinds[name] != metastore.External && kinds[name] != metastore.Managed})
			}
		}
		return err
	})
	return list, err
}

// Select implements plugins.TableSource.
func (tableSource) Select(config plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	c, t := config.(*ReaderConfig), tables[0]
	database := cmp.Or(t.Schema, c.Database, "default")
	switch {
	case c.Table != "" || c.Query != "":
		return nil, badSettings("remove it: the rules in tables select the tables", "the reader names a table or a query, but the job has tables")
	case len(tables) > 1:
		return nil, badSettings("read a view that joins them with UNION ALL", "the Hive reader cannot merge %d tables", len(tables))
	case !isPlainName(t.Name) || !isPlainName(database):
		return nil, badSettings("skip it with a rule", "weft reads Hive tables whose names have letters, digits and _, not %.300q", t.Name)
	}
	return plugins.Edits{"/table": database + "." + t.Name, "/database": nil}, nil
}

// tableForPlan reads the table of the writer. The tables of a run share calls of the metastore for that.
func (w *writer) tableForPlan(ctx context.Context, client *metastore.Client) (*metastore.Table, error) {
	var next []string
	for _, target := range w.setup.NextTargets {
		if name, ok := strings.CutPrefix(target, w.database+"."); ok && isPlainName(name) {
			next = append(next, name)
		}
	}
	shared := w.pool.Shared(w.poolKey()+" tables of "+w.database, func() any { return metastore.NewReadAhead(w.database) })
	tables, _ := shared.(*metastore.ReadAhead) // no other value has that key
	return tables.Table(ctx, client, w.name, next)
}

// targetOf implements plugins.TableTarget. Hive has only lower case.
func targetOf(config plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
	c := config.(*WriterConfig)
	if c.TablesColumn != nil {
		return nil, "", badSettings(`write "table": "ods.{table}"`, "the writer has tablesColumn, but the job has tables")
	}
	database, name, isQualified := strings.Cut(strings.ReplaceAll(cmp.Or(c.Table, "{table}"), "`", ""), ".")
	switch {
	case !isQualified:
		database, name = cmp.Or(c.Database, "default"), database
	case c.Database != "" && !strings.EqualFold(c.Database, database):
		return nil, "", badSettings("leave out one of them", "the writer's database is %.300q, but its table is in %.300q", c.Database, database)
	}
	if t.Schema == "" && strings.Contains(database+name, "{schema}") {
		return nil, "", badSettings("leave {schema} out", "the source has no schemas")
	}
	fill := strings.NewReplacer("{table}", t.Name, "{schema}", t.Schema)
	database, name = fill.Replace(database), fill.Replace(name)
	for _, part := range []string{database, name} {
		if !isPlainName(part) || ownTable().MatchString(part) {
			return nil, "", badSettings("give the table another name with as in its rule", "%.300q is no name in Hive, which takes up to 255 letters, digits and _", part)
		}
	}
	table := strings.ToLower(database + "." + name)
	edits := plugins.Edits{"/table": table, "/database": nil}
	if c.Location != "" && !strings.Contains(c.Location, "{table}") {
		return edits, c.Location, nil // two tables must not share a folder
	}
	return edits, table, nil
}
