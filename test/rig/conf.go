package rig

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// ConfWith returns a copy of the clients' configuration folder with more properties. pairs are names and values.
func (r *Rig) ConfWith(t testing.TB, pairs ...string) string {
	t.Helper()
	dir := t.TempDir()
	files, err := filepath.Glob(filepath.Join(r.Hadoop.ConfDir(), "*"))
	if err != nil {
		t.Fatal(err)
	}
	var properties string
	for pair := range slices.Chunk(pairs, 2) {
		properties += "<property><name>" + pair[0] + "</name><value>" + pair[1] + "</value></property>"
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err == nil {
			text = []byte(strings.Replace(string(text), "</configuration>", properties+"</configuration>", 1))
			err = os.WriteFile(filepath.Join(dir, filepath.Base(file)), text, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
