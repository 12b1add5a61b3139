// Package ledger keeps the loads of a target in that target, and decides what a run may do there. A scheduler can then
// kill, repeat, overlap or reorder runs on any machine. docs/internals/decisions.md has the reasons.
//
//	Load    one entry: a run id, what it reads and overwrites, how new its rows are, and its state
//	Head    the recent loads. Each change is one compare-and-set
//	Ledger  reads and writes the head, and moves old loads into an archive
//	Store   holds these texts: in a table of an SQL database, or in a Folder
//	Watch   finds out whether the master of a load is alive
//	Decide  has all rules. It does no I/O
//	ModeOf  says what a writer does to the rows of earlier loads
//
// A ledger also lists the LoadedFiles of an inbox, and has a Memory of how the files of each job are written. It
// keeps the records of syncs that compare only one part of a table.
//
// A load passes through these states:
//
//	open ---> committing ---> committed
//	  |           |
//	  +-----------+---------> aborted, or given up
//
// A run asks Decide before it becomes open, and again before it becomes committing. It stores the new state only if the
// head is still the one about which it has asked. So of two conflicting loads, the second always sees the first.
//
// Package jobledger describes the load of a job, and answers the questions of Decide.
//
// # Reasons
//
// A retry copies the progress of a load into its own run folder, and then resumes as after any kill. So there is no second
// way to continue a run.
//
// A run never replaces an existing ledger by its state folder, because no other run would learn of its load.
//
// The texts in a table's folder are never as deep as its rows, so that a pattern for the rows meets no text.
//
// Decide answers only whether a load may write or commit, given the other loads of its target. Other code that refuses or
// skips runs asks it for that, and has rules only for its own question.
package ledger
