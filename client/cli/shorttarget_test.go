package cli

import "testing"

// The trigger changes another row too, so SQLite's counts do not show that it drops row 2.
func TestCopyCountsItsTableAtTheEnd(t *testing.T) {
	n := newNightShift(t)
	n.keepsState = true
	n.exec(n.target, `CREATE TABLE t (id integer PRIMARY KEY, a text); CREATE TABLE log (id integer);
		CREATE TRIGGER drops BEFORE INSERT ON t WHEN new.id = 2 BEGIN INSERT INTO log VALUES (2); SELECT raise(IGNORE); END`)
	load := []string{"copy", n.source + "/t", n.target + "/t"}
	n.run(load...).want(t, 1, "only 1999 of the 2000 rows", "weft accept ")
	n.accept("continue").want(t, 0)
	n.weft("resume", n.lastRun()).want(t, 0)

	n.exec(n.target, "DELETE FROM t")
	n.refused(1, load...)
	n.accept("drained").want(t, 0)
	n.weft("resume", n.lastRun()).want(t, 0)
	n.exec(n.target, "DELETE FROM t")
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 1999)
}
