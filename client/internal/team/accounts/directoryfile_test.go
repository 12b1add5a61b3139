package accounts

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestExampleOfTheManualLoads(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/guide/15-browser-and-team-server.md")
	if err != nil {
		t.Fatal(err)
	}
	_, example, _ := strings.Cut(string(page), "```json")
	example, _, _ = strings.Cut(example, "```")
	dir := t.TempDir()
	example = strings.ReplaceAll(example, "/etc/weft", dir)
	file := filepath.Join(dir, "ldap.json")
	err = errors.Join(os.WriteFile(file, []byte(example), 0o600), os.WriteFile(filepath.Join(dir, "ldap-password"), []byte("secret"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := LoadDirectory(file); err != nil {
		t.Error(err)
	}
}
