package enginetest

import (
	"context"
	"path"

	"github.com/weft-hadoop/weft/plugins"
)

// catalogue lists Fixture.Tables.
type catalogue struct{ w *Fixture }

// List implements plugins.TableSource.
func (c catalogue) List(context.Context, plugins.Config, plugins.Setup, string) ([]plugins.Table, error) {
	var list []plugins.Table
	for _, name := range c.w.Tables {
		list = append(list, plugins.Table{Name: name, Rows: int64(c.w.Splits * c.w.Rows), Bytes: -1})
	}
	return list, nil
}

// Select implements plugins.TableSource. All tables have the same rows.
func (catalogue) Select(plugins.Config, []plugins.Table) (plugins.Edits, error) { return nil, nil }

func nameTarget(_ plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
	return nil, t.Name, nil
}

// Table returns the target of one table: a subfolder, or a database of its own. For "" it returns w.
func (w *Fixture) Table(name string) *Fixture {
	if name == "" {
		return w
	}
	return &Fixture{FS: w.FS, Dir: path.Join(w.Dir, name), Database: w.Database.table(name), Splits: w.Splits, Rows: w.Rows, LastRows: w.LastRows,
		BeforePrepare: w.BeforePrepare, BeforeWrite: w.BeforeWrite, BeforeSeal: w.BeforeSeal, AfterSeal: w.AfterSeal, BeforeOp: w.BeforeOp}
}

func (d *Database) table(name string) *Database {
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.tables == nil {
		d.tables = map[string]*Database{}
	}
	if d.tables[name] == nil {
		d.tables[name] = &Database{OnCommit: d.OnCommit, OnRead: d.OnRead}
	}
	return d.tables[name]
}

// InheritSnapshot implements plugins.SnapshotHeir.
func (r *reader) InheritSnapshot(from plugins.Reader) error {
	old, _ := plugins.As[*reader](from)
	r.view, old.view = old.view, ""
	return nil
}
