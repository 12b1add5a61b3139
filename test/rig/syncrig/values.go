package syncrig

// ProveLongNumbers tests that the last digit of a number in JSON counts, for sync and for diff. The target is missing
// or empty. The flags are those of the last diff and verify, which must find no difference.
func (u *User) ProveLongNumbers(flags ...string) {
	u.Exec(`DROP TABLE t; CREATE TABLE t (id INTEGER PRIMARY KEY, v JSON);
		INSERT INTO t VALUES (1, '{"n":1234567890123456788}'), (2, '{"n":0.10000000000000000008}')`)
	u.Changes(2, 0, 0, 0)
	u.Exec("UPDATE t SET v = replace(v, '8}', '9}')")
	u.diff().Want(u.t, 4, "1234567890123456788", `changed  id="2"`)
	u.diffJob().Want(u.t, 4, "1234567890123456788", `changed  id="2"`)
	u.Changes(0, 2, 0, 0)
	u.Sync().Want(u.t, 0, `"unchanged":2`)
	u.diff(flags...).Want(u.t, 0)
	u.SyncAndVerify(flags...)
}

// ProveChangedType tests that a column of numbers changes no text, after the source's column has become one of texts.
// The target is missing.
func (u *User) ProveChangedType() {
	u.Exec("DROP TABLE t; CREATE TABLE t (id INTEGER PRIMARY KEY, v INTEGER); INSERT INTO t VALUES (1, 1067)")
	u.diffJob().Want(u.t, 4, "the target has no table")
	u.Sync().Want(u.t, 0)
	u.Exec("DROP TABLE t; CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT); INSERT INTO t VALUES (1, '1067')")
	u.Sync().Want(u.t, 0)
	u.diff().Want(u.t, 0)

	u.Exec("UPDATE t SET v = '01067'")
	u.Fails("give the target a text column, or cast the column")
	u.diff().Want(u.t, 4, `"01067" -> "1067"`)
	u.diffJob().Want(u.t, 4, `"01067" -> "1067"`)
	const cast = "--column=v=cast(v as bigint)"
	u.SyncAndVerify(cast)
	u.diffJob(cast).Want(u.t, 0)
	u.diff(cast).Want(u.t, 0)
}
