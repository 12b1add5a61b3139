package clickhouse

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"net"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Plugin returns the plugin "clickhouse".
func Plugin() plugins.Plugin {
	usual := Connection{Database: "default"}
	return plugins.Plugin{
		Name:         "clickhouse",
		Summary:      "reads and writes tables of ClickHouse",
		Sample:       sample,
		Presentation: presentation,
		URLs: &plugins.URLs{Schemes: []string{"clickhouse", "clickhouse+https"}, Example: "clickhouse://user@host:8123/database/table",
			ServerKeys: []string{"address", "ca", "connection"}, Locate: locate},
		NewReaderConfig: func() plugins.Config { return &ReaderConfig{Connection: usual, Final: true} },
		NewWriterConfig: func() plugins.Config { return &WriterConfig{Connection: usual, WriteMode: modeAppend} },
		Source:          tableSource{},
		Target:          targetOf,
		Traits:          plugins.Traits{SpellsSpecialValues: true, PartValues: plugins.PartInRows},
		NewReader: func(c plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
			return newReader(c.(*ReaderConfig), setup), nil
		},
		NewWriter: func(c plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
			return newWriter(c.(*WriterConfig), setup)
		},
	}
}

func locate(r plugins.URLRequest) (a plugins.Address, err error) {
	u, err := naming.ParseURL(r.URL, r.Path)
	if err != nil {
		return a, err
	}
	names, err := naming.NamesInPath(u.Path)
	if err != nil || u.Host == "" || len(names) == 0 || len(names) > 2 || strings.Contains(u.Host+u.Path, "?") {
		return a, cmp.Or(err, errors.New("the URL has a host, a database and at most a table"))
	}
	address, port := "http://"+u.Host, ":8123"
	if strings.HasSuffix(u.Scheme, "+https") {
		address, port = "https://"+u.Host, ":8443"
	}
	if _, _, err := net.SplitHostPort(u.Host); err != nil {
		address += port
	}
	a.Database, a.Table = names[0], append(names, "")[1]
	a.Settings = plugins.Settings{"address": address, "database": a.Database}
	if name := cmp.Or(a.Table, r.Table); name != "" {
		a.Settings["table"] = name
	}
	if u.User != "" {
		a.Settings["username"], a.Login, a.MayLackPassword = u.User, u.User+"@"+u.Host, true
	}
	if r.Writes {
		a.Modes = map[plugins.LoadMode]plugins.Settings{plugins.LoadEmpty: nil, plugins.LoadAppend: nil,
			plugins.LoadReplace: {"writeMode": modeOverwrite}, plugins.LoadSync: {"writeMode": modeSync}}
		a.Key = func(columns []string) plugins.Settings { return plugins.Settings{"key": columns} }
	}
	return a, nil
}

type tableSource struct{}

// List implements plugins.TableSource. An engine without rows of its own counts as a view: reading a queue would empty it.
func (tableSource) List(ctx context.Context, config plugins.Config, _ plugins.Setup, schema string) (list []plugins.Table, _ error) {
	c := client{Connection: &config.(*ReaderConfig).Connection}
	defer c.Close()
	if found := c.validate(); found != nil {
		return nil, fault.Fatal(plugins.ReasonConfig, found[0].Hint, "%s", found[0].Text)
	}
	schema = cmp.Or(schema, c.Database)
	rows, err := c.ask(ctx, "SELECT name, match(engine, '(MergeTree|^Log|TinyLog|StripeLog|Memory|Distributed)$') FROM system.tables WHERE database = %s ORDER BY name", literal(schema))
	for _, row := range rows {
		if name := row[0]; name != recordsTable && !strings.HasPrefix(name, stagingPrefix) && !strings.HasPrefix(name, ".inner") {
			list = append(list, plugins.Table{Schema: schema, Name: name, Rows: -1, Bytes: -1, IsView: row[1] == "0"})
		}
	}
	return list, err
}

// Select implements plugins.TableSource.
func (tableSource) Select(config plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	c := config.(*ReaderConfig)
	if c.Table+c.Query != "" {
		return nil, fault.Fatal(plugins.ReasonConfig, "remove it", "the reader names a table or a query, but the job has tables")
	} else if len(tables) != 1 {
		return nil, fault.Fatal(plugins.ReasonConfig, "write a query with the function merge", "several tables of ClickHouse cannot be read as one")
	}
	return plugins.Edits{"/database": cmp.Or(tables[0].Schema, c.Database), "/table": tables[0].Name}, nil
}

// targetOf implements plugins.TableTarget.
func targetOf(config plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
	c, fill := config.(*WriterConfig), strings.NewReplacer("{table}", t.Name, "{schema}", t.Schema).Replace
	database, name := fill(c.Database), fill(cmp.Or(c.Table, "{table}"))
	return plugins.Edits{"/database": database, "/table": name}, database + "." + name, nil
}
