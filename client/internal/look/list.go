package look

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Entry is one thing in a database, a folder or a workbook.
type Entry struct {
	// Name is that of a file with its extension.
	Name string `json:"name"`
	// Kind is table, view, schema, file, folder or sheet. Some systems have further kinds, such as partition.
	Kind string `json:"kind"`
	// Rows is an estimate, and so is Bytes for a table. They are -1 if unknown.
	Rows  int64 `json:"rows"`
	Bytes int64 `json:"bytes"`
}

// List returns the tables and schemas of a database, the files and folders of a folder or a pattern, or the sheets of a workbook.
// It leaves out hidden files and weft's own tables, as a copy does.
func (l *Look) List(ctx context.Context) ([]Entry, error) {
	s := l.built.From
	paths, _ := s.Settings["path"].([]string)
	isFiles := len(paths) == 1
	switch {
	case s.WorkbookPath() != "":
		return l.listSheets(ctx)
	case s.Table == "" || s.IsFolder || isFiles && strings.ContainsAny(path.Base(paths[0]), "*?"):
		return l.listTables(ctx, isFiles)
	case isFiles && strings.EqualFold(path.Ext(paths[0]), ".xlsx"):
		return l.listSheets(ctx)
	}
	hint := "weft describe shows its columns, and weft head its rows; end the name of a schema or a folder with a slash"
	return nil, apierror.From(s.Refuse(hint, "%s names one table or file", s.Table), nil)
}

func (l *Look) listTables(ctx context.Context, isFiles bool) ([]Entry, error) {
	reading, err := l.outline(jobtext.Member{Key: "tables", Value: []jobtext.Object{{{Key: "match", Value: job.MatchAll}}}})
	if err != nil {
		return nil, err
	}
	s, entries := l.built.From, []Entry{}
	err = outline.Ask(ctx, l.built.Env, reading, "list tables", 0, func(ctx context.Context, op *operation.Op, open *job.Spec) error {
		open = op.Pooled(open)
		tables, err := open.ListTables(ctx, op.Registry, "list", s.Schema, op.Log)
		for _, t := range tables {
			entries = append(entries, listedEntry(t, isFiles))
		}
		if err != nil || isFiles || !s.HasSchemasBelow() {
			return err
		}
		schemas, err := catalogues.Schemas(ctx, op.CatalogueOptions(open), 0)
		for _, name := range schemas {
			entries = append(entries, Entry{Name: name, Kind: "schema", Rows: -1, Bytes: -1})
		}
		return err
	})
	if isFiles { // they were in the order of their names without extensions
		slices.SortFunc(entries, func(a, b Entry) int { return strings.Compare(a.Name, b.Name) })
	}
	return entries, err
}

func listedEntry(t plugins.Table, isFile bool) Entry {
	e := Entry{Name: t.Name, Kind: "table", Rows: t.Rows, Bytes: t.Bytes}
	switch {
	case isFile && t.Bytes < 0:
		e.Name, e.Kind = t.Data, "folder"
	case isFile:
		e.Name, e.Kind = t.Data, "file"
	case t.Kind != "":
		e.Kind = t.Kind
	case t.IsView:
		e.Kind = "view"
	}
	if e.Rows == 0 && (e.Kind == "view" || e.Bytes != 0) { // servers estimate 0 for a table without statistics
		e.Rows = -1
	}
	return e
}

func (l *Look) listSheets(ctx context.Context) ([]Entry, error) {
	reading, err := l.outline()
	if err != nil {
		return nil, err
	}
	entries := []Entry{}
	err = outline.Ask(ctx, l.built.Env, reading, "list sheets", 0, func(ctx context.Context, op *operation.Op, open *job.Spec) error {
		sheets, err := outline.SheetsOf(ctx, op, open)
		for _, name := range sheets {
			entries = append(entries, Entry{Name: name, Kind: "sheet", Rows: -1, Bytes: -1})
		}
		return err
	})
	return entries, err
}
