package changelog

import (
	"context"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Replay spools the changes of a table from Oldest to an end. stored is its position, if it has one. It becomes TableRequest.Seen:
// the log passes all changes after that, even if the job lets it begin later.
func Replay(ctx context.Context, log cdc.Log, spool Spool, table cdc.Table, stored, end cdc.Position) (*Part, error) {
	part := &Part{From: cdc.Oldest, Seen: stored}
	w := &Window{End: end, Parts: map[string]*Part{table.Name: part}}
	return part, w.Fill(ctx, log, spool, []Start{{Name: table.Name, Shards: []cdc.Table{table}}})
}
