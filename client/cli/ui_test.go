package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTokenFileIsPrivateAndKept(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	first, err := bearerToken(file)
	if err != nil || len(first) < shortestToken {
		t.Fatalf("%q, %v", first, err)
	}
	if again, err := bearerToken(file); again != first || err != nil {
		t.Errorf("the second start has the token %q, want %q: %v", again, first, err)
	}
	for want, change := range map[string]func(string) error{
		"fewer than":  func(name string) error { return os.WriteFile(name, []byte("short\n"), 0o600) },
		"other users": func(name string) error { return os.Chmod(name, 0o640) },
	} {
		name := filepath.Join(t.TempDir(), "token")
		if _, err := bearerToken(name); err != nil || change(name) != nil {
			t.Fatal(err)
		}
		if _, err := bearerToken(name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
