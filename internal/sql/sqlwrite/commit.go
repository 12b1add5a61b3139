package sqlwrite

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlmigrate"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// Prepare implements plugins.Committer. It creates or changes the table, inserts the run's row, runs preSql
// and creates the staging table. A second call skips the finished steps.
func (w *Writer) Prepare(ctx context.Context) error {
	if err := w.Migrator.Prepare(ctx, w.readsOnlyChanges()); err != nil {
		return err
	}
	if err := w.settleSuspensions(ctx); err != nil {
		return err
	}
	if err := w.refuseUnwritable(ctx); err != nil {
		return err
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	c := w.DB.Checkpoints()
	if w.Config.ExactlyOnce {
		w.DB.TakeOverRun(ctx, s)
		o := sqldb.RunOrigin{Table: w.Target.Name, Part: w.Config.Part().String(), Reads: w.Setup.Reads, StagesFiles: w.StagesFiles}
		if c.Run != w.Setup.Run {
			o.Run = w.Setup.Run
		}
		if w.rerunDuplicates() && w.Setup.Source != nil {
			o.Selection = w.Setup.Source.SelectedRows()
		}
		// OceanBase says that a table exists before all sessions see it, if another session is creating it.
		mayPass := func(err error) bool { return w.System.IsCreateConflict(err) || w.System.IsTableMissing(err) }
		err := sqldb.DefaultBackoff().Do(ctx, mayPass, func() error {
			table := w.DB.CheckpointTable()
			if err := w.DB.CreateInTurn(ctx, table, func() error { return c.Create(ctx, w.DB.IfExists(s, table)) }); err != nil {
				return err
			}
			return c.Begin(ctx, s, w.Setup.Planned, o)
		})
		if err != nil {
			return w.System.WrapError("make the checkpoints of run "+w.Setup.Run, err)
		}
		if err := w.refuseActive(ctx, s); err != nil {
			return w.System.WrapError("look for unfinished runs", err)
		}
	}
	for i, statement := range w.Config.PreSQL.For(w.Quoted(w.Target)) {
		if err := w.runOnce(ctx, s, i, statement); err != nil {
			return w.System.WrapError(fmt.Sprintf("run preSql[%d]", i), err)
		}
	}
	switch {
	case !w.Config.ExactlyOnce:
		return nil
	case !w.IsStaged(), w.StagesFiles:
		if err := w.refuseUnfinished(ctx, s); err != nil { // after preSql, which may have deleted its rows
			return w.System.WrapError("look for unfinished runs", err)
		}
		if err := w.giveUpReplaced(ctx, s); err != nil {
			return w.System.WrapError("give up the runs whose rows preSql has deleted", err)
		}
	default:
		meetOthers := w.warnOfStaging
		if w.Config.Syncs() {
			meetOthers = w.prepareSync
		}
		if err := meetOthers(ctx, s); err != nil {
			return w.System.WrapError("look for unfinished runs", err)
		}
	}
	if w.IsStaged() {
		if err := w.createStaging(ctx, s); err != nil {
			return w.System.WrapError("create staging table "+w.LoadTable().String(), err)
		}
	}
	return w.DB.ExplainTakeOver(ctx, w.recordTarget(ctx, s))
}

// refuseUnwritable checks the table before preSql changes it. A table that the run has just created needs no check.
func (w *Writer) refuseUnwritable(ctx context.Context) error {
	if w.Migrator.Plan != nil && w.Migrator.Plan.Creates && len(w.Config.PreSQL) == 0 && !w.Config.Staging() {
		return nil
	}
	t, err := w.DB.DescribeTarget(ctx)
	if err == nil {
		err = t.Unwritable
	}
	if err == nil {
		err = w.RefuseStaging(ctx)
	}
	if err != nil {
		return err
	}
	return w.refuseDenied(ctx, t)
}

// runOnce runs preSql or postSql statement n. With checkpoints it runs only once.
func (w *Writer) runOnce(ctx context.Context, s sqldb.Session, n int, statement string) error {
	if mayAlterSession(statement) {
		w.DB.MarkSessionAltered()
	}
	f := func() error {
		if zoned, ok := s.(sqldb.ZonedSession); ok {
			return zoned.ExecJobSQL(ctx, statement)
		}
		return sqldb.ExecAll(ctx, s, statement)
	}
	if !w.Config.ExactlyOnce {
		return f()
	}
	return sqldb.DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error { return w.DB.Checkpoints().RunOnce(ctx, s, n, f) })
}

