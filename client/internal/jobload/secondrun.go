package jobload

import (
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// SecondRunOf says what a second run does to the target of one table.
func SecondRunOf(env *operation.Env, spec *job.Spec) jobledger.SecondRun {
	return jobledger.Options{Spec: spec, Registry: env.Registry, Run: "check"}.SecondRun()
}

// MayAppend reports whether a second run of a job could add the same rows again.
func MayAppend(env *operation.Env, spec *job.Spec) bool {
	jobs, _ := jobledger.JobsOfRules(spec, env.Registry)
	for _, one := range jobs {
		if SecondRunOf(env, one) != jobledger.KeepsRowsOnce {
			return true
		}
	}
	return false
}
