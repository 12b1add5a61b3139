package sqlwrite

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// ForeignKeysOfReplaced returns names that a replaced table shares with the tables at the other ends of its foreign keys. These
// are the keys of the target, and those that the run copies from the source. hasKeys is false if only the planned keys of other
// tables can refer to this one. A writer that does not replace its rows through a staging table returns nothing.
func (w *Writer) ForeignKeysOfReplaced(ctx context.Context) (ties []string, hasKeys bool, _ error) {
	if w.Config.Mode != sqlconfig.ModeStaging || w.System.Linker == nil {
		return nil, false, nil
	}
	p, err := w.Migrator.LoadPlan()
	if err != nil {
		return nil, false, err
	}
	if ties, err = w.foreignKeyIDs(ctx); err != nil {
		return nil, false, err
	}
	source := w.Setup.Definition
	if source == nil {
		return ties, len(ties) > 0, nil
	}
	tieOf := func(schema, table string) string {
		return strings.ToLower("source " + cmp.Or(schema, source.Schema) + "." + table)
	}
	if p != nil && p.Made != nil && w.AddsForeignKeys() {
		for _, k := range source.ForeignKeys {
			ties = append(ties, tieOf(k.Schema, k.Table))
		}
	}
	hasKeys = len(ties) > 0
	return append(ties, tieOf(source.Schema, source.Name)), hasKeys, nil
}

// foreignKeyIDs names the foreign keys that begin or end at the target.
func (w *Writer) foreignKeyIDs(ctx context.Context) (ids []string, _ error) {
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return nil, err
	}
	list, err := w.DB.CachedForeignKeys(ctx, s)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	t, err := s.DescribeTable(ctx, w.Target)
	if plugins.ReasonOf(err) == plugins.ReasonNotFound || w.System.IsTableMissing(err) { // the run has not created it yet
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	family, err := w.DB.FamilyOf(ctx, s, t.Table, list)
	if err != nil {
		return nil, err
	}
	for _, l := range list.Touching(family) {
		ids = append(ids, w.ConnectionName()+l.ID())
	}
	return ids, nil
}
