package sync

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestRecordOfANewerWeftStopsTheSync(t *testing.T) {
	source, target := newPeople(t), dbrig.NewSQLite(t)
	source.SyncSays(target, 0, "3 inserted")
	target.Expect("SELECT json_extract(position, '$.version') FROM _weft_synced", "1")
	target.Exec("UPDATE _weft_synced SET position = json_set(position, '$.version', 2)")
	source.Exec("DELETE FROM t WHERE id = 1")
	source.SyncSays(target, 2, "a newer weft has written the record")
	source.SyncSays(target, 2, "a newer weft has written the record", "--take-over")
	target.Expect("SELECT count(*) FROM t", "3")
}
