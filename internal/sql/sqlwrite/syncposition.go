package sqlwrite

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/weft-hadoop/weft/internal/rowsync"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// The position of a sync by a column or by log is in SyncedTable. Each sync takes it away before it changes a row, and stores the
// next one at the end of its commit. So the table is compared after any sync that has not come so far. Only a sync that
// applies a log leaves it, because a window can be applied twice.

// opPosition is the operation of a commit plan that stores the position.
const opPosition = "position"

// storedPosition is the JSON in the column position of SyncedTable.
type storedPosition struct {
	rowsync.Position
	// Identity is the table's sqlddl.Place.Identity.
	Identity string `json:"identity,omitempty"`
	// IsEmpty says that a sync by log has left the table without rows.
	IsEmpty bool `json:"empty,omitempty"`
	// Run has taken the position away. Only it may store the next one.
	Run string `json:"run,omitempty"`
}

func (p storedPosition) text() string {
	text, err := json.Marshal(p)
	if err != nil {
		panic(err) // strings and a time of today always marshal
	}
	return string(text)
}

// positionPlan is what a sync by a column adds to a tablePlan.
type positionPlan struct {
	// Found is the stored text that the plan relies on.
	Found string            `json:"found,omitempty"`
	Next  *rowsync.Position `json:"next,omitempty"`
	// IsRecent says that the run reads only recent rows.
	IsRecent bool `json:"recent,omitempty"`
}

var _ rowsync.RecentConfig = (*Config)(nil)

// RecentSettings returns the settings of a sync; none in another mode.
func (c *Config) RecentSettings() rowsync.RecentSettings {
	if !c.Syncs() {
		return rowsync.RecentSettings{}
	}
	return c.Sync
}

var _ rowsync.PositionKeeper = (*Writer)(nil)

// SyncPosition implements rowsync.PositionKeeper.
func (m *Mapper) SyncPosition(ctx context.Context) (rowsync.Position, error) {
	switch p := m.plan; {
	case p != nil && p.Creates:
		return doubt(rowsync.NewTarget)
	case p == nil || p.ComparedKey == nil:
		return doubt("the target is replaced whole")
	}
	stored, err := m.StoredPosition(ctx)
	if err == nil && m.plan.Alters && stored.Doubt != rowsync.NoPosition {
		return doubt("the columns of the target change")
	}
	return stored, err
}

func doubt(why string) (rowsync.Position, error) { return rowsync.Position{Doubt: why}, nil }

// StoredPosition implements rowsync.LogTarget.
func (m *Mapper) StoredPosition(ctx context.Context) (none rowsync.Position, _ error) {
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return none, err
	}
	text, _, err := cr.readPosition(ctx)
	if err != nil {
		return none, err
	}
	if m.plan != nil {
		m.plan.Position.Found = text
	}
	var stored storedPosition
	if json.Unmarshal([]byte(text), &stored) != nil {
		return doubt(rowsync.NoPosition)
	} else if stored.Doubt != "" {
		return doubt(stored.Doubt)
	}
	if place, err := cr.locate(ctx, m.Target); err != nil {
		return none, err
	} else if place.Identity != stored.Identity {
		return doubt("the target was altered or created again")
	}
	filled, err := m.FindRows(ctx)
	if err != nil {
		return none, err
	} else if filled == "" && !stored.IsEmpty {
		return doubt("the target is empty")
	}
	if stored.Run != "" { // the table is not idle, because that run must be given up
		stored.Log.Job = ""
	}
	return stored.Position, nil
}

// PlanPosition implements rowsync.PositionKeeper.
func (m *Mapper) PlanPosition(next rowsync.Position, isRecent bool) {
	if p := m.plan; p != nil && m.System.Merger != nil && (p.Creates || p.ComparedKey != nil || next.Log.At != "") {
		p.Position.Next, p.Position.IsRecent = &next, isRecent
	}
}

func (cr creator) readPosition(ctx context.Context) (text string, isListed bool, _ error) {
	row, err := sqlconn.FirstRow(cr.conn.Query(ctx, cr.inOwnTable(SyncedTable, "SELECT {position} FROM {} WHERE {name} = ?"), cr.Target.Name))
	if cr.System.IsTableMissing(err) {
		return "", false, nil
	} else if err != nil || row == nil {
		return "", false, cr.System.WrapError("read "+SyncedTable, err)
	}
	return sqlconn.Text(row[0]), true, nil
}

