package am

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// end stores the result and reports it to Resources, unless this master was replaced. It ignores
// the end of ctx. Each step may take timeout.cluster, so that a short outage after the commit
// does not cost another app attempt.
func (m *Master) end(ctx context.Context) (*job.Result, error) {
	if m.final.Failure.Reason == plugins.ReasonFenced {
		return nil, fmt.Errorf("run %s: %s: %w", m.o.Run, m.final.Failure.Cause, ErrNotCurrent)
	}
	ctx = context.WithoutCancel(ctx)
	if m.final.State == job.StateSucceeded && m.tables == nil {
		if m.changes == nil || m.changes.Deleted > 0 && !m.plan.IsByLog {
			m.warnOfEmptyRun(m.machine.Overview(0).Accepted)
		}
		m.removeExports(ctx)
	}
	if m.final.Failure.Hint == changelog.KeptRowsHint {
		m.distrustKept(ctx)
	}
	log := m.reportWindow(ctx)
	r := m.result()
	r.Log = log
	if m.tables != nil {
		m.addStreamed(r)
	}
	m.failForStoppedTables(r)
	awaitHistory := m.endHistory(ctx, r)
	err := m.storeResult(ctx, r)
	awaitHistory()
	if errors.Is(err, checkpoint.ErrFenced) {
		return nil, fmt.Errorf("run %s: %w: %w", m.o.Run, err, ErrNotCurrent)
	}
	if err != nil {
		m.o.Log.Error("result not stored", "err", err)
	} else if r.State == job.StateSucceeded {
		m.discardReplaced(ctx)
	}
	diagnostics := r.Cause
	if r.Hint != "" {
		diagnostics += "\n" + r.Hint
	}
	ctx, cancel := m.shutdownContext(ctx)
	defer cancel()
	err = m.o.Resources.Finish(ctx, Final{State: r.State, Diagnostics: diagnostics, TrackingURL: r.TrackingURL})
	if err != nil {
		return r, fmt.Errorf("finish application: %w", err)
	}
	return r, nil
}

// storeResult stores the result. It has its own timeout, so that an HDFS outage leaves time to
// report to the ResourceManager.
func (m *Master) storeResult(ctx context.Context, r *job.Result) error {
	ctx, cancel := m.shutdownContext(ctx)
	defer cancel()
	return m.journal.PutResult(ctx, r)
}

// shutdownContext returns the context for one step of the shutdown.
func (m *Master) shutdownContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, m.clusterTimeout(),
		fmt.Errorf("the end of the run could not be reported within %s (timeout.cluster)", m.clusterTimeout()))
}

// newResult returns the parts of a result that are known without the run folder.
func (m *Master) newResult(state job.State, failure sched.Failure) *job.Result {
	return &job.Result{RunID: m.o.Run, Job: m.o.Spec.Name, State: state, ExitCode: job.ExitCode(state, failure.Reason),
		Cause: m.o.Mask(failure.Cause), Reason: failure.Reason, Hint: m.o.Mask(failure.Hint), DurationMillis: time.Since(m.start).Milliseconds(),
		Outputs: []string{}, Verify: "off", ApplicationID: m.o.Application, TrackingURL: m.o.TrackingURL}
}

func (m *Master) result() *job.Result {
	status, failure := m.machine.Overview(0), m.final.Failure
	state := m.final.State
	if failure.Reason == job.ReasonKilled {
		state = job.StateKilled
	}
	r := m.newResult(state, failure)
	r.MasterAttempts, r.Warnings = m.journal.Generation(), m.o.Warnings.List()
	m.addConsistency(r)
	r.Lacks = m.lacks
	if m.tables != nil {
		m.addTables(r)
		return r
	}
	r.Counters, r.Splits = status.Accepted, len(status.Splits)+status.Unlisted.Waiting.Splits+status.Unlisted.Done.Splits
	r.Attempts = status.Unlisted.Attempts
	r.Changes = m.changes
	if m.plan != nil {
		r.SyncWay = m.plan.SyncWay
		r.SchemaChanges = m.plan.SchemaChanges
	}
	if r.SchemaChanges != nil && state != job.StateSucceeded { // the steps may not have been done
		r.SchemaChanges = job.OnlyStale(r.SchemaChanges.StaleColumns)
	}
	if r.RecentBy != "" {
		r.RecentTables = 1
	}
	r.Divided = len(m.divisions.divided)
	r.Guarantee, r.Range, r.Outputs = m.guarantee, m.plan.Range(), append(r.Outputs, m.outputs...)
	for _, s := range status.Splits {
		r.Attempts += s.Attempt
	}
	if r.ExitCode == job.ExitUsage && r.RowsRead > 0 { // ExitUsage promises that nothing was changed
		r.ExitCode = job.ExitFailed
	}
	r.DirtyReasons, r.DirtySample = m.machine.Dirty()
	if r.Reason == job.ReasonErrorLimit {
		r.DiscardedDirty = m.machine.DiscardedDirty()
	}
	for _, f := range r.DiscardedDirty {
		r.RowsRead, r.RowsDirty = r.RowsRead+f.Rows, r.RowsDirty+f.Rows
	}
	m.addNotes(r)
	m.mu.Lock()
	r.Dirty = m.dirty
	m.mu.Unlock()
	r.Verify, r.VerifyNote, r.Hash = m.verification(state)
	return r
}

