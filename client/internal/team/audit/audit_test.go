package audit

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/team"
)

// A full disk cuts a line. That must not take the next entry with it. Neither may a line end in a name forge an entry.
func TestEntryAfterACutLine(t *testing.T) {
	log := Log{Folder: team.Folder{Jobs: t.TempDir()}}
	if err := log.Add(Entry{Event: Login, User: "editor"}); err != nil {
		t.Fatal(err)
	}
	months, err := filepath.Glob(log.Folder.Path(folderName, "*"))
	if len(months) != 1 {
		t.Fatalf("the log has the files %q: %v", months, err)
	}
	if err := os.Truncate(months[0], 10); err != nil {
		t.Fatal(err)
	}
	const subject = "a\n{\"event\": \"logout\"}\n"
	if err := log.Add(Entry{Event: Save, Subject: subject}); err != nil {
		t.Fatal(err)
	}
	if entries, err := log.Recent(); len(entries) != 1 || entries[0].Subject != subject {
		t.Errorf("the log has %+v: %v", entries, err)
	}
}
