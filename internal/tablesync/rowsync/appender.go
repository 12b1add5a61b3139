package rowsync

// Appender is a plugins.SyncTarget that can add the inserted rows of a log to a table without a key. Such a run has
// plugins.ReadsLoggedRows, and no SyncRun.Key. It must leave all old rows as they are.
//
// A repeated Apply must not add a row twice. The engine sees to the rest: a run that does not come to its end leaves
// no position, unless the target commits its record with the rows.
type Appender interface {
	// AppendsInserts only marks such a writer.
	AppendsInserts()
}
