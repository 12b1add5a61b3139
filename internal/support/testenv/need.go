package testenv

import (
	"flag"
	"fmt"
	"testing"
)

// Need says that a test needs more than Go: a server, or a program such as git. Under `go test -short` it skips the test.
// Otherwise it does nothing, so the test fails if the machine lacks what it needs.
func Need(t testing.TB, what string) {
	t.Helper()
	if isGoAlone() {
		t.Skipf("-short leaves out tests that need %s", what)
	}
}

// RefuseWithGoAlone returns an error under `go test -short`. Code that starts a server or installs a program calls it, so a test
// that has not called Need fails on each machine.
func RefuseWithGoAlone(what string) error {
	if isGoAlone() {
		return fmt.Errorf("go test -short may not use %s: call testenv.Need first", what)
	}
	return nil
}

// isGoAlone reads the flag itself, because testing.Short panics in a program that is no test.
func isGoAlone() bool {
	short := flag.Lookup("test.short")
	return short != nil && short.Value.String() == "true"
}
