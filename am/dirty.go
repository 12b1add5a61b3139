package am

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/dirtytable"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Dirty provides access to the destinations of setting.dirty.
type Dirty struct {
	// Open finds file systems.
	Open dirtytable.Open
	// Metastore returns a client of a metastore, see dirtytable.Options.
	Metastore func(uris string) (*metastore.Client, error)
	// Mask replaces secrets in a text; nil changes nothing.
	Mask func(string) string
}

// writeDirty exports the dirty rows of accepted units. It may be repeated.
func (m *Master) writeDirty(ctx context.Context, units []plugins.Manifest) error {
	to := m.o.Spec.Setting.Dirty
	if !to.Wanted() {
		return nil
	}
	if err := m.confirmCurrent(ctx); err != nil { // does not count against dirty.deadline
		return err
	}
	whole, _ := m.folder.Parent() // all tables of a run share one partition
	began, err := whole.Began(ctx)
	if err != nil {
		return err
	}
	zone, err := time.LoadLocation(m.o.Spec.Setting.Zone)
	if err != nil {
		return err
	}
	o := dirtytable.Options{Run: m.o.Run, Application: m.o.Application, Job: m.o.Spec.Name, Generation: m.journal.Generation(),
		Began: began.In(zone), To: to, From: m.folder.FS, FromDir: m.folder.DirtyDir(), Units: units,
		Open: m.o.Dirty.Open, Metastore: m.o.Dirty.Metastore, Mask: m.o.Dirty.Mask, Current: func() error { return m.confirmCurrent(ctx) }, Log: m.o.Log}
	if o.Open == nil {
		return &plugins.Error{Class: plugins.Bug, Err: errors.New("setting.dirty is set, but no file system can be opened for it")}
	}
	if o.Mask == nil {
		o.Mask = func(text string) string { return text }
	}
	o.Sources, o.Keys = m.sources()
	place, err := dirtytable.Run(ctx, o)
	if err != nil {
		return m.dirtyNotWritten(err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dirty = place
	return nil
}

// dirtyNotWritten adds a hint to an error of the export. All temporary errors get the same
// reason, whichever server failed.
func (m *Master) dirtyNotWritten(err error) error {
	if errors.Is(err, ErrNotCurrent) {
		return err
	}
	class, reason := plugins.ClassOf(err), plugins.ReasonOf(err)
	if class == plugins.Transient || class == plugins.Lost || reason == plugins.ReasonUnknown {
		reason = job.ReasonDirtyRows
	}
	return &plugins.Error{Class: class, Reason: reason, Op: "export dirty rows", Err: err,
		Hint: "nothing is lost, and the dirty rows are in the run folder; correct the cause, then `weft resume " + m.o.Run + "` continues here"}
}

// reportDirtyOfFailedRun exports and describes the dirty rows of a run that did not succeed. It runs before
// the last heartbeat.
func (m *Master) reportDirtyOfFailedRun(ctx context.Context) {
	why := &m.final.Failure
	if m.final.State == job.StateSucceeded || why.Reason == plugins.ReasonFenced || m.plan == nil || ctx.Err() != nil {
		return
	}
	m.writeDirtyAtEnd(ctx, why)
	if why.Reason == job.ReasonErrorLimit {
		m.explainLimit(ctx, why)
	}
}

// explainLimit adds the query that shows the dirty rows, and their causes. It reads all
// accepted units, because this generation may have seen only a few.
func (m *Master) explainLimit(ctx context.Context, why *sched.Failure) {
	if why.Hint == "" {
		why.Hint = m.dirtyHint()
	}
	state, err := checkpoint.ReadState(ctx, m.folder)
	if err == nil {
		var causes string
		causes, err = dirtytable.Causes(ctx, m.folder.FS, m.folder.DirtyDir(), state.Units(m.splits.Len()))
		if causes != "" {
			why.Cause += "; in all: " + causes
		}
	}
	if err != nil {
		m.o.Log.Warn("causes of dirty rows not counted", "err", err)
	}
}

// writeDirtyAtEnd exports the dirty rows of a run that did not succeed, because users need
// those most. It uses only units in the journal. An error is appended to the run's cause and
// does not replace it.
func (m *Master) writeDirtyAtEnd(ctx context.Context, why *sched.Failure) {
	if why.Reason == job.ReasonDirtyRows || !m.o.Spec.Setting.Dirty.Wanted() {
		return
	}
	if why.Reason == job.ReasonKilled { // a user is waiting
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, killedExportTimeout, fmt.Errorf("a killed run waits only %s for this", killedExportTimeout))
		defer cancel()
	}
	state, err := checkpoint.ReadState(ctx, m.folder)
	if err == nil {
		err = m.writeDirty(ctx, state.Units(m.splits.Len()))
	}
	if errors.Is(err, ErrNotCurrent) {
		why.Reason, why.Cause = plugins.ReasonFenced, err.Error()
		return
	}
	if err != nil {
		m.o.Log.Error("dirty rows of the failed run", "err", err)
		why.Cause += fmt.Sprintf("; its dirty rows are only in the run folder: %v", err)
	}
}

// killedExportTimeout limits the export of dirty rows in a killed run.
const killedExportTimeout = 20 * time.Second

// dirtyHint says how to see the dirty rows.
func (m *Master) dirtyHint() string {
	command := "weft dirty " + job.WithoutTableRuns(m.o.Run)
	if table := m.o.Spec.Table; table != nil {
		command += " --table " + job.ShellWord(table.Name)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.dirty != nil && m.dirty.Query != "" && len(m.dirty.Statements) == 0 {
		return m.dirty.Query + ";   or: " + command
	}
	return command + " shows them"
}

// sources returns the name of each split, and its key columns if the reader knows them.
func (m *Master) sources() (names []string, keys [][]string) {
	reader, err := m.newReader()
	if err != nil {
		m.o.Log.Warn("dirty rows are written without the name of their source", "err", err)
	}
	source := m.o.Spec.Reader.Plugin
	info := plugins.SourceInfoOf(reader)
	if info.Name != "" {
		source += " " + info.Name
	}
	if table := m.o.Spec.Table; table != nil {
		source = table.Name + ": " + source
	}
	for id := range m.splitCount() {
		s, name := m.splitOf(id), source
		if s.Label != "" {
			name += " (" + s.Label + ")"
		}
		names = append(names, name)
		var key []string
		if info.Key != nil && !m.plan.Kept.Has(id) {
			key = info.Key(s)
		}
		keys = append(keys, key)
	}
	return names, keys
}
