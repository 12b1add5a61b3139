package changelog

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Replayer is a cdc.Source that has nothing but its log, as a topic of changes. That may lack rows which have not changed
// for a while. So a sync does not compare with it. In a doubt it applies all changes again that the log still has.
//
// Its log reads from Oldest, and reports a gap only for changes that are lost.
type Replayer interface {
	// ChangeKey names the columns by which the changes find their rows.
	ChangeKey(ctx context.Context) ([]string, error)
	// HasForgotten reports whether the log has deleted its first changes.
	HasForgotten(ctx context.Context) (bool, error)
	// RowsAt returns the rows that all changes before a position leave, with some columns that include the key. It returns
	// nil if the log does not tell them.
	RowsAt(ctx context.Context, end cdc.Position, columns []plugins.Column) (*FinalRows, error)
}

// Oldest is the position before all changes that the log of a Replayer still has.
const Oldest cdc.Position = "oldest"

// Replay spools the changes of a table from Oldest to an end. stored is its position, if it has one. It becomes TableRequest.Seen:
// the log passes all changes after that, even if the job lets it begin later.
func Replay(ctx context.Context, log cdc.Log, spool Spool, table cdc.Table, stored, end cdc.Position) (*Part, error) {
	part := &Part{From: Oldest, Seen: stored}
	w := &LogRange{End: end, Parts: map[string]*Part{table.Name: part}}
	return part, w.Fill(ctx, log, spool, []Start{{Name: table.Name, Shards: []cdc.Table{table}}})
}
