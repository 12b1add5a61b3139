package rig

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Points injects faults at the fault points of a program (see internal/fsys/faultpoint). A fault hits the first process that
// reaches its point, so tests that share the program must not run concurrently.
type Points struct{ dir string }

// PointsFor creates the folder in which the program looks for faults. It removes those of earlier tests.
func (p *Program) PointsFor(t testing.TB) Points {
	t.Helper()
	p.Path(t)
	points := Points{p.dir}
	points.clear(t)
	for _, dir := range []string{"armed", "hit"} {
		if err := openFolder(filepath.Join(p.dir, dir)); err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() { points.clear(t) })
	return points
}

// openFolder makes a folder in which the user of a pod can write. Its parent keeps other users of the machine out.
func openFolder(dir string) error { return errors.Join(os.Mkdir(dir, 0o700), os.Chmod(dir, 0o777)) }

func (p Points) clear(t testing.TB) {
	for _, name := range []string{"armed", "hit", "trace", "poison"} {
		if err := os.RemoveAll(filepath.Join(p.dir, name)); err != nil {
			t.Error(err)
		}
	}
}

// Kill kills the process that reaches a matching point (path.Match). The first skip matches are ignored.
func (p Points) Kill(t testing.TB, pattern string, skip int) { p.arm(t, "kill", pattern, skip) }

// Stop is Kill with SIGSTOP. It works only at points that end in ".before".
func (p Points) Stop(t testing.TB, pattern string, skip int) { p.arm(t, "stop", pattern, skip) }

func (p Points) arm(t testing.TB, action, pattern string, skip int) {
	t.Helper()
	beside := filepath.Join(p.dir, "order")
	err := os.WriteFile(beside, fmt.Appendf(nil, "%s %d\n", action, skip), 0o644)
	if err = errors.Join(err, os.RemoveAll(filepath.Join(p.dir, "hit", pattern)), os.Rename(beside, filepath.Join(p.dir, "armed", pattern))); err != nil {
		t.Fatal(err)
	}
}

// Poison makes every process panic when it writes a row that contains the text.
func (p Points) Poison(t testing.TB, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(p.dir, "poison"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// Disarm removes the faults that have not happened yet.
func (p Points) Disarm(t testing.TB) {
	t.Helper()
	armed := filepath.Join(p.dir, "armed")
	if err := errors.Join(os.RemoveAll(armed), openFolder(armed)); err != nil {
		t.Fatal(err)
	}
}

// Hit reports whether the last fault for the pattern has happened.
func (p Points) Hit(pattern string) bool {
	_, err := os.Stat(filepath.Join(p.dir, "hit", pattern))
	return err == nil
}

// AwaitHit waits until the fault has happened. The test fails if weft ends first.
func (p Points) AwaitHit(t testing.TB, w *Running, pattern string) {
	t.Helper()
	w.Until(t, callLimit, "the fault at "+pattern, func(context.Context) error {
		if !p.Hit(pattern) {
			return errNotHit
		}
		return nil
	})
}

var errNotHit = errors.New("nobody came by")

// Trace starts to record the points that processes pass.
func (p Points) Trace(t testing.TB) {
	t.Helper()
	name := filepath.Join(p.dir, "trace")
	if err := errors.Join(os.WriteFile(name, nil, 0o600), os.Chmod(name, 0o666)); err != nil {
		t.Fatal(err)
	}
}

// Passed stops the trace and returns the points that processes with this name passed, in order.
func (p Points) Passed(t testing.TB, process string) []string {
	t.Helper()
	name := filepath.Join(p.dir, "trace")
	text, err := os.ReadFile(name)
	if err = errors.Join(err, os.Remove(name)); err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(strings.Fields(string(text)), func(name string) bool {
		return !strings.HasPrefix(name, process+".")
	})
}
