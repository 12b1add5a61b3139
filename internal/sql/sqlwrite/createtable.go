package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// Each step here looks into the catalogue, and then does what the design still needs. So it can be repeated by the next
// master, and it notices what another run has done meanwhile.

// prepareTable creates or changes the table, as the plan says.
func (w *Writer) prepareTable(ctx context.Context) error {
	p, err := w.tablePlan()
	if err != nil || p == nil || !p.changesMark() {
		return err
	}
	s, d, err := w.ddl(ctx)
	if err != nil {
		return err
	}
	w.takeOverRun(ctx, s) // a replaced master may hang in the same step
	if p.Creates {
		return w.ddlError("create table "+w.Target.String(), w.createTable(ctx, s, d, p))
	}
	// Without the lock, a run could narrow a column that another has just widened.
	lock := w.tagOfRun("", runSplit)
	defer w.System.Untag(ctx, s, lock)
	if err := DefaultBackoff().Do(ctx, func(error) bool { return true }, func() error {
		if w.System.Tag(ctx, s, lock); w.System.IsTagged(ctx, s, lock) {
			return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonTimeout, Op: "change table " + w.Target.String(), Err: errors.New("another run is changing it")}
		}
		return nil
	}); err != nil {
		return err
	}
	return w.ddlError("change table "+w.Target.String(), w.repeatAfterConflict(ctx, d, func() error { return w.alterTable(ctx, s, d, p) }))
}

// repeatAfterConflict repeats a step that has met another session.
func (w *Writer) repeatAfterConflict(ctx context.Context, d sqlddl.Dialect, step func() error) error {
	return DefaultBackoff().Do(ctx, func(err error) bool {
		return w.System.IsCreateConflict(err) || w.System.IsLockConflict(err) || d.IsNameTaken(err)
	}, step)
}

// ddlError classifies the error of a step. The ordinary hint for a missing permission concerns rows.
func (w *Writer) ddlError(op string, err error) error {
	err = w.System.WrapError(op, err)
	var classed *plugins.Error
	if errors.As(err, &classed) && classed.Reason == plugins.ReasonPermission {
		classed.Hint = "let the account create and alter tables, or run the statements that weft plan prints by hand"
	}
	return err
}

// execTogether runs statements and then last, in one transaction if the server can.
func execTogether(ctx context.Context, s Session, d sqlddl.Dialect, statements []string, last func() error) error {
	all := func() error {
		for _, statement := range statements {
			if _, err := s.Exec(ctx, statement); err != nil {
				return err
			}
		}
		if last == nil {
			return nil
		}
		return last()
	}
	if !d.Traits().Transactional || len(statements) == 0 {
		return all()
	}
	return WithTransaction(ctx, s, all)
}

// earlyIndexes returns the indexes that a table gets before its rows. For a small table that is faster. A unique index
// always comes later, so that the size of a table does not decide what becomes of duplicates.
func (w *Writer) earlyIndexes(d sqlddl.Dialect, design *sqlddl.Table) []plugins.Index {
	if _, ok := d.(sqlddl.IndexCreator); !w.Setup.IsSmall || !ok && !d.Traits().Transactional {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(design.Indexes), func(index plugins.Index) bool { return index.Unique || index.Method != "" })
}

// createStatements returns those that create a design, with some of its indexes.
func (w *Writer) createStatements(d sqlddl.Dialect, design *sqlddl.Table, indexes []plugins.Index) []string {
	t := *design
	if t.ForeignKeys = nil; d.Traits().ForeignKeysInCreate {
		t.ForeignKeys = w.expectedForeignKeys(d, design)
	}
	if creator, ok := d.(sqlddl.IndexCreator); ok {
		return creator.CreateWithIndexes(&t, indexes)
	}
	if len(indexes) == 0 {
		return d.Create(&t)
	}
	return append(d.Create(&t), d.AddIndexes(&t, indexes)...)
}

