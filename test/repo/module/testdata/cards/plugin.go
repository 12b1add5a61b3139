// Package cards is a target of weft sync: a folder with one JSON file for each row.
//
//	cardweft sync mysql://etl@db1/shop/orders cards:/data/orders
package cards

import (
	"errors"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

// Cards is the plugin.
var Cards = plugins.Plugin{
	Name:            "cards",
	Summary:         "writes one JSON file for each row",
	NewWriterConfig: func() plugins.Config { return new(config) },
	NewWriter: func(c plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
		return newWriter(c.(*config), setup), nil
	},
	URLs: &plugins.URLs{Schemes: []string{"cards"}, Example: "cards:/data/orders", Locate: locate},
}

type config struct {
	Folder string              `json:"folder" doc:"The absolute path of the folder."`
	Key    []string            `json:"key" doc:"The columns that identify a row. Default: the primary key of the source."`
	Mode   string              `json:"mode" doc:"sync, or nothing."`
	Sync   syncconfig.Settings `json:"sync" doc:"The settings of mode sync."`
}

var _ syncconfig.Config = (*config)(nil)

func (c *config) SyncSettings() syncconfig.Settings { return c.Sync }

func (c *config) syncs() bool { return c.Mode == "sync" }

func (c *config) Validate() []plugins.Finding {
	switch {
	case !filepath.IsAbs(c.Folder):
		return []plugins.Finding{plugins.Misconfigured("folder", "the folder needs an absolute path", "")}
	case c.Mode != "" && !c.syncs():
		return []plugins.Finding{plugins.Misconfigured("mode", "the only mode is sync", "")}
	}
	return c.Sync.Validate()
}

func locate(r plugins.URLRequest) (plugins.Address, error) {
	folder := filepath.Join(strings.TrimPrefix(r.URL, "cards:"), r.Path)
	if !filepath.IsAbs(folder) {
		return plugins.Address{}, errors.New("the URL needs an absolute path")
	}
	return plugins.Address{
		Settings: plugins.Settings{"folder": folder},
		Table:    filepath.Base(folder),
		Modes: map[plugins.LoadMode]plugins.Settings{
			plugins.LoadEmpty: nil, plugins.LoadUpsert: nil, plugins.LoadSync: {"mode": "sync"}},
		Key: func(columns []string) plugins.Settings { return plugins.Settings{"key": columns} },
	}, nil
}
