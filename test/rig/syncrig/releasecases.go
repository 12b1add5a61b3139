package syncrig

import "github.com/weft-hadoop/weft/test/rig"

const (
	firstRows = `CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT, at DATETIME);
		INSERT INTO t VALUES (1, 'a', '2020-01-01 00:00:00'), (2, 'a', '2020-01-02 00:00:00'),
			(3, 'a', '2020-01-03 00:00:00'), (4, 'a', '2020-01-04 00:00:00')`
	upToThousand = `WITH RECURSIVE n(i) AS (SELECT 5 UNION ALL SELECT i+1 FROM n WHERE i < 1000)
		INSERT INTO t SELECT i, 'a', NULL FROM n`

	// A sync by the column misses the changes of the rows 1 and 2, so the rows show whether it has compared.
	laterChanges = `DELETE FROM t WHERE id = 1; UPDATE t SET v = 'b' WHERE id IN (2, 4);
		INSERT INTO t VALUES (5, 'b', '2020-01-05 00:00:00')`
	allChanged    = "2=b 3=a 4=b 5=b"
	recentChanged = "1=a 2=a 3=a 4=b 5=b"

	byColumn   = "--by=at"
	marking    = "--deletes=mark"
	massDelete = "would delete 997 of the 1000"

	// neverDue keeps a stored position in use, although its last comparison is as old as its release.
	neverDue = "--compare-every=never"
)

func (u *storedUser) proveOwner() {
	u.exec(laterChanges)
	u.wantAllChanged(u.sync())
}

// wantAllChanged checks the sync that follows laterChanges, and the next one.
func (u *storedUser) wantAllChanged(ran rig.Ran) {
	u.wantChanges(ran, u.byWay("[1,2,1,1]", "[4,0,4,0]"))
	u.has(allChanged)
	u.wantChanges(u.sync(), u.byWay("[0,0,0,4]", "[4,0,4,0]"))
}

// wantRecentChanged is wantAllChanged for a sync by the column. The position must have moved.
func (u *storedUser) wantRecentChanged(ran rig.Ran) {
	u.wantChanges(ran, "[1,1,0,0]")
	u.has(recentChanged)
	u.wantChanges(u.sync(byColumn, neverDue), "[0,0,0,1]")
}

// Created is a target that a plain sync has created. It needs no flag.
var Created = StoredCase{"created", func(u *storedUser) { u.oldSync(0) }, (*storedUser).proveOwner}

// TakenOver is a target that had foreign rows. It needs no flag again.
var TakenOver = StoredCase{"taken-over", func(u *storedUser) {
	u.Fill()
	u.oldSync(0, "--take-over")
}, (*storedUser).proveOwner}

// ByColumn is a target with a position. The sync reads only the recent rows.
var ByColumn = StoredCase{"by-column", func(u *storedUser) { u.oldSync(0, byColumn) }, func(u *storedUser) {
	u.exec(laterChanges)
	u.wantRecentChanged(u.sync(byColumn, neverDue))
	u.wantChanges(u.sync(byColumn, "--compare-every=876000h"), "[0,0,0,1]") // the time of the comparison is kept too
}}

// Marked is a target with a marked row, and with a position by a number. A sync that would leave the mark is refused.
var Marked = StoredCase{"marked", func(u *storedUser) {
	u.oldSync(0, marking)
	u.exec("DELETE FROM t WHERE id = 1")
	u.oldSync(0, marking, "--by=id")
}, func(u *storedUser) {
	u.exec("INSERT INTO t VALUES (1, 'b', NULL)")
	u.fails("would keep its mark")
	u.wantChanges(u.sync(marking, "--by=id", "--look-back=1", neverDue), "[0,0,0,2]")
	u.fails("would keep its mark")
	u.has("2=a 3=a 4=a")
	u.sync(marking).Want(u.t, 0)
	u.has("1=b 2=a 3=a 4=a")
}}

// Large is a target with enough rows for the guard against mass deletes.
var Large = StoredCase{"large", func(u *storedUser) {
	u.exec(upToThousand)
	u.oldSync(0)
}, func(u *storedUser) {
	u.exec("DELETE FROM t WHERE id > 3")
	u.fails(massDelete)
	if rows := len(u.Read()); rows != 1000 {
		u.t.Fatalf("the refused sync has left %d rows", rows)
	}
	u.wantChanges(u.sync("--allow-mass-delete"), u.byWay("[0,0,997,3]", "[3,0,1000,0]"))
	u.has("1=a 2=a 3=a")
}}

// Refused is a target without transactions after a refused mass delete. It has the new rows already, so only the
// stored number of its old rows shows that the deletes are too many.
var Refused = StoredCase{"refused", func(u *storedUser) {
	u.exec(upToThousand)
	u.oldSync(0)
	u.exec("UPDATE t SET id = id + 5000 WHERE id > 3")
	u.oldSync(1)
}, func(u *storedUser) {
	u.fails(massDelete)
	u.fails(massDelete)
	u.wantChanges(u.sync("--allow-mass-delete"), "[0,0,997,1000]")
}}

// Moment is where the release was killed: at a fault point, after it had passed that Skip times.
type Moment struct {
	Name, Point string
	Skip        int
}

// The moments that every target has.
var (
	InUnit        = Moment{"in-unit", "sync.offer.unit.before", 0}
	BeforeCommit  = Moment{"before-commit", "sync.create.commit.before", 0}
	CommitPlanned = Moment{"commit-planned", "sync.rename.commit.after", 0}
	CommitDone    = Moment{"commit-done", "sync.create.result.before", 0}
)

// Unfinished returns two cases for each moment. The first resumes the killed sync, and the second syncs again.
func Unfinished(moments ...Moment) (cases []StoredCase) {
	for _, at := range moments {
		name := "killed-" + at.Name
		cases = append(cases,
			StoredCase{name, killSecondSync(at), func(u *storedUser) { u.wantAllChanged(u.resume()) }},
			StoredCase{name, nil, (*storedUser).proveNewSync})
	}
	return cases
}

// UnfinishedByColumn resumes syncs that have read only the recent rows.
func UnfinishedByColumn(moments ...Moment) (cases []StoredCase) {
	for _, at := range moments {
		cases = append(cases, StoredCase{"by-column-killed-" + at.Name, killSecondSync(at, byColumn),
			func(u *storedUser) { u.wantRecentChanged(u.resume()) }})
	}
	return cases
}

// UnfinishedFirst resumes syncs by the column that have created their target. They must leave a position.
func UnfinishedFirst(moments ...Moment) (cases []StoredCase) {
	for _, at := range moments {
		record := func(u *storedUser) { u.killOldSync(at, byColumn) }
		cases = append(cases, StoredCase{"first-killed-" + at.Name, record, func(u *storedUser) {
			u.wantChanges(u.resume(), "[4,0,0,0]")
			ByColumn.prove(u)
		}})
	}
	return cases
}

func killSecondSync(at Moment, flags ...string) func(*storedUser) {
	return func(u *storedUser) {
		u.oldSync(0, flags...)
		u.exec(laterChanges)
		u.killOldSync(at, flags...)
	}
}

func (u *storedUser) resume() rig.Ran {
	return u.Run("resume", KilledRun, StateFlag, "-o", "json")
}

func (u *storedUser) proveNewSync() {
	u.exec("UPDATE t SET id = 1 WHERE id = 5; UPDATE t SET v = 'c'")
	u.sync().Want(u.t, 0)
	u.has("1=c 2=c 3=c 4=c")
	u.resume() // whatever it says, it must not bring back its older rows
	u.has("1=c 2=c 3=c 4=c")
}
