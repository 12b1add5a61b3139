package sqlwrite

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// A table that is built anew is loaded like a new one, into a staging table with today's design. The commit then empties
// the table or a copy of it, changes the columns, and fills it. So all stays that nothing has to change.

// Rebuilder is how a database builds a table anew.
type Rebuilder struct {
	// Run does it. Readers see the old table or the new one, also after a kill. It may be repeated.
	Run func(ctx context.Context, s Session, r *Rebuild) error
	// KeepsForeignKeys says that Run keeps those from and to the table. Those that weft has made are dropped before it.
	KeepsForeignKeys bool
	// FindLoss, if not nil, names a part of the table that Run would lose, as in "trigger t"; "" if there is none.
	FindLoss func(ctx context.Context, c Conn, t sqlconn.Table) (string, error)
	// RevokePrivileges, if not nil, keeps other accounts from reading a new table.
	RevokePrivileges func(ctx context.Context, c Conn, t sqlconn.Table) error
	// FindObstacle, if not nil, says why ALTER TABLE can neither change the type of some columns nor drop them; "" if it can.
	FindObstacle func(ctx context.Context, c Conn, t sqlconn.Table, columns []string) (string, error)
	// KeyText returns an expression that is equal for two rows if these columns have the same texts, whatever their types.
	KeyText func(columns []TargetColumn) string
	// Cast, if not nil, converts a value for a column of another type. Otherwise INSERT does that.
	Cast func(expression string, to sqlddl.Column) string
	// KeepsValues, if not nil, reports whether INSERT converts each value of a changed column exactly, or fails. If not,
	// the values of the rows that the source has deleted are a loss.
	KeepsValues func(old, next sqlddl.Column) bool
}

// Rebuild is one call of Rebuilder.Run.
type Rebuild struct {
	// Have is the table. Design has its future key, and the foreign keys that CREATE TABLE must have.
	Have, Design *sqlddl.Table
	// Spare is a free name beside it. A table that is left under it gets dropped.
	Spare sqlconn.Table
	// Changes and Dropped apply to the empty table. A new column has all its attributes.
	Changes []sqlddl.Change
	Dropped []sqlddl.Column
	// ChangesKey says that the primary key becomes that of Design.
	ChangesKey bool

	writer *Writer
	rows   *keptRows
}

// Touched names the columns that get another type, or are dropped.
func (r *Rebuild) Touched() []string { return touchedColumns(r.Changes, r.Dropped) }

// computes reports whether the rebuilt table computes a column.
func (r *Rebuild) computes(name string) bool {
	stored, _ := r.rows.old.Column(name)
	if i := slices.IndexFunc(r.Changes, func(c sqlddl.Change) bool { return c.New.Name == cmp.Or(stored.Name, name) }); i >= 0 {
		return r.Changes[i].New.Generated != nil
	}
	return stored.Generated
}

// NeedsOldRows reports whether Fill reads the old table.
func (r *Rebuild) NeedsOldRows() bool { return len(r.rows.columns) > 0 || r.rows.staying > 0 }

// Patiently runs the step that needs exclusive locks. It repeats the step while others hold them.
func (r *Rebuild) Patiently(ctx context.Context, step func() error) error {
	return r.writer.patiently(ctx, step)
}

// Confirm fails if a later run has taken the table. It precedes the step that makes the new table visible.
func (r *Rebuild) Confirm(ctx context.Context) error {
	return r.writer.requireOwnRow(ctx, r.writer.session)
}

// IsOwn reports whether weft has made the index, the rule or the foreign key with a name.
func (r *Rebuild) IsOwn(name string) bool {
	w := r.writer
	traits := w.System.DDL(w.session).Traits()
	return w.plan.Known.HasPart(traits, w.Target.Name, name) || w.plan.Made.HasPart(traits, w.Target.Name, name)
}

// Restore gives the new table a part of the old one, such as an "index" or a "view". A part of the user that the server
// refuses is a loss. One of weft's is left to the end of the commit, which makes it from the design.
func (r *Rebuild) Restore(ctx context.Context, kind, name string, statements ...string) error {
	w := r.writer
	isOwn := (kind == "index" || kind == "constraint") && r.IsOwn(name)
	if isOwn && w.creatorOn(w.session).isLostIndex(w.plan, name) {
		return nil
	}
	failure, err := w.attempt(ctx, statements...)
	if failure == nil || isOwn {
		return err
	}
	return w.lose(kind+" "+name, failure.Error())
}

// Lose reports something that the new table cannot have. It returns an error unless the user has asked for the rebuild.
func (r *Rebuild) Lose(what, why string) error { return r.writer.lose(what, why) }

// attempt runs statements. After a failure they are undone as far as the server can, and a transaction can go on.
func (w *Writer) attempt(ctx context.Context, statements ...string) (failure, err error) {
	if w.session.InTransaction() {
		words := cmp.Or(w.System.Linker.Savepoints, standardSavepoints)
		if err := ExecAll(ctx, w.session, words.Set+" weft_part"); err != nil {
			return nil, err
		}
		defer func() {
			if failure != nil && ExecAll(ctx, w.session, words.Undo+" weft_part") != nil {
				failure, err = nil, failure
			}
		}()
	}
	err = ExecAll(ctx, w.session, statements...)
	if err == nil || !w.isPermanent(err) || w.System.IsLockConflict(err) {
		return nil, err
	}
	return err, nil
}

