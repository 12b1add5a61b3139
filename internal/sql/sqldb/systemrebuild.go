package sqldb

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

// Rebuilder is how a database builds a table anew.
type Rebuilder struct {
	// Run does it. Readers see the old table or the new one, also after a kill. It may be repeated.
	Run func(ctx context.Context, s Session, r *Rebuild) error
	// KeepsForeignKeys says that Run keeps those from and to the table. Those that weft has made are dropped before it.
	KeepsForeignKeys bool
	// FindLoss, if not nil, names an object of the table that Run would lose, as in "trigger t"; "" if there is none.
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
	*TableChange
	RebuildSteps
}

// TableChange says how a rebuilt table differs from the old one.
type TableChange struct {
	// Have is the table. Design has its future key, and the foreign keys that CREATE TABLE must have.
	Have, Design *sqlddl.Table
	// Spare is a free name beside it. A table that is left under it gets dropped.
	Spare sqlconn.Table
	// Changes and Dropped apply to the empty table. A new column has all its attributes.
	Changes []sqlddl.Change
	Dropped []sqlddl.Column
	// ChangesKey says that the primary key becomes that of Design.
	ChangesKey bool
}

// Touched names the columns that get another type, or are dropped.
func (r *TableChange) Touched() []string { return TouchedColumns(r.Changes, r.Dropped) }

// RebuildSteps are the steps of a rebuild that are the same in all systems.
type RebuildSteps interface {
	// NeedsOldRows reports whether Fill reads the old table.
	NeedsOldRows() bool
	// Fill inserts the rows into the changed table. old has the rows from before, if NeedsOldRows. Both names are quoted.
	Fill(ctx context.Context, into, old string) error
	// Patiently runs the step that needs exclusive locks. It repeats the step while others hold them.
	Patiently(ctx context.Context, step func() error) error
	// Confirm fails if a later run has taken the table. It precedes the step that makes the new table visible.
	Confirm(ctx context.Context) error
	// IsOwn reports whether weft has made the index, the rule or the foreign key with a name.
	IsOwn(name string) bool
	// Restore gives the new table an object of the old one, such as an "index" or a "view". An object of the user that the
	// server refuses is a loss. One of weft's is left to the end of the commit, which makes it from the design.
	Restore(ctx context.Context, kind, name string, statements ...string) error
	// Lose reports something that the new table cannot have. It returns an error unless the user has asked for the rebuild.
	Lose(what, why string) error
}

// TouchedColumns names the columns that get another type, or are dropped.
func TouchedColumns(changes []sqlddl.Change, dropped []sqlddl.Column) (names []string) {
	for _, c := range changes {
		if c.Old != nil && (c.Old.Type != c.New.Type || c.Old.Collation != c.New.Collation) {
			names = append(names, c.Old.Name)
		}
	}
	for _, c := range dropped {
		names = append(names, c.Name)
	}
	return names
}
