package cli

import (
	"slices"
	"strings"
	"testing"
)

func TestAcceptedRepeatedKeysHoldOnce(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.source, "CREATE TABLE u (id integer, a text); INSERT INTO u VALUES (1, 'x'), (1, 'y'), (2, 'z')")
	n.exec(n.target, "CREATE TABLE u (id integer PRIMARY KEY, a text)")
	upsert := []string{"copy", n.source + "/u", n.target + "/u", "--upsert", "--key", "id"}
	n.refused(2, upsert...)
	n.accept("merge").want(t, 0, "loses the 1 row")
	n.run(upsert...).want(t, 0)
	n.hasRows(n.target+"/u", 2)
	n.refused(2, upsert...)
}

func TestAcceptedInboxWithAnEmptiedTarget(t *testing.T) {
	n := newNightShift(t)
	inbox := []string{"copy", n.dir + "/inbox/", n.target + "/t", "--append", "--new-files"}
	n.file("inbox/1.csv", numberedRows(2))
	n.run(inbox...).want(t, 0)
	n.exec(n.target, "DELETE FROM t")
	n.refused(1, inbox...)
	n.accept("reload").want(t, 0, "loads 1 file again")
	n.run(inbox...).want(t, 0)
	n.hasRows(n.target+"/t", 2)

	n.exec(n.target, "DELETE FROM t")
	n.refused(1, inbox...)
	n.accept("drained").want(t, 0)
	for name, rows := range map[string]int{"inbox/2.csv": 1, "inbox/3.csv": 4} {
		n.file(name, numberedRows(rows))
		n.run(inbox...).want(t, 0)
		n.hasRows(n.target+"/t", rows)
		n.exec(n.target, "DELETE FROM t")
	}
	n.file("inbox/1.csv", numberedRows(3))
	n.run(inbox...).want(t, 1, "has grown since it was loaded")
}

func TestAcceptedDateHoldsForThatDate(t *testing.T) {
	n := newNightShift(t)
	load := func(day string) []string {
		return []string{"copy", n.dir + "/rows-2026-03-0" + day + ".csv", n.target + "/t", "--append", "--logical-date", "2026-03-0" + day}
	}
	for _, day := range []string{"1", "2"} {
		n.file("rows-2026-03-0"+day+".csv", numberedRows(2))
		n.run(load(day)...).want(t, 0)
	}
	n.refused(1, load("1")...)
	n.accept("append").want(t, 0, "the 2 rows of run night-1")
	n.refused(1, load("2")...)
	n.run(load("1")...).want(t, 0)
	n.hasRows(n.target+"/t", 6)
}

// underOneID calls a test with the state folder of the first try, and with a new one for each try.
func underOneID(t *testing.T, test func(t *testing.T, n *nightShift, try func(args ...string) ran)) {
	for name, keepsState := range map[string]bool{"one state folder": true, "new state folders": false} {
		t.Run(name, func(t *testing.T) {
			n := newNightShift(t)
			n.keepsState = keepsState
			n.exec(n.source, "DELETE FROM t WHERE id > 5")
			test(t, n, func(args ...string) ran {
				t.Helper()
				n.runs++
				return n.weft(slices.Concat([]string{"copy", n.source + "/t", n.target + "/t", "--run-id", "day"}, args)...)
			})
		})
	}
}

func TestAcceptedReloadOfGoneRows(t *testing.T) {
	underOneID(t, func(t *testing.T, n *nightShift, try func(...string) ran) {
		try("--append").want(t, 0)
		for range 2 {
			n.exec(n.target, "DELETE FROM t")
			try("--append").want(t, 1, "weft accept day", "its rows are gone")
			n.weft("accept", "day", "reload").want(t, 0, "the 5 rows")
			try("--append").want(t, 0)
			try("--append").want(t, 0)
			n.hasRows(n.target+"/t", 5)
		}
	})
}

