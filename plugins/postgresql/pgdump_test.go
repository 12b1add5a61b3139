package postgresql

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPGDumpIsFoundBehindAnOlderOne(t *testing.T) {
	install := func(version string) string {
		folder := t.TempDir()
		if err := os.WriteFile(filepath.Join(folder, "pg_dump"), []byte("#!/bin/sh\necho 'pg_dump (PostgreSQL) "+version+"'\n"), 0o700); err != nil {
			t.Fatal(err)
		}
		return folder
	}
	older, newer := install("97.2"), install("98.1")
	t.Setenv("PATH", older+string(filepath.ListSeparator)+newer)
	for major, folder := range map[int]string{97: older, 98: newer} {
		if program, err := findPGDump(t.Context(), major); filepath.Dir(program) != folder {
			t.Errorf("release %d gets %q, want the one in %s: %v", major, program, folder, err)
		}
	}
}
