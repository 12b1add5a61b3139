package dispatch

import (
	"os"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

func TestOnlyAFileThatStaysAwayIsDeleted(t *testing.T) {
	d := &Dispatcher{o: Options{Folder: team.Folder{Jobs: t.TempDir()}},
		machine: scheduler.New(scheduler.Config{}, []*scheduler.Job{{File: "gone.json"}, {File: "deployed.json"}})}
	began := time.Now()
	d.markMissing(began)
	if err := os.WriteFile(d.path("deployed.json"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	d.markMissing(began.Add(2 * goneAfter))
	if files := d.machine.DeletedFiles(); len(files) != 1 || files[0] != "gone.json" {
		t.Errorf("the deleted files are %q", files)
	}
}
