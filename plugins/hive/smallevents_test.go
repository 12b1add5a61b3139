//go:build long

package hive

import (
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// The children are searched in the partition of the day before.
func TestSyncByLogFollowsSmallEvents(t *testing.T) {
	w := newLoggedWorld(t, cluster.Hive3)
	w.change("CREATE TABLE top (id int PRIMARY KEY)", "INSERT INTO top VALUES (1), (2)", "CREATE TABLE events (n int)", "INSERT INTO events VALUES (1)",
		"CREATE TABLE middle (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES top (id) ON DELETE CASCADE)", "INSERT INTO middle VALUES (1, 1), (2, 2)",
		"CREATE TABLE low (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES middle (id) ON DELETE SET NULL)", "INSERT INTO low VALUES (1, 1), (2, 2)")
	w.renew("7 inserted", day(1))
	w.change("DELETE FROM top WHERE id = 1", "INSERT INTO events VALUES (1), (2)")
	w.renew("3 inserted, 0 updated, 3 deleted, 4 unchanged", day(2))
	w.renew("0 inserted, 0 updated, 0 deleted, 7 unchanged", day(3))
	w.want(w.query("SELECT n FROM events WHERE dt = '3'"), "1", "1", "2")
	w.want(w.query("SELECT id, up FROM middle WHERE dt = '3'"), "2|2")
	w.want(w.query("SELECT id, up FROM low WHERE dt = '3'"), "1|NULL", "2|2")
}