// addNotes adds the notes of the accepted units in order, so that the examples are deterministic.
// It prefers their counts of dirty rows, which are exact. The state machine's counts cover only
// this generation, and include repeated units.
func (m *Master) addNotes(r *job.Result) {
	var all plugins.Notes
	for _, u := range m.journal.UnitsWithNotes() {
		all.Add(u.Notes)
	}
	r.Adjusted = all.Adjusted
	for _, a := range r.Adjusted {
		r.AdjustedValues += a.Values
	}
	slices.SortStableFunc(r.Adjusted, func(a, b plugins.Adjustment) int { return cmp.Compare(b.Values, a.Values) })
	noted, reasons := int64(0), make(map[plugins.RowCode]int64)
	for code, d := range all.Dirty {
		if r.DirtyExamples == nil {
			r.DirtyExamples = make(map[plugins.RowCode]string)
		}
		r.DirtyExamples[code] = d.Example
		reasons[code] = d.Rows
		noted += d.Rows
	}
	if noted > 0 && noted == r.RowsDirty { // units of an older weft have no notes
		r.DirtyReasons = reasons
	}
}

// verification returns the level of verification and the hash of all written rows. If the level
// is lower than requested, note gives the reason. The levels are:
//
//	off         nothing was verified
//	conserved   the row counts add up
//	checksum    the target was also read back before the commit, and it matched
func (m *Master) verification(state job.State) (level, note, hash string) {
	verify := m.o.Spec.Setting.Verify
	if state != job.StateSucceeded || verify == job.VerifyOff {
		return "off", "", ""
	}
	level = "conserved"
	if verify == job.VerifyChecksum {
		if note = m.unreadableReason(); note == "" {
			level = "checksum"
		}
	}
	return level, note, fmt.Sprintf("%016x", m.rowHash())
}

// unreadableReason says why the target could not be read back; "" if it was read.
func (m *Master) unreadableReason() string {
	target, ok := plugins.As[plugins.Rereader](m.committer)
	switch {
	case m.verifiesTarget():
		return m.unreadable
	case !ok:
		return "the target cannot be read back"
	}
	probes := []plugins.Manifest{{}}
	for _, u := range m.journal.UnitsWithNotes() {
		if u.Notes != nil {
			probes = append(probes, plugins.Manifest{Unit: plugins.Unit{Notes: u.Notes}})
		}
	}
	for _, u := range probes { // the units have no files, so this does no I/O
		reader, _, err := target.Reread(context.Background(), u, m.plan.Target)
		if err == nil {
			err = reader.Close()
		}
		if err != nil {
			return err.Error()
		}
	}
	return ""
}

// handleOpenError handles an error of opening the run folder. A fatal error fails the run, because
// later app attempts would get it too. Any other error leaves the run to the next app
// attempt.
func (m *Master) handleOpenError(ctx context.Context, err error) (*job.Result, error) {
	if plugins.ClassOf(err) != plugins.Fatal {
		return nil, err
	}
	ctx, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), m.clusterTimeout(),
		fmt.Errorf("the failure of the run could not be reported within %s (timeout.cluster)", m.clusterTimeout()))
	defer cancel()
	failure := failureOf(err)
	r := m.newResult(job.StateFailed, failure)
	if failure.Reason != job.ReasonVersion { // another version's folder stays as it is
		if err := m.folder.PutResult(ctx, r); err != nil {
			m.o.Log.Error("result not stored", "err", err)
		}
	}
	if err := m.o.Resources.Finish(ctx, Final{State: r.State, Diagnostics: r.Cause + "\n" + r.Hint}); err != nil {
		return r, fmt.Errorf("finish application: %w", err)
	}
	return r, nil
}