// takenPosition stands in the place of the position while this run is unfinished.
func (w *Writer) takenPosition() string {
	var taken storedPosition
	if !w.isLogged() || json.Unmarshal([]byte(w.plan.Position.Found), &taken) != nil {
		taken.Doubt = "the last sync has not succeeded"
	}
	taken.Run, taken.Log.Job = w.Setup.Run, ""
	return taken.text()
}

// takePosition takes the position away. A sync without a column does so too, because it may write other rows.
func (w *Writer) takePosition(ctx context.Context, s Session) error {
	p, err := w.tablePlan()
	if err != nil || p == nil || w.System.Merger == nil {
		return err
	}
	taken := ""
	if p.Position.Next != nil {
		taken = w.takenPosition()
	}
	found, isListed, err := w.creatorOn(s).readPosition(ctx)
	switch {
	case err != nil || found == taken:
		return err
	case p.Position.IsRecent && found != p.Position.Found:
		return rowsync.PositionChangedError()
	case !isListed:
		if err := w.listAsSynced(ctx); err != nil {
			return err
		}
	}
	return w.setPosition(ctx, s, "{name} = ?", taken, w.Target.Name)
}

// setPosition stores the first value in the rows that a condition with the other values selects.
func (w *Writer) setPosition(ctx context.Context, s Session, condition string, values ...any) error {
	return DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error {
		_, err := s.Exec(ctx, w.inOwnTable(SyncedTable, "UPDATE {} SET {position} = ? WHERE "+condition), values...)
		return err
	})
}

// nextPosition returns what opPosition stores; nil if the run has no position.
func (w *Writer) nextPosition(units []plugins.Manifest) *rowsync.Position {
	if w.plan == nil {
		return nil
	}
	return w.plan.Position.Next.After(units)
}

// storePosition does opPosition. It changes nothing after a later run, or in a restored database.
func (w *Writer) storePosition(ctx context.Context, s Session, next rowsync.Position) error {
	if _, err := w.tablePlan(); err != nil {
		return err
	}
	place, err := w.creatorOn(s).locate(ctx, w.Target)
	if err != nil {
		return err
	}
	stored := storedPosition{Position: next, Identity: place.Identity}
	if next.Log.At != "" {
		filled, err := w.FindRows(ctx)
		if err != nil {
			return err
		}
		stored.IsEmpty = filled == ""
	}
	return w.setPosition(ctx, s, "{name} = ? AND {position} = ?", stored.text(), w.Target.Name, w.takenPosition())
}

// doubtPositions follows a failed check of foreign keys. A sync by a column may have missed a delete or a row on either
// side of the key, so all tables of the schema lose their positions.
func (w *Writer) doubtPositions(ctx context.Context, failure error) error {
	if failure == nil || !w.Config.Syncs() || w.System.Merger == nil {
		return failure
	}
	s, err := w.Connect(ctx)
	if err == nil {
		doubt := storedPosition{Position: rowsync.Position{Doubt: "the check of a foreign key has failed"}}
		err = w.setPosition(ctx, s, "{position} LIKE '_%'", doubt.text())
	}
	if err != nil && !w.System.IsTableMissing(err) {
		return errors.Join(failure, err)
	}
	return failure
}

// keepingPosition runs statements that alter the target, and leave its rows. In MySQL they change its identity.
func (w *Writer) keepingPosition(ctx context.Context, cr creator, alter func() error) error {
	if w.plan.Position.Next == nil {
		return alter()
	}
	before, err := cr.locate(ctx, w.Target)
	if err != nil {
		return err
	}
	if err := alter(); err != nil {
		return err
	}
	after, err := cr.locate(ctx, w.Target)
	if err != nil || after.Identity == before.Identity {
		return err
	}
	text, _, err := cr.readPosition(ctx)
	var stored storedPosition
	if err != nil || json.Unmarshal([]byte(text), &stored) != nil || stored.Identity != before.Identity {
		return err
	}
	stored.Identity = after.Identity
	return w.setPosition(ctx, w.session, "{name} = ? AND {position} = ?", stored.text(), w.Target.Name, text)
}