func TestAcceptedChangeOfAJobHoldsForThatChange(t *testing.T) {
	underOneID(t, func(t *testing.T, n *nightShift, try func(...string) ran) {
		try("--replace").want(t, 0)
		try("--replace", "--where", "id < 3").want(t, 11, "weft accept day")
		n.weft("accept", "day", "restart").want(t, 0)
		try("--replace", "--where", "id < 2").want(t, 11, "weft accept day")
		try("--replace", "--where", "id < 3").want(t, 0)
		n.hasRows(n.target+"/t", 2)
		try("--replace").want(t, 11, "weft accept day")
		n.weft("loads", n.source+"/t", n.target+"/t").want(t, 0, "ann", "changed-job")
	})
}

func TestChangeOfAnAppendNeedsOneAnswer(t *testing.T) {
	underOneID(t, func(t *testing.T, n *nightShift, try func(...string) ran) {
		n.exec(n.target, "CREATE TABLE t (id integer, a text)")
		try("--append").want(t, 0)
		changed := []string{"--append", "--where", "id < 3"}
		try(changed...).want(t, 11, "weft accept day")
		n.weft("accept", "day", "restart").want(t, 2, "answer removed")
		n.exec(n.target, "DELETE FROM t WHERE id > 1")
		n.weft("accept", "day", "removed").want(t, 0, "the 5 rows")
		try(changed...).want(t, 0)
		n.hasRows(n.target+"/t", 3)
		try(append(changed, "--again", "2")...).want(t, 1, "weft accept day", "would be duplicated", "weft cannot remove them")
	})
}

func TestAnswerAboutDoubledRowsHoldsForAnEmptiedTarget(t *testing.T) {
	underOneID(t, func(t *testing.T, n *nightShift, try func(...string) ran) {
		try("--append").want(t, 0)
		try("--append", "--where", "id < 3").want(t, 11, "weft accept day")
		said := n.weft("accept", "day", "removed").want(t, 0).stdout
		if strings.Contains(said, "only for runs with this state folder") != n.keepsState {
			t.Errorf("the command says: %s", said)
		}
		n.exec(n.target, "DELETE FROM t")
		try("--append", "--where", "id < 4").want(t, 11, "weft accept day")
		try("--append", "--where", "id < 3").want(t, 0)
		n.hasRows(n.target+"/t", 2)
	})
}

func TestAcceptedChangeOfAnUnfinishedRun(t *testing.T) {
	n := newNightShift(t)
	n.keepsState = true
	n.exec(n.target, "CREATE TABLE t (id integer PRIMARY KEY, a text NOT NULL)")
	n.exec(n.source, "UPDATE t SET a = NULL WHERE id = 3")
	upsert := []string{"copy", n.source + "/t", n.target + "/t", "--upsert", "--run-id", "day"}
	n.weft(upsert...).want(t, 3)
	corrected := append(upsert, "--where", "a IS NOT NULL")
	n.weft(corrected...).want(t, 11, "weft accept day")
	n.weft("accept", "day").want(t, 0, "restart: ")
	n.weft("accept", "day", "restart").want(t, 0)
	n.weft(corrected...).want(t, 0)
	n.hasRows(n.target+"/t", 1999)
}

func TestAcceptedReloadDoublesNoOtherTable(t *testing.T) {
	n := newNightShift(t)
	n.keepsState = true
	n.exec(n.source, "DELETE FROM t WHERE id > 5; CREATE TABLE u (id integer); INSERT INTO u VALUES (1)")
	add := []string{"copy", n.source, n.target, "--append", "--run-id", "day"}
	n.weft(add...).want(t, 0)
	n.exec(n.target, "DELETE FROM t")
	n.weft(add...).want(t, 1, "weft accept day", "its rows are gone")
	n.weft("accept", "day", "reload").want(t, 2, "would be duplicated", "answer removed")
	n.exec(n.target, "DELETE FROM u")
	n.weft("accept", "day", "removed").want(t, 0)
	n.weft(add...).want(t, 0)
	n.hasRows(n.target+"/t", 5)
	n.hasRows(n.target+"/u", 1)
}

