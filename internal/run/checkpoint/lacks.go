package checkpoint

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// reportedLacks is what the last run of a job has found missing in its target.
type reportedLacks struct {
	Lacks []job.Lack `json:"lacks"`
}

// MarkKnownLacks sets IsKnown where a list has nothing that the job's last one had not. It keeps the list for the next run.
// A further schema is no news: the user knows that the job leaves schemas out, and other applications add theirs at any time.
func (r Root) MarkKnownLacks(ctx context.Context, name string, list []job.Lack) (hadList bool, _ error) {
	f, file := r.entryOf(missingObjectStore, name)
	before, err := getUnlessDamaged[reportedLacks](ctx, f, file)
	hadList = err == nil
	if !hadList { // a damaged file is replaced
		before = new(reportedLacks)
	}
	isChanged := len(list) != len(before.Lacks)
	for i, l := range list {
		at := slices.IndexFunc(before.Lacks, func(old job.Lack) bool { return old.Kind == l.Kind })
		if at < 0 {
			isChanged = true
			continue
		}
		old := before.Lacks[at]
		hasGrown := l.Count > old.Count || slices.ContainsFunc(l.Names, func(name string) bool { return !slices.Contains(old.Names, name) })
		hasGrown = hasGrown || old.IsUnasked && !l.IsUnasked // the job now asks for them, and no summary has warned yet
		list[i].IsKnown = !hasGrown || l.Kind == job.LackSchemas
		isChanged = isChanged || hasGrown || l.Count != old.Count
	}
	if !isChanged {
		return hadList, nil
	}
	if err := fsys.MkdirAll(ctx, f.FS, f.Dir, dirPerm); err != nil {
		return hadList, err
	}
	return hadList, f.put(ctx, file, &reportedLacks{list})
}
