package csv

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/weft-hadoop/weft/internal/files/csvreader"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// tableSource implements plugins.TableSource.
type tableSource struct{ find fsys.Find }

// List implements plugins.TableSource.
func (s tableSource) List(ctx context.Context, config plugins.Config, setup plugins.Setup, schema string) ([]plugins.Table, error) {
	c := config.(*csvreader.Config)
	if c.NamesWorkbook() {
		return s.listSheets(ctx, c, setup)
	}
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
	source := filesource.Source{Find: s.find, Settings: fsys.Settings{DefaultFS: c.DefaultFS, Hadoop: jobsetting.FlattenHadoopConfig(c.HadoopConfig)}}
	return catalogue.List(ctx, &source, folder, schema, c.Selection, setup.Log)
}

// Select implements plugins.TableSource.
func (tableSource) Select(config plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	c := config.(*csvreader.Config)
	if c.NamesWorkbook() && len(tables) > 1 {
		return nil, filesource.Fatal(plugins.ReasonConfig, "", remedy.JobHint("copy one after the other, with %s and %s", remedy.Reader("sheet", ""), remedy.Append),
			errors.New("the sheets of a workbook cannot be merged"))
	}
	if c.NamesWorkbook() {
		return plugins.Edits{"/sheet": tables[0].Name}, nil
	}
	catalogue, err := filesource.NewCatalogue(c.Path)
	if err != nil {
		return nil, err
	}
	return c.SelectMerged(catalogue, tables, c.Column)
}

// listSheets lists the tables of a workbook.
func (s tableSource) listSheets(ctx context.Context, c *csvreader.Config, setup plugins.Setup) ([]plugins.Table, error) {
	if c.Sheet != "" {
		return nil, filesource.Fatal(plugins.ReasonConfig, "", remedy.JobHint("remove %s", remedy.Reader("sheet", "")),
			errors.New("the job names one sheet, and also selects sheets as tables"))
	}
	c.Validate() // it makes the path absolute; the job of each sheet reports the mistakes
	reader := c.NewReader(setup, s.find, filesource.Markers{}).(*csvreader.Reader)
	tables, err := reader.SheetTables(ctx)
	return tables, errors.Join(err, reader.Close())
}
