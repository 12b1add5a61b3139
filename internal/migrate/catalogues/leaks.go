package catalogues

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// RefuseLeaks refuses a job if the values of a column that it masks or drops would reach the target by another way.
// tables are the jobs of all its tables. If the catalogue cannot be read, it warns.
// It cannot look into the views of Hive, or into a view of MySQL if the account lacks SHOW VIEW.
func RefuseLeaks(ctx context.Context, o Options, tables []*job.Spec) error {
	_, err := searchLeaks(ctx, o, tables)
	return err
}

// searchLeaks is RefuseLeaks. It also returns the tables whose catalogue it has read.
func searchLeaks(ctx context.Context, o Options, tables []*job.Spec) ([]*member, error) {
	if !slices.ContainsFunc(tables, Conceals) {
		return nil, nil
	}
	s := &leakSearch{Options: o, shelf: shelf{}, byName: map[sqlconn.Table]*member{}, ways: newWays(), isAlone: len(tables) == 1}
	err := s.load(ctx, tables)
	if err != nil && plugins.ClassOf(err) != plugins.Transient && plugins.ReasonOf(err) != plugins.ReasonAuth {
		if o.Log != nil {
			o.Log.Warn("the catalogue of the source cannot be read, so a generated column or another table may show hidden values: "+err.Error(), "subject", "transform")
		}
		return nil, nil
	}
	for _, m := range s.members {
		if err == nil {
			err = s.checkMaskedKeys(m)
		}
		for _, secret := range m.steps.Concealed() {
			if err == nil {
				err = s.follow(m, secret)
			}
		}
	}
	return s.members, err
}

const asItIs = "To copy it as it is, give it an expression that is only its name"

// keepColumn gives a column its own name as its expression. table is empty in a job with one table.
func keepColumn(table, column string) remedy.Remedy {
	return remedy.Column.To(column + "=`" + strings.ReplaceAll(column, "`", "``") + "`").For(table)
}

// leak returns the refusal of a job. The format says by which way the values of the column would reach the target.
func leak(column string, hint plugins.Advice, format string, args ...any) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonHiddenValues, Op: "transform",
		Err: fmt.Errorf("the job hides %s, but its values would reach the target: %s", column, fmt.Sprintf(format, args...))}).WithAdvice(hint)
}

func hasName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}

// leakSearch is the state of RefuseLeaks.
type leakSearch struct {
	Options
	shelf   shelf
	members []*member
	byName  map[sqlconn.Table]*member // by keyOf
	ways    *ways
	isAlone bool // the job has one target
}

// member is a table or a view that the job reads.
type member struct {
	plugins.Table
	spec     *job.Spec
	steps    transform.Steps
	listed   []string // nil for all columns
	contents contents
	columns  map[string]bool
	// delivered are the columns of a view that has a hidden one, in their order.
	delivered []string
}

func keyOf(schema, table string) sqlconn.Table {
	return sqlconn.Table{Schema: strings.ToLower(schema), Name: strings.ToLower(table)}
}

// shows reports whether the job passes a column on unchanged.
func (m *member) shows(column string) bool {
	return m != nil && m.columns[strings.ToLower(column)] && !m.steps.Hides(column) &&
		(m.listed == nil || hasName(m.listed, column))
}

func (s *leakSearch) load(ctx context.Context, tables []*job.Spec) error {
	isAsked := map[string]bool{}
	for _, one := range tables {
		scope, err := s.source(one).scope(ctx)
		sources := sourcesOf(one, scope)
		if err != nil || len(sources) == 0 {
			return err
		}
		for _, t := range sources {
			schema, err := s.shelf.schemaOf(ctx, s.source(one), "", t.Schema, t.Name, len(tables)+len(sources) > 2)
			if err != nil {
				return err
			}
			m := &member{Table: t, spec: one, steps: one.Transforms, listed: scope.Columns, contents: schema.table(t.Name)}
			m.columns = m.contents.names(inventory.Columns)
			s.members, s.byName[keyOf(t.Schema, t.Name)] = append(s.members, m), m
			if len(m.contents[inventory.Views]) > 0 && len(m.steps.Concealed()) > 0 {
				if m.delivered, err = s.source(one).columns(ctx); err != nil && plugins.ClassOf(err) == plugins.Transient { // after other errors the view is not copied
					return err
				}
			}
			if s.isAlone && m.delivered == nil || isAsked[t.Schema] {
				continue
			}
			derivations, err := s.source(one).list(ctx, inventory.Request{Part: inventory.Derivations, Schema: t.Schema})
			if err != nil {
				return err
			}
			isAsked[t.Schema] = true
			s.ways.add(derivations, t.Schema == "")
		}
	}
	return nil
}

