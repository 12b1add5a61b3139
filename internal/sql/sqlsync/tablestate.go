package sqlsync

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// These methods let a sync see with few statements that a table is still as an earlier run has found it.

// EqualRows describes the rows of both sides, as a comparison has found them equal.
type EqualRows struct {
	// Source and Target are the rows before any conversion.
	Source sqlread.RowSum `json:"source"`
	Target sqlread.RowSum `json:"target"`
	// Table has the schema of the target. Written are the compared columns, and Read the same as its reader describes them.
	Table   sqlconn.Table    `json:"table"`
	Written []plugins.Column `json:"written"`
	Read    []plugins.Column `json:"read"`
	// Condition selects the rows of the target that count.
	Condition string `json:"condition"`
}

// EqualRows follows a successful KeepIfEqual. It returns nil if the plan depends on more than TableState shows.
func (sy *Syncer) EqualRows(ctx context.Context) (*EqualRows, error) {
	if sy.equal == nil {
		return nil, nil
	}
	d, err := sy.db.ConnectDDL(ctx)
	if err != nil {
		return nil, err
	}
	if known := sy.migrator.Plan.Known; known != nil { // the table must also be weft's if it is created again in the same way
		have, err := d.Inspect(ctx, sy.Target)
		if err != nil || !known.Describes(d.Dialect, have) {
			return nil, err
		}
		return sy.equal, nil
	}
	mayHide, err := sy.db.MayHideTriggers(ctx, sy.db.Session())
	if err != nil || mayHide { // the plan then looks at the triggers of the source
		return nil, err
	}
	return sy.equal, nil
}

// StillHas reports whether the table has the rows of an earlier comparison, and still no foreign key that ends at it.
// TableState must be the same as then.
func (sy *Syncer) StillHas(ctx context.Context, equal *EqualRows) (bool, error) {
	s, err := sy.db.Connect(ctx)
	if err != nil {
		return false, err
	}
	if isLinked, err := sy.hasForeignKeys(ctx, s, equal.Table); isLinked || err != nil {
		return false, err
	}
	reader, err := sy.db.NewTableReader(sqlconn.Table{Schema: equal.Table.Schema, Name: sy.Target.Name}, equal.Written)
	if err != nil {
		return false, err
	}
	defer reader.Close() // it has only read
	shared := reader.(sqlread.SchemaLister).Shared()
	shared.Setup.Columns, shared.Job.Where = equal.Read, equal.Condition
	return shared.HasRows(ctx, equal.Target)
}

// ComparesAllRows reports whether the job is no sync by a column or by a log.
func (sy *Syncer) ComparesAllRows() bool {
	return !sy.Config.Sync.HasColumn() && !sy.Config.Sync.HasLog()
}
