// Package sqltargettest tests the SQL core on files of SQLite, without the engine and without a process.
//
//	File    is a database. A test changes and checks it with SQL, and not through weft
//	Mirror  has a source, a target and the settings of a job
//	Run     takes the engine's place. It prepares, loads and commits.
//	        Each step has a new writer with the stored plan, as another process would
//
// # Example
//
//	m := sqltargettest.NewMirror(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)", "INSERT INTO t VALUES (1, NULL)")
//	m.Sync("t")
//	m.Target.Want("SELECT * FROM t", "1|NULL")
package sqltargettest