// follow looks at all ways of one hidden column.
func (s *leakSearch) follow(m *member, secret string) error {
	if len(m.columns) > 0 && !m.columns[strings.ToLower(secret)] { // the transform adds it
		return nil
	}
	refuse := func(hint plugins.Advice, format string, args ...any) error {
		return leak(m.Name+"."+secret, hint, format, args...)
	}
	alike := remedy.Hint("hide that column in the same way, or leave its table out")
	const hideToo = "mask or drop %s too. " + asItIs
	columns := generatedFrom(m.contents[inventory.Generated], secret)
	for _, name := range columns[1:] {
		if m.shows(name) {
			return refuse(remedy.Hint(hideToo, name), "the generated column %s is computed from it", name)
		}
	}
	own := keyOf(m.Schema, m.Name)
	for _, name := range s.ways.computedFrom(own, secret, m.delivered, m.listed == nil) {
		if !m.steps.Hides(name) {
			return refuse(remedy.Hint(hideToo, name), "the view computes its column %s from them", name)
		}
	}
	if s.isAlone {
		return nil
	}
	above, below := s.ways.family(own)
	holders := slices.Concat([]sqlconn.Table{own}, above, below)
	for i, key := range holders {
		other := s.byName[key]
		for _, name := range columns {
			if i > 0 && other.shows(name) && (i > len(above) || other.Data != inventory.OwnRows) {
				return refuse(alike, "table %s holds the same rows, and has the column %s", other.Name, name)
			}
		}
	}
	for _, k := range s.ways.referrers[own] {
		if other := s.byName[keyOf(k.Schema, k.Table)]; strings.EqualFold(k.Detail, secret) && other.shows(k.Name) {
			hint := remedy.Hint("%s. With %s, equal values get the same mask. %s", alike, remedy.MaskKey, asItIs)
			if m.steps.UniqueMaskKey(secret) != "" {
				hint = s.maskReferrersHint(m, secret)
			}
			return refuse(hint, "the foreign key %s.%s has the same values", other.Name, k.Name)
		}
	}
	for _, v := range s.ways.viewsOn(holders) {
		uses, isHidden := 0, true
		for _, name := range columns {
			if n := v.uses(name); n > 0 {
				uses, isHidden = max(uses, n), isHidden && s.byName[v.key] != nil && s.byName[v.key].steps.Hides(name)
			}
		}
		if uses == 0 {
			continue
		}
		shown := s.ways.viewsAbove(v)
		if uses > 1 || !isHidden {
			shown = append(shown, v)
		}
		for _, view := range shown {
			if other := s.byName[view.key]; other != nil {
				return refuse(remedy.Hint("hide the column of that name in the view too, or copy the view in a job of its own"), "view %s may show them", other.Name)
			}
		}
	}
	words, names := s.ways.originsOf(own, secret)
	for i := 0; i < len(s.members) && len(words) > 0; i++ {
		other := s.members[i]
		if at := slices.IndexFunc(names, other.shows); at >= 0 && other != m && words[strings.ToLower(other.Name)] {
			return refuse(alike, "the view reads table %s, which has the column %s", other.Name, names[at])
		}
	}
	return nil
}

// generatedFrom returns a column, and then those that are computed from it in any number of steps.
func generatedFrom(generated []inventory.Object, column string) []string {
	columns := []string{column}
	for i := 0; i < len(columns); i++ {
		for _, g := range generated {
			isKnown := hasName(columns, g.Name)
			if !isKnown && (g.Detail == "" || slices.Contains(wordsOf(g.Detail), strings.ToLower(columns[i]))) {
				columns = append(columns, g.Name)
			}
		}
	}
	return columns
}
