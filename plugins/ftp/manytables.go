package ftp

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// tableSource implements plugins.TableSource.
type tableSource struct{ find fsys.Find }

// List implements plugins.TableSource.
func (s tableSource) List(ctx context.Context, config plugins.Config, setup plugins.Setup, schema string) ([]plugins.Table, error) {
	c := *config.(*ReaderConfig)
	catalogue, err := filesource.NewCatalogue(c.Path)
	if err != nil {
		return nil, err
	}
	folder, err := catalogue.Folder(schema)
	if err != nil {
		return nil, err
	}
	var f fault.Findings
	c.Server.validate(&f)
	location := c.location(&f, folder)
	for _, found := range f {
		if found.Severity == plugins.Fail {
			return nil, filesource.Fatal(plugins.ReasonConfig, found.Key, found.Hint, errors.New(found.Text))
		}
	}
	source := filesource.Source{Find: c.loggedIn(s.find), Markers: filesource.Markers{Suffix: c.MarkerSuffix, File: c.MarkerFile}}
	return catalogue.List(ctx, &source, location, schema, c.Selection, setup.Log)
}

// Select implements plugins.TableSource.
func (tableSource) Select(config plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	c := config.(*ReaderConfig)
	catalogue, err := filesource.NewCatalogue(c.Path)
	if err != nil {
		return nil, err
	}
	return c.SelectMerged(catalogue, tables, c.Column)
}

// targetOf implements plugins.TableTarget.
func targetOf(config plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
	c := config.(*WriterConfig)
	return tablefiles.TargetSettings{Path: c.Path, FileName: c.FileName, SingleFile: c.SingleFile}.Target(t)
}
