// Package auditor compares the tables of a stream with their source while the stream goes on, and repairs the rows that
// differ. Package internal/cdc/audit has its schedule and its stored state.
//
// The auditor has its own goroutine and its own connections. Each step takes three stages:
//
//	scan    reads a few ranges on both sides, at any moments. Each key whose rows are not equal becomes a suspect
//	check   watches the suspects in the stream, reads them in the source, waits until the stream has passed that read, and
//	        reads them in the target. A suspect that the stream has not written meanwhile is a true difference
//	repair  logs the keys, and lets the stream write these rows between two of its transactions
//
// The stream only notes which of the watched keys it writes. So the audit adds no query to the way of a change.
//
//	auditor.go  chooses the next table, and keeps the budget
//	sides.go    opens the source and the target of a table
//	scan.go     finds suspects; sums.go lets the servers skip the equal ranges
//	check.go    finds the true differences among them; watch.go has what the stream tells it
//	repair.go   reports and repairs them
//
// # Reasons
//
// A suspect that the stream has written is checked once more, because that change may be older than the drift. A change
// during a later check brings the whole row. So a row that never rests is accepted, and cannot hold up a pass.
//
// A server may log a commit before it shows it, as while it waits for a standby. Waiting for all open transactions
// excludes that, but may take hours. So only a difference that a first check has confirmed waits for them.
//
// The ranges between any sequence of bounds cover all keys, also under another collation. So the bounds of the source find
// the extra rows of the target.
//
// An extra row is looked up in the source by its key. If the target has rounded that key, a right row would look extra and
// be deleted. So such a table gets an ordinary comparison. That comparison also decides about mass deletes, dirty rows and
// the order of foreign keys.
package auditor
