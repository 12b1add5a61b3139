package job

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// readerConsistency is the level that a reader must keep by itself.
func (s Setting) readerConsistency() plugins.Consistency {
	if s.Consistency == plugins.ConsistencyAuto {
		return plugins.ConsistencySplit
	}
	return s.Consistency
}

// SnapshotOfRun returns the token of the snapshot that this table shares with the others of its run by default. It is ""
// if there is none, or if this table cannot be read in it. The first call of a run takes the snapshot.
func (s *Spec) SnapshotOfRun(ctx context.Context) string {
	if s.RunSnapshot == nil {
		return ""
	}
	return s.RunSnapshot(ctx, s)
}
