package cli

import "testing"

// newKeyedShift has three rows in the source, and a target with a key.
func newKeyedShift(t *testing.T, flags ...string) (n *nightShift, load []string) {
	n, load = newSmallShift(t, flags...)
	n.exec(n.target, "DROP TABLE t; CREATE TABLE t (id integer PRIMARY KEY, a text NOT NULL)")
	return n, load
}

func TestRerunOntoTheKeysOfAFailedRunIsRefused(t *testing.T) {
	n, load := newKeyedShift(t, "--append")
	n.failsAtRow("3", load)
	n.run(load...).want(t, 1, "would fail on those keys")
	n.hasRows(n.target+"/t", 2)
	n.accept("remove").want(t, 0, "loses the 2 rows")
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 3)
}

func TestAppendOfOtherKeysFollowsAFailedRun(t *testing.T) {
	n, load := newKeyedShift(t, "--append")
	n.failsAtRow("3", load)
	n.exec(n.source, "UPDATE t SET id = id + 10")
	n.run(load...).want(t, 0)
	n.hasRows(n.target+"/t", 5)
}

func TestRerunThatAllowsTheDuplicatesFollowsAFailedRun(t *testing.T) {
	n, load := newKeyedShift(t, "--append")
	n.failsAtRow("3", load)
	n.run(append(load, "--error-limit", "2")...).want(t, 0)
	n.hasRows(n.target+"/t", 3)
}
