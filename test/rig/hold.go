package rig

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"testing"
)

// Hold keeps every split from ending until Release, so that a fault cannot come too late. Rows move, units are accepted and
// leases are renewed as usual. The program must have fault points.
func (r *Rig) Hold(t testing.TB) {
	t.Helper()
	r.HoldAfter(t, math.MaxInt64)
}

// HoldAfter is Hold for a fault that needs unread rows. Each reader waits after at least this number of rows.
func (r *Rig) HoldAfter(t testing.TB, rows int64) {
	t.Helper()
	t.Cleanup(func() { r.Release(t) })
	next := r.holdFile() + ".next"
	if err := errors.Join(os.WriteFile(next, fmt.Append(nil, rows), 0o644), os.Rename(next, r.holdFile())); err != nil {
		t.Fatal(err)
	}
}

// Release ends the hold, if there is one.
func (r *Rig) Release(t testing.TB) {
	t.Helper()
	if err := os.RemoveAll(r.holdFile()); err != nil {
		t.Fatal(err)
	}
}

func (r *Rig) holdFile() string { return filepath.Join(filepath.Dir(r.program), "hold") }
