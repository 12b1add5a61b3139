package lostrows

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Referred has the rows that a take-over would change or delete, although a table that stays refers to them. An id of that
// table would then mean another row, or none.
type Referred struct {
	Loss
	// Child is the table that stays.
	Child string
	// Deletes says that the source lacks some of the rows.
	Deletes bool
}

// Refusal returns the error of a sync that would change the rows. It has no value of a row.
func (r Referred) Refusal() *plugins.Error {
	hint := remedy.Hint("delete the rows of %s that refer to them in the target, and add them again after the move, with the ids of the source", r.Child)
	if r.Table != "" {
		hint = remedy.Hint("%s. To keep table %s as it is, add %s", hint, r.target, remedy.Exclude.To(naming.EscapeRanges(r.Table)))
	}
	cause := fmt.Errorf("table %s stays as it is, but refers to %s that taking over table %s would %s",
		r.Child, phrase.Plural(int(r.Count), "row"), r.target, pick.If(r.Deletes, "change or delete", "change"))
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: cause}).WithAdvice(hint)
}

// reference is a foreign key from a table that stays. condition selects the rows to which it refers, or is empty for all.
type reference struct {
	sqlcatalog.ForeignKey
	condition string
}

// FindReferred compares those rows of a table without a sync to which other tables refer. moved has all targets of the job.
// A job that takes nothing over is asked only with isForecast.
func FindReferred(ctx context.Context, o plan.Options, moved []sqlconn.Table, isForecast bool) (list []Referred, _ error) {
	var references []reference
	var keys [][]string
	var removes bool
	loss := Loss{Table: o.Spec.TableName()}
	err := targetdb.With(o.Spec, o.Registry, o.Run, o.Log, func(db *sqldb.Database) error {
		loss.target, removes = db.Target.Name, db.Config.Sync.Removes()
		if !db.Config.Sync.TakeOver && !isForecast || db.System.Linker == nil {
			return nil
		}
		t, err := describeSeeded(ctx, db)
		if t != nil && err == nil {
			keys = t.Keys
			references, err = findReferences(ctx, db, t.Table, moved)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, ref := range references {
		r := Referred{Loss: loss, Child: pick.If(ref.Child.Schema == ref.Parent.Schema, ref.Child.Name, ref.Child.String())}
		c := comparison{keys: append([][]string{ref.References}, keys...), condition: ref.condition, hasValues: true}
		err := c.run(ctx, o, func(row rowdiff.Row, key string) {
			if isDeleted := row.Kind == "extra" && removes; isDeleted || row.Kind == "changed" {
				r.Deletes = r.Deletes || isDeleted
				r.add(key)
			}
		})
		if err != nil {
			return nil, err
		}
		if r.Count > 0 {
			list = append(list, r)
		}
	}
	return list, nil
}

// findReferences returns the keys by which rows that stay refer to the target. parent is its name in the catalog.
func findReferences(ctx context.Context, db *sqldb.Database, parent sqlconn.Table, moved []sqlconn.Table) (list []reference, _ error) {
	all, err := db.CachedForeignKeys(ctx, db.Session())
	if err != nil {
		return nil, err
	}
	family, err := db.FamilyOf(ctx, db.Session(), parent, all)
	if err != nil {
		return nil, err
	}
	for _, k := range all.Where(func(k sqlcatalog.ForeignKey) bool { return k.IsAmong(k.Parent, family) }) {
		children, err := db.FamilyOf(ctx, db.Session(), k.Child, all)
		if err != nil {
			return nil, err
		}
		if isMoved, err := hasRowsOfSource(ctx, db, children, moved); err != nil {
			return nil, err
		} else if isMoved {
			continue
		}
		condition := referredBy(db, k)
		switch rows, err := db.CountRows(ctx, condition, 1); {
		case plugins.ReasonOf(err) == plugins.ReasonPermission: // it may refer to each row
			list = append(list, reference{k, ""})
		case err != nil:
			return nil, err
		case rows > 0:
			list = append(list, reference{k, condition})
		}
	}
	return list, nil
}

// hasRowsOfSource reports whether this job writes a table of a family, or another sync has written one.
func hasRowsOfSource(ctx context.Context, db *sqldb.Database, family, moved []sqlconn.Table) (bool, error) {
	for _, t := range moved {
		at := slices.IndexFunc(family, func(member sqlconn.Table) bool { return strings.EqualFold(member.Name, t.Name) })
		if at < 0 {
			continue
		}
		found, err := db.Session().DescribeTable(ctx, t) // the job may leave the schema out
		if err != nil && plugins.ReasonOf(err) != plugins.ReasonNotFound {
			return false, err
		}
		if t == family[at] || err == nil && (sqlcatalog.ForeignKey{IgnoresCase: true}).IsAmong(found.Table, family) {
			return true, nil
		}
	}
	records, err := db.ReadList(ctx, sqldb.SyncedTable, family)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return false, nil
	}
	return slices.ContainsFunc(family, func(t sqlconn.Table) bool { return records[t] != "" }), err
}

// referredBy returns the condition for the parents of a key that have a child. The aliases keep the child from hiding a column.
func referredBy(db *sqldb.Database, k sqlcatalog.ForeignKey) string {
	var columns, matches []string
	for i, column := range k.Columns {
		columns = append(columns, fmt.Sprintf("%s AS weft_key_%d", db.System.Quote(column), i))
		matches = append(matches, fmt.Sprintf("weft_key_%d = %s", i, db.System.Quote(k.References[i])))
	}
	return "EXISTS (SELECT 1 FROM (SELECT " + strings.Join(columns, ", ") + " FROM " + db.Quoted(k.Child) + ") weft_child WHERE " + strings.Join(matches, " AND ") + ")"
}
