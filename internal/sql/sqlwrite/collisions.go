package sqlwrite

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// UpsertKey returns the indexes of the columns by which an update or a replace finds rows, and of those among them that
// ignore case. Map has found them. The planner checks that no two rows of the source have one key.
func (m *Mapper) UpsertKey() (key, caseless []int) { return m.upsertKey, m.caseless }

// findUpsertKey returns the first result of UpsertKey.
func (m *Mapper) findUpsertKey(t *sqldb.Table, target []plugins.Column) []int {
	if key := m.namedKey(t, target); key != nil {
		return key
	}
	return sqldb.KeyOf(m.keysOf(t), target)
}

// declaredKey returns the indexes of the columns by which a native job finds rows. It returns nil if the source has no
// catalog, or if a transform changes one of them.
func (m *Mapper) declaredKey(t *sqldb.Table, target []plugins.Column) []int {
	if source := m.Setup.Definition; source == nil || len(source.Columns) != len(target) || len(m.Setup.Columns) != len(target) || !m.IsNativeJob() {
		return nil
	}
	key := m.findUpsertKey(t, target)
	if m.Setup.Transform != nil && slices.ContainsFunc(key, func(i int) bool { return m.Setup.Transform.Changes(m.Setup.Columns[i].Name) }) {
		return nil
	}
	return key
}

// exactColumns returns those columns of a unique key of the source in which texts that differ in case are different keys.
func (m *Mapper) exactColumns(key []int) []int {
	source, columns := m.Setup.Definition, m.Setup.Columns
	if key == nil || !sqlddl.IsUnique(source, columns, key) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(key), func(i int) bool { return !sqlddl.IsCaseSensitive(source, columns, i) })
}

// findCaseless returns the columns of the upsert key in which a row would replace one that differs in case.
func (m *Mapper) findCaseless(ctx context.Context, t *sqldb.Table, target []plugins.Column) []int {
	var guarded []int // see Load.ExactColumns
	if !m.System.NeedsWholeKey && m.Config.Writes() == sqlconfig.Upsert {
		guarded = m.exactColumns(m.declaredKey(t, target))
	}
	texts := slices.DeleteFunc(slices.Clone(m.upsertKey), func(i int) bool {
		return target[i].Kind != plugins.KindString || slices.Contains(guarded, i)
	})
	if len(texts) == 0 || !m.IsNativeJob() {
		return nil
	}
	var objects []inventory.Object
	var err error
	if m.Migrator.Plan != nil && m.Migrator.Plan.LoadsAnew() {
		objects = m.Migrator.PlannedObjects() // they have each collation that is copied from the source
		source := m.Setup.Definition
		texts = slices.DeleteFunc(texts, func(i int) bool { return source == nil || sqlddl.IsCaseSensitive(source, m.Setup.Columns, i) })
	} else {
		objects, err = m.DB.ListCatalog(ctx, inventory.Request{Schema: m.Target.Schema, Table: m.Target.Name})
	}
	if err != nil { // an account may write a table without reading all of the catalog
		return texts
	}
	return slices.DeleteFunc(texts, func(i int) bool {
		return !slices.ContainsFunc(objects, func(o inventory.Object) bool { return o.Kind == inventory.Collations && o.Name == target[i].Name })
	})
}