// Fence implements plugins.Committer.
func (w *Writer) Fence(ctx context.Context, generation int64, adopted []plugins.Attempt) error {
	if !w.Config.ExactlyOnce {
		return nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	w.DB.TakeOverRun(ctx, s)
	w.DB.KillFencedSessions(ctx, s, generation, adopted)
	err = sqldb.DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error { return w.DB.Checkpoints().Fence(ctx, s, generation, adopted) })
	return w.System.WrapError("fence "+w.Target.String(), w.DB.ExplainTakeOver(ctx, w.explainMissingCheckpoints(err)))
}

// explainMissingCheckpoints says what a missing checkpoint table means.
func (w *Writer) explainMissingCheckpoints(err error) error {
	if !w.System.IsTableMissing(err) {
		return err
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Hint: "start the run again after checking the target",
		Err: fmt.Errorf("the table of checkpoints is gone: %w", err)}
}

// Audit checks that the checkpoints, the staging table and the rows of a resumed run still exist.
func (w *Writer) Audit(ctx context.Context, units []plugins.Manifest) error {
	if !w.Config.ExactlyOnce {
		return nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	hint := remedy.Hint("%s after checking the target", remedy.NewRun)
	if err = w.DB.Checkpoints().Audit(ctx, s, units); err == nil && w.IsStaged() {
		hint = remedy.Hint("%s: the rows loaded so far are gone", remedy.NewRun)
		_, err = s.Query(ctx, "SELECT 1 FROM "+w.Quoted(w.LoadTable())+" WHERE 1 = 0")
	}
	if w.System.IsTableMissing(err) {
		err = (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonGone, Err: err}).WithAdvice(hint)
	}
	if err == nil {
		err = w.checkRowsExist(ctx, s, units, true)
	}
	return w.System.WrapError("look after "+w.Target.String(), w.DB.ExplainTakeOver(ctx, err))
}

// The operations of a commit plan.
const (
	opSwap    = "swap"
	opDrop    = "drop"
	opPostSQL = "postSql"
	opForget  = "forget"
)

// opData holds the arguments of an operation that are not in the settings.
type opData struct {
	Number    int    `json:"number,omitempty"`
	Statement string `json:"statement,omitempty"`
	Rows      int64  `json:"rows,omitempty"`
	// IsNoted says that a finished swap has left a trace in the target. Otherwise a missing trace proves nothing.
	IsNoted bool `json:"noted,omitempty"`
}

// Plan implements plugins.Committer. It compares the accepted units with the checkpoints, and
// those with the table, to detect a restored or truncated target.
func (w *Writer) Plan(ctx context.Context, units []plugins.Manifest) (_ []plugins.Op, err error) {
	defer func() { err = w.DB.ExplainTakeOver(ctx, err) }()
	if w.Config.ExactlyOnce {
		s, err := w.DB.Connect(ctx)
		if err != nil {
			return nil, err
		}
		w.reportSlowLoad(s, units)
		err = w.DB.Checkpoints().Complete(ctx, s, units)
		if err == nil {
			err = w.checkRowsExist(ctx, s, units, false)
		}
		if err != nil {
			return nil, w.System.WrapError("plan the commit to "+w.Target.String(), err)
		}
	}
	complete, mark, err := w.Migrator.TableOps(ctx, units)
	if err != nil {
		return nil, err
	}
	sequences, err := w.Migrator.SequenceOps(ctx)
	if err != nil {
		return nil, err
	}
	ops, validate, err := w.keyOps(ctx)
	if err != nil {
		return nil, err
	}
	triggers, err := w.triggerOps(ctx)
	if err != nil {
		return nil, err
	}
	var errs []error
	add := func(do, label, output string, d opData) {
		data, err := json.Marshal(d)
		ops, errs = append(ops, plugins.Op{Do: do, Label: label, Output: output, Data: data}), append(errs, err)
	}
	output := w.Target.String()
	if w.IsStaged() {
		staging, replaced := w.StagingTables()
		if w.Config.Syncs() {
			op, err := w.sync.PlanChanges(ctx, w.DB.Session(), units)
			ops, errs = append(ops, op), append(errs, w.System.WrapError("compare the keys of "+output, err))
		} else {
			label := pick.If(w.StagesFiles, "move the rows of %s into %s", "put %s in the place of %s")
			add(opSwap, fmt.Sprintf(label, staging, w.Target), output, opData{IsNoted: true})
			ops[len(ops)-1].IsLong = !w.Config.ReplacesTable() || w.MayRefill() // it may insert all rows
		}
		add(opDrop, fmt.Sprintf("drop %s, the table that was replaced", replaced), "", opData{})
		output = ""
	}
	ops = slices.Concat(ops, triggers, complete, sequences, validate)
	for i, statement := range w.Config.PostSQL.For(w.Quoted(w.Target)) {
		add(opPostSQL, fmt.Sprintf("run postSql[%d]", i), "", opData{Number: len(w.Config.PreSQL) + i, Statement: statement})
	}
	ops = append(ops, mark...)
	if w.Config.ExactlyOnce {
		add(opForget, "remove the run's checkpoints beside "+w.Target.String(), output, opData{})
	}
	return ops, errors.Join(errs...)
}

