package precheck

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/tableread"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// CheckOptionalColumns refuses an optional column that no table has. A misspelt mask would let the real column through.
func CheckOptionalColumns(ctx context.Context, op *operation.Op, open *job.Spec) error {
	var missing []string
	steps := slices.Clone(open.Transforms)
	for _, rule := range open.Rules {
		steps = append(steps, rule.Transforms...)
	}
	for _, step := range steps {
		missing = append(missing, step.Optional...)
	}
	if len(missing) == 0 {
		return nil
	}
	list, err := openrun.TablesOfJob(ctx, op, open)
	if err != nil {
		return err
	}
	var firstErr error
	for _, table := range list.List {
		t := list.Whole
		if !list.IsPlain {
			t = t.ForTable(table)
		}
		found, err := optionalColumns(ctx, t)
		firstErr = cmp.Or(firstErr, err)
		if missing = slices.DeleteFunc(missing, func(name string) bool { return slices.Contains(found, name) }); len(missing) == 0 {
			return nil
		}
	}
	return cmp.Or(firstErr, apierror.Usage("transform", remedy.Hint("correct the name; %s", remedy.NothingChanged), "no table has the column %s", strings.Join(missing, " or ")))
}

// optionalColumns returns the columns that a table has, among those that its transforms may miss.
func optionalColumns(ctx context.Context, r *openrun.Run) (found []string, _ error) {
	if r.SpecErr != nil {
		return nil, r.SpecErr
	}
	for i, step := range r.Spec.Transforms {
		names := slices.Clone(step.Optional)
		for _, rename := range step.Rename { // the same flag may be optional only in the rules of other tables
			names = append(names, rename.From)
		}
		if len(names) == 0 {
			continue
		}
		before := *r.Spec
		before.Transforms, before.Writer = before.Transforms[:i], job.Side{Config: []byte("{}")}
		side, err := tableread.Describe(ctx, r.Op, &before)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if slices.ContainsFunc(side.Names(), func(column string) bool { return strings.EqualFold(column, name) }) {
				found = append(found, name)
			}
		}
	}
	return found, nil
}
