package cli

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

func TestSchedulesOfAServerAreListedInAndAboveItsFolder(t *testing.T) {
	home := t.TempDir()
	folder := team.Folder{Jobs: filepath.Join(home, "jobs")}
	err := errors.Join(os.MkdirAll(filepath.Join(folder.Jobs, "shop"), 0o700), folder.Create())
	if err == nil {
		_, err = folder.SetSchedule("shop/b.json", &scheduler.Schedule{At: "0 2 * * *", Zone: "UTC", After: []string{"a.json"}})
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{home, folder.Jobs, filepath.Join(folder.Jobs, "shop")} {
		list, err := serverSchedules(dir)
		if text := schedulesText(list); err != nil || len(list) != 1 || !strings.Contains(text, "shop/b.json  0 2 * * * after a.json") {
			t.Errorf("the list in %s is %q: %v", dir, text, err)
		}
	}
}
