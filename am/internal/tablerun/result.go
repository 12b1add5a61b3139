package tablerun

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// Result returns the result of the table for an outcome. It follows End.
func (r *Run) Result(final sched.Finish) *job.Result {
	status := r.machine.Overview(0)
	if why := &final.Failure; why.Facts.Question == nil && plan.IsLossOfRebuild(why.Reason, why.Remedies()) {
		why.Facts.Question = plan.QuestionOfRebuild(r.plan)
	}
	result := r.o.Parent.NewResult(r.Table, r.began, final)
	result.MasterAttempts = r.journal.Generation()
	result.Counters, result.Splits = status.Accepted, len(status.Splits)+status.Unlisted.Waiting.Splits+status.Unlisted.Done.Splits
	result.Attempts = status.Unlisted.Attempts
	for _, s := range status.Splits {
		result.Attempts += s.Attempt
	}
	if r.plan != nil {
		result.SyncWay, result.SchemaChanges = r.plan.SyncWay, r.plan.SchemaChanges
	}
	if result.State == job.StateSucceeded {
		result.Changes, result.Outputs = r.changes, append(result.Outputs, r.outputs...)
		result.Counters = r.withEqualRows(result.Counters)
		result.Weaker = weakerSettings(r.Spec.Accepting(r.accepted()...), r.Registry, r.changes)
		if r.plan != nil && r.plan.Question != nil {
			result.Facts.Question = r.plan.Question
		}
		result.Weaker.AddIf(r.Spec.Start.HasGivenUp && r.load != nil && r.load.request.Mode == ledger.Append, weaker.GivenUp)
		result.RemovedDays = r.syncRun.RemovedDays()
	} else if result.SchemaChanges != nil { // the steps may not have been done
		result.SchemaChanges = job.OnlyStale(result.SchemaChanges.StaleColumns)
	}
	result.LoadsPartOfTable = r.Spec.LoadsPartOfTable()
	if result.RecentBy != "" {
		result.RecentTables = 1
	}
	result.Divided, result.Guarantee, result.Range = len(r.divisions.divided), r.guarantee, r.plan.Range()
	hasOnlyStaged := result.Reason == plugins.ReasonMassDelete && !plugins.DeliveryOf(r.committer).IsDirect()
	if result.ExitCode == job.ExitUsage && result.RowsRead > 0 && !hasOnlyStaged { // ExitUsage promises that nothing was changed
		result.ExitCode = job.ExitFailed
	}
	result.DirtyReasons, result.DirtySample = r.machine.Dirty()
	if result.Reason == job.ReasonErrorLimit {
		result.DiscardedDirty = r.machine.DiscardedDirty()
	}
	for _, f := range result.DiscardedDirty {
		result.RowsRead, result.RowsDirty = result.RowsRead+f.Rows, result.RowsDirty+f.Rows
	}
	r.addNotes(result)
	if result.Reason == job.ReasonErrorLimit && result.Facts.DirtyCodes == "" { // an earlier generation has refused the rows
		result.Facts.DirtyCodes = strings.Join(sched.FrequentCodes(result.DirtyReasons), ", ")
	}
	result.Dirty = r.dirty.Load()
	result.Verify, result.VerifyNote, result.Hash = r.verification(result.State)
	if r.plan != nil && r.plan.NewFiles != nil {
		result.Files = &r.plan.NewFiles.FileCounts
	}
	if r.load != nil {
		result.Ledger = r.load.target.Place()
	}
	if r.earlierLoad != nil && result.State == job.StateSucceeded { // the plan of this run was not used
		result.LoadedBefore = r.earlierLoad
		result.Counters = r.load.request.Counters
		result.Range = nil
		result.SchemaChanges = nil
	}
	r.failForBadFiles(result)
	return result
}

// withEqualRows adds the rows that the servers have compared by checksums. They count as read and as unchanged.
func (r *Run) withEqualRows(moved plugins.Counters) plugins.Counters {
	equal := r.syncRun.EqualRows()
	moved.Add(plugins.Counters{RowsRead: equal, RowsWritten: equal})
	return moved
}

// addNotes adds the notes of the accepted units in order, so that the examples are deterministic.
// It prefers their counts of dirty rows, which are exact. The state machine's counts cover only
// this generation, and include repeated units.
func (r *Run) addNotes(result *job.Result) {
	var all plugins.Notes
	for _, u := range r.journal.UnitsWithNotes() {
		all.Add(u.Notes)
	}
	result.Adjusted = all.Adjusted
	for _, a := range result.Adjusted {
		result.AdjustedValues += a.Values
	}
	slices.SortStableFunc(result.Adjusted, func(a, b plugins.Adjustment) int { return cmp.Compare(b.Values, a.Values) })
	noted, reasons := int64(0), make(map[plugins.RowCode]int64)
	for code, d := range all.Dirty {
		if result.DirtyExamples == nil {
			result.DirtyExamples = make(map[plugins.RowCode]string)
		}
		result.DirtyExamples[code] = d.Example
		reasons[code] = d.Rows
		noted += d.Rows
	}
	if noted > 0 && noted == result.RowsDirty { // a unit may have no notes
		result.DirtyReasons = reasons
	}
}

// verification returns the level of verification and the hash of all written rows. If the level
// is lower than requested, note gives the reason. The levels are:
//
//	off         nothing was verified
//	conserved   the row counts add up
//	checksum    the target was also read back before the commit, and it matched
func (r *Run) verification(state job.State) (level, note, hash string) {
	verify := r.Spec.Setting.Verify
	if state != job.StateSucceeded || verify == job.VerifyOff || r.earlierLoad != nil {
		return "off", "", ""
	}
	level = "conserved"
	if verify == job.VerifyChecksum {
		if note = r.unreadableReason(); note == "" {
			level = "checksum"
		}
	}
	return level, note, fmt.Sprintf("%016x", r.rowHash())
}

// unreadableReason says why the target could not be read back; "" if it was read.
func (r *Run) unreadableReason() string {
	target := r.committer.Rereader
	switch {
	case r.verifiesTarget():
		return r.unreadable
	case target == nil:
		return "the target cannot be read back"
	}
	probes := []plugins.Manifest{{}}
	for _, u := range r.journal.UnitsWithNotes() {
		if u.Notes != nil {
			probes = append(probes, plugins.Manifest{Unit: plugins.Unit{Notes: u.Notes}})
		}
	}
	for _, u := range probes { // the units have no files, so this does no I/O
		reader, _, err := target.Reread(context.Background(), u, r.plan.Target)
		if err == nil {
			err = reader.Close()
		}
		if err != nil {
			return err.Error()
		}
	}
	return ""
}
