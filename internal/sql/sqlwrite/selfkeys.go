package sqlwrite

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/plugins"
)

// selfKey is a foreign key from a table to itself. It has the places of its columns in a batch.
type selfKey struct{ from, to []int }

// findSelfKeys returns those that a copy writes as a whole into a table that existed before, unless they are suspended.
func (w *Writer) findSelfKeys(ctx context.Context, target []plugins.Column) (keys []selfKey, _ error) {
	checksEachRow := w.System.Parents.ChecksEachRow && !w.isUnchecked
	copiesIntoTarget := w.IsNativeJob() && w.MayCreate() && w.LoadTable() == w.Target
	if !checksEachRow || !copiesIntoTarget {
		return nil, nil
	}
	if p, err := w.Migrator.LoadPlan(); err != nil || p != nil && p.LoadsAnew() {
		return nil, err
	}
	all, err := w.System.ForeignKeys(ctx, w.DB.Session(), sqlcatalog.KeysFrom(w.Target, sqlcatalog.WithReferences|sqlcatalog.WithSession))
	placesOf := func(names []string) (places []int) {
		for _, name := range names {
			places = append(places, slices.IndexFunc(target, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) }))
		}
		return places
	}
	for _, key := range all.Where(sqlcatalog.ForeignKey.RefersToItself) {
		k := selfKey{placesOf(key.Columns), placesOf(key.References)}
		if !slices.Contains(k.from, -1) && !slices.Contains(k.to, -1) {
			keys = append(keys, k)
		}
	}
	return keys, w.System.WrapError("look up the foreign keys of "+w.Target.String(), err)
}

// ParentsFirst moves each row before those that refer to it. It leaves the order alone if a key repeats, because the last
// row of a key must win.
func (l *Load) ParentsFirst(b *plugins.Batch, rows []int32) []int32 {
	if l.selfKeys == nil || l.Key != nil && len(ByOccurrence(rows, b, l.Key)) > 1 {
		return rows
	}
	valueOf := func(columns []int, row int32) string {
		var text []byte
		for _, c := range columns {
			if b.Columns[c].IsNull(int(row)) {
				return ""
			}
			text = append(plugins.AppendText(text, &b.Columns[c], int(row), 6), 0)
		}
		return string(text)
	}
	parents := make([]map[string]int32, len(l.selfKeys))
	for i, k := range l.selfKeys {
		parents[i] = make(map[string]int32, len(rows))
		for _, row := range slices.Backward(rows) {
			parents[i][valueOf(k.to, row)] = row
		}
		delete(parents[i], "")
	}
	ordered, isSeen := make([]int32, 0, len(rows)), make([]bool, b.Rows)
	var visit func(row int32)
	visit = func(row int32) {
		if isSeen[row] {
			return
		}
		isSeen[row] = true
		for i, k := range l.selfKeys {
			if parent, ok := parents[i][valueOf(k.from, row)]; ok {
				visit(parent)
			}
		}
		ordered = append(ordered, row)
	}
	for _, row := range rows {
		visit(row)
	}
	return ordered
}
