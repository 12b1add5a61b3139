package plan

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A run changes its table before it reads a row, and nothing takes a wider type back. So an inbox that changes a column reads
// its files once before, and plans again without the bad ones.

// changesColumnsForInbox reports whether a run that can leave out files does more to its table than to add columns.
func changesColumnsForInbox(made *Result) bool {
	files, changes := made.Plan.NewFiles, made.Plan.SchemaChanges
	return files != nil && files.MayLeaveOut() && !made.Delivery.IsDirect() && changes != nil && len(changes.Steps) > len(changes.AddedColumns)
}

// readForBadFiles returns the files whose dirty rows alone exceed the error limit. It ends at a file that cannot be read.
func readForBadFiles(ctx context.Context, o Options, plan *job.Plan) (bad []job.BadFile, err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	paths := o.inbox.remaining()
	fileOf, dirtyRows := FileFinder(paths), map[string]int64{}
	err = (&Sketch{Plan: plan}).ReadSplits(ctx, reader, plan.Splits, func(b *plugins.Batch) error {
		for _, row := range b.Refused {
			path := fileOf(row.Place)
			if path == "" || row.Filtered {
				continue
			}
			dirtyRows[path]++
			if dirtyRows[path] == o.Spec.Setting.ErrorLimit.Record+1 {
				bad = append(bad, BadFileOf(path, describeRefused(o.Spec, row), job.ReasonErrorLimit, remedy.None))
			}
		}
		return nil
	})
	if path := fault.BadFile(err); slices.Contains(paths, path) {
		bad = slices.DeleteFunc(bad, func(f job.BadFile) bool { return f.Path == path })
		return append(bad, BadFileOf(path, err.Error(), plugins.ReasonOf(err), remedy.OfError(err))), nil
	}
	return bad, err
}

// describeRefused says where a row of a file is, and why it is dirty. It shows no value if the job hides a column.
func describeRefused(spec *job.Spec, row plugins.RowError) string {
	if catalogues.Conceals(spec) {
		return row.Place + ": the row is dirty"
	}
	return row.Cause // it names the place too
}

// FileFinder returns a function that finds the path with which the place of a dirty row begins, or "". A comma follows that path.
func FileFinder(paths []string) func(place string) string {
	pathOf := map[string]string{}
	for _, path := range paths {
		pathOf[strings.TrimPrefix(path, "file://")] = path
	}
	return func(place string) string {
		for end := strings.LastIndex(place, ", "); end > 0; end = strings.LastIndex(place[:end], ", ") {
			if path := pathOf[place[:end]]; path != "" {
				return path
			}
		}
		return ""
	}
}
