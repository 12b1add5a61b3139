package catalogues

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
)

// SelectDataOnly adapts the tables of a data-only sync to the schema that the application has created. It leaves out the
// tables of migration tools. It spells the name of each target as the application does, such as "Users" in PostgreSQL.
func SelectDataOnly(ctx context.Context, o Options, list []job.Table) (selected []job.Table, _ error) {
	sources, targets := shelf{}, shelf{}
	for _, t := range list {
		one, err := o.Spec.ForTable(t)
		if err != nil || len(t.Sources) != 1 { // the run of the table reports the error
			selected = append(selected, t)
			continue
		}
		from := t.Sources[0]
		source, err := sources.schemaOf(ctx, o.source(one), "", from.Schema, from.Name, true)
		if err != nil {
			return nil, err
		}
		if migrationToolOf(from.Name, source.table(from.Name)) != "" {
			continue
		}
		if t, err = o.spellAsTarget(ctx, targets, t, one); err != nil {
			return nil, err
		}
		selected = append(selected, t)
	}
	return selected, nil
}

// spellAsTarget leaves a table as it is if the target has its name, or has none that differs from it only in case.
func (o Options) spellAsTarget(ctx context.Context, targets shelf, t job.Table, one *job.Spec) (job.Table, error) {
	scope, err := o.target(one).scope(ctx)
	if err != nil || len(scope.Tables) == 0 {
		return t, err
	}
	planned := scope.Tables[0]
	if !strings.EqualFold(planned.Name, t.Sources[0].Name) { // the job has chosen another name
		return t, nil
	}
	target, err := targets.schemaOf(ctx, o.target(one), scope.Database, planned.Schema, planned.Name, true)
	if err != nil {
		return t, err
	}
	found := target.table(planned.Name)[inventory.Tables]
	if exact := target.tables[t.Sources[0].Name][inventory.Tables]; exact != nil {
		found = exact
	}
	if found == nil || slices.ContainsFunc(found, func(table inventory.Object) bool { return table.Table == planned.Name }) {
		return t, nil
	}
	return o.Spec.WithTargetSpelled(o.Registry, t, found[0].Table)
}
