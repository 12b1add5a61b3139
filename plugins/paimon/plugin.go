package paimon

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

import _ "embed"

//go:embed sample.json
var sample string

// services are what the program provides. They implement plugins.TableSource.
type services struct {
	find    fsys.Find
	connect lake.Connect
}

// Plugin returns the plugin "paimon".
func Plugin(find fsys.Find, connect lake.Connect) plugins.Plugin {
	s := services{find, connect}
	return plugins.Plugin{
		Name:         "paimon",
		Summary:      "reads and writes tables of Apache Paimon",
		Sample:       sample,
		Presentation: presentation,
		URLs: &plugins.URLs{Schemes: []string{"paimon", "paimon+file", "paimon+hdfs", "paimon+s3"}, Locate: locate,
			Example:    "paimon://database/table, or paimon+hdfs:///warehouse/database/table",
			ServerKeys: []string{"uri", "warehouse", "hadoopConfig"}},
		NewReaderConfig: func() plugins.Config { return new(ReaderConfig) },
		NewWriterConfig: func() plugins.Config { return &WriterConfig{WriteMode: modeAppend} },
		Source:          s,
		Target:          targetOf,
		Traits: plugins.Traits{SpellsSpecialValues: true, PartValues: plugins.PartInRows, MayUseObjectStores: true,
			Services: metastoreOf},
		NewReader: func(c plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
			config := c.(*ReaderConfig)
			return &reader{table: s.table(config.Address), config: config, setup: setup}, nil
		},
		NewWriter: func(c plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
			return s.newWriter(c.(*WriterConfig), setup)
		},
	}
}

func locate(r plugins.URLRequest) (a plugins.Address, err error) {
	a.Settings = plugins.Settings{}
	if strings.HasPrefix(strings.ToLower(r.URL), "paimon+") {
		err = locateInWarehouse(&a, r)
	} else {
		var servers string
		if servers, a.Database, a.Table, err = naming.InCatalogue(r.URL, r.Path); servers != "" {
			a.Settings["uri"] = "thrift://" + strings.ReplaceAll(servers, ",", ",thrift://")
		}
	}
	if a.Database != "" {
		a.Settings["database"] = a.Database
	}
	if name := cmp.Or(a.Table, r.Table); name != "" {
		a.Settings["table"] = name
	}
	if r.Writes {
		a.Modes = map[plugins.LoadMode]plugins.Settings{plugins.LoadEmpty: nil, plugins.LoadAppend: nil,
			plugins.LoadUpsert: {"writeMode": modeUpsert}, plugins.LoadReplace: {"writeMode": modeOverwrite},
			plugins.LoadSync: {"writeMode": modeSync}}
		a.Key = func(columns []string) plugins.Settings { return plugins.Settings{"key": columns} }
	}
	return a, err
}

// locateInWarehouse reads WAREHOUSE/DATABASE/TABLE. A path that ends with a slash or with .db names a database.
func locateInWarehouse(a *plugins.Address, r plugins.URLRequest) error {
	u, err := naming.ParseURL(r.URL, r.Path)
	if err != nil {
		return err
	}
	system := strings.TrimPrefix(u.Scheme, "paimon+")
	if u.User != "" || strings.Contains(u.Host+u.Path, "?") {
		return errors.New("the URL takes no user and no parameters")
	}
	names, err := naming.NamesInPath(u.Path)
	if err != nil {
		return err
	}
	if len(names) > 0 && !strings.HasSuffix(u.Path, "/") && !strings.HasSuffix(u.Path, databaseSuffix) {
		a.Table, names = names[len(names)-1], names[:len(names)-1]
	}
	if len(names) == 0 {
		return errors.New("the path has a warehouse, a database and a table; a slash at its end names a database")
	}
	a.Database = strings.TrimSuffix(names[len(names)-1], databaseSuffix)
	folder := "/" + strings.Join(names[:len(names)-1], "/")
	if system == "file" && u.Host != "" { // paimon+file://./lake/shop/orders
		if folder, err = filepath.Abs(u.Host + folder); err != nil {
			return err
		}
		u.Host = ""
	}
	a.Settings["warehouse"] = system + "://" + u.Host + folder
	return nil
}

// List implements plugins.TableSource.
func (s services) List(ctx context.Context, config plugins.Config, _ plugins.Setup, database string) (list []plugins.Table, _ error) {
	a := config.(*ReaderConfig).Address
	a.Database, a.Table = cmp.Or(database, a.Database), "any"
	if found := a.Validate(); len(found) > 0 {
		return nil, fault.Fatal(plugins.ReasonConfig, found[0].Hint, "%s", found[0].Text)
	}
	t := s.table(a)
	names, err := t.list(ctx)
	for _, name := range names {
		list = append(list, plugins.Table{Schema: a.Database, Name: name, Rows: -1, Bytes: -1})
	}
	return list, errors.Join(err, t.Disconnect())
}

// Select implements plugins.TableSource.
func (services) Select(config plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	if config.(*ReaderConfig).Table != "" {
		return nil, fault.Fatal(plugins.ReasonConfig, "remove table", "the reader names a table, but the job has tables")
	} else if len(tables) != 1 {
		return nil, fault.Fatal(plugins.ReasonConfig, "give each its own target", "several tables of Paimon cannot be read as one")
	}
	return plugins.Edits{"/database": tables[0].Schema, "/table": tables[0].Name}, nil
}

// targetOf implements plugins.TableTarget.
func targetOf(config plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
	a, fill := config.(*WriterConfig).Address, strings.NewReplacer("{table}", t.Name, "{schema}", t.Schema).Replace
	a.Database, a.Table = fill(a.Database), fill(cmp.Or(a.Table, "{table}"))
	if found := a.Validate(); len(found) > 0 {
		return nil, "", fault.Fatal(plugins.ReasonConfig, found[0].Hint, "%s", found[0].Text)
	}
	return plugins.Edits{"/database": a.Database, "/table": a.Table}, a.fullName(), nil
}

// metastoreOf is plugins.Traits.Services.
func metastoreOf(settings []byte) []plugins.Service {
	var a Address
	_ = json.Unmarshal(settings, &a) // Validate reports wrong settings
	if !a.usesMetastore() {
		return nil
	}
	return []plugins.Service{{Kind: plugins.ServiceMetastore, Address: a.URI, Settings: jobsetting.FlattenHadoopConfig(a.HadoopConfig)}}
}
