package syncrig

import (
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// ProveLaggingDiff shows that both forms of weft diff find the position of an empty target. It needs UseStream. The flags
// select and name the table as those of the sync do.
func (u *User) ProveLaggingDiff(flags ...string) {
	const wait = "--wait=100ms"
	flags = append(flags, "--reader", "password=file:"+rig.File(u.t, "password", cluster.DatabasePassword))
	u.Exec("INSERT INTO t VALUES (1, 'a'), (2, 'a')")
	u.Changes(2, 0, 0, 0)
	u.Exec("UPDATE t SET v = 'b' WHERE id = 1")
	u.diff(append(flags, wait)...).Want(u.t, 4, "BEHIND", "may still arrive: 1")
	u.rig.Weft(u.t, "diff", u.saveJob(), wait).Want(u.t, 4, "BEHIND", "may still arrive: 1")
	u.Streams(0, 1, 0, 0)
	u.diff(flags...).Want(u.t, 0)
}
