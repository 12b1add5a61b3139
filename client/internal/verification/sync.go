package verification

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/diff"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/check/verify"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// isSync reports whether the job of one table is a sync whose target can be compared with its source.
func isSync(r *openrun.Run) bool {
	if r.SpecErr != nil {
		return false
	}
	writer, err := r.Spec.NewWriter(r.Op.Registry, r.ID, nil, r.Op.Log)
	if err != nil {
		return false
	}
	defer writer.Close()
	ok := abilities.OfWriter(writer).ComparableWriter != nil
	return ok && plugins.TargetInfoOf(writer).Sync.IsOn
}

// hasSync reports whether one of the tables is synced.
func hasSync(l openrun.Tables) bool {
	if l.IsPlain {
		return isSync(l.Whole)
	}
	for _, t := range l.List {
		if isSync(l.Whole.ForTable(t)) {
			return true
		}
	}
	return false
}

// verifySync compares a table with its source. The journal of a sync does not describe the rows that it has left alone.
func verifySync(ctx context.Context, r *openrun.Run) (*Result, error) {
	d, err := diff.CompareTable(ctx, r, verify.MaxRows)
	if err != nil {
		return nil, err
	}
	v := &Result{RunID: r.ID, State: verified, Report: emptyReport(), Diff: d}
	v.Rows = d.Equal + d.Changed + d.Extra
	if d.State == "equal" {
		return v, nil
	}
	result, err := r.Folder.Result(ctx)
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
