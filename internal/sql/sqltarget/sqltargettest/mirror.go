package sqltargettest

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Mirror is a job that syncs tables from one file into another. A test may change its fields between two runs.
type Mirror struct {
	t              *testing.T
	Source, Target *File
	// Settings is a JSON object with further settings of the writer. It may also name another mode.
	Settings  string
	Migration plugins.Migration
	// RepeatsSteps makes a second writer repeat each step of a run, as a new master does after a kill. The test fails if
	// that changes the table.
	RepeatsSteps bool

	runs int
}

// NewMirror runs some statements in a new source. The target is empty.
func NewMirror(t *testing.T, statements ...string) *Mirror {
	t.Helper()
	return &Mirror{t: t, Source: NewFile(t, statements...), Target: NewFile(t), Settings: "{}", Migration: plugins.Migration{HasAllRows: true}}
}

// Sync is a whole run that must succeed.
func (m *Mirror) Sync(table string) *Run {
	m.t.Helper()
	r, err := m.TrySync(table)
	Must(m.t, err)
	return r
}

// TrySync is a whole run. It stops at the first error, and does not clean up.
func (m *Mirror) TrySync(table string) (*Run, error) {
	m.t.Helper()
	r, err := m.tryStage(table)
	if err != nil {
		return r, err
	}
	return r, r.Commit()
}

// Stage is a run up to its commit.
func (m *Mirror) Stage(table string) *Run {
	m.t.Helper()
	r, err := m.tryStage(table)
	Must(m.t, err)
	return r
}

func (m *Mirror) tryStage(table string) (*Run, error) {
	m.t.Helper()
	r, err := m.tryPlan(table)
	if err == nil {
		err = r.Prepare()
	}
	if err == nil {
		err = r.Load()
	}
	return r, err
}

// Plan returns a planned run, which has changed nothing yet.
func (m *Mirror) Plan(table string) *Run {
	m.t.Helper()
	r, err := m.tryPlan(table)
	Must(m.t, err)
	return r
}

func (m *Mirror) tryPlan(table string) (*Run, error) {
	m.t.Helper()
	m.runs++
	r := &Run{mirror: m, settings: m.Settings, table: table, Setup: NewSetup(fmt.Sprint("run-", m.runs)), Notebook: notebook{}}
	r.Setup.Planned = time.Now()
	r.Setup.Migration = m.Migration
	r.Setup.Columns, r.Setup.Definition = m.Source.describe(table)

	w := r.NewWriter()
	defer w.Close()
	written, found, err := w.Map(m.t.Context(), r.Setup.Columns)
	if err := cmp.Or(err, firstFailure(found)); err != nil {
		return r, err
	}
	r.written = written
	r.SchemaChanges = w.TargetInfo().SchemaChanges
	r.Setup.Survey, err = w.Survey(m.t.Context())
	return r, err
}

// WantEqual checks that a table has the same rows on both sides.
func (m *Mirror) WantEqual(table string) {
	m.t.Helper()
	m.Target.Want("SELECT * FROM "+table, m.Source.Rows("SELECT * FROM "+table)...)
}
