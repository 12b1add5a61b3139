package iceberg

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// claim describes the newest sync. It is a property of the table, and is committed with the rows.
type claim struct {
	// Run is the snapshot id of its run. Snapshot is the one that it has left, which is older if nothing differed.
	Run      int64     `json:"run"`
	Snapshot int64     `json:"snapshot"`
	Planned  time.Time `json:"planned"`
	// Mark is the column in which rows may be marked as deleted.
	Mark     string            `json:"mark,omitempty"`
	Position *rowsync.Position `json:"position,omitempty"`
}

const claimProperty = "weft.sync"

func claimOf(m *metadata) (c claim) {
	if json.Unmarshal([]byte(m.Properties[claimProperty]), &c) != nil {
		return claim{}
	}
	return c
}

func (c *claim) properties() map[string]string { return map[string]string{claimProperty: jsonOf(c)} }

// checkSync refuses a table that this sync must not change, or could not make equal.
func (w *writer) checkSync(ctx context.Context) error {
	d, c, settings := w.design, claimOf(w.design.metadata), w.config.Sync.Settings
	marks := rowsync.StoreSync{Settings: settings, Setup: plugins.Setup{Columns: pick(d.columns, d.written)}}
	if _, err := marks.FindMark(); err != nil {
		return err
	}
	switch old := indexOfName(d.fields, c.Mark); {
	case d.Version == 1:
		return fatal(plugins.ReasonSchema, "set its property format-version to 2, or use weft copy --replace", "%s has version 1, which has no deletes", w.subject())
	case d.key == nil && !settings.Removes():
		return fatal(plugins.ReasonConfig, "name one with --key", "deletes can be marked or kept only in rows with a key")
	case old >= 0 && !slices.Contains(d.written, old):
		return rowsync.StaleMarksError(w.subject(), c.Mark)
	case c.Run != 0 || d.Properties[createdProperty] != "":
		return nil
	}
	if n, err := w.countRows(ctx, 1); n == 0 || err != nil {
		return err
	}
	return settings.CheckTakeOver(w.subject())
}

// checkClaim fails a run whose rows are older than those of the table.
func (w *writer) checkClaim() error {
	m := w.design.metadata
	if c := claimOf(m); c.Planned.After(w.setup.Planned) && c.Planned.Before(time.Now()) { // a wrong clock must not lock the table
		return fatal(plugins.ReasonGone, "sync again", "a later sync has taken %s over", w.subject())
	}
	if w.survey.IsRecent && jsonOf(positionOf(m)) != jsonOf(w.survey.Found) {
		return rowsync.PositionChangedError()
	}
	return nil
}

func positionOf(m *metadata) rowsync.Position {
	switch c := claimOf(cmp.Or(m, new(metadata))); {
	case c.Position == nil:
		return rowsync.Position{Doubt: rowsync.NoPosition}
	case !m.hasRowsOf(c.Snapshot):
		return rowsync.Position{Doubt: "another writer has changed the table"}
	default:
		return *c.Position
	}
}

// StoredPosition implements rowsync.LogTarget.
func (w *writer) StoredPosition(ctx context.Context) (rowsync.Position, error) {
	m, err := w.catalog.load(ctx)
	return positionOf(m), err
}

var _ rowsync.PositionKeeper = (*writer)(nil)

// SyncPosition implements rowsync.PositionKeeper.
func (w *writer) SyncPosition(context.Context) (rowsync.Position, error) {
	if w.survey.Found = positionOf(w.design.metadata); w.survey.Found.Doubt == "" && (w.design.key == nil || w.design.changes != nil) {
		return rowsync.Position{Doubt: "the table has no key, or its columns change"}, nil
	}
	return w.survey.Found, nil
}

// PlanPosition implements rowsync.PositionKeeper.
func (w *writer) PlanPosition(next rowsync.Position, isRecent bool) {
	w.survey.Next, w.survey.IsRecent = &next, isRecent
}

// PositionPlace implements rowsync.LogTarget. Each table has its own list.
func (w *writer) PositionPlace() (list, entry string) { return w.subject(), w.subject() }

// MoveLogMarks implements rowsync.LogTarget.
func (w *writer) MoveLogMarks(ctx context.Context, _ []string, from, to rowsync.LogMark) error {
	return commitBackoff.Do(ctx, func(err error) bool { return errors.Is(err, errConflict) }, func() error {
		m, err := w.catalog.load(ctx)
		if p := positionOf(m); err != nil || p.Doubt != "" || p.Log != from || from == to {
			return err
		}
		c := claimOf(m)
		c.Position.Log = to
		return w.catalog.commit(ctx, m, change{properties: c.properties()})
	})
}

// AddDependencies implements rowsync.LogTarget.
func (w *writer) AddDependencies(ctx context.Context, at rowsync.LogMark, dependencies string) error {
	return commitBackoff.Do(ctx, func(err error) bool { return errors.Is(err, errConflict) }, func() error {
		m, err := w.catalog.load(ctx)
		if err != nil || positionOf(m).Doubt != "" {
			return err
		}
		c := claimOf(m)
		if !c.Position.AddDependencies(at, dependencies) {
			return nil
		}
		return w.catalog.commit(ctx, m, change{properties: c.properties()})
	})
}

// SyncKey implements rowsync.LogTarget.
func (w *writer) SyncKey() (columns []int) {
	for _, at := range w.design.key {
		columns = append(columns, slices.Index(w.design.written, at))
	}
	return columns
}

// UseChangedKeys implements rowsync.LogTarget.
func (w *writer) UseChangedKeys(keys rowsync.ChangedKeys) { w.changedKeys = keys }
