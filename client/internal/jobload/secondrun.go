package jobload

import (
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// JobsOfRules returns the job of an example table for each rule that moves tables. A job of one table has the index 0.
func JobsOfRules(env *operation.Env, spec *job.Spec) map[int]*job.Spec {
	if !spec.HasTables() {
		return map[int]*job.Spec{0: spec}
	}
	jobs := map[int]*job.Spec{}
	for i, rule := range spec.Rules {
		if rule.Skip {
			continue
		}
		one, err := spec.ForTable(spec.NewTable(env.Registry, i, "example", []plugins.Table{{Schema: "example", Name: "example"}}))
		if err != nil { // the rule takes no table of that name
			one, err = spec.ForTable(job.Table{Rule: i})
		}
		if err == nil {
			jobs[i] = one
		}
	}
	return jobs
}

// SecondRunOf says what a second run does to the target of one table.
func SecondRunOf(env *operation.Env, spec *job.Spec) jobledger.SecondRun {
	return jobledger.Options{Spec: spec, Registry: env.Registry, Run: "check"}.SecondRun()
}

// MayAppend reports whether a second run of a job could add the same rows again.
func MayAppend(env *operation.Env, spec *job.Spec) bool {
	for _, one := range JobsOfRules(env, spec) {
		if SecondRunOf(env, one) != jobledger.KeepsRowsOnce {
			return true
		}
	}
	return false
}
