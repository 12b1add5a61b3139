package cdc

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestFollowerSaysWhatItsTargetLacks(t *testing.T) {
	eachLoggedPair(t, func(t *testing.T, source, target *dbrig.Database) {
		newTickets(source).Exec("CREATE VIEW sold_out AS SELECT id FROM t WHERE n = 0")
		u, file := dbrig.NewUser(t, nil), filepath.Join(t.TempDir(), "missing.sql")
		command := []string{"sync", source.URL(), target.URL(), "--by", "log", "--with", "identity"}
		follower := u.Start(append(command, "--every", "200ms", "--run-id", u.Loop, "--missing-sql", file)...)
		follower.AwaitMessage(t, "the target lacks views: sold_out")
		dbrig.Eventually(t, "the status has the view", func() bool {
			return strings.Contains(u.Says(0, u.Loop, "status", u.Loop), "the target lacks views: sold_out")
		})

		target.Exec("CREATE VIEW sold_out AS SELECT id FROM t WHERE n = 0")
		source.Exec("ALTER TABLE t ADD note int DEFAULT 5")
		follower.AwaitMessage(t, "the target lacks defaults: t.note")
		follower.AwaitMessage(t, "the target no longer lacks views: sold_out")
		dbrig.Eventually(t, "the file has the default", func() bool {
			text, _ := os.ReadFile(file)
			return strings.Contains(string(text), "DEFAULT 5") && !strings.Contains(string(text), "sold_out")
		})
		follower.Signal(t, syscall.SIGTERM)
		if said := follower.Wait(t).Stderr; strings.Count(said, "the target lacks views") != 1 {
			t.Errorf("the follower has not named the view once:\n%s", said)
		}
		u.Says(0, "the target lacks defaults: t.note", command...)
	})
}
