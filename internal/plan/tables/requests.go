package tables

import (
	"cmp"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/spelling"
)

// checkRebuild refuses a name that no table of the list has.
func checkRebuild(o Options, list []job.Table) error {
	names := make([]string, len(list))
	for i, t := range list {
		names[i] = t.Name
	}
	for _, name := range o.Spec.Setting.Rebuild {
		if name != job.MatchAll && !slices.Contains(names, name) {
			hint := cmp.Or(spelling.DidYouMean(name, names), "give one name as the summary shows it under TABLE, or '*' for all")
			return refusal(hint, "--rebuild: the job has no table %q", name)
		}
	}
	return nil
}

// checkPrune refuses --prune if it applies to no table of the list.
func checkPrune(o Options, list []job.Table) (err error) {
	if !o.Spec.Setting.Prune || !o.Spec.HasWriter() {
		return nil
	}
	for _, one := range o.Spec.ForTables(list) {
		err = plan.CheckPrune(plan.Options{Spec: one, Run: o.Run, Registry: o.Registry, Log: o.Log})
		if !errors.Is(err, plan.ErrNoEffect) {
			return nil // the table's run reports any other error
		}
	}
	return err
}
