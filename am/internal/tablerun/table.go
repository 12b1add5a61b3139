package tablerun

import (
	"context"
	"errors"
	"log/slog"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// Table names the job and the stored state of one table.
type Table struct {
	// ID is the id of the table's run, and Folder its run folder.
	ID     string
	Folder checkpoint.Folder
	// Root is the folder of all runs. It finds the positions of this table.
	Root checkpoint.Root
	// Spec has the reader and the writer of this table.
	Spec     *job.Spec
	Registry *plugins.Registry
	Log      *slog.Logger
}

// NewReader makes a reader of the table. plan may be nil.
func (t Table) NewReader(plan *job.Plan) (plugins.Reader, error) {
	return t.Spec.NewReader(t.Registry, t.ID, plan, t.Log)
}

// Target is the writer with which the master prepares and commits a table.
type Target struct {
	Table
	Plan   *job.Plan
	Writer *abilities.Writer
	// Sync is nil if the run leaves no record in the target.
	Sync *tablesync.Run

	accepted []question.Choice // by Ask
}

// OpenTarget makes the writer of the table, and applies the rules of a sync to it. plan may be nil. The caller closes
// the writer.
func (t Table) OpenTarget(plan *job.Plan) (*Target, error) {
	t.Spec = t.Spec.AcceptedIn(plan)
	plugin, err := t.Spec.NewWriter(t.Registry, t.ID, plan, t.Log)
	if err != nil {
		return nil, err
	}
	writer := abilities.OfWriter(plugin)
	if noter := writer.NotebookUser; noter != nil {
		noter.UseNotebook(t.Folder.Notebook())
	}
	target := &Target{Table: t, Plan: plan, Writer: writer}
	target.Sync, err = tablesync.Attach(writer, tablesync.Options{Spec: t.Spec, Registry: t.Registry, Plan: plan, Folder: t.Folder,
		LoggedKeys: target.changedKeys, Ask: target.Ask, FindAnswer: target.findAnswer, Log: t.Log})
	if err != nil {
		job.Close("writer", writer, &err)
		return nil, err
	}
	return target, nil
}

// changedKeys passes the key of each row that the log has changed to visit, once.
func (t *Target) changedKeys(ctx context.Context, visit func(*plugins.Batch) error) (err error) {
	reader, err := t.NewReader(t.Plan)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	changes := abilities.OfReader(reader).Changes
	if changes == nil {
		return &plugins.Error{Class: plugins.Bug, Err: errors.New("the plan has no changes of a log")}
	}
	return changes.ChangedKeys(ctx, visit)
}