// createTable first assumes that all is as the plan has found it, which saves a look into the catalogue.
func (w *Writer) createTable(ctx context.Context, s Session, d sqlddl.Dialect, p *tablePlan) error {
	isFirst := !p.CreatesSchema
	return w.repeatAfterConflict(ctx, d, func() error {
		if !isFirst {
			return w.createIfMissing(ctx, s, d, p)
		}
		isFirst = false
		early := w.earlyIndexes(d, p.Design)
		err := w.marks(s, d).setAfter(ctx, w.createStatements(d, p.Design, early), p.Mark)
		p.hasIndexes = err == nil && len(early) == len(p.Design.Indexes)
		return err
	})
}

func (w *Writer) createIfMissing(ctx context.Context, s Session, d sqlddl.Dialect, p *tablePlan) error {
	place, err := d.Locate(ctx, s.Query, w.Target)
	if err == nil && place.CreateSchema != "" {
		_, err = s.Exec(ctx, place.CreateSchema)
	}
	if err != nil {
		return err
	}
	statements := w.createStatements(d, p.Design, nil)
	if place.Identity != "" {
		if err := w.checkCreated(ctx, s, d, p.Design); err != nil {
			return err
		}
		if statements = statements[1:]; d.Traits().Transactional { // otherwise the comments may be missing
			statements = nil
		}
	}
	return w.marks(s, d).setAfter(ctx, statements, p.Mark)
}

// checkCreated accepts a table that has appeared since the plan, if it is the designed one. Then an earlier master or
// another run has created it.
func (w *Writer) checkCreated(ctx context.Context, s Session, d sqlddl.Dialect, design *sqlddl.Table) error {
	have, err := w.inspect(ctx, s, d, w.Target)
	if err != nil {
		return err
	}
	sameColumn := func(a, b sqlddl.Column) bool {
		return a.Name == b.Name && (a.NotNull == b.NotNull || b.Identity != nil)
	}
	if slices.EqualFunc(have.Columns, design.Columns, sameColumn) && slices.Equal(have.Key, design.Key) && len(sqlddl.Compare(d, design, have, nil).Changes) == 0 {
		return nil
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Hint: "nothing was written; start a new run",
		Err: errors.New("somebody else has created it with other columns since the run was planned")}
}

func (w *Writer) alterTable(ctx context.Context, s Session, d sqlddl.Dialect, p *tablePlan) error {
	var statements []string
	if p.Alters {
		have, err := w.inspect(ctx, s, d, w.Target)
		if err != nil {
			return err
		}
		diff := sqlddl.Compare(d, p.Design, have, p.Known)
		if len(diff.Refused) > 0 {
			return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Hint: "nothing was written; start a new run",
				Err: fmt.Errorf("it has changed since the run was planned: %s", strings.Join(diff.Refused, "; "))}
		}
		if len(diff.Changes) > 0 {
			if statements, err = d.Alter(have, diff.Changes); err != nil {
				return err
			}
		}
	}
	if p.Mark == nil {
		return execTogether(ctx, s, d, statements, nil)
	}
	return w.marks(s, d).setAfter(ctx, statements, p.Mark)
}

// The operations of a commit plan for a table that weft has created.
const (
	opComplete = "complete"
	opMark     = "mark"
)

// laterStatements returns what follows the load into a table, for weft plan.
func (w *Writer) laterStatements(d sqlddl.Dialect, design, have *sqlddl.Table) (list []string) {
	if indexes := sqlddl.MissingIndexes(design, have); len(indexes) > 0 {
		list = d.AddIndexes(design, indexes)
	}
	list = append(list, d.AfterLoad(sqlddl.Counters(design, have), 0)...)
	keys := slices.DeleteFunc(w.expectedForeignKeys(d, design), func(k plugins.ForeignKey) bool { return !have.Lacks(k) })
	if len(keys) > 0 && !d.Traits().ForeignKeysInCreate {
		list = append(list, d.AddForeignKeys(design, keys)...)
	}
	return list
}

