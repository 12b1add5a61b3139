package syncrig

import (
	"strings"

	"github.com/weft-hadoop/weft/test/rig"
)

const incremental = "--incremental=id"

// copy runs today's program with the stored state folder.
func (u *storedUser) copy(flags ...string) rig.Ran {
	return u.Run(u.command("copy", append(flags, StateFlag)...)...)
}

func (u *storedUser) oldCopy(flags ...string) {
	u.RunOld(0, u.command("copy", append(flags, StateFlag)...)...)
}

// Migrated is a table that a sync has created, and whose source changes. Only a table with weft's design may lose a column.
var Migrated = StoredCase{"migrated", func(u *storedUser) { u.oldSync(0) }, func(u *storedUser) {
	u.exec("ALTER TABLE t ADD added INTEGER; ALTER TABLE t DROP at; UPDATE t SET v = 'b' WHERE id = 2")
	u.sync("--prune").Want(u.t, 0, `drop`)
	u.has("1=a 2=b 3=a 4=a")
	u.wantChanges(u.sync(), "[0,0,0,4]")
}}

// Copied is a target of a full copy. A sync takes it without a flag.
var Copied = StoredCase{"copied", func(u *storedUser) { u.oldCopy() }, func(u *storedUser) {
	u.exec(laterChanges)
	u.sync(StateFlag).Want(u.t, 0)
	u.has(allChanged)
}}

// Increment is the position of an incremental copy after two runs, with its target.
var Increment = StoredCase{"increment", func(u *storedUser) {
	u.oldCopy(incremental)
	u.exec("INSERT INTO t VALUES (5, 'a', NULL)")
	u.oldCopy(incremental)
}, func(u *storedUser) {
	u.exec("UPDATE t SET v = 'b'; INSERT INTO t VALUES (6, 'b', NULL)")
	for range 2 {
		u.copy(incremental).Want(u.t, 0)
		u.has("1=a 2=a 3=a 4=a 5=a 6=b")
	}
}}

// DirtyRows is a run into target.db with a dirty row. The row is shown, and its corrected export is loaded.
var DirtyRows = StoredCase{"dirty-rows", func(u *storedUser) {
	u.exec(`UPDATE t SET v = 'unfit' WHERE id = 2; ATTACH '` + u.Dir + `/target.db' AS target;
		CREATE TABLE target.t (id INTEGER PRIMARY KEY, v TEXT CHECK (length(v) = 1), at DATETIME)`)
	u.oldCopy("--run-id=old", "--setting=errorLimit.record=1")
}, func(u *storedUser) {
	u.has("1=a 3=a 4=a")
	u.Run("dirty", "old", StateFlag).Want(u.t, 0, "unfit", "CHECK")
	u.Run("dirty", "old", StateFlag, "--replay").Want(u.t, 0)
	export := u.Dir + "/old-dirty.csv"
	u.writeFile(export, strings.ReplaceAll(u.readFile(export), "unfit", "a"))
	u.Run("run", "old-dirty-replay.json", StateFlag).Want(u.t, 0)
	u.has("1=a 2=a 3=a 4=a")
}}

// UnfinishedReplace returns two cases for each moment. The first resumes the killed copy --replace, and the second copies again.
func UnfinishedReplace(moments ...Moment) (cases []StoredCase) {
	for _, at := range moments {
		name := "replace-killed-" + at.Name
		record := func(u *storedUser) {
			u.oldCopy()
			u.exec(laterChanges)
			u.KillOld(at, u.command("copy", "--replace"))
		}
		cases = append(cases, StoredCase{name, record, func(u *storedUser) {
			u.resume().Want(u.t, 0)
			u.has(allChanged)
		}}, StoredCase{name, nil, func(u *storedUser) {
			u.exec("UPDATE t SET v = 'c'")
			u.copy("--replace").Want(u.t, 0)
			u.has("2=c 3=c 4=c 5=c")
			u.resume() // whatever it says, it must not bring back its older rows
			u.has("2=c 3=c 4=c 5=c")
		}})
	}
	return cases
}

// A table of SQLite seems large if its last id is high and its file is large. PostgreSQL then builds the key of its copy after
// the rows, which needs format 5.
const (
	seemsLarge = "INSERT INTO t VALUES (200000, 'a', NULL); CREATE TABLE padding AS SELECT zeroblob(2000000)"
	largeRows  = "1=a 200000=a 2=a 3=a 4=a"
)

// LaterKey is a finished copy that has built its key after its rows. The run is verified, and a sync takes its table.
var LaterKey = StoredCase{"later-key", func(u *storedUser) {
	u.exec(seemsLarge)
	u.oldCopy("--run-id="+FinishedRun, "--setting=verify=checksum")
}, func(u *storedUser) {
	u.WantFormat(FinishedRun, 5)
	u.Run("verify", FinishedRun, StateFlag).Want(u.t, 0)
	u.Run("resume", FinishedRun, StateFlag).Want(u.t, 0)
	u.has(largeRows)
	u.proveKeyedTable()
}}

// UnfinishedLaterKey resumes copies whose rows are in a staging table without a key.
func UnfinishedLaterKey(moments ...Moment) (cases []StoredCase) {
	for _, at := range moments {
		cases = append(cases, StoredCase{"later-key-killed-" + at.Name, func(u *storedUser) {
			u.exec(seemsLarge)
			u.KillOld(at, u.command("copy"))
		}, func(u *storedUser) {
			u.WantFormat(KilledRun, 5)
			u.resume().Want(u.t, 0)
			u.has(largeRows)
			u.proveKeyedTable()
		}})
	}
	return cases
}

// proveKeyedTable needs weft's record of the table for a sync, and its key for an upsert.
func (u *storedUser) proveKeyedTable() {
	u.exec(laterChanges)
	u.wantChanges(u.sync(StateFlag), "[1,2,1,2]")
	u.exec("UPDATE t SET v = 'c'")
	u.copy("--upsert").Want(u.t, 0)
	u.has("200000=c 2=c 3=c 4=c 5=c")
}
