package client

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/check/verify"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// syncs reports whether the job of one table is a sync whose target can be compared with its source.
func (r *openRun) syncs() bool {
	if r.specErr != nil {
		return false
	}
	writer, err := r.spec.NewWriter(r.op.Registry, r.id, nil, r.op.Log)
	if err != nil {
		return false
	}
	defer writer.Close()
	ok := abilities.OfWriter(writer).ComparableWriter != nil
	return ok && plugins.TargetInfoOf(writer).Sync.IsOn
}

// hasSync reports whether one of the tables is synced.
func (l tableList) hasSync() bool {
	if l.isPlain {
		return l.whole.syncs()
	}
	for _, t := range l.tables {
		if l.whole.forTable(t).syncs() {
			return true
		}
	}
	return false
}

// verifySync compares a table with its source. The journal of a sync does not describe the rows that it has left alone.
func (r *openRun) verifySync(ctx context.Context) (*Verification, error) {
	d := new(TableDiff)
	if err := r.compareWithSource(ctx, &diffReporter{op: r.op, rows: verify.MaxRows}, newFollowerWaits(0), d); err != nil {
		return nil, err
	}
	v := &Verification{RunID: r.id, State: verified, Report: emptyReport(), Diff: d}
	v.Rows = d.Equal + d.Changed + d.Extra
	if d.State == "equal" {
		return v, nil
	}
	result, err := r.folder.Result(ctx)
	if err := backend.IgnoreMissing(err); err != nil {
		return nil, err
	}
	v.setMismatches([]verify.Mismatch{{Part: "the table and its source", Written: d.Equal + d.Changed + d.Missing,
		Found: v.Rows, Cause: causesOfDifferences(result)}})
	return v, nil
}

// causesOfDifferences says why a synced table may differ from its source. result is nil if the table has none.
func causesOfDifferences(result *job.Result) string {
	const changed = "source or target may have changed since the run"
	if result == nil {
		return changed
	}
	var causes []string
	if result.State != job.StateSucceeded {
		causes = append(causes, "the run has not succeeded")
	}
	if result.RowsDirty > 0 {
		causes = append(causes, fmt.Sprintf("the run has not written %s, which weft dirty shows", phrase.Plural(int(result.RowsDirty), "dirty row")))
	}
	if result.RecentBy != "" {
		causes = append(causes, "the run has read only recent rows, so it has seen no deletes")
	}
	return strings.Join(append(causes, changed), "; ")
}
