package enginetest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"

	"github.com/weft-hadoop/weft/plugins"
)

// Views simulates the snapshots of a source and records how they were used. By default a
// snapshot is a barrier: readers join it before its release, and read after the release.
type Views struct {
	// Late makes snapshots that readers can join, and read, until the release.
	Late bool
	// Refuse is the error of Acquire; nil for none.
	Refuse error
	// Lose says at which rows a reader loses its snapshot. Many goroutines call it at the
	// same time.
	Lose func(id int64) bool

	mu    sync.Mutex
	taken int
	held  string
	rows  map[string]int64
	early int64
}

// Rows returns the number of rows that were read in each snapshot, by its token. The token
// "" stands for rows that were read without a snapshot.
func (v *Views) Rows() map[string]int64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	got := make(map[string]int64, len(v.rows))
	maps.Copy(got, v.rows)
	return got
}

// Early returns the number of rows that were read before the release, without Late.
func (v *Views) Early() int64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.early
}

// Held reports whether a snapshot was acquired and not released.
func (v *Views) Held() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.held != ""
}

func (v *Views) read(view string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.rows == nil {
		v.rows = map[string]int64{}
	}
	v.rows[view]++
	if v.held != "" && !v.Late {
		v.early++
	}
}

var _ plugins.Snapshotter = (*reader)(nil)

// Acquire implements plugins.Snapshotter.
func (r *reader) Acquire(context.Context) (plugins.Snapshot, error) {
	v := &r.w.Views
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.Refuse != nil {
		return plugins.Snapshot{}, v.Refuse
	}
	v.taken++
	v.held = fmt.Sprintf("view-%d", v.taken)
	return plugins.Snapshot{Token: v.held, Point: fmt.Sprintf("moment %d", v.taken), Late: v.Late}, nil
}

// Attach implements plugins.Snapshotter.
func (r *reader) Attach(_ context.Context, s plugins.Snapshot) error {
	v := &r.w.Views
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.held != s.Token {
		return r.lost("it is over")
	}
	r.view = s.Token
	return nil
}

// Release implements plugins.Snapshotter.
func (r *reader) Release(context.Context) error {
	v := &r.w.Views
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.held == "" {
		return r.lost("nothing is held")
	}
	v.held = ""
	return nil
}

func (r *reader) lost(cause string) error {
	return &plugins.Error{Class: plugins.Lost, Reason: plugins.ReasonSnapshotLost, Op: "read in a snapshot", Err: errors.New(cause)}
}

// look counts a row for the snapshot of the reader, or returns an error if the reader loses
// the snapshot there.
func (r *reader) look(id int64) error {
	if r.view != "" && r.w.Views.Lose != nil && r.w.Views.Lose(id) {
		return r.lost("ordered")
	}
	r.w.Views.read(r.view)
	return nil
}