// Apply implements plugins.Committer.
func (w *Writer) Apply(ctx context.Context, op plugins.Op) error {
	var d opData
	if len(op.Data) > 0 {
		if err := json.Unmarshal(op.Data, &d); err != nil {
			return fmt.Errorf("%s: %w", op.Label, err)
		}
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	if w.Config.ExactlyOnce {
		w.DB.TakeOverRun(ctx, s)
	}
	if op.Do == rowsync.OpSync {
		return w.sync.ApplyChanges(ctx, s, op)
	}
	err = w.System.WrapError(op.Label, w.apply(ctx, s, op.Do, d))
	var classed *plugins.Error
	if (op.Do == opPostSQL || op.Do == sqlmigrate.OpComplete) && errors.As(err, &classed) && classed.Class != plugins.Transient {
		classed.Hint, classed.Advice = remedy.Hint("all rows are in the table; fix the cause, then %s. Or run it by hand, and give the next run of the job %s",
			remedy.Resume.Of(w.Setup.Run), remedy.GiveUp.To(w.Setup.Run)).Fields()
	}
	return err
}

func (w *Writer) apply(ctx context.Context, s sqldb.Session, do string, d opData) error {
	_, replaced := w.StagingTables()
	switch do {
	case opSwap:
		return w.applySwap(ctx, s, d.IsNoted)
	case opRestoreKeys:
		return w.DB.RestoreForeignKeys(ctx)
	case opResumeTriggers:
		return w.resumeTriggers(ctx)
	case opValidateKeys:
		return w.DB.ValidateKeys(ctx)
	case upgrade.SyncOpOfPosition:
		return nil
	case sqlmigrate.OpSequences:
		return w.Migrator.MoveSequences(ctx, s)
	case opDrop:
		return w.DB.DropIfExists(ctx, s, replaced)
	case opPostSQL:
		return w.runOnce(ctx, s, d.Number, d.Statement)
	case sqlmigrate.OpComplete, sqlmigrate.OpStoreDesign:
		return w.Migrator.ApplyOp(ctx, s, do, d.Rows)
	case opForget:
		return sqldb.DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error { return w.DB.Checkpoints().Delete(ctx, s) })
	}
	return &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("operation %q is none of this writer's", do)}
}

// Abort implements plugins.Committer. Rows committed directly to the target stay, because they
// look like all others.
func (w *Writer) Abort(ctx context.Context) error {
	if err := w.RestoreTable(ctx); err != nil {
		return err
	}
	if !w.Config.ExactlyOnce {
		return nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	if w.Config.Syncs() {
		return w.System.WrapError("abort", w.DB.DropRun(ctx, s, w.Setup.Run))
	}
	if staging, exists := w.stagingOf(ctx, s, w.Setup.Run); exists || w.IsStaged() { // the plan that would tell may be damaged
		if err := w.DB.DropIfExists(ctx, s, staging); err != nil {
			return w.System.WrapError("drop staging table "+staging.String(), err)
		}
	}
	if w.Config.Staging() {
		if err := w.dropReplaced(ctx, s); err != nil {
			return w.System.WrapError("drop the table that was replaced", err)
		}
	}
	err = w.DB.Checkpoints().Delete(ctx, s)
	if w.System.IsTableMissing(err) { // the table was never created
		return nil
	}
	return w.System.WrapError("abort", err)
}

// dropReplaced frees the name that the next swap of this run id needs, after a try that has stopped behind its swap.
// Without the target, the replaced table may have the only copy of the rows, and stays.
func (w *Writer) dropReplaced(ctx context.Context, s sqldb.Session) error {
	if hasTarget, err := w.DB.HasTable(ctx, s, w.Target); !hasTarget || err != nil {
		return err
	}
	_, replaced := w.StagingTables()
	return w.DB.DropIfExists(ctx, s, replaced)
}

var changesOnlyTables = lazyregexp.New(`(?i)^\s*(truncate|delete|analyze)\s`)

// mayAlterSession reports whether a statement of the job may leave a setting, a lock or a temporary table.
func mayAlterSession(statement string) bool {
	return !changesOnlyTables().MatchString(statement) || sqltext.HasSeveralStatements(statement)
}
