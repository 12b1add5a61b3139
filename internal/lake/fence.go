package lake

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Fence is a folder within that of a run. It has an empty file for each generation, and for each attempt that a generation
// has adopted.
type Fence struct {
	Files
	RunFolder string
}

func (f Fence) folder() string { return f.RunFolder + "/_fence" }

func adoptionName(generation int64, a plugins.Attempt) string {
	return fmt.Sprintf("%d-adopts-%d-%d-%d", generation, a.Generation, a.Split.ID, a.Number)
}

// Prepare creates the folder of the run.
func (f Fence) Prepare(ctx context.Context) error {
	if err := f.MakeFolder(ctx, f.folder()); err != nil {
		return err
	}
	return f.WriteFile(ctx, f.folder()+"/0", nil)
}

// Raise does the work of plugins.Committer.Fence.
func (f Fence) Raise(ctx context.Context, generation int64, adopted []plugins.Attempt) error {
	if entries, err := f.ListFolder(ctx, f.folder()); len(entries) == 0 {
		return err // the run has ended
	}
	for _, a := range adopted {
		if err := f.WriteFile(ctx, f.folder()+"/"+adoptionName(generation, a), nil); err != nil {
			return err
		}
	}
	return f.WriteFile(ctx, fmt.Sprintf("%s/%d", f.folder(), generation), nil)
}

// Check fails if an attempt may no longer write.
func (f Fence) Check(ctx context.Context, a plugins.Attempt) error {
	entries, err := f.ListFolder(ctx, f.folder())
	if len(entries) == 0 {
		return cmp.Or(err, fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "the folder %s was deleted", f.RunFolder))
	}
	var newest int64
	for _, e := range entries {
		generation, _ := strconv.ParseInt(e.Name, 10, 64) // 0 for an adoption
		newest = max(newest, generation)
	}
	if newest > a.Generation && !slices.ContainsFunc(entries, func(e fsys.Info) bool { return e.Name == adoptionName(newest, a) }) {
		return fault.Fatal(plugins.ReasonFenced, "", "generation %d has taken the run over", newest)
	}
	return nil
}