// lose refuses a rebuild that cannot keep something, unless the user has asked for it.
func (w *Writer) lose(what, why string) error {
	if w.Setup.Migration.Rebuild {
		w.Setup.Log.Warn(fmt.Sprintf("the rebuilt table does not keep %s: %s", what, why))
		return nil
	}
	return sqlconn.Fatal("", plugins.ReasonLoss, "the table is as it was. To go on without that, "+schemachange.RebuildHint(w.Setup.Migration),
		"table %s must be rebuilt, because %s. That cannot keep %s: %s", w.Target, w.plan.Migration.WhyRebuilt, what, why)
}

// createDesignedStaging makes the staging table of a rebuild. It has only the columns and the key.
func (w *Writer) createDesignedStaging(ctx context.Context, s Session) error {
	cr := w.creatorOn(s)
	place, err := cr.locate(ctx, w.LoadTable())
	if err == nil && place.Identity == "" {
		err = cr.execTogether(ctx, cr.dialect.Create(w.designOfStaging()), nil)
	}
	if revoke := w.System.Rebuilder.RevokePrivileges; err == nil && revoke != nil {
		return revoke(ctx, s, w.LoadTable())
	}
	return err
}

func (w *Writer) designOfStaging() *sqlddl.Table {
	design := w.plan.Design
	t := &sqlddl.Table{Name: w.LoadTable(), Collation: design.Collation, Key: design.IdentifyingKey(), Columns: slices.Clone(design.Columns)}
	for i := range t.Columns {
		t.Columns[i].Identity, t.Columns[i].Comment = nil, ""
	}
	return t
}

// unlinkForRebuild drops the foreign keys that would hold the old table, and the rules that the source has lost. It refuses
// a loss first, so that nothing changes then.
func (w *Writer) unlinkForRebuild(ctx context.Context) error {
	rebuilder := w.System.Rebuilder
	if rebuilder.FindLoss != nil {
		part, err := rebuilder.FindLoss(ctx, w.session, w.Target)
		if err == nil && part != "" {
			err = w.lose(part, "it would stay with the old table")
		}
		if err != nil {
			return err
		}
	}
	own, foreign, err := w.linksOf(ctx, anyLink)
	if err != nil {
		return err
	}
	if rebuilder.KeepsForeignKeys {
		foreign = nil
	}
	for _, l := range foreign {
		if err := w.lose(fmt.Sprintf("the foreign key %s of %s", l.name, l.child.Name), "it would stay with the old table"); err != nil {
			return err
		}
	}
	return w.patiently(ctx, func() error {
		if err := w.dropLinks(ctx, slices.Concat(own, foreign)); err != nil {
			return err
		}
		return w.creatorOn(w.session).dropRules(ctx, w.plan.Migration.LostRules)
	})
}

// rebuild gives the target its new design and the staged rows. It may be repeated until the staging table is gone.
func (w *Writer) rebuild(ctx context.Context, s Session) error {
	cr := w.creatorOn(s)
	staging, spare := w.stagingTables()
	if err := w.adoptConcessions(ctx); err != nil {
		return err
	}
	rows, err := w.findKeptRows(ctx)
	if err != nil {
		return err
	}
	if err := w.unlinkForRebuild(ctx); err != nil {
		return err
	}
	r := &Rebuild{Design: new(*w.plan.Design), Spare: spare, writer: w, rows: rows}
	r.Design.ForeignKeys = cr.expectedForeignKeys(r.Design)
	if r.Have, err = cr.inspect(ctx, w.Target); err != nil {
		return err
	}
	r.planColumns(cr.dialect)
	if err := w.drop(ctx, s, spare); err != nil {
		return err
	}
	w.isSessionAltered = true
	if err := w.System.Rebuilder.Run(ctx, s, r); err != nil {
		return err
	}
	if err := WithTransaction(ctx, s, func() error { return w.markApplied(ctx, s) }); err != nil {
		return err
	}
	return w.drop(ctx, s, staging)
}

// planColumns sets what changes in the empty table.
func (r *Rebuild) planColumns(d sqlddl.Dialect) {
	p := r.writer.plan
	r.ChangesKey = p.hasStep(schemachange.Rekey, "")
	r.Changes, r.Dropped = sqlddl.ColumnChanges(d, p.Migration.Steps, p.Design, r.Have)
	for i, change := range r.Changes {
		if p.hasStep(schemachange.Retire, change.New.Name) {
			r.Changes[i].New.Identity = nil
		}
	}
	for _, c := range p.Design.Columns {
		old := r.Have.Column(c.Name)
		was := cmp.Or(p.Known.Design.Column(c.Name), new(sqlddl.Column))
		if old != nil {
			leavesKey := r.ChangesKey && slices.Contains(r.Have.Key, old.Name) && !c.NotNull
			if !p.hasStep(schemachange.Retype, old.Name) && !leavesKey && (was.Default == c.Default || !d.Traits().DefaultsInCreate) {
				continue
			}
			c.Name = old.Name
			if was.Comment == c.Comment {
				c.Comment = old.Comment
			}
		}
		if r.rows.staying > 0 && !slices.Contains(p.Design.Key, c.Name) && c.Identity == nil { // those rows may have no value
			mayBeEmptied := r.writer.Setup.Migration.Rebuild && p.hasStep(schemachange.Retype, c.Name)
			c.NotNull = c.NotNull && old != nil && old.NotNull && !mayBeEmptied
		}
		r.Changes = slices.DeleteFunc(r.Changes, func(other sqlddl.Change) bool { return other.New.Name == c.Name })
		r.Changes = append(r.Changes, sqlddl.Change{Old: old, New: c})
	}
}
