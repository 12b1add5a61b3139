package tablesync

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/knowncolumns"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// record is what weft remembers of a target. Its text begins with upgrade.RecordVersion.
type record struct {
	// Run and Planned name the newest run that has claimed the target. No earlier one may change it.
	Run     string    `json:"run,omitempty"`
	Planned time.Time `json:"planned,omitzero"`
	// IsUnfinished says that this run has not ended its commit. IsCopy says that it was no sync.
	IsUnfinished bool `json:"unfinished,omitempty"`
	IsCopy       bool `json:"copy,omitempty"`
	// HasLateWrite says that a stream has written after the claim of this run, which must therefore store no position.
	HasLateWrite bool `json:"late_write,omitempty"`
	// IsFiltered says that this copy has had a filter, and IsAppended that a later copy has added rows to it.
	IsFiltered bool `json:"filtered,omitempty"`
	IsAppended bool `json:"appended,omitempty"`
	// HasParts says that runs have loaded single parts of the table. Such a record counts as that of a copy.
	HasParts bool `json:"parts,omitempty"`

	// Source is where the rows come from. It is nil if that is unknown.
	Source *source `json:"source,omitempty"`
	// Deviation says how the job of the last sync makes the target differ from that source.
	// It is empty if there is no difference, or if that is unknown.
	Deviation Deviation `json:"deviation,omitempty"`
	rowsync.KeptTypes
	// OriginalColumns is zero unless the record has KeepsTypes.
	OriginalColumns OriginalColumns `json:"original_columns,omitzero"`
	// Rows and Sample describe what the last run has written that has read all rows.
	Rows   int64  `json:"rows,omitempty"`
	Sample sample `json:"sample,omitzero"`
	// Key is a digest of the columns from which the last successful sync has made the ids of a keyed store.
	Key string `json:"key,omitempty"`
	// OldRows is the size of the target before a sync whose deletes were refused. The rows that this sync has inserted
	// must not make the same deletes look small to the next one.
	OldRows int64 `json:"old_rows,omitempty"`
	// AllowsMassDeletes says that the user has lifted the guard for good; see permission.go.
	AllowsMassDeletes bool `json:"mass_deletes,omitempty"`
	// MarkColumns are those in which rows may be marked as deleted.
	MarkColumns []string `json:"marks,omitempty"`
	// KeepsDeleted says that a sync has ignored deletes, and that none has applied them since.
	KeepsDeleted bool `json:"keeps_deleted,omitempty"`
	// Archive says whether a sync by a column needs an answer before it deletes a row; see archive.go.
	Archive string `json:"archive,omitempty"`
	// Masks says which columns the last copy from Source has masked, and which it has written in clear. It is nil if that
	// is unknown.
	Masks transform.Masks `json:"masks,omitzero"`
	// MasksOf is a digest of the settings with which that copy has read its rows, without the dates in them.
	MasksOf string `json:"masks_of,omitempty"`
	// Columns says which columns the source had, if the job hides some.
	Columns knowncolumns.List `json:"columns,omitempty"`
	// Sizes has the size of each type of the source, if weft has not made the table. It is empty if they are unknown.
	Sizes sizes `json:"sizes,omitempty"`

	// Position is nil unless the last sync was by a column or by log. It is valid while the table has the same Identity,
	// and has rows or was left empty.
	Position *Position `json:"position,omitempty"`
	Identity string    `json:"identity,omitempty"`
	IsEmpty  bool      `json:"empty,omitempty"`
	// Audit is zero unless the last sync was by log.
	Audit audit.State `json:"audit,omitzero"`

	// Appends has the positions of incremental jobs and histories, the newest last.
	Appends []checkpoint.TargetPosition `json:"appends,omitempty"`
	// hasOnlyAppends says that weft has neither created nor synced the target. The text is then only that list, so that
	// nothing takes it for the permission to sync.
	hasOnlyAppends bool
}

// maxRecordBytes lets a record fit into a property of Hive's metastore, also when it is encoded.
const maxRecordBytes = 2912

func (r record) text() string {
	if r.hasOnlyAppends && r.Run == "" { // a sync that takes the target over names its run
		return jsonText(r.Appends)
	}
	text := r.marshal()
	excess := len(text) - len(r.Sizes) - maxRecordBytes
	if r.Appends != nil { // Hive divides a longer record among several properties
		excess -= len(jsonText(r.Appends))
	}
	if r.KeepsTypes {
		excess -= len(jsonText(r.OriginalColumns))
	}
	if r.Masks != nil {
		excess -= len(jsonText(r.Masks)) + len(r.MasksOf)
	}
	if r.Position != nil && r.Position.Partitioning != nil { // only a target of a stream gets this list, and has room for it
		excess -= len(jsonText(r.Position.Partitioning))
	}
	if r.Position != nil { // a long record has room for these too, and the list of columns must not give way to them
		excess -= len(r.Position.Schema) + len(jsonText(r.Position.Written)) + len(jsonText(r.Position.DirtyRows)) + len(jsonText(r.Audit))
	}
	if excess > 0 && r.Columns != "" {
		r.Columns = r.Columns.Cut(len(r.Columns) - excess)
		return r.marshal()
	}
	return text
}

