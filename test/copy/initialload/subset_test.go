package initialload

import (
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// The change comes after the search for the keys, and before the first row of the subset is read. Files have no foreign keys.
func TestSubsetRefusesARowWhoseNewParentItLacks(t *testing.T) {
	for name, c := range map[string]struct {
		change    string
		isRefused bool
	}{
		"a row gets another parent":    {"UPDATE orders SET buyer = 2 WHERE id = 10", true},
		"a whole table gets a row":     {"INSERT INTO notes VALUES (2, 2)", true},
		"a row gets a chosen parent":   {"UPDATE orders SET buyer = 3 WHERE id = 10", false},
		"a row loses its parent":       {"UPDATE orders SET buyer = NULL WHERE id = 10", false},
		"a row outside of it is moved": {"UPDATE orders SET buyer = 1 WHERE id = 20", false},
	} {
		t.Run(name, func(t *testing.T) {
			l := load{User: dbrig.NewUser(t, nil), source: dbrig.NewMariaDB(t)}
			l.source.Exec("CREATE TABLE users (id int PRIMARY KEY)", "INSERT INTO users VALUES (1), (2), (3)",
				"CREATE TABLE orders (id int PRIMARY KEY, buyer int, FOREIGN KEY (buyer) REFERENCES users (id))", "INSERT INTO orders VALUES (10, 1), (11, 1), (20, 2)",
				"CREATE TABLE items (id int, FOREIGN KEY (id) REFERENCES orders (id))", "INSERT INTO items VALUES (10), (11), (20)",
				"CREATE TABLE notes (id int PRIMARY KEY, author int, FOREIGN KEY (author) REFERENCES users (id))", "INSERT INTO notes VALUES (1, 1)")
			l.sourceURL, l.toSource = behindProxy(l.source)
			args := []string{"copy", l.sourceURL, filepath.Join(t.TempDir(), "out") + "/", "--subset=users:id <> 2", "--subset-whole=notes"}
			l.holdFirst(beginsView, func() { l.source.Exec(c.change) })
			if !c.isRefused {
				l.Says(0, "SUCCEEDED", args...)
				return
			}
			l.Says(1, "refers to a parent that is not in the subset", args...)
			l.Says(0, "SUCCEEDED", append(args, "--replace")...)
		})
	}
}
