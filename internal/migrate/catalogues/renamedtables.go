package catalogues

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/knowncolumns"
	"github.com/weft-hadoop/weft/plugins"
)

// vanishedTable had a hidden column.
type vanishedTable struct {
	name    string
	columns knowncolumns.List
}

// refuseRenamedTables gives a Refusal to each new table that resembles a vanished one, and would show what was hidden there.
func refuseRenamedTables(ctx context.Context, o Options, root checkpoint.Root, list *checkpoint.TableList) error {
	ruleConceals := func(r job.Rule) bool { return len(transform.Steps(r.Transforms).Concealed()) > 0 }
	if len(list.New) == 0 || !Conceals(o.Spec) && !slices.ContainsFunc(o.Spec.Rules, ruleConceals) {
		return nil
	}
	var vanished []vanishedTable
	for _, name := range list.Vanished {
		columns, err := root.KnownColumns(ctx, o.Spec.SeriesName(), name)
		if err != nil {
			return err
		}
		if columns.HidesAny() {
			vanished = append(vanished, vanishedTable{name, columns})
		}
	}
	for i := range list.Tables {
		t := &list.Tables[i]
		if vanished == nil || t.Refusal != "" || len(t.Sources) != 1 || !isNew(list, t.Sources[0]) {
			continue
		}
		err := o.refuseRenamed(ctx, root, t, vanished)
		if err != nil && plugins.ClassOf(err) == plugins.Transient {
			return err
		}
		if err != nil { // the table stays new, so the next run looks again
			t.Refusal = err.Error()
		}
	}
	return nil
}

// describeTable returns the columns of a table before its transforms; none if the reader cannot tell them.
func (o Options) describeTable(ctx context.Context, t job.Table) (_ []plugins.Column, err error) {
	plain, err := o.Spec.ForTable(t)
	if err != nil {
		return nil, err
	}
	plain.Transforms = nil
	reader, err := o.source(plain)()
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	if describer := abilities.OfReader(reader).Describer; describer != nil {
		return describer.Describe(ctx)
	}
	return nil, nil
}

func (o Options) refuseRenamed(ctx context.Context, root checkpoint.Root, t *job.Table, vanished []vanishedTable) error {
	one, err := o.Spec.ForTable(*t)
	if err != nil {
		return err
	}
	columns, err := o.describeTable(ctx, *t)
	if err != nil {
		return err
	}
	for _, old := range vanished {
		source := knowncolumns.NewSource(columns, one.Transforms)
		if shown := source.ShownOf(old.columns); shown != nil && source.Resembles(old.columns) {
			if t.Question, err = o.askAboutColumns(ctx, root, *t, shown); err != nil {
				return err
			}
			if t.Question == nil {
				continue
			}
			t.Refusal = fmt.Sprintf("the new table %s looks like the vanished table %s, and %s may show what the job has masked or dropped there",
				t.Name, old.name, strings.Join(shown, ", "))
			t.Hint, t.Advice = AdviceToDecide(one, shown...).Fields()
			break
		}
	}
	return nil
}

// KnownName returns the name under which the columns of a table in a run are stored.
func KnownName(spec *job.Spec) string {
	t := spec.Table
	if len(t.Sources) == 1 && t.Name == t.Sources[0].Name {
		return fullName(t.Sources[0])
	}
	return t.Name
}
