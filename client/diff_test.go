package client_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/client"
)

func TestDiffMergesFilesAsCopyDoes(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"day1.csv": "id,a\n1,x\n", "day2.csv": "id,a,b\n2,y,z\n", "all.csv": "id,a,b\n1,x,\n2,y,z\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	o := client.DiffOptions{Source: dir + "/day*.csv", Target: dir + "/all.csv", Merge: true, Key: []string{"id"}}
	diff, err := siteClient(t).Diff(t.Context(), o)
	if err != nil || diff.State != "equal" {
		t.Errorf("the result is %+v, and the error %v", diff, err)
	}
}