// tableOps returns the operations that complete a table of weft's: one before postSql, and one after it. Each may be nil.
func (w *Writer) tableOps(ctx context.Context, units []plugins.Manifest) (complete, mark []plugins.Op, err error) {
	p, err := w.tablePlan()
	if err != nil || p == nil || p.Mark == nil {
		return nil, nil, err
	}
	_, d, err := w.ddl(ctx)
	if err != nil {
		return nil, nil, err
	}
	rows := rowsWritten(units)
	if !p.Creates && !w.Config.Staging() {
		rows = 0 // the server keeps the statistics of a table in use
	}
	if t := p.Design; len(t.Indexes) > 0 && !p.hasIndexes || len(t.ForeignKeys) > 0 && w.Setup.Table == "" || len(d.AfterLoad(t, rows)) > 0 {
		complete = []plugins.Op{{Do: opComplete, Label: "complete the indexes, counters and statistics of " + w.Target.String(), IsLong: true,
			Data: fmt.Appendf(nil, `{"rows":%d}`, rows)}}
	}
	if complete != nil || w.Config.Staging() || len(w.Config.PreSQL)+len(w.Config.PostSQL) > 0 {
		mark = []plugins.Op{{Do: opMark, Label: "note that weft has created " + w.Target.String()}}
	}
	return complete, mark, nil
}

// applyTableOp does an operation of tableOps.
func (w *Writer) applyTableOp(ctx context.Context, s Session, do string, rows int64) error {
	p, err := w.tablePlan()
	if err != nil || p == nil {
		return err
	}
	d := w.System.DDL(s)
	if do == opMark {
		return w.repeatAfterConflict(ctx, d, func() error { return w.marks(s, d).setAfter(ctx, nil, p.Mark) })
	}
	if err := w.repeatAfterConflict(ctx, d, func() error { return w.completeTable(ctx, s, d, p.Design, rows) }); err != nil || w.Setup.Table != "" {
		return err
	}
	return w.addForeignKeys(ctx, s, d, p.Design, w.expectedForeignKeys(d, p.Design))
}

// completeTable adds the missing indexes, sets the counters and collects statistics.
func (w *Writer) completeTable(ctx context.Context, s Session, d sqlddl.Dialect, design *sqlddl.Table, rows int64) error {
	have, err := w.inspect(ctx, s, d, w.Target)
	if err != nil {
		return err
	}
	if missing := sqlddl.MissingIndexes(design, have); len(missing) > 0 {
		err = execEach(ctx, s, d.AddIndexes(design, missing))
	}
	if err != nil && d.IsNameTaken(err) {
		err = w.addIndexesSingly(ctx, s, d, design)
	}
	if err != nil {
		return err
	}
	return execEach(ctx, s, d.AfterLoad(sqlddl.Counters(design, have), rows))
}

// addIndexesSingly gives another name to each index whose name is taken.
func (w *Writer) addIndexesSingly(ctx context.Context, s Session, d sqlddl.Dialect, design *sqlddl.Table) error {
	for taken := ""; ; {
		have, err := w.inspect(ctx, s, d, w.Target) // another run may have taken the name for this very index
		if err != nil {
			return err
		}
		missing := sqlddl.MissingIndexes(design, have)
		if len(missing) == 0 {
			return nil
		}
		index := missing[0]
		isRenamed := index.Name == taken
		if isRenamed {
			index.Name = d.Traits().OtherName(w.Target.Name, taken)
		}
		err = execEach(ctx, s, d.AddIndexes(design, []plugins.Index{index}))
		switch {
		case err != nil && (isRenamed || !d.IsNameTaken(err)):
			return err
		case err != nil:
			taken = index.Name
		case isRenamed:
			w.Setup.Log.Warn("the name of an index is taken", "table", w.Target.String(), "index", taken, "name", index.Name)
		}
	}
}

func execEach(ctx context.Context, s Session, statements []string) error {
	for _, statement := range statements {
		if _, err := s.Exec(ctx, statement); err != nil {
			return fmt.Errorf("%s: %w", strings.Join(strings.Fields(statement), " "), err)
		}
	}
	return nil
}
