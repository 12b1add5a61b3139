// Package journal is a source of CDC: a file to which an application appends the changes of its tables.
//
//	journalweft sync journal:/data/shop.jsonl/orders sqlite:copy.db/orders --by log
//
// The first line is a random id of the file. Each further one is a change, and the last of a transaction says so:
//
//	5f0c1e22
//	{"table":"orders","id":1,"value":"new","at":"2026-03-01T10:00:00Z"}
//	{"table":"carts","id":7,"deleted":true,"at":"2026-03-01T10:00:00Z","commit":true}
package journal

import (
	"errors"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Journal is the plugin.
var Journal = plugins.Plugin{
	Name:            "journal",
	Summary:         "reads a table from a file of changes",
	NewReaderConfig: func() plugins.Config { return new(config) },
	NewReader: func(c plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
		return &reader{config: c.(*config), columns: setup.Columns}, nil
	},
	URLs: &plugins.URLs{Schemes: []string{"journal"}, Example: "journal:/data/shop.jsonl/orders", Locate: locate},
}

type config struct {
	File  string `json:"file" doc:"The absolute path of the file."`
	Table string `json:"table" doc:"The table."`
}

func (c *config) Validate() []plugins.Finding {
	if !filepath.IsAbs(c.File) || c.Table == "" {
		return []plugins.Finding{plugins.Misconfigured("file", "the reader needs an absolute path and a table", "")}
	}
	return nil
}

func locate(r plugins.URLRequest) (plugins.Address, error) {
	path := filepath.Join(strings.TrimPrefix(r.URL, "journal:"), r.Path)
	if !filepath.IsAbs(path) {
		return plugins.Address{}, errors.New("the URL needs an absolute path")
	}
	table := filepath.Base(path)
	return plugins.Address{Settings: plugins.Settings{"file": filepath.Dir(path), "table": table}, Table: table}, nil
}
