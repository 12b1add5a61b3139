package subset

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// table is a table of the job, with the keys that the search has found in it.
type table struct {
	*job.Table
	// spec reads the table without transforms. where is the job's own condition for it.
	spec  *job.Spec
	where string
	// snapshot is that of the run, in which the rows will be read too; "" for none.
	snapshot string
	// described has all columns, and read those of keys.
	described, read []plugins.Column
	definition      *plugins.Definition
	// parents are its foreign keys, and children those that refer to it.
	parents, children []*link
	// identity has the primary keys of the chosen rows. It is nil if the rows are chosen by their foreign keys.
	identity *keySet
	// isWhole says that the job copies all rows. isReached says that foreign keys lead from the subset to the table.
	isWhole, isReached bool
	// followsParents says that a row which is copied only as a parent brings its children in this table too.
	followsParents bool
}

// link is a foreign key between two tables of the job.
type link struct {
	child, parent *table
	// offered has the values of the parent rows whose children belong to the subset. needed has those to which chosen rows refer.
	offered, needed *keySet
	// childRows and parentRows have the values that the link has found, as each table spells them. Only a table
	// without an identity gets them.
	childRows, parentRows *keySet
}

// loadTables reads the definitions of the tables, and links them.
func (s *search) loadTables(ctx context.Context, list []job.Table) (err error) {
	for i := range list {
		one, err := s.Spec.ForTable(list[i])
		if err != nil {
			return err
		}
		if err := s.checkJob(one); err != nil {
			return err
		}
		t := &table{Table: &list[i]}
		allColumns := list[i]
		allColumns.Reader = maps.Clone(allColumns.Reader)
		allColumns.Reader["/column"] = json.RawMessage("null")
		if t.spec, err = s.Spec.ForTable(allColumns); err != nil {
			return err
		}
		t.spec.Transforms, t.spec.Setting.Consistency = nil, plugins.ConsistencySplit
		t.snapshot = t.spec.SnapshotOfRun(ctx)
		s.tables = append(s.tables, t)
	}
	if s.start, err = s.tableNamed(s.Table); err != nil {
		return err
	}
	for _, name := range s.Whole {
		t, err := s.tableNamed(name)
		if err != nil {
			return err
		}
		t.isWhole = true
	}
	for _, name := range s.Children {
		t, err := s.tableNamed(name)
		if err != nil {
			return err
		}
		if t == s.start {
			return refusal("choose more start rows instead", "%s is the start table, so it gets no rows as children", t.Name)
		}
		t.followsParents = true
	}
	if err := parallel.Each(ctx, 4, s.tables, func(ctx context.Context, _ int, t *table) error { return s.define(ctx, t) }); err != nil {
		return err
	}
	for _, t := range s.tables {
		for _, key := range t.definition.ForeignKeys {
			if err := s.addLink(t, key); err != nil {
				return err
			}
		}
	}
	return s.findIdentities()
}

// withReader calls do with a reader of some columns of a table; nil for all.
func (s *search) withReader(t *table, columns []plugins.Column, do func(*sqlread.Reader) error) (err error) {
	reader, err := t.spec.NewReader(s.Registry, s.Run, &job.Plan{Columns: columns}, s.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	shared := abilities.OfReader(reader).SQL // all systems have one
	shared.Shared().PreferSnapshotOfRun(t.snapshot)
	return do(shared.Shared())
}

func (s *search) define(ctx context.Context, t *table) error {
	return s.withReader(t, nil, func(r *sqlread.Reader) (err error) {
		switch {
		case r.Grows() != "":
			return refusal("remove it; a sync keeps a subset current", "a subset takes no --incremental, because a row can enter it without a change of its own")
		case len(r.Job.Endpoints) > 1:
			return refusal("write one job for each server", "a subset follows foreign keys within one server")
		}
		t.where = r.Job.Where
		if t.described, err = r.Describe(ctx); err != nil {
			return err
		}
		t.described = r.AsSearchable(t.described)
		t.definition, err = r.DefineKeys(ctx)
		return err
	})
}

// addLink ignores a key to a table that the job leaves out. The target does not get such a key.
func (s *search) addLink(child *table, key plugins.ForeignKey) (err error) {
	l, schema := &link{child: child}, cmp.Or(key.Schema, child.Sources[0].Schema)
	for _, t := range s.tables {
		source := t.Sources[0]
		if source.Schema == schema && (source.Name == key.Table || l.parent == nil && strings.EqualFold(source.Name, key.Table)) {
			l.parent = t
		}
	}
	if l.parent == nil {
		return nil
	}
	if l.needed, err = child.newKeySet(key.Columns); err != nil {
		return err
	}
	if l.offered, err = l.parent.newKeySet(key.References); err != nil {
		return err
	}
	l.childRows, l.parentRows = l.needed.withoutKeys(), l.offered.withoutKeys()
	child.parents, l.parent.children = append(child.parents, l), append(l.parent.children, l)
	return nil
}

// findIdentities chooses the rows of the start table and of parent tables by their primary keys. A row that is added
// later then stays out, and cannot lack its children. The other tables are often the largest, and need no list of rows.
func (s *search) findIdentities() (err error) {
	for _, t := range s.tables {
		if key := t.primaryKey(); key != nil && !t.isWhole && (t == s.start || len(t.children) > 0) {
			if t.identity, err = t.newKeySet(key); err != nil {
				return err
			}
		}
	}
	switch {
	case s.start.isWhole:
		return refusal(remedy.Hint("remove it from %s", remedy.SubsetWhole), "%s is the start table, so the subset has only some of its rows", s.start.Name)
	case s.start.identity == nil:
		return refusal("start at a table that has one", "the start table %s has no primary key", s.start.Name)
	}
	return nil
}

// primaryKey returns the primary key, or else a unique index without NULL; nil if there is neither.
func (t *table) primaryKey() []string {
	if len(t.definition.Key) > 0 {
		return t.definition.Key
	}
	for _, index := range t.definition.Indexes {
		var names []string
		for _, c := range index.Columns {
			if at, err := expr.Find(t.described, c.Name); err == nil && !t.described[at].Nullable {
				names = append(names, c.Name)
			}
		}
		if index.Unique && len(names) == len(index.Columns) {
			return names
		}
	}
	return nil
}

// newKeySet returns an empty set for some columns, which the search reads from now on.
func (t *table) newKeySet(names []string) (*keySet, error) {
	set := &keySet{has: map[string]bool{}}
	for _, name := range names {
		at, err := expr.Find(t.described, name)
		if err != nil {
			return nil, refusal("correct the foreign key, or leave its table out", "a key needs a column of table %s: %w", t.Name, err)
		}
		c := t.described[at]
		index := slices.IndexFunc(t.read, func(other plugins.Column) bool { return other.Name == c.Name })
		if index < 0 {
			index, t.read = len(t.read), append(t.read, c)
		}
		set.columns, set.key = append(set.columns, c), append(set.key, rowkey.KeyColumn{Index: index, Scale: c.Scale})
	}
	return set, nil
}
