package syncrig

import (
	"github.com/tidwall/gjson"
)

// ProveDirtyRows shows that a tolerated dirty row keeps the position of a sync by log, and that each later run reads only
// that row again. It also adds a column to the source, and needs UseLoggedSource. hasColumns is false for a target without
// a schema, where a new column makes weft compare.
func (u *User) ProveDirtyRows(hasColumns bool) {
	u.Exec("INSERT INTO t SELECT seq, '1' FROM seq_1_to_200")
	u.command = append(u.command, "--by=log", noGap, "--column", "v=cast(v as int)", "--setting=errorLimit.record=2")
	reads := func(rows, dirty, deleted int64) {
		u.t.Helper()
		ran := u.Sync()
		ran.Want(u.t, 0)
		result := gjson.Parse(ran.Stdout)
		if result.Get("rows_read").Int() != rows || result.Get("rows_dirty").Int() != dirty || result.Get("changes.deleted").Int() != deleted {
			u.t.Fatalf("want %d rows read, %d of them dirty, and %d deleted: %s", rows, dirty, deleted, ran.Stdout)
		}
	}
	u.Exec("UPDATE t SET v = 'never' WHERE id = 1")
	reads(200, 1, 0)
	reads(1, 1, 0)
	u.Exec("UPDATE t SET v = 'later' WHERE id = 2; UPDATE t SET v = '3' WHERE id = 3")
	reads(3, 2, 0)
	u.Exec("UPDATE t SET v = '7' WHERE id = 1; DELETE FROM t WHERE id = 2")
	reads(1, 0, 1)
	reads(0, 0, 0)
	if hasColumns {
		u.Exec("ALTER TABLE t ADD added int; UPDATE t SET added = 1 WHERE id = 4")
		reads(1, 0, 0)
	}
	u.diffJob().Want(u.t, 0)
}
