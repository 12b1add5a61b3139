package cli

import (
	"os"
	"slices"
	"testing"
)

// newIncrementShift has loaded the 2,000 rows of its source. next adds a row there, and returns the command.
func newIncrementShift(t *testing.T, flags ...string) (n *nightShift, next func() []string) {
	n = newNightShift(t)
	n.keepsState = true
	load := append([]string{"copy", n.source + "/t", n.target + "/t", "--incremental", "id"}, flags...)
	n.run(load...).want(t, 0)
	return n, func() []string {
		n.exec(n.source, "INSERT INTO t (a) VALUES ('y')")
		return load
	}
}

func TestEmptiedTargetIsAQuestionInEachMode(t *testing.T) {
	for name, flags := range map[string][]string{"no flag": nil, "append": {"--append"}, "upsert": {"--upsert"}} {
		t.Run(name, func(t *testing.T) {
			n, next := newIncrementShift(t, flags...)
			for i, answer := range []string{"reload", "restart"} { // the second is the name in weft 0.9.0
				n.exec(n.target, "DELETE FROM t")
				n.refused(2, next()...)
				n.hasRows(n.target+"/t", 0)
				n.accept(answer).want(t, 0, "loads the lost rows again")
				n.run(next()...).want(t, 0)
				n.hasRows(n.target+"/t", 2002+2*i)
			}

			n.exec(n.target, "DROP TABLE t")
			n.refused(2, next()...)
			n.accept("continue").want(t, 0)
			n.run(next()...).want(t, 0)
			n.hasRows(n.target+"/t", 2)

			n.exec(n.target, "DELETE FROM t")
			n.refused(2, next()...)
			n.accept("drained").want(t, 0)
			n.run(next()...).want(t, 0)
			for _, n.keepsState = range []bool{true, false, false} {
				n.exec(n.target, "DELETE FROM t")
				n.run(next()...).want(t, 0).lacksText(t, "WARN")
				n.hasRows(n.target+"/t", 1)
			}
		})
	}
}

func TestTargetThatHasLostMostRowsIsAQuestion(t *testing.T) {
	n, next := newIncrementShift(t, "--upsert")
	n.exec(n.target, "DELETE FROM t WHERE id > 3")
	n.run(next()...).want(t, 2, "has lost most rows of the last run", "weft accept ")
	n.accept("reload").want(t, 0)
	n.run(next()...).want(t, 0)
	n.hasRows(n.target+"/t", 2002)

	n.exec(n.target, "DELETE FROM t WHERE id <= 900") // the owner purges old rows
	n.run(next()...).want(t, 0)
	n.hasRows(n.target+"/t", 1103)
}

func TestReloadDoublesNoRowThatIsLeft(t *testing.T) {
	n, next := newIncrementShift(t, "--append")
	n.exec(n.target, "DELETE FROM t WHERE id > 3")
	n.run(next()...).want(t, 2, "first delete those that are left")
	n.accept("reload").want(t, 2, "would double")
	n.exec(n.target, "DELETE FROM t")
	n.accept("reload").want(t, 0)
	n.run(next()...).want(t, 0)
	n.hasRows(n.target+"/t", 2002)
}

func TestRepeatedRunIDNoticesThatMostRowsAreGone(t *testing.T) {
	n := newNightShift(t)
	n.keepsState = true
	load := []string{"copy", n.source + "/t", n.target + "/t", "--append", "--run-id", "monday"}
	n.weft(load...).want(t, 0)
	n.exec(n.target, "DELETE FROM t WHERE id <= 500")
	n.weft(load...).want(t, 0)
	n.exec(n.target, "DELETE FROM t WHERE id <= 1997")
	n.weft(load...).want(t, 1, "its rows are gone")
	n.hasRows(n.target+"/t", 3)
}

func TestEmptiedTargetWithAHiddenColumnCanBeDrained(t *testing.T) {
	n, next := newIncrementShift(t, "--append", "--drop", "id")
	n.exec(n.target, "DELETE FROM t")
	n.run(next()...).want(t, 2, "weft accept ").lacksText(t, " 2000")
	n.accept("drained").want(t, 0)
	n.run(next()...).want(t, 0)
	n.hasRows(n.target+"/t", 2)
}

func TestEmptiedDayGetsOnlyItsOwnRowsAgain(t *testing.T) {
	n := newNightShift(t)
	n.keepsState = true
	load := func(day int) []string {
		n.exec(n.source, "INSERT INTO t (a) VALUES ('y')")
		return []string{"copy", n.source + "/t", n.dir + "/out/", "--format=csv", "--incremental", "id", "--append", "--partition", "dt=" + dayOf(day)}
	}
	n.run(load(1)...).want(t, 0)
	n.run(load(2)...).want(t, 0)
	if err := os.RemoveAll(n.dir + "/out/t/dt=" + dayOf(2)); err != nil {
		t.Fatal(err)
	}
	n.refused(2, load(2)...)
	n.accept("reload").want(t, 0)
	n.run(load(2)...).want(t, 0, " 3 written")
}

func TestNamedPositionAsksOnceAboutOtherDigitsInItsTarget(t *testing.T) {
	for answer, rows := range map[string]int{"reload": 2002, "continue": 2} {
		t.Run(answer, func(t *testing.T) {
			n := newNightShift(t)
			n.keepsState = true
			load := func(table string) []string {
				n.exec(n.source, "INSERT INTO t (a) VALUES ('y')")
				return []string{"copy", n.source + "/t", n.target + "/" + table, "--incremental", "id", "--append", "--name", "e", "--reader", "positionName=e"}
			}
			n.exec(n.source, "DELETE FROM t WHERE id = 1")
			n.run(load("e_v1")...).want(t, 0)
			n.refused(2, load("e_v2")...)
			n.accept(answer).want(t, 0)
			n.run(load("e_v2")...).want(t, 0)
			n.hasRows(n.target+"/e_v2", rows)
			n.run(load("e_v3")...).want(t, map[string]int{"reload": 2, "continue": 0}[answer])
		})
	}
}

func TestNamedPositionAsksAboutAWiderCondition(t *testing.T) {
	n, next := newIncrementShift(t, "--upsert", "--reader", "positionName=p", "--where", "a <> 'z' AND id % 2 = 0")
	with := func(where string) []string { return slices.Replace(slices.Clone(next()), 9, 10, where) }
	n.run(with("id % 2 = 0")...).want(t, 0) // no older row has a z
	n.run(with("a <> 'z'")...).want(t, 2, "the older rows that it newly selects")
	n.accept("restart").want(t, 0)
	n.run(with("a <> 'z'")...).want(t, 0)
	n.hasRows(n.target+"/t", 2003)
}
