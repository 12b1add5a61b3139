package synctest

import (
	"slices"
	"strconv"
)

// A sync by the column at misses the changes of the rows 1 and 2.
const (
	laterChanges = `DELETE FROM t WHERE id = 1; UPDATE t SET v = 'b' WHERE id IN (2, 4);
		INSERT INTO t VALUES (5, 'b', '2020-01-05 00:00:00')`
	laterRows = "2=b 3=a 4=b 5=b"
)

var laterDifferences = changes{Inserted: 1, Updated: 2, Deleted: 1, Unchanged: 1}

// upToThousand makes a table of four rows just large enough for the guard against mass deletes.
const upToThousand = `WITH RECURSIVE n(i) AS (SELECT 101 UNION ALL SELECT i+1 FROM n WHERE i < 1096)
	INSERT INTO t SELECT i, 'many', NULL FROM n`

func (u *user) proveChanges() {
	u.exec(upToThousand)
	u.syncs(changes{Inserted: 1000})
	u.exec(laterChanges)
	u.syncs(changes{Inserted: 1, Updated: 2, Deleted: 1, Unchanged: 997})

	const deleteMany = "DELETE FROM t WHERE v = 'many'"
	if u.can.ChangesRows() { // new rows must not hide the deletes, also when a refused sync has written them
		u.exec("UPDATE t SET id = id + 5000 WHERE v = 'many'")
	} else {
		u.exec(deleteMany)
	}
	for range 2 {
		u.sync().fails("would delete 996 of the 1000")
	}
	rows := u.Read()
	for id := 101; id <= 1096; id++ {
		if !slices.Contains(rows, strconv.Itoa(id)+"=many") {
			u.t.Fatalf("the refused sync has deleted row %d", id)
		}
	}
	if u.can.IsAtomic && len(rows) != 1000 {
		u.t.Fatalf("the refused sync has left %d rows", len(rows))
	}
	u.exec(deleteMany)
	u.syncs(changes{Deleted: int64(len(rows)) - 4, Unchanged: 4}, "--allow-mass-delete")
	u.has(laterRows)
}

func (u *user) proveDirtyRow() {
	u.syncs(changes{Inserted: 4})
	u.exec(laterChanges + "; UPDATE t SET at = 'never' WHERE id = 2")
	u.sync("--setting=errorLimit.record=1").succeeds()
	if u.can.ChangesRows() {
		u.has("2=a 3=a 4=b 5=b")
	} else {
		u.has("3=a 4=b 5=b")
	}
}

func (u *user) proveKeyless() {
	u.exec(`DROP TABLE t; CREATE TABLE t (id INTEGER, v VARCHAR(9), at DATETIME);
		INSERT INTO t (id, v) VALUES (1, 'a'), (2, 'a'), (3, 'a')`)
	if u.can.WithoutKey == "" {
		u.sync().fails("--key")
		u.syncs(changes{Inserted: 3}, "--key=id")
		u.sync("--key=v").fails("several rows")
		return
	}
	u.exec("INSERT INTO t (id, v) VALUES (1, 'a');" + upToThousand)
	u.sync().counts(changes{Inserted: 1000})
	u.exec("DELETE FROM t WHERE id > 3; UPDATE t SET v = 'b' WHERE id = 2")
	u.sync().fails("would delete 996 of the 1000")
	u.sync("--allow-mass-delete").counts(countedBy(u.can.WithoutKey, changes{Inserted: 1, Deleted: 997, Unchanged: 3}))
	u.has("1=a 1=a 2=b 3=a")
}

func (u *user) proveMarks() {
	const marking = "--deletes=mark"
	u.syncs(changes{Inserted: 4})
	u.exec(laterChanges)
	u.syncs(changes{Inserted: 1, Updated: 2, Unchanged: 1}, "--deletes=keep")
	u.has("1=a " + laterRows)
	u.sync(marking).succeeds() // some targets count the new column as an update
	u.exec("DELETE FROM t WHERE id = 2")
	u.syncs(changes{Deleted: 1, Unchanged: 3}, marking)
	u.has("3=a 4=b 5=b")

	u.exec("INSERT INTO t VALUES (1, 'a', '2020-01-01 00:00:00')")
	u.sync().fails("would keep its mark")
	u.sync(marking).succeeds()
	u.has("1=a 3=a 4=b 5=b")
	u.syncs(changes{Deleted: 1, Unchanged: 4}, "--column=deleted_at=cast(null as timestamp)") // row 2 was only marked
	u.syncs(changes{Unchanged: 4})
}

func (u *user) proveByColumn() {
	const byColumn = "--by=at"
	u.syncs(changes{Inserted: 4}, byColumn)
	u.exec(laterChanges)
	u.sync(byColumn).counts(changes{Inserted: 1, Updated: 1})
	u.has("1=a 2=a 3=a 4=b 5=b")
	u.sync(byColumn).counts(changes{Unchanged: 1})
	u.syncs(changes{Updated: 1, Deleted: 1, Unchanged: 3}, byColumn, "--compare-every=1ms")
	u.has(laterRows)
}

func (u *user) proveNoSingleChanges() {
	u.sync("--deletes=mark").fails("cannot mark deleted rows")
	u.sync("--deletes=keep").fails("cannot keep deleted rows")
}

func (u *user) proveNoColumn() {
	why := "must read all"
	if u.can.Renews {
		why = "a column does not tell"
	}
	u.sync("--by=at").fails(why)
}
