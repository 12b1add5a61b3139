package csv

import (
	"context"
	"path/filepath"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/hadoopconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// tableSource implements plugins.TableSource.
type tableSource struct{ find fsys.Find }

// List implements plugins.TableSource.
func (s tableSource) List(ctx context.Context, config plugins.Config, setup plugins.Setup, schema string) ([]plugins.Table, error) {
	c := config.(*Config)
	catalogue, err := filesource.NewCatalogue(c.Path)
	if err != nil {
		return nil, err
	}
	folder, err := catalogue.Folder(schema)
	if err != nil {
		return nil, err
	}
	if at, err := fsys.Parse(folder); err != nil || at.Scheme == "" {
		if folder, err = filepath.Abs(folder); err != nil {
			return nil, err
		}
		folder = "file://" + folder
	}
	source := filesource.Source{Find: s.find, Settings: fsys.Settings{DefaultFS: c.DefaultFS, Hadoop: hadoopconfig.Flatten(c.HadoopConfig)}}
	return catalogue.List(ctx, &source, folder, schema, c.Selection, setup.Log)
}

// Select implements plugins.TableSource.
func (tableSource) Select(config plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	c := config.(*Config)
	catalogue, err := filesource.NewCatalogue(c.Path)
	if err != nil {
		return nil, err
	}
	return c.SelectMerged(catalogue, tables, c.Column)
}
