package changelog

import (
	"context"
	"encoding/json"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// DDLClassifier is a Log that can tell a history what the changes of a table's definition have done to its rows.
type DDLClassifier interface {
	// ClassifyDDL follows Read. part is what the log range has of the table, and earlier is its mark; that of a new table is empty.
	ClassifyDDL(ctx context.Context, t cdc.Table, part *Part, earlier Mark) (DDLClassification, error)
}

// Recaller is a Log that reads the changes of a table better if it knows the table at their beginning.
type Recaller interface {
	// Recall precedes Inspect.
	Recall(t cdc.Table, earlier Mark)
}

// DDLClassification is what a DDLClassifier has found.
type DDLClassification struct {
	// Harmless has the names of the facts that are no gap, even if they have changed or are new.
	Harmless map[string]bool
	// Dropped has the names of the facts of columns that were dropped, and not renamed.
	Dropped []string
	// Gap is one that neither the log nor the facts show.
	Gap string
	// IsReadable says that the spooled changes fit the columns that the table has now, even if a gap follows them.
	IsReadable bool
	// FollowsGap recognizes a change after a gap that only the catalogue shows. It is nil if there is no such sign.
	FollowsGap func(*cdc.Change) bool
	// Notes become Mark.Notes.
	Notes json.RawMessage
}
