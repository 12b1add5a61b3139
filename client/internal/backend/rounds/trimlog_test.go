package rounds

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLogKeepsItsNewestLines(t *testing.T) {
	for _, mode := range []int{os.O_APPEND, os.O_TRUNC} { // of a local run, and of YARN
		file, err := os.OpenFile(filepath.Join(t.TempDir(), "log"), os.O_CREATE|os.O_WRONLY|mode, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		fmt.Fprint(file, strings.Repeat("an old line\n", maxLogBytes/10), "before\n")
		TrimLog(file, slog.Default())
		fmt.Fprint(file, "after\n")
		text, err := os.ReadFile(file.Name())
		if err != nil || len(text) > keptLogBytes+100 || !strings.HasSuffix(string(text), "line\nbefore\nafter\n") {
			t.Errorf("%d bytes are left, which end with %q: %v", len(text), text[max(len(text)-30, 0):], err)
		}
	}
}
