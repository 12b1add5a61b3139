package sync

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestKeptRowsAreDeletedOnlyOnRequest(t *testing.T) {
	for name, c := range map[string]struct{ flag, removedKeys string }{
		"comparison":      {"--key=id", "'$.none'"},
		"by a column":     {"--by=id", "'$.none'"},
		"record of 0.7.0": {"--key=id", "'$.version', '$.keeps_deleted'"},
		"no deviation":    {"--key=id", "'$.deviation'"},
	} {
		t.Run(name, func(t *testing.T) {
			source, target := newPeople(t), dbrig.NewSQLite(t)
			source.SyncSays(target, 0, "3 inserted", "--deletes=keep", c.flag)
			source.Exec("DELETE FROM t WHERE id = 1").SyncSays(target, 0, "0 deleted", "--deletes=keep", c.flag)
			target.Exec("UPDATE _weft_synced SET position = json_remove(position, " + c.removedKeys + ")")
			source.SyncSays(target, 2, "sync once with --deletes apply", c.flag)
			source.SyncSays(target, 0, "1 deleted", "--deletes=apply", c.flag)
			source.Exec("DELETE FROM t WHERE id = 2").SyncSays(target, 0, "1 deleted")
		})
	}
}

func TestSyncPassesIfNoRowWasKept(t *testing.T) {
	source, target := newPeople(t), dbrig.NewSQLite(t)
	source.SyncSays(target, 0, "3 inserted", "--deletes=keep")
	source.Exec("UPDATE t SET name = 'x' WHERE id = 1").SyncSays(target, 0, "1 updated", "--deletes=keep")
	source.SyncSays(target, 0, dbrig.NoChanges)
}
