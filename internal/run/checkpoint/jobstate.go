package checkpoint

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// jobStore is a kind of state that the runs of a job share. Each kind gets its place from jobStores, so StateOfJob misses none.
type jobStore int

const (
	positionStore jobStore = iota
	tablePositionStore
	knownColumnsStore
	knownTablesStore
	successStore
	noticeStore
	missingObjectStore
	keptPlanStore
	followerStore
)

// jobStores has the folder of each store. A job has one entry there: a file with the extension, or else a folder.
var jobStores = [...]struct{ folder, extension string }{
	positionStore:      {"jobs", ""},
	tablePositionStore: {"tables", ""},
	knownColumnsStore:  {"known-columns", ""},
	knownTablesStore:   {"known-tables", ".json"},
	successStore:       {"successes", ".json"},
	noticeStore:        {"notices", ".json"},
	missingObjectStore: {"lacks", ".json"},
	keptPlanStore:      {"kept-plans", ".json"},
	followerStore:      {"followers", ""},
}

// storeDir returns the folder in which a store has an entry for each job.
func (r Root) storeDir(s jobStore) string { return path.Join(r.Dir, jobStores[s].folder) }

// entryOf returns the folder of a store, and the name of a job's entry in it.
func (r Root) entryOf(s jobStore, name string) (Folder, string) {
	return Folder{FS: r.FS, Dir: r.storeDir(s)}, job.ID(name) + jobStores[s].extension
}

// entryPath returns the whole path of a job's entry in a store.
func (r Root) entryPath(s jobStore, name string) string {
	f, entry := r.entryOf(s, name)
	return path.Join(f.Dir, entry)
}

// StateOfJob returns the files and folders that the runs of a job share. specs are those runs' jobs, which have one name.
// It leaves out the packed runs, which prevent a doubled load.
func (r Root) StateOfJob(ctx context.Context, name string, specs []*job.Spec) (found []string, _ error) {
	names := []string{name}
	for _, spec := range specs {
		names = append(names, spec.SeriesName(), job.WithRoute(name, spec.Route), job.WithRoute(name, spec.NoticeKey()))
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		for store := range jobStores {
			candidate := r.entryPath(jobStore(store), name)
			switch _, err := r.FS.Stat(ctx, candidate); {
			case err == nil:
				found = append(found, candidate)
			case !errors.Is(err, fs.ErrNotExist):
				return nil, err
			}
		}
	}
	return found, nil
}

// FollowerDir returns the folder that a client holds while it starts a job with the setting every.
func (r Root) FollowerDir(name string) string { return r.entryPath(followerStore, name) }

// LedgerDir returns the folder with the ledger of a target that cannot keep one itself. No command removes it, because it
// prevents a doubled load.
func (r Root) LedgerDir(target string) string { return path.Join(r.Dir, "ledgers", target) }
