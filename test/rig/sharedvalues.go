package rig

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// SharedValue is a copy whose source delivers the text "canary" in two columns.
type SharedValue struct {
	// Source has the URL and the flags of the reader.
	Source []string
	Env    []string
	// Hidden is the column that the job hides, and Other the one that would show its value.
	Hidden, Other string
}

// WantGuarded checks that the copy is refused while it masks only one of the columns, and that both ways of the hint work.
func (r *Rig) WantGuarded(t testing.TB, v SharedValue) {
	t.Helper()
	copyWith := func(flags ...string) (ran Ran, isShown bool) {
		target := filepath.Join(t.TempDir(), "out.csv")
		ran = r.Run(t, Call{Args: slices.Concat([]string{"copy"}, v.Source, []string{target, "--mask", v.Hidden}, flags), Env: v.Env})
		rows, err := os.ReadFile(target)
		if err != nil && !os.IsNotExist(err) {
			t.Fatal(err)
		}
		return ran, strings.Contains(string(rows)+ran.Stdout+ran.Stderr, "canary")
	}
	keep := v.Other + "=`" + v.Other + "`"
	ran, byRefused := copyWith()
	ran.Want(t, 2, "would reach the target: the column "+v.Other, "--column '"+keep+"'")
	ran, byDropped := copyWith("--drop", v.Other)
	ran.Want(t, 0)
	ran, byKept := copyWith("--column", keep)
	ran.Want(t, 0)
	if byRefused || byDropped || !byKept {
		t.Errorf("%q shows the value: %v if refused, %v if dropped, %v if kept", v.Source, byRefused, byDropped, byKept)
	}
}
