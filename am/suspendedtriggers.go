package am

import (
	"context"

	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// warnOfSuspendedTriggers names what earlier runs have suspended in the target of a sync. The master does it, because an idle
// or streamed table has no run.
func (m *Master) warnOfSuspendedTriggers(ctx context.Context, tables []job.Table) {
	// The tables of one rule and one source schema have one target schema, so the first stands for all.
	type origin struct {
		rule   int
		schema string
	}
	var firsts []job.Table
	isKnown := map[origin]bool{}
	for _, t := range tables {
		o := origin{rule: t.Rule}
		if len(t.Sources) > 0 {
			o.schema = t.Sources[0].Schema
		}
		if t.Refusal == "" && !isKnown[o] {
			isKnown[o] = true
			firsts = append(firsts, t)
		}
	}
	isAsked := map[string]bool{"": true}
	for _, spec := range m.o.Spec.TableJobs(firsts) {
		db, err := targetdb.Open(spec, m.o.Registry, m.o.Run, m.o.Log)
		if err != nil {
			continue // the target is no SQL database, or the run of the table reports the error
		}
		if !isAsked[db.Triggers().Schema()] {
			isAsked[db.Triggers().Schema()] = true
			db.Triggers().WarnOfSuspended(ctx)
		}
		_ = db.Close() // it has only read
	}
}
