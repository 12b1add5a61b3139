package paimon

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Snapshots expire, and the next commit of Paimon drops their properties. So the record of a sync is in a hidden folder.
// A commit also has the new record in its snapshot. That counts until the folder has caught up.

const recordFolder, recordName = ".weft-record", "record"

// The properties of such a snapshot: the record, and the digest of the one that it replaces.
const recordProperty, followsProperty = "weft.record", "weft.follows"

// record is what weft knows of a table as of one snapshot.
type record struct {
	// Text belongs to the engine. IsEdited says that rows may have changed since it was stored.
	Text     string `json:"text,omitempty"`
	IsEdited bool   `json:"edited,omitempty"`
	Seen     commit `json:"seen"`
	// Commits are the last ones of weft. They show which loads a rollback has undone.
	Commits []commit `json:"commits,omitempty"`

	revision int64
}

// commit identifies a snapshot. After a rollback another one gets its id.
type commit struct {
	ID   int64  `json:"id"`
	User string `json:"user"`
}

const keptCommits = 30

// mostUnseen limits the snapshots that are read to bring a record up to date.
const mostUnseen = 200

func (t *table) store(name string) *lake.Store {
	return &lake.Store{Files: t.Files, Name: name, FindTable: func(ctx context.Context) (string, error) {
		s, err := t.latestSchema(ctx)
		return pick.If(s == nil, "", t.root), err
	}}
}

// readRecord returns the record as of the latest snapshot.
func (t *table) readRecord(ctx context.Context) (r record, err error) {
	text, revision, err := t.store(recordFolder).Get(ctx, recordName)
	if err != nil {
		return r, err
	}
	if r.revision = revision; text != "" && json.Unmarshal([]byte(text), &r) != nil {
		return r, fault.Fatal("", "delete that folder; the next sync compares all rows", "the record in %s/%s is damaged", t.root, recordFolder)
	}
	latest, err := t.latestSnapshot(ctx)
	if err != nil {
		return r, err
	}
	isUndone, err := t.isUndone(ctx, r.Seen, latest)
	if err != nil {
		return r, err
	}
	from := max(r.Seen.ID, latest.ID-mostUnseen)
	later, isComplete, err := t.since(ctx, from, latest)
	r.IsEdited = r.IsEdited || isUndone || !isComplete || from > r.Seen.ID
	for _, s := range slices.Backward(later) {
		if s.Properties[followsProperty] == digestOf(r.Text) && s.mayChangeRows() {
			r.Text, r.IsEdited = s.Properties[recordProperty], false
		} else if s.mayChangeRows() {
			r.IsEdited = true
		}
	}
	r.Seen = commit{latest.ID, latest.User}
	return r, err
}

// isUndone reports whether a rollback has certainly removed a snapshot.
func (t *table) isUndone(ctx context.Context, c commit, latest snapshot) (bool, error) {
	if c.ID == 0 || c.ID >= latest.ID {
		return c.ID != 0 && c != commit{latest.ID, latest.User}, nil
	}
	s, err := t.readSnapshot(ctx, t.snapshotFile(c.ID))
	return s.ID != 0 && s.User != c.User, err
}

// updateRecord stores what change makes of the record.
func (t *table) updateRecord(ctx context.Context, change func(*record) error) error {
	return commitBackoff.Do(ctx, func(err error) bool { return errors.Is(err, plugins.ErrLedgerChanged) }, func() error {
		r, err := t.readRecord(ctx)
		if err != nil {
			return err
		}
		if err := change(&r); err != nil {
			return err
		}
		return t.store(recordFolder).Put(ctx, recordName, string(jsonOf(r)), r.revision)
	})
}

var _ interface {
	plugins.SyncTarget
	rowsync.Appender
	ledger.Keeper
} = (*writer)(nil)

// UseSync implements plugins.SyncTarget.
func (w *writer) UseSync(run plugins.SyncRun) { w.sync = run }

// AppendsInserts implements rowsync.Appender. The added rows and the record are one commit.
func (w *writer) AppendsInserts() {}

// LoadRecord implements plugins.SyncTarget.
func (t *table) LoadRecord(ctx context.Context) (plugins.SyncRecord, error) {
	s, err := t.latestSchema(ctx)
	if s == nil || err != nil {
		return plugins.SyncRecord{}, err
	}
	r, err := t.readRecord(ctx)
	return plugins.SyncRecord{Text: r.Text, IsCreated: s.isOn(createdOption), IsEdited: r.IsEdited}, err
}

// SwapRecord implements plugins.SyncTarget.
func (w *writer) SwapRecord(ctx context.Context, c plugins.RecordChange) error {
	if s, err := w.latestSchema(ctx); s == nil || err != nil {
		return cmp.Or(err, fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "%s does not exist", w.subject()))
	}
	return w.updateRecord(ctx, func(r *record) error {
		if r.Text != c.Old {
			return plugins.ErrRecordChanged
		}
		r.Text = c.New
		return nil
	})
}

// LedgerHome implements ledger.Keeper.
func (w *writer) LedgerHome(context.Context) (*ledger.Home, error) {
	return &ledger.Home{Store: w.store(lake.LedgerFolder), CommitsLate: true, FindRolledBack: w.findRolledBack}, nil
}

// findRolledBack is ledger.Home.FindRolledBack. Snapshots have ascending ids, so a later commit that has no higher one
// also shows a rollback.
func (w *writer) findRolledBack(ctx context.Context, loads []ledger.Load) (lost []ledger.Load, _ error) {
	if s, err := w.latestSchema(ctx); s == nil || err != nil || len(loads) == 0 {
		return nil, err
	}
	r, err := w.readRecord(ctx)
	if err != nil || r.Seen.ID == 0 { // the rules for an empty target apply
		return nil, err
	}
	undone := map[string]bool{}
	for i, c := range r.Commits {
		undone[c.User] = slices.ContainsFunc(r.Commits[i+1:], func(later commit) bool { return later.ID <= c.ID })
	}
	for _, c := range slices.Backward(r.Commits) {
		isUndone, err := w.isUndone(ctx, c, snapshot{ID: r.Seen.ID, User: r.Seen.User})
		if err != nil {
			return nil, err
		} else if !isUndone {
			break
		}
		undone[c.User] = true
	}
	return slices.DeleteFunc(slices.Clone(loads), func(l ledger.Load) bool {
		return l.State != ledger.Committed || !undone[commitUserOf(l.Run, l.Planned)]
	}), nil
}
