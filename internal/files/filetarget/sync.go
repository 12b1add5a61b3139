package filetarget

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A sync is an Overwrite that leaves a hidden mark in the target. The mark says that later syncs may replace the files,
// and how many rows these have. A commit writes it first, so the files of a killed commit never look foreign.

// SyncMode is the name of that write mode in a job.
const SyncMode = "sync"

// syncMark is the content of a mark.
type syncMark struct {
	Rows int64 `json:"rows"`
}

// ParseSync returns Settings.Sync for a job's keys writeMode and sync, and what is wrong with them.
func ParseSync(writeMode string, s rowsync.Settings) (*rowsync.Settings, []plugins.Finding) {
	if !strings.EqualFold(writeMode, SyncMode) {
		return nil, s.Validate()
	}
	found := s.Validate()
	if len(found) == 0 && !s.Removes() {
		found = append(found, plugins.Misconfigured("sync.deletes",
			fmt.Sprintf("a sync replaces files whole, so it cannot %s deleted rows", s.Deletes), "leave it out, or sync into a database"))
	}
	return &s, found
}

// SyncFindings returns the note that says how a sync writes; nothing for other runs.
func (t *Target) SyncFindings() []plugins.Finding {
	if t.Sync == nil {
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Note, Key: "writeMode", Text: "the sync replaces all rows, because single rows of files cannot be changed"}}
}

// syncMarkName begins like the folder of a run, which all readers skip. Each Single, prefix and partition has its own mark.
func (t *Target) syncMarkName() string {
	sum := sha256.Sum256([]byte(cmp.Or(t.SyncScope, t.Partition) + "/" + t.scope()))
	return path.Join(t.at.Name, fmt.Sprintf("%ssynced-%x", runFolderPrefix, sum[:8]))
}

// syncSubject names what a sync replaces, for messages.
func (t *Target) syncSubject() string {
	return t.location(path.Join(t.at.Name, t.Partition, t.Single.Name))
}

// syncedRows returns the number of rows that a sync replaces, or 0 if that is unknown. It refuses old files without a mark.
func (t *Target) syncedRows(ctx context.Context, hasFiles bool) (int64, error) {
	if t.Sync == nil || !hasFiles {
		return 0, nil
	}
	if t.Continues {
		return 0, filesource.Fatal(plugins.ReasonConfig, "sync "+t.syncSubject(), "remove increColumn from the reader",
			errors.New("the run reads only new rows, and would replace all rows with them"))
	}
	const limitBytes = 64 << 10
	data, err := fsys.ReadFile(ctx, t.fs, t.syncMarkName(), limitBytes)
	if errors.Is(err, errNotExist) { // some file servers replace a file in two steps, and a run may have died between them
		data, err = fsys.ReadFile(ctx, t.fs, t.syncMarkName()+partSuffix, limitBytes)
	}
	if ignoreMissing(err) != nil {
		return 0, filesource.Classed("read the mark of the last sync", err)
	}
	var mark syncMark
	if json.Unmarshal(data, &mark) == nil || t.Sync.TakeOver {
		return mark.Rows, nil
	}
	return 0, filesource.Fatal(plugins.ReasonExists, "",
		`a sync replaces it. To allow that, sync once with --take-over; in a job, "sync": {"takeOver": true}`,
		fmt.Errorf("%s has data that no sync has written", t.syncSubject()))
}

// CheckSyncOwner refuses a sync into a table with old files, unless it has a mark.
func (t Table) CheckSyncOwner(ctx context.Context) error {
	if err := t.openFS(ctx); err != nil {
		return err
	}
	_, err := t.syncedRows(ctx, true)
	return err
}

var _ plugins.ReplacedDiscarder = (*Target)(nil)

// DiscardReplaced is Clean for a sync that has succeeded. It keeps the files that the sync has taken over.
func (t *Target) DiscardReplaced(ctx context.Context, ops []plugins.Op) error {
	wereOwn := slices.ContainsFunc(ops, func(op plugins.Op) bool { return op.Changes != nil && op.Changes.Deleted > 0 })
	if t.Sync == nil || t.Sync.TakeOver && !wereOwn || len(t.backupFolders(ops)) == 0 {
		return nil
	}
	return t.Clean(ctx, ops)
}

// markSync refuses a mass delete, and adds the operation that writes the mark.
func (p *planner) markSync(ctx context.Context, hasFiles bool, rows int64) error {
	old, err := p.syncedRows(ctx, hasFiles)
	if err != nil {
		return err
	}
	if err := p.Sync.CheckDeletes(p.syncSubject(), old-rows, old); err != nil {
		return err
	}
	text, err := json.Marshal(syncMark{Rows: rows})
	p.add(doWrite, "write "+p.syncMarkName(), step{To: p.syncMarkName(), Text: string(text)})
	p.ops[len(p.ops)-1].Changes = &plugins.Changes{Inserted: rows, Deleted: old}
	return err
}
