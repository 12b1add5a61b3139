package iceberg

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// recordProperty has a storedRecord. It is committed with the rows.
const recordProperty = "weft.sync"

// storedRecord ties the record of the engine to a snapshot.
type storedRecord struct {
	// Run is the snapshot id of its run. Snapshot is the one that it has left, which is older if nothing differed.
	Run      int64           `json:"run"`
	Snapshot int64           `json:"snapshot"`
	Record   json.RawMessage `json:"record,omitempty"`
	// Digest is that of the rows in Snapshot; nil if it is unknown.
	Digest *rowDigest `json:"digest,omitempty"`
}

// UnmarshalJSON implements json.Unmarshaler.
func (r *storedRecord) UnmarshalJSON(data []byte) error {
	type plain storedRecord
	err := json.Unmarshal(data, (*plain)(r))
	if err == nil && r.Record == nil && r.Run != 0 {
		r.Record, err = upgrade.RecordInIcebergProperty(data)
	}
	return err
}

func storedIn(m *metadata) (r storedRecord) {
	if json.Unmarshal([]byte(m.Properties[recordProperty]), &r) != nil {
		return storedRecord{}
	}
	return r
}

func (r storedRecord) text() string { return string(r.Record) }

func (r storedRecord) properties() map[string]string {
	return map[string]string{recordProperty: jsonOf(r)}
}

// A record that changes without any row is worth no commit, which would write the whole metadata again. It goes into a
// small file beside that, and counts while the property is the same. If the file is lost, an older position is left.
const (
	laterRecordFile = "weft-sync.json"
	// commitIdleEvery lets the property catch up.
	commitIdleEvery = time.Hour
)

// laterRecord is the content of that file.
type laterRecord struct {
	Follows string       `json:"follows"`
	Record  storedRecord `json:"record"`
}

func (m *metadata) recordDigest() string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(m.UUID+m.Properties[recordProperty])))
}

// stored returns the newest record.
func (t *table) stored(ctx context.Context, m *metadata) (storedRecord, error) {
	text, err := t.ReadFile(ctx, m.folder("metadata")+"/"+laterRecordFile)
	var later laterRecord
	if err == nil && json.Unmarshal(text, &later) == nil && later.Follows == m.recordDigest() {
		return later.Record, nil
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return storedIn(m), err
}

// storeAlone stores a record that is all that changes.
func (t *table) storeAlone(ctx context.Context, m *metadata, r storedRecord) error {
	if m.Properties[recordProperty] == "" || m.now()-m.LastUpdated >= commitIdleEvery.Milliseconds() {
		_, err := t.catalog.commit(ctx, m, change{properties: r.properties()})
		return err
	}
	return t.ReplaceFile(ctx, m.folder("metadata")+"/"+laterRecordFile, []byte(jsonOf(laterRecord{m.recordDigest(), r})))
}

var _ plugins.SyncTarget = (*writer)(nil)

// UseSync implements plugins.SyncTarget.
func (w *writer) UseSync(run plugins.SyncRun) { w.sync = run }

// LoadRecord implements plugins.SyncTarget.
func (w *writer) LoadRecord(ctx context.Context) (plugins.SyncRecord, error) {
	m, err := w.catalog.load(ctx)
	if m == nil {
		return plugins.SyncRecord{}, err
	}
	r, err := w.stored(ctx, m)
	if err != nil {
		return plugins.SyncRecord{}, err
	}
	isEdited, err := w.isEdited(ctx, m, r)
	return plugins.SyncRecord{Text: r.text(), IsCreated: m.Properties[createdProperty] != "", IsEdited: isEdited}, err
}

// SwapRecord implements plugins.SyncTarget. The record stays tied to its snapshot, or to a later one with the same rows.
func (w *writer) SwapRecord(ctx context.Context, c plugins.RecordChange) error {
	return commitBackoff.Do(ctx, func(err error) bool { return errors.Is(err, lake.ErrConflict) }, func() error {
		if !w.shared.hasJustCommitted() {
			w.shared.reloadNext()
		}
		m, err := w.existing(ctx, plugins.ReasonGone)
		if err != nil {
			return err
		}
		old, err := w.stored(ctx, m)
		if err != nil {
			return err
		}
		if old.text() != c.Old {
			w.shared.reloadNext() // the caller loads the record again
			return plugins.ErrRecordChanged
		}
		next := storedRecord{Run: old.Run, Snapshot: old.Snapshot, Record: []byte(c.New), Digest: old.Digest}
		if isEdited, err := w.isEdited(ctx, m, old); err != nil {
			return err
		} else if !isEdited {
			next.Snapshot = m.Current
		}
		return w.storeAlone(ctx, m, next)
	})
}

// nextRecord returns the record that a commit stores; nil if it has none.
func (w *writer) nextRecord(ctx context.Context, plan *commitPlan, addsSnapshot bool) (*storedRecord, error) {
	if plan.PlannedRecord != nil || plan.record == nil {
		return plan.PlannedRecord, nil
	}
	if w.config.syncs() {
		old, err := w.stored(ctx, w.design.base)
		if err != nil {
			return nil, err
		}
		if old.text() != plan.record.Old {
			return nil, plugins.ErrRecordChanged
		}
	}
	next := &storedRecord{Run: w.snapshotID(), Snapshot: w.design.Current, Record: []byte(plan.record.New), Digest: plan.Digest}
	if plan.Folding != nil {
		next.Snapshot = w.foldingID()
	} else if addsSnapshot {
		next.Snapshot = w.snapshotID()
	}
	return next, nil
}
