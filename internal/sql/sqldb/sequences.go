package sqldb

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// sequenceOf returns zero if no sequence numbers the column. The target may spell its name in another case.
func sequenceOf(sequences []sqlconn.Counter, column string) (found sqlconn.Counter) {
	for _, c := range sequences {
		if c.Column == column || found.Column == "" && strings.EqualFold(c.Column, column) {
			found = c
		}
	}
	return found
}

// SequenceWork is what the sequences of a table need.
type SequenceWork struct {
	Statements []string
	// Warnings name the sequences that the statements leave behind those of the source.
	Warnings []string
}

func (w *SequenceWork) warn(table sqlconn.Table, column, why string) {
	w.Warnings = append(w.Warnings, fmt.Sprintf("the sequence or auto-increment of %s.%s may be behind that of the source: %s", table, column, why))
}

// warnOfUnreadable names no table. One statement serves all sequences of a schema, so the run shows the warning once.
func (w *SequenceWork) warnOfUnreadable(source sqlconn.Counter) {
	if source.Unreadable != "" {
		w.Warnings = append(w.Warnings, "a sequence or auto-increment may be behind that of the source: "+source.Unreadable)
	}
}

// PlanSequences finds the statements that move the sequences of the table beyond its rows, and at least to those of the
// source. isOwn says that weft has made the table.
func (db *Database) PlanSequences(ctx context.Context, s Catalog, source []sqlconn.Counter, isOwn bool) (work SequenceWork, err error) {
	if !db.movesSequences() {
		return work, nil
	}
	d := db.DDLOn(s)
	if mover, ok := d.Dialect.(sqlddl.SequenceMover); ok {
		work.Statements, err = mover.MoveSequences(ctx, s.Query, db.Target, func(column string) string {
			wanted := sequenceOf(source, column)
			if !isOwn || !db.Config.With(sqlddl.WithIdentity) { // otherwise the design has warned
				work.warnOfUnreadable(wanted)
			}
			return wanted.Next
		})
		return work, err
	}
	if len(source) == 0 || isOwn { // the migrator sets the sequences of weft's own tables
		return work, nil
	}
	have, err := d.Inspect(ctx, db.Target)
	if err != nil {
		return work, err
	}
	design := &sqlddl.Table{Name: db.Target}
	for _, c := range have.Columns {
		wanted := sequenceOf(source, c.Name)
		if c.Identity == nil || wanted.Column == "" {
			continue
		}
		work.warnOfUnreadable(wanted)
		if !db.System.RedefinesSequences || db.Config.With(sqlddl.WithIdentity) {
			design.Columns = append(design.Columns, sqlddl.Column{Name: c.Name, Identity: &plugins.Identity{Next: wanted.Next, Step: wanted.Step}})
		} else if (sqlconn.Counter{Next: c.Identity.Next, Step: c.Identity.Step}).IsBehind(wanted) {
			work.warn(db.Target, c.Name, remedy.InCause(db.Setup, "weft must define the identity again to set it. To allow that, add %s", remedy.With.To("key,identity")))
		}
	}
	work.Statements = d.Dialect.AfterLoad(sqlddl.Counters(design, have), 0)
	return work, nil
}

// ApplySequences logs the warnings of some work, and runs its statements. A statement that the server refuses becomes a
// warning.
func (db *Database) ApplySequences(ctx context.Context, s Catalog, work SequenceWork) error {
	for _, text := range work.Warnings {
		db.Setup.Log.Warn(text)
	}
	for _, statement := range work.Statements {
		if err := db.WarnOfSequences(db.SetSequences(ctx, s, statement)); err != nil {
			return err
		}
	}
	return nil
}

// SetSequences runs statements that move sequences. In MySQL they wait for all readers of the table, and block the later
// ones. So a sync leaves them to its next run if the table is in use. The server keeps its sequence above the rows anyway.
func (db *Database) SetSequences(ctx context.Context, c Conn, statements ...string) error {
	run := func() error { return ExecEach(ctx, c, statements) }
	if len(statements) == 0 || !db.Config.Syncs() || db.System.Briefly == nil {
		return run()
	}
	err := db.System.Briefly(ctx, c, run)
	if db.System.IsLockConflict(err) {
		db.Setup.Log.Warn("the counter of "+db.Target.String()+" stays behind that of the source, because the table is in use", "hint", "sync again before you insert rows there")
		return nil
	}
	return err
}

