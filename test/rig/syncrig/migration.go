package syncrig

// Redefine gives the source other columns or another key, and keeps its rows.
func (u *User) Redefine(columns string) {
	u.t.Helper()
	u.Exec("CREATE TABLE next (" + columns + "); INSERT INTO next SELECT * FROM t; DROP TABLE t; ALTER TABLE next RENAME TO t")
}

// ProveChangedKey tests that a keyed store never keeps a row under two keys after a successful sync. The target is empty.
func (u *User) ProveChangedKey(read func() []string) {
	const oneColumn, twoColumns = "id INT NOT NULL PRIMARY KEY, v TEXT NOT NULL", "id INT NOT NULL, v TEXT NOT NULL, PRIMARY KEY (id, v)"
	hasRows := func(want int) {
		u.t.Helper()
		if got := read(); len(got) != want {
			u.t.Fatalf("the target has %d rows, want %d", len(got), want)
		}
	}
	u.Exec("INSERT INTO t VALUES (1, 'a'), (2, 'b')")
	u.Redefine(oneColumn)
	u.Changes(2, 0, 0, 0, "--by=id")
	u.Changes(2, 0, 2, 0, "--by=id", "--key=id,v")
	u.Changes(2, 0, 2, 0, "--by=id")

	u.Redefine(twoColumns)
	u.Fails("name the old key with --key", "--deletes=keep")
	hasRows(2)
	u.Exec("WITH RECURSIVE n(i) AS (SELECT 3 UNION ALL SELECT i+1 FROM n WHERE i < 1000) INSERT INTO t SELECT i, 'a' FROM n")
	u.Changes(998, 0, 0, 2, "--deletes=keep", "--key=id")
	u.Sync("--deletes=apply").Want(u.t, 1, "the key has changed", "--allow-mass-delete")
	u.Changes(0, 0, 1000, 1000, "--allow-mass-delete")
	u.Changes(0, 0, 0, 1000, "--deletes=keep", "--key=id,v")
	hasRows(1000)
}

// ProveNoRebuild tests that a target which can neither rebuild nor prune refuses both by name.
func (u *User) ProveNoRebuild() {
	u.Sync().Want(u.t, 0)
	u.Fails("--rebuild would have no effect", "--rebuild=t")
	u.Fails("--prune would have no effect", "--prune")
}
