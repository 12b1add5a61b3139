// Package rig helps end-to-end and fault tests to build weft, call it as users do, and check the result.
//
// A Rig combines a real Hadoop, a real database and the built program. Run calls weft and waits. Start leaves it
// running, so that a test can inject faults. The checks read source and target through packages that share no code with
// weft.
//
//	r := rig.New(t, shared.Hadoop(t), shared.MariaDB(t), &program)
//	table := r.Table(t, dataset.Wide(), 50_000)
//	got := r.Run(t, rig.Call{Args: []string{"submit", job, "-o", "json"}})
//	got.Want(t, 0)
//	table.Equal(t, r.Folder(target))
//	r.NothingLeft(t, target)
//
// Every process that a test starts ends with the test. Every wait has a time limit, which its error names. By default
// at most two calls of weft use one cluster at the same time.
package rig
