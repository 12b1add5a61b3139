package client

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/commitstatus"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// checkOvertakenCommit decides about the commit of a table that had begun before later runs began theirs.
//
//	its rows are in the target, or the later runs have replaced others   the commit is completed
//	its rows wait in a staging table                                     a retry gives it up, and a resume is refused
//	otherwise                                                            both are refused
func (n *newStart) checkOvertakenCommit(ctx context.Context, t *openRun, extent plugins.Extent, status commitstatus.Status, later []laterRun,
	isResume bool) (givesUp bool, err error) {
	if status.IsPublished || extent == plugins.RemovesOthers {
		return false, nil
	}
	byPartition := extent == plugins.RemovesPartitions
	if byPartition && !status.IsStaged {
		return false, nil // a commit into Iceberg or into the folders of Hive looks for other loads in its partitions
	}
	overtaker := later[0].id
	if byPartition {
		if overtaker, err = findRunOfSamePartition(ctx, t.folder, later); overtaker == "" {
			return false, err
		}
	}
	if status.IsStaged && !isResume && (extent == plugins.RemovesAll || byPartition) { // the next plan replaces what this one may have published
		return true, nil
	}
	return false, replacedSinceError(n.id, overtaker, extent, remedy.Hint("a new %s", remedy.RunID))
}

// commitStatus asks the writer how much the run removes, and how far its commit has got. Only a writer with the plan knows
// whether its table has partitions.
func (r *openRun) commitStatus(ctx context.Context, plan *job.Plan) (_ plugins.Extent, status commitstatus.Status, err error) {
	ctx, cancel := backend.TargetDeadline(ctx, r.spec)
	defer cancel()
	writer, err := r.spec.NewWriter(r.op.Registry, r.id, plan, r.op.Log)
	if err != nil {
		return "", status, err
	}
	defer job.Close("writer", writer, &err)
	can := abilities.OfWriter(writer)
	if user := can.NotebookUser; user != nil {
		user.UseNotebook(r.folder.Notebook())
	}
	if reporter := can.CommitReporter; reporter != nil {
		status, err = reporter.CommitStatus(ctx)
	}
	if status.ByPartition {
		return plugins.RemovesPartitions, status, err
	}
	return plugins.RemovalOf(writer).Extent, status, err
}

// findRunOfSamePartition names a later run that has files in a partition of the run in own; "" if there is none.
func findRunOfSamePartition(ctx context.Context, own checkpoint.Folder, later []laterRun) (string, error) {
	loaded, err := loadedPartitions(ctx, own)
	if err != nil {
		return "", err
	}
	for _, other := range later {
		theirs, err := loadedPartitions(ctx, other.folder)
		if err != nil {
			return "", fmt.Errorf("read the partitions of run %s: %w", other.id, err)
		}
		if slices.ContainsFunc(theirs, func(name string) bool { return slices.Contains(loaded, name) }) {
			return other.id, nil
		}
	}
	return "", nil
}

func loadedPartitions(ctx context.Context, folder checkpoint.Folder) (names []string, _ error) {
	plan, err := folder.Plan(ctx)
	if err != nil {
		return nil, err
	}
	state, err := checkpoint.ReadState(ctx, folder)
	if err != nil {
		return nil, err
	}
	for _, unit := range state.Units(len(plan.Splits)) {
		for _, f := range unit.Files {
			names = append(names, f.Partition)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// mayGiveUpCommit reports whether the run may start again although its commit has begun.
func (r *openRun) mayGiveUpCommit(ctx context.Context) bool {
	return r.outdatedCommits[r.table.Name] || r.syncsRows(ctx)
}
