package iceberg

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Connect returns a client of a metastore. Empty uris mean that of the site.
type Connect = func(uris string, settings map[string]string) (*metastore.Client, error)

// services are what the program provides. They implement plugins.TableSource.
type services struct {
	find    fsys.Find
	connect Connect
	loads   *recentLoads
}

// Plugin returns the plugin "iceberg".
func Plugin(find fsys.Find, connect Connect) plugins.Plugin {
	s := services{find, connect, new(recentLoads)}
	return plugins.Plugin{
		Name:         "iceberg",
		Summary:      "reads and writes tables of Apache Iceberg",
		Sample:       sample,
		Presentation: presentation,
		URLs: &plugins.URLs{Schemes: []string{"iceberg", "iceberg+http", "iceberg+https"}, Locate: locate,
			Example:    "iceberg+https://host:8181/database/table, or iceberg://metastore:9083/database/table",
			ServerKeys: []string{"uri", "catalogType", "warehouse", "tokenUri", "ca", "proxy", "hadoopConfig"}},
		NewReaderConfig: func() plugins.Config { return new(ReaderConfig) },
		NewWriterConfig: func() plugins.Config { return &WriterConfig{WriteMode: modeAppend} },
		Source:          s,
		Target:          targetOf,
		Traits:          plugins.Traits{SpellsSpecialValues: true, PartValues: plugins.PartInRows, MayUseObjectStores: true, Services: metastoreOf},
		NewReader: func(c plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
			config := c.(*ReaderConfig)
			return &reader{table: s.table(&config.Address), config: config, setup: setup}, nil
		},
		NewWriter: func(c plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
			return s.newWriter(c.(*WriterConfig), setup)
		},
	}
}

func locate(r plugins.URLRequest) (a plugins.Address, err error) {
	base, query, _ := strings.Cut(r.URL, "?")
	parameters, err := url.ParseQuery(query)
	if err != nil {
		return a, err
	}
	a.Settings = plugins.Settings{}
	for key := range parameters {
		if key != "warehouse" && key != "prefix" {
			return a, fmt.Errorf("the parameter %q is none of prefix, warehouse", key)
		} else if key == "warehouse" {
			a.Settings[key] = parameters.Get(key)
		}
	}
	if err := locateCatalog(&a, base, r.Path, parameters); err != nil {
		return a, err
	}
	if folder := parameters.Get("warehouse"); a.Settings["uri"] == nil && (folder == "." || strings.HasPrefix(folder, "./")) {
		if folder, err = filepath.Abs(folder); err != nil {
			return a, err
		}
		a.Settings["warehouse"] = "file://" + folder
	}
	if a.Database != "" {
		a.Settings["database"] = a.Database
	}
	if name := cmp.Or(a.Table, r.Table); name != "" {
		a.Settings["table"] = name
	}
	if r.Writes {
		a.Modes = map[plugins.LoadMode]plugins.Settings{plugins.LoadEmpty: nil, plugins.LoadAppend: nil,
			plugins.LoadReplace: {"writeMode": modeOverwrite}, plugins.LoadSync: {"writeMode": modeSync}}
		a.Key = func(columns []string) plugins.Settings { return plugins.Settings{"key": columns} }
	}
	return a, nil
}

func locateCatalog(a *plugins.Address, base, more string, parameters url.Values) error {
	u, err := naming.ParseURL(base, more)
	if err != nil {
		return err
	}
	_, protocol, isREST := strings.Cut(u.Scheme, "+")
	if !isREST {
		var servers string
		if servers, a.Database, a.Table, err = naming.InCatalogue(base, more); servers != "" {
			a.Settings["uri"] = "thrift://" + strings.ReplaceAll(servers, ",", ",thrift://")
		} else if !parameters.Has("warehouse") {
			a.Settings["catalogType"] = catalogHive
		}
		return err
	}
	names, err := naming.NamesInPath(u.Path)
	if err != nil || u.Host == "" || len(names) > 2 {
		return cmp.Or(err, errors.New("the URL has a host, a database and a table; the path of the catalog is ?prefix=/path"))
	}
	names = append(names, "", "")
	a.Database, a.Table = names[0], names[1]
	if a.Settings["uri"] = strings.TrimRight(protocol+"://"+u.Host+path.Join("/", parameters.Get("prefix")), "/"); u.User != "" {
		a.Settings["username"], a.Login = u.User, u.User+"@"+u.Host
	}
	return nil
}

// List implements plugins.TableSource.
func (s services) List(ctx context.Context, config plugins.Config, _ plugins.Setup, schema string) (list []plugins.Table, _ error) {
	a := config.(*ReaderConfig).Address
	a.Database, a.Table = cmp.Or(schema, a.Database), "any"
	if found := a.Validate(); len(found) > 0 {
		return nil, fault.Fatal(plugins.ReasonConfig, found[0].Hint, "%s", found[0].Text)
	}
	catalog := s.table(&a).catalog
	names, err := catalog.list(ctx)
	slices.Sort(names)
	for _, name := range names {
		list = append(list, plugins.Table{Schema: a.Database, Name: name, Rows: -1, Bytes: -1})
	}
	return list, errors.Join(err, catalog.close())
}

// Select implements plugins.TableSource.
func (services) Select(config plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	if config.(*ReaderConfig).Table != "" {
		return nil, fault.Fatal(plugins.ReasonConfig, "remove table", "the reader names a table, but the job has tables")
	} else if len(tables) != 1 {
		return nil, fault.Fatal(plugins.ReasonConfig, "give each its own target", "several tables of Iceberg cannot be read as one")
	}
	return plugins.Edits{"/database": tables[0].Schema, "/table": tables[0].Name}, nil
}

// targetOf implements plugins.TableTarget.
func targetOf(config plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
	c := config.(*WriterConfig)
	a, fill := c.Address, strings.NewReplacer("{table}", t.Name, "{schema}", t.Schema).Replace
	a.Database, a.Table = c.spelled(fill(a.Database)), c.spelled(fill(cmp.Or(a.Table, "{table}")))
	if found := a.Validate(); len(found) > 0 {
		return nil, "", fault.Fatal(plugins.ReasonConfig, found[0].Hint, "%s", found[0].Text)
	}
	if c.Location != "" && !strings.Contains(c.Location, "{table}") {
		return nil, "", fault.Fatal(plugins.ReasonConfig, "end it with /{table}", "all tables would have the same location")
	}
	return plugins.Edits{"/database": a.Database, "/table": a.Table, "/location": fill(c.Location)}, a.fullName(), nil
}

// metastoreOf is plugins.Traits.Services.
func metastoreOf(settings []byte) []plugins.Service {
	var c struct {
		URI, CatalogType string
		HadoopConfig     map[string]any
	}
	_ = json.Unmarshal(settings, &c) // Validate reports wrong settings
	if !strings.HasPrefix(c.URI, "thrift:") && !strings.EqualFold(c.CatalogType, catalogHive) {
		return nil
	}
	return []plugins.Service{{Kind: plugins.ServiceMetastore, Address: c.URI, Settings: jobsetting.FlattenHadoopConfig(c.HadoopConfig)}}
}