func TestAcceptedReloadOfAGoneIncrement(t *testing.T) {
	n := newNightShift(t)
	n.keepsState = true
	increment := []string{"copy", n.source + "/t", n.target + "/t", "--incremental", "id", "--append", "--run-id", "day"}
	n.weft(increment...).want(t, 0)
	n.exec(n.target, "DELETE FROM t")
	n.weft(increment...).want(t, 1, "its rows are gone", "weft accept day")
	n.weft("accept", "day", "reload").want(t, 0, "the 2000 rows")
	for range 2 {
		n.weft(increment...).want(t, 0)
	}
	n.hasRows(n.target+"/t", 2000)
}

func TestAnswerCreatesAMissingDatabaseFile(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.source, "CREATE TABLE u (id integer, a text); INSERT INTO u VALUES (1, 'x'), (1, 'y'), (2, 'z')")
	upsert := []string{"copy", n.source + "/u", n.target + "/u", "--upsert", "--key", "id"}
	n.refused(2, upsert...)
	n.accept("merge").want(t, 0).lacksText(t, "state folder")
	n.run(upsert...).want(t, 0)
	n.hasRows(n.target+"/u", 2)
}

func TestAnswerSaysThatOnlyTheStateFolderHasIt(t *testing.T) {
	n := newNightShift(t)
	sync := []string{"sync", n.source + "/t", n.dir + "/out.csv"}
	n.keepsState = true
	n.run(sync...).want(t, 0)
	n.exec(n.source, "DELETE FROM t WHERE id > 5")
	n.refused(2, sync...)
	n.accept("delete").want(t, 0, "the answer holds only for runs with this state folder")
}

func TestAcceptedDropHoldsForThoseTables(t *testing.T) {
	n := newNightShift(t)
	each := func(statement, names string) {
		for name := range strings.SplitSeq(names, "") {
			n.exec(n.source, strings.ReplaceAll(statement, "NAME", name))
		}
	}
	const create, drop = "CREATE TABLE NAME (id integer PRIMARY KEY)", "DROP TABLE NAME"
	sync := []string{"sync", n.source, n.target, "--prune"}
	each(create, "abcdef")
	n.run(sync...).want(t, 0)
	each(drop, "abcde")
	n.refused(2, sync...)
	n.accept("drop").want(t, 0, "drops 5 of the 7 tables with all their rows: a, b, c, d, e")
	each(drop, "f")
	n.refused(2, sync...)
	n.accept("drop").want(t, 0, "drops 6 of the 7 tables")
	n.exec(n.source, "DELETE FROM t WHERE id = 1")
	n.run(sync...).want(t, 0, "a, b, c, d, e, f")

	each(create, "abcdef")
	n.run(sync...).want(t, 0)
	each(drop, "abcdef")
	n.refused(2, sync...)
}

// Each run has a new state folder, as a server has whose backup is older than its last night.
func TestJobOfDataXWithAPositionNameContinuesFromTheLedger(t *testing.T) {
	n := newNightShift(t)
	n.exec(n.target, "CREATE TABLE t (id integer)")
	file := n.file("orders.json", `{"job": {"setting": {"speed": {"channel": 1}}, "content": [{
		"reader": {"name": "rdbmsreader", "parameter": {"column": ["id"], "increColumn": "id", "startLocation": "0", "positionName": "orders",
			"connection": [{"jdbcUrl": ["jdbc:`+n.source+`"], "table": ["t"]}]}},
		"writer": {"name": "rdbmswriter", "parameter": {"column": ["id"], "connection": [{"jdbcUrl": "jdbc:`+n.target+`", "table": ["t"]}]}}}]}}`)
	n.run("run", file, "--dialect", "datax").want(t, 0)
	n.exec(n.source, "INSERT INTO t VALUES (2001, 'x')")
	n.run("run", file, "--dialect", "datax").want(t, 0)
	n.hasRows(n.target+"/t", 2001)
}
