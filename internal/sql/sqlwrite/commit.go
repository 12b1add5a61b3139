package sqlwrite

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/slowway"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Committer = (*Writer)(nil)

// Checkpoints is the run's checkpoint table, beside the target.
func (w *Writer) Checkpoints() Checkpoints {
	return Checkpoints{Dialect: w.System.Dialect, Table: w.quoted(w.checkpointTable()), Run: storedRun(w.Setup.Run)}
}

func (w *Writer) checkpointTable() sqlconn.Table { return w.ownTable(w.Config.CheckpointTable) }

// LoadTable is the table that rows go to: the target, or the staging table.
func (w *Writer) LoadTable() sqlconn.Table {
	if !w.isStaged() || w.isStreamed {
		return w.Target
	}
	staging, _ := w.stagingTables()
	return staging
}

// stagingTables returns the staging table, and the name that the old table has until it is
// dropped.
func (w *Writer) stagingTables() (staging, replaced sqlconn.Table) {
	s, old := StagingNames(w.Setup.Run, w.Target.Name, w.System.NameLimit)
	return sqlconn.Table{Schema: w.Target.Schema, Name: s}, sqlconn.Table{Schema: w.Target.Schema, Name: old}
}

// Prepare implements plugins.Committer. It creates or changes the table, inserts the run's row, runs preSql
// and creates the staging table. A second call skips the finished steps.
func (w *Writer) Prepare(ctx context.Context) error {
	if err := w.prepareTable(ctx); err != nil {
		return err
	}
	if err := w.settleSuspensions(ctx); err != nil {
		return err
	}
	if err := w.refuseUnwritable(ctx); err != nil {
		return err
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	c := w.Checkpoints()
	if w.Config.ExactlyOnce {
		w.takeOverRun(ctx, s)
		o := origin{Table: w.Target.Name, Reads: w.Setup.Reads}
		if c.Run != w.Setup.Run {
			o.Run = w.Setup.Run
		}
		if w.rerunDuplicates() && w.Setup.Source != nil {
			o.Selection = w.Setup.Source.SelectedRows()
		}
		// OceanBase says that a table exists before all sessions see it, if another session is creating it.
		mayPass := func(err error) bool { return w.System.IsCreateConflict(err) || w.System.IsTableMissing(err) }
		err := DefaultBackoff().Do(ctx, mayPass, func() error {
			table := w.checkpointTable()
			if err := w.createInTurn(ctx, table, func() error { return c.Create(ctx, w.ifExists(s, table)) }); err != nil {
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
	for i, statement := range w.Config.PreSQL.For(w.quoted(w.Target)) {
		if err := w.runOnce(ctx, s, i, statement); err != nil {
			return w.System.WrapError(fmt.Sprintf("run preSql[%d]", i), err)
		}
	}
	switch {
	case !w.Config.ExactlyOnce:
		return nil
	case !w.isStaged():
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
		if err := w.createStaging(ctx, s); err != nil {
			return w.System.WrapError("create staging table "+w.LoadTable().String(), err)
		}
	}
	return w.explainTakeOver(ctx, w.recordTarget(ctx, s))
}

func (w *Writer) createStaging(ctx context.Context, s Session) error {
	if w.plan.rebuilds() {
		return w.createDesignedStaging(ctx, s)
	}
	if w.buildsKeyLater {
		return w.System.KeyBuilder.CreateStaging(ctx, s, w.Target, w.LoadTable())
	}
	return w.System.CreateStaging(ctx, s, w.Target, w.LoadTable())
}

// refuseUnwritable checks the table before preSql changes it. A table that the run has just created needs no check.
func (w *Writer) refuseUnwritable(ctx context.Context) error {
	if w.plan != nil && w.plan.Creates && len(w.Config.PreSQL) == 0 && !w.Config.Staging() {
		return nil
	}
	t, err := w.describeTarget(ctx)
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

// RefuseStaging returns an error if the job uses staging and the swap would lose a property of the
// target.
func (w *Writer) RefuseStaging(ctx context.Context) error {
	if !w.Config.Staging() || !w.Config.Syncs() && w.plan.needsNoSwap() {
		return nil
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	if merger := w.System.Merger; w.Config.Syncs() && merger != nil { // it needs no swap
		if merger.Refuse == nil {
			return nil
		}
		return merger.Refuse(ctx, s, w.Target)
	}
	err = w.System.CheckStaging(ctx, s, w.Target)
	if refusal, ok := errors.AsType[*plugins.Error](err); ok && refusal.Reason == plugins.ReasonConfig && (strings.Contains(err.Error(), "foreign key") || w.isLinked(ctx, s)) {
		refusal.Hint = w.System.Parents.replaceHint()
	}
	return err
}

// isLinked reports whether a foreign key is known to begin or end at the target, so that a plain DELETE may not empty it.
func (w *Writer) isLinked(ctx context.Context, s Session) bool {
	if w.System.Refiller == nil {
		return false
	}
	isLinked, err := w.System.Refiller.IsLinked(ctx, s, w.Target)
	return err == nil && isLinked
}

// runOnce runs preSql or postSql statement n. With checkpoints it runs only once.
func (w *Writer) runOnce(ctx context.Context, s Session, n int, statement string) error {
	w.isSessionAltered = w.isSessionAltered || mayAlterSession(statement)
	f := func() error {
		_, err := s.Exec(ctx, statement)
		return err
	}
	if !w.Config.ExactlyOnce {
		return f()
	}
	return DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error { return w.Checkpoints().RunOnce(ctx, s, n, f) })
}

// Fence implements plugins.Committer.
func (w *Writer) Fence(ctx context.Context, generation int64, adopted []plugins.Attempt) error {
	if !w.Config.ExactlyOnce {
		return nil
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	w.takeOverRun(ctx, s)
	w.killFencedSessions(ctx, s, generation, adopted)
	err = DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error { return w.Checkpoints().Fence(ctx, s, generation, adopted) })
	return w.System.WrapError("fence "+w.Target.String(), w.explainTakeOver(ctx, w.explainMissingCheckpoints(err)))
}

// explainMissingCheckpoints says what a missing checkpoint table means.
func (w *Writer) explainMissingCheckpoints(err error) error {
	if !w.System.IsTableMissing(err) {
		return err
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Hint: "start the run again after checking the target",
		Err: fmt.Errorf("the table of checkpoints is gone: %w", err)}
}

// Audit is plugins.TargetInfo.Audit. It checks that the checkpoints, the staging table and the rows
// still exist.
func (w *Writer) Audit(ctx context.Context, units []plugins.Manifest) error {
	if !w.Config.ExactlyOnce {
		return nil
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	hint := "start a new run after checking the target"
	if err = w.Checkpoints().Audit(ctx, s, units); err == nil && w.isStaged() {
		hint = "start a new run: the rows loaded so far are gone"
		_, err = s.Query(ctx, "SELECT 1 FROM "+w.quoted(w.LoadTable())+" WHERE 1 = 0")
	}
	if w.System.IsTableMissing(err) {
		err = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonGone, Err: err, Hint: hint}
	}
	if err == nil {
		err = w.checkRowsExist(ctx, s, units, true)
	}
	return w.System.WrapError("look after "+w.Target.String(), w.explainTakeOver(ctx, err))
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
	// Units name the files with the keys of a sync.
	Units []plugins.Manifest `json:"units,omitempty"`
	// IsNoted says that a finished swap has left a trace; see swap.go. That of weft 0.5.0 has left none.
	IsNoted bool `json:"noted,omitempty"`
}

// Plan implements plugins.Committer. It compares the accepted units with the checkpoints, and
// those with the table, to detect a restored or truncated target.
func (w *Writer) Plan(ctx context.Context, units []plugins.Manifest) (_ []plugins.Op, err error) {
	defer func() { err = w.explainTakeOver(ctx, err) }()
	if w.Config.ExactlyOnce {
		s, err := w.Connect(ctx)
		if err != nil {
			return nil, err
		}
		w.reportSlowLoad(s, units)
		err = w.Checkpoints().Complete(ctx, s, units)
		if err == nil {
			err = w.checkRowsExist(ctx, s, units, false)
		}
		if err != nil {
			return nil, w.System.WrapError("plan the commit to "+w.Target.String(), err)
		}
	}
	complete, mark, err := w.tableOps(ctx, units)
	if err != nil {
		return nil, err
	}
	counters, err := w.counterOps(ctx)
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
	if w.isStaged() {
		staging, replaced := w.stagingTables()
		if w.Config.Syncs() {
			op, err := w.syncOp(ctx, w.session, units)
			ops, errs = append(ops, op), append(errs, w.System.WrapError("compare the keys of "+output, err))
		} else {
			add(opSwap, fmt.Sprintf("put %s in the place of %s", staging, w.Target), output, opData{IsNoted: true})
			ops[len(ops)-1].IsLong = !w.Config.Staging() || w.mayRefill() // it may insert all rows
		}
		add(opDrop, fmt.Sprintf("drop %s, the table that was replaced", replaced), "", opData{})
		output = ""
	}
	ops = slices.Concat(ops, triggers, complete, counters, validate)
	for i, statement := range w.Config.PostSQL.For(w.quoted(w.Target)) {
		add(opPostSQL, fmt.Sprintf("run postSql[%d]", i), "", opData{Number: len(w.Config.PreSQL) + i, Statement: statement})
	}
	ops = append(ops, mark...)
	if w.Config.ExactlyOnce {
		add(opForget, "remove the run's checkpoints beside "+w.Target.String(), output, opData{})
	}
	return ops, errors.Join(errs...)
}

// noticeableRows is the size of a load from which a slower way to send its rows is worth a line in the summary.
const noticeableRows = 50_000

// reportSlowLoad tells the summary if the server has kept a large load from the fastest way.
func (w *Writer) reportSlowLoad(s Session, units []plugins.Manifest) {
	var rows int64
	for _, unit := range units {
		rows += unit.Counters.RowsWritten
	}
	isComparison := w.Config.Syncs() && w.plan != nil && w.plan.ComparedKey != nil // it sends only the rows that differ
	if w.System.ExplainSlowLoad == nil || rows < noticeableRows || isComparison {
		return
	}
	if why := w.System.ExplainSlowLoad(s); why != "" {
		slowway.Report(w.Setup.Log, why)
	}
}

// Apply implements plugins.Committer.
func (w *Writer) Apply(ctx context.Context, op plugins.Op) error {
	var d opData
	if len(op.Data) > 0 {
		if err := json.Unmarshal(op.Data, &d); err != nil {
			return fmt.Errorf("%s: %w", op.Label, err)
		}
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	if w.Config.ExactlyOnce {
		w.takeOverRun(ctx, s)
	}
	err = w.System.WrapError(op.Label, w.apply(ctx, s, op.Do, d))
	if op.Do == opSync {
		return w.explainConstraint(err)
	}
	var classed *plugins.Error
	if (op.Do == opPostSQL || op.Do == opComplete) && errors.As(err, &classed) && classed.Class != plugins.Transient {
		classed.Hint = fmt.Sprintf("all rows are in the table; fix the cause, then weft resume %[1]s. "+
			"Or run it by hand, and give the next run of the job --give-up %[1]s", w.Setup.Run)
	}
	return err
}

func (w *Writer) apply(ctx context.Context, s Session, do string, d opData) error {
	_, replaced := w.stagingTables()
	switch do {
	case opSwap:
		return w.applySwap(ctx, s, d.IsNoted)
	case opRestoreKeys:
		return w.restoreKeys(ctx)
	case opResumeTriggers:
		return w.resumeAfterCopy(ctx)
	case opValidateKeys:
		return w.ValidateKeys(ctx)
	case opSync:
		return w.applySync(ctx, s, d)
	case opPosition:
		return nil
	case opCounters:
		return w.moveCounters(ctx, s)
	case opDrop:
		return w.drop(ctx, s, replaced)
	case opPostSQL:
		return w.runOnce(ctx, s, d.Number, d.Statement)
	case opComplete:
		if err := w.adoptConcessions(ctx); err != nil {
			return err
		}
		return w.conceding(ctx, w.blameMissingIndex, func() error { return w.creatorOn(s).applyTableOp(ctx, do, d.Rows) })
	case opStoreDesign:
		return w.creatorOn(s).applyTableOp(ctx, do, d.Rows)
	case opForget:
		return DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error { return w.Checkpoints().Delete(ctx, s) })
	}
	return &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("operation %q is none of this writer's", do)}
}

func (w *Writer) drop(ctx context.Context, s Session, t sqlconn.Table) error {
	_, err := s.Exec(ctx, w.System.DropTable(w.quoted(t)))
	if err != nil && w.System.IsTableMissing(err) {
		return nil
	}
	return err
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
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	if w.Config.Syncs() {
		return w.System.WrapError("abort", w.dropRun(ctx, s, w.Setup.Run))
	}
	mayBuildKeyLater := w.System.KeyBuilder != nil // the plan that would tell may be damaged
	if w.isStaged() || mayBuildKeyLater {
		staging, _ := w.stagingTables()
		if err := w.drop(ctx, s, staging); err != nil {
			return w.System.WrapError("drop staging table "+staging.String(), err)
		}
	}
	err = w.Checkpoints().Delete(ctx, s)
	if w.System.IsTableMissing(err) { // the table was never created
		return nil
	}
	return w.System.WrapError("abort", err)
}

// IrreversibleRows is plugins.TargetInfo.IrreversibleRows. Only rows inserted directly into the target count: a new run
// overwrites rows written by key, and a staging table is dropped.
func (w *Writer) IrreversibleRows() string {
	if w.isStaged() || w.Config.writes != Insert {
		return ""
	}
	return "the rows that it has inserted into the target"
}

// Guarantee is plugins.TargetInfo.Guarantee.
func (w *Writer) Guarantee() (plugins.Guarantee, string) {
	table, writes := w.Config.CheckpointTable, w.Config.writes
	switch {
	case !w.Config.ExactlyOnce && writes == Insert:
		return plugins.AtLeastOnce, "exactlyOnce is false: the rows of a unit that was under way when something failed may be inserted again"
	case !w.Config.ExactlyOnce:
		return plugins.EffectivelyOnce, fmt.Sprintf("exactlyOnce is false: a unit may be written again, and %s by key ends in the same rows", writes)
	case w.Config.Syncs():
		return plugins.ExactlyOnce, "the changes of a table are collected in a staging table, and applied in one step"
	case w.isStaged():
		return plugins.ExactlyOnce, "rows and their checkpoint (" + table + ") are committed together to a staging table, which takes the table's place in one step"
	case writes == Insert:
		return plugins.ExactlyOnce, "the rows of a unit and their checkpoint (" + table + ") are one transaction; rows are visible from then on"
	}
	return plugins.EffectivelyOnce, fmt.Sprintf("the rows of a unit and their checkpoint (%s) are one transaction, so each is written once; of source rows with one key the last remains", table)
}
