package jobledger

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Rerun gives the reason for the answer of SecondRun, so that people can be told. A larger value promises less.
type Rerun int

// The values up to RerunIsRefused keep each row once.
const (
	RerunSyncs         Rerun = iota // it brings the target up to date
	RerunReplaces                   // it removes the rows of the first run
	RerunWritesByKey                // it merges or skips the rows whose key the target has
	RerunTakesNewFiles              // it leaves out the loaded files
	RerunContinues                  // it begins at the position of the first run
	RerunVaries                     // each table does another of these
	RerunIsRefused                  // it needs an empty target
	RerunIsUnknown                  // the settings do not tell
	RerunRunsOwnSQL                 // statements of the job decide
	RerunDoubles                    // it adds the rows again
)

// RerunFacts say what a new run of a job does after an earlier one.
type RerunFacts struct {
	Rerun Rerun
	// MayLeaveRows says that a stopped run may have added rows, which a new run would neither replace nor merge.
	MayLeaveRows bool
}

// Reruns returns the facts of the table that promises least. It does no I/O.
func (o Options) Reruns() RerunFacts {
	jobs, isComplete := JobsOfRules(o.Spec, o.Registry)
	if !isComplete {
		return RerunFacts{RerunIsUnknown, true}
	}
	var all RerunFacts
	var kinds []Rerun
	for _, spec := range jobs {
		one := o
		one.Spec = spec
		facts := one.rerunOfTable()
		all = RerunFacts{max(all.Rerun, facts.Rerun), all.MayLeaveRows || facts.MayLeaveRows}
		kinds = append(kinds, facts.Rerun)
	}
	if all.Rerun <= RerunIsRefused && len(slices.Compact(kinds)) > 1 {
		all.Rerun = RerunVaries
	}
	return all
}

// JobsOfRules returns the job of an example table for each rule that moves tables. A job of one table has the index 0.
// isComplete is false if some rule gives no job.
func JobsOfRules(spec *job.Spec, registry *plugins.Registry) (jobs map[int]*job.Spec, isComplete bool) {
	if !spec.HasTables() {
		return map[int]*job.Spec{0: spec}, true
	}
	jobs, isComplete = map[int]*job.Spec{}, true
	for i, rule := range spec.Rules {
		if rule.Skip {
			continue
		}
		one, err := spec.ForTable(spec.NewTable(registry, i, "example", []plugins.Table{{Schema: "example", Name: "example"}}))
		if err != nil { // the rule takes no table of that name
			one, err = spec.ForTable(job.Table{Rule: i})
		}
		if err != nil {
			isComplete = false
			continue
		}
		jobs[i] = one
	}
	return jobs, isComplete
}

func (o Options) rerunOfTable() RerunFacts {
	var info plugins.TargetInfo
	err := o.withWriter(o.Run, nil, func(w *abilities.Writer) error {
		info = plugins.TargetInfoOf(w)
		return nil
	})
	if err != nil {
		return RerunFacts{RerunIsUnknown, true}
	}
	return RerunFacts{o.rerunInto(info), ledger.OnlyAdds(info)}
}

// rerunInto promises no more than SecondRun. It promises less where that answer rests on something outside the settings.
func (o Options) rerunInto(info plugins.TargetInfo) Rerun {
	spec, answer := o.Spec, o.SecondRun()
	removes := ledger.RemovesRecentRows(info.Removal)
	switch {
	case answer == DoublesRows:
		return RerunDoubles
	case spec.Writer.Has("preSql") || spec.Writer.Has("postSql"):
		return RerunRunsOwnSQL
	case answer != KeepsRowsOnce:
		return RerunIsUnknown
	case info.Sync.IsOn:
		return RerunSyncs
	case removes && (spec.Setting.NewFiles || o.HasPosition()): // it would remove rows that it does not read again
		return RerunIsUnknown
	case spec.Setting.NewFiles:
		return RerunTakesNewFiles
	case spec.ReadsHistory(o.Registry):
		return RerunContinues
	case o.HasPosition():
		if !SharesPositions(spec) || spec.HasPositionOfCall() || spec.Range != nil { // the call says where the run begins
			return RerunIsUnknown
		}
		return RerunContinues
	case spec.Setting.RequireEmptyTarget:
		return RerunIsRefused
	case removes:
		return RerunReplaces
	case info.Delivery.Repeat != plugins.RepeatMerges && info.Delivery.Repeat != plugins.RepeatSkips:
		return RerunIsRefused // it needs an empty folder
	case !SharesPositions(spec): // the job of another tool may upsert into a table without a key
		return RerunIsUnknown
	}
	return RerunWritesByKey
}