// WarnOfSequences turns a lasting error into a warning, because an account may write a table and not its sequence.
func (db *Database) WarnOfSequences(err error) error {
	if err = db.System.WrapError("set the counters of "+db.Target.String(), err); err == nil || plugins.ClassOf(err) == plugins.Transient || errors.Is(err, context.Canceled) {
		return err
	}
	db.Setup.Log.Warn("a sequence or auto-increment may be behind the rows, so that the next number is taken: "+err.Error(), "hint", "let the owner of the table set its sequence")
	return nil
}

// These methods set the sequences of tables that have no run, as in a sync by log. They need no plan.

// SequenceDatabase returns a name that is equal for the tables that one call of FindSequencesBehind can take, and the
// job's table. The name is "" if the job leaves sequences as they are. It does no I/O.
func (db *Database) SequenceDatabase() (name string, table sqlconn.Table) {
	if !db.movesSequences() {
		return "", db.Target
	}
	return db.ConnectionName(), db.Target
}

// FindSequencesBehind returns the indexes of the tables that may need AdvanceSequences. source has the sequences of each.
func (db *Database) FindSequencesBehind(ctx context.Context, tables []sqlconn.Table, source [][]sqlconn.Counter) (behind []int, _ error) {
	if db.System.ListCounters == nil {
		for i := range tables {
			if len(source[i]) > 0 {
				behind = append(behind, i)
			}
		}
		return behind, nil
	}
	s, err := db.Connect(ctx)
	if err != nil {
		return nil, err
	}
	own, err := db.System.ListCounters(ctx, s.Query, tables)
	for i, sequences := range own {
		isBehind := func(c sqlconn.Counter) bool {
			wanted := sequenceOf(source[i], c.Column)
			return c.IsBehindRows || c.IsBehind(wanted) || c.Unreadable != "" || wanted.Unreadable != ""
		}
		if slices.ContainsFunc(sequences, isBehind) {
			behind = append(behind, i)
		}
	}
	return behind, db.System.WrapError("read the counters of the target", err)
}

// AdvanceSequences sets the sequences of the table beyond its rows, and at least to those of its source. alter runs the
// step that changes them.
func (db *Database) AdvanceSequences(ctx context.Context, source []sqlconn.Counter, alter func(context.Context, func() error) error) error {
	d, err := db.ConnectDDL(ctx)
	if err != nil {
		return err
	}
	if place, err := d.Locate(ctx, db.Target); err != nil || place.Identity == "" {
		return err
	}
	if db.System.RedefinesSequences { // an earlier run may have asked for identities
		known, _, err := d.CreatedList().Load(ctx)
		if err != nil {
			return err
		}
		db.KeepChoices(known, nil)
	}
	work, err := db.PlanSequences(ctx, d.Conn, source, false)
	if err != nil {
		return db.WarnOfSequences(err)
	}
	if len(work.Statements) == 0 {
		return db.ApplySequences(ctx, d.Conn, work)
	}
	return alter(ctx, func() error { return db.ApplySequences(ctx, d.Conn, work) })
}

func (j *Job) movesSequences() bool { return j.IsNativeJob() && j.MayCreate() }

// SourceSequences returns the sequences that the plan has found. A copy takes them only if createWith asks for identities.
func (j *Job) SourceSequences() (sequences []sqlconn.Counter) {
	definition := j.Setup.Definition
	if definition == nil || !j.Config.Syncs() && !j.Config.With(sqlddl.WithIdentity) {
		return nil
	}
	for i, c := range definition.Columns {
		if c.Identity == nil {
			continue
		}
		sequence := sqlconn.Counter{Column: j.Setup.Columns[i].Name, Next: c.Identity.Next, Step: c.Identity.Step}
		if unreadable, ok := omission.Find(definition, omission.Sequence, sequence.Column); ok {
			sequence.Unreadable = unreadable.Why
		}
		sequences = append(sequences, sequence)
	}
	return sequences
}
