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
	if !o.Spec.HasTables() {
		return o.rerunOfTable()
	}
	var all RerunFacts
	var kinds []Rerun
	for i, rule := range o.Spec.Rules {
		if rule.Skip {
			continue
		}
		one := o
		var err error
		if one.Spec, err = o.Spec.ForTable(o.Spec.NewTable(o.Registry, i, "example", []plugins.Table{{Schema: "example", Name: "example"}})); err != nil {
			one.Spec, err = o.Spec.ForTable(job.Table{Rule: i}) // the rule takes no table of that name
		}
		facts := RerunFacts{RerunIsUnknown, true}
		if err == nil {
			facts = one.rerunOfTable()
		}
		all = RerunFacts{max(all.Rerun, facts.Rerun), all.MayLeaveRows || facts.MayLeaveRows}
		kinds = append(kinds, facts.Rerun)
	}
	if all.Rerun <= RerunIsRefused && len(slices.Compact(kinds)) > 1 {
		all.Rerun = RerunVaries
	}
	return all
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
