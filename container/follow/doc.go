// Package follow runs the stream of a sync by log in one slot. It keeps one connection to the log, and one to the target:
//
//	log ---> collector ---- batch ----> follower ---> target
//	         cuts at commits            decodes, transforms and applies all tables,
//	                                    then stores the cursor, and commits
//
// The follower writes one batch while the next one is decoded (ahead.go), and a third is read from the log. A batch has a few
// megabytes at most. A larger transaction of the source is several batches in one transaction of the target, so no file is needed.
//
// A stream does only what is plain. It ends as soon as a table needs more: a comparison, a dirty row, another order of
// its changes, or a decision on a mass delete. It then names that table, and the master gives it an ordinary run.
//
// An endless stream also has an auditor beside it, whose repairs it writes between two transactions; see audit.go.
//
//	f := follow.New(follow.Options{...})
//	err := f.Run(ctx)
//	state := f.State()
//
// # Reasons
//
// One session writes all rows, because two could not commit a transaction of the source together.
//
// The changes since a failover commit in one transaction. Only the end of the log proves that the new primary has lost
// nothing.
//
// All records of a topic up to one of its ends count as one transaction. Offsets have no order between two ends, and a
// later record can show a truncate or a gap.
package follow