func (r record) marshal() string {
	text, err := json.Marshal(struct {
		Version int `json:"version"`
		record
	}{upgrade.RecordVersion, r})
	if err != nil {
		panic(err) // strings, numbers and times of today always marshal
	}
	return string(text)
}

// loadedRecord is a record with what its target has said about it.
type loadedRecord struct {
	record
	stored plugins.SyncRecord
	exists bool // false for a damaged record, and for one that hasOnlyAppends
	// allowsMassDeletes is what text stores. It stands beside the record, so that it outlives a run that replaces all of that.
	allowsMassDeletes bool
}

func (r loadedRecord) text() string {
	r.AllowsMassDeletes = r.allowsMassDeletes
	return r.record.text()
}

// parseRecord is the only reader of a stored record. It fails only for one that a newer weft has written.
func parseRecord(stored plugins.SyncRecord) (loadedRecord, error) {
	text, err := upgrade.Record(stored.Text)
	if err != nil {
		return loadedRecord{stored: stored}, err
	}
	var r record
	if strings.HasPrefix(text, "[") && json.Unmarshal([]byte(text), &r.Appends) == nil {
		stored.IsCreated = false // ClickHouse says that of each table with a record
		return loadedRecord{record: record{Appends: r.Appends, hasOnlyAppends: true}, stored: stored}, nil
	}
	if json.Unmarshal([]byte(text), &r) != nil {
		return loadedRecord{stored: stored}, nil
	}
	return loadedRecord{record: r, stored: stored, exists: true, allowsMassDeletes: r.AllowsMassDeletes}, nil
}

// Owner says who depends on a record.
type Owner struct {
	// HasAppends says that the record has the position of an incremental job or of a history.
	HasAppends bool
	// StreamEntry names the entry of the same list that has the cursor of the table's stream; "" if there is none.
	StreamEntry string
}

// OwnerOf reads the text of a record.
func OwnerOf(text string) (Owner, error) {
	r, err := parseRecord(plugins.SyncRecord{Text: text})
	owner := Owner{HasAppends: len(r.Appends) > 0}
	if r.Position != nil && r.Position.Log.Stream != "" {
		owner.StreamEntry = (&listedCursor{name: r.Position.Log.Stream}).entry()
	}
	return owner, err
}

// Target is a writer that can sync.
type Target struct {
	writer *abilities.Writer
	// plugin is the writer, or a syncedPart.
	plugin plugins.SyncTarget
}

// TargetOf returns false for a writer that cannot sync.
func TargetOf(writer any) (Target, bool) {
	known := abilities.OfWriter(writer)
	return Target{writer: known, plugin: withRecordOfPart(known)}, known.SyncTarget != nil
}

func (t Target) info() plugins.SyncInfo {
	info := plugins.TargetInfoOf(t.writer).Sync
	if part, isPart := t.part(); isPart {
		return part.describe(info)
	}
	return info
}

func (t Target) load(ctx context.Context) (loadedRecord, error) { return loadFrom(ctx, t.plugin) }

func loadFrom(ctx context.Context, store recordStore) (loadedRecord, error) {
	stored, err := store.LoadRecord(ctx)
	r, refusal := parseRecord(stored)
	return r, cmp.Or(err, refusal)
}

// maxSwaps limits the tries of an update. Each further one means that another run has written the record meanwhile.
const maxSwaps = 10

// update lets edit change the record, and stores it if it has changed.
func (t Target) update(ctx context.Context, edit func(*loadedRecord) error) error {
	return updateIn(ctx, t.plugin, edit)
}

func updateIn(ctx context.Context, store recordStore, edit func(*loadedRecord) error) error {
	for try := 1; ; try++ {
		r, err := loadFrom(ctx, store)
		if err != nil {
			return err
		}
		before := r.text()
		if err := edit(&r); err != nil || r.text() == before {
			return err
		}
		err = store.SwapRecord(ctx, plugins.RecordChange{Old: r.stored.Text, New: r.text()})
		if !errors.Is(err, plugins.ErrRecordChanged) || try == maxSwaps {
			return err
		}
	}
}

func (t Target) hasRows(ctx context.Context) (bool, error) {
	findRows := plugins.TargetInfoOf(t.writer).FindRows
	if findRows == nil {
		return false, contractError("TargetInfo.FindRows")
	}
	name, err := findRows(ctx)
	return name != "", err
}

func (t Target) identity(ctx context.Context) (string, error) {
	if identity := t.info().Identity; identity != nil {
		return identity(ctx)
	}
	return "", nil
}

var errEnoughRows = errors.New("enough rows are counted")

// countRows counts the rows that are not marked as deleted. It may stop at most.
func (t Target) countRows(ctx context.Context, most int64) (rows int64, _ error) {
	if count := t.info().CountRows; count != nil {
		return count(ctx, most)
	}
	keyed := t.writer.KeyedTarget
	if keyed == nil {
		return 0, contractError("SyncInfo.CountRows")
	}
	err := keyed.EachKey(ctx, nil, func(_, _ []byte) error {
		rows++
		if rows >= most {
			return errEnoughRows
		}
		return nil
	})
	if errors.Is(err, errEnoughRows) {
		return rows, nil
	}
	return rows, err
}

func contractError(missing string) error {
	return &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("the writer syncs, but lacks %s", missing)}
}
