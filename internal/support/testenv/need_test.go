package testenv

import (
	"flag"
	"fmt"
	"testing"
)

// skipRecorder notes a skip, and lets the test go on.
type skipRecorder struct {
	testing.TB
	isSkipped bool
}

func (r *skipRecorder) Skipf(string, ...any) { r.isSkipped = true }

func TestOnlyTheFlagShortSkipsAndRefuses(t *testing.T) {
	short := flag.Lookup("test.short").Value
	defer short.Set(short.String())
	for _, isShort := range []bool{false, true} {
		if err := short.Set(fmt.Sprint(isShort)); err != nil {
			t.Fatal(err)
		}
		test := &skipRecorder{TB: t}
		Need(test, "a server")
		if err := RefuseWithGoAlone("a server"); test.isSkipped != isShort || (err != nil) != isShort {
			t.Errorf("-short=%t: skipped %t, error %v", isShort, test.isSkipped, err)
		}
	}
}
