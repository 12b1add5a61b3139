package rowsync

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// RecentStore is a Store that can also sync by a column or by log.
type RecentStore interface {
	// KeysOf returns the keys of converted rows, of which only the columns of the key have values. It leaves out refused rows.
	KeysOf(ctx context.Context, b *plugins.Batch, target []plugins.Column, refused *plugins.Refusals) ([]string, error)
	// EachLiveKey is EachKey for some keys.
	EachLiveKey(ctx context.Context, keys []string, visit func(key []byte) error) error
}

// StorePositions keeps the position of a RecentStore in its claim. The writer embeds it, and so is a LogTarget.
type StorePositions struct {
	sync        *StoreSync
	store       RecentStore
	plan        storePlan
	changedKeys ChangedKeys
}

var _ LogTarget = (*StorePositions)(nil)

// storePlan is the Survey of a sync into a RecentStore.
type storePlan struct {
	Key    []int            `json:"key,omitempty"`
	Target []plugins.Column `json:"target,omitempty"`
	// Found is the position that the plan relies on, if it IsRecent.
	Found    Position  `json:"found,omitzero"`
	Next     *Position `json:"next,omitempty"`
	IsRecent bool      `json:"recent,omitempty"`
}

func (p storePlan) isLogged() bool { return p.IsRecent && p.Next.Log.At != "" }

// KeepPositions lets s sync by a column or by log.
func (s *StoreSync) KeepPositions(store RecentStore) *StorePositions {
	s.positions = StorePositions{sync: s, store: store}
	_ = json.Unmarshal([]byte(s.Setup.Survey), &s.positions.plan) // other runs have other surveys, and no position
	return &s.positions
}

// PlanKey is called by Map. key has the columns that make the key of a row; none if different values may make the same.
func (p *StorePositions) PlanKey(key []int, target []plugins.Column) {
	p.plan.Key, p.plan.Target = key, target
}

// SyncKey implements LogTarget.
func (p *StorePositions) SyncKey() []int { return p.plan.Key }

var _ PositionKeeper = (*StorePositions)(nil)

// SyncPosition implements PositionKeeper.
func (p *StorePositions) SyncPosition(ctx context.Context) (_ Position, err error) {
	if p.plan.Found, err = p.StoredPosition(ctx); err == nil && p.plan.Found.Doubt == "" && p.plan.Key == nil {
		return Position{Doubt: "different rows may get the same key in the target"}, nil
	}
	return p.plan.Found, err
}

// PlanPosition implements PositionKeeper.
func (p *StorePositions) PlanPosition(next Position, isRecent bool) {
	p.plan.Next, p.plan.IsRecent = &next, isRecent
}

// Survey implements plugins.TargetRecorder.
func (p *StorePositions) Survey(context.Context) (string, error) {
	if p.plan.Next == nil {
		return "", nil
	}
	text, err := json.Marshal(p.plan)
	return string(text), err
}

// StoredPosition implements LogTarget.
func (p *StorePositions) StoredPosition(ctx context.Context) (Position, error) {
	c, err := p.sync.readClaim(ctx)
	if err != nil || c.Position == nil {
		return Position{Doubt: NoPosition}, err
	}
	if filled, err := p.sync.Store.FindRows(ctx); err != nil || filled == "" && !c.IsEmpty {
		return Position{Doubt: "the target is empty"}, err
	}
	return *c.Position, nil
}

// PositionPlace implements LogTarget. Each Store has its own list.
func (p *StorePositions) PositionPlace() (list, entry string) { return p.sync.Name, p.sync.Name }

// MoveLogMarks implements LogTarget.
func (p *StorePositions) MoveLogMarks(ctx context.Context, _ []string, from, to LogMark) error {
	c, err := p.sync.readClaim(ctx)
	if err != nil || c.Position == nil || c.Position.Log != from {
		return err
	}
	c.Position.Log = to
	return p.sync.storeClaim(ctx, c)
}

// AddDependencies implements LogTarget.
func (p *StorePositions) AddDependencies(ctx context.Context, at LogMark, dependencies string) error {
	c, err := p.sync.readClaim(ctx)
	if err != nil || !c.Position.AddDependencies(at, dependencies) {
		return err
	}
	return p.sync.storeClaim(ctx, c)
}

// UseChangedKeys implements LogTarget.
func (p *StorePositions) UseChangedKeys(keys ChangedKeys) { p.changedKeys = keys }

// take removes the position from the claim of a new run. That of a log stays, because a window can be applied twice.
func (p *StorePositions) take(c *claim, isOwn bool) error {
	switch {
	case isOwn:
	case p.plan.IsRecent && !reflect.DeepEqual(c.Position, &p.plan.Found):
		return PositionChangedError()
	case p.plan.isLogged():
		c.Position.Log.Job = ""
	default:
		c.Position = nil
	}
	return nil
}

// settle gives the claim of a committed run its next position.
func (p *StorePositions) settle(ctx context.Context, c *claim, units []plugins.Manifest) error {
	if c.Position = p.plan.Next.After(units); c.Position == nil {
		return nil
	}
	filled, err := p.sync.Store.FindRows(ctx)
	c.IsEmpty = filled == ""
	return err
}

// eachChanged is Store.EachKey for the rows that the log has changed.
func (p *StorePositions) eachChanged(ctx context.Context, visit func(key []byte) error) error {
	target := slices.Clone(p.plan.Target)
	for i := range target {
		target[i].Nullable = true
	}
	convert, err := plugins.NewBatchConverter(p.sync.Setup.Columns, target, p.sync.Setup.Zone)
	if err != nil {
		return err
	}
	var rows plugins.Batch
	var refused plugins.Refusals
	return p.changedKeys(ctx, func(changed *plugins.Batch) error {
		rows.Reset(p.sync.Setup.Columns)
		for i := range rows.Columns {
			if at := slices.Index(p.plan.Key, i); at >= 0 {
				rows.Columns[i], changed.Columns[at] = changed.Columns[at], rows.Columns[i]
			}
			for rows.Columns[i].Len() < changed.Rows {
				rows.Columns[i].AppendNull()
			}
		}
		rows.Rows = changed.Rows
		refused.Reset(rows.Rows)
		convert.Convert(&rows, &refused)
		all, err := p.store.KeysOf(ctx, &rows, p.plan.Target, &refused)
		for keys := range slices.Chunk(all, deletesAtOnce) {
			if err == nil {
				err = p.store.EachLiveKey(ctx, keys, visit)
			}
		}
		return err
	})
}

var errEnoughRows = errors.New("enough rows are counted")

// oldRows returns how many rows the Store had before some changes, as far as Settings.CheckDeletes must know.
func (s *StoreSync) oldRows(ctx context.Context, c plugins.Changes) (int64, error) {
	if !s.positions.plan.IsRecent {
		return c.Updated + c.Unchanged + c.Deleted, nil
	}
	if !s.Settings.MayRefuseDeletes(c.Deleted) {
		return 0, nil
	}
	rows := -c.Inserted
	err := s.Store.EachKey(ctx, func([]byte) error {
		if rows++; rows >= 2*c.Deleted {
			return errEnoughRows
		}
		return nil
	})
	if errors.Is(err, errEnoughRows) {
		err = nil
	}
	return rows, err
}
