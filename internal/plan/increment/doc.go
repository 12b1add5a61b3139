// Package increment decides which rows the next run of an incremental job reads. No row may be moved twice,
// and none may be skipped. Where that cannot be shown, it refuses the run with plugins.ReasonPosition and
// names the command that decides. docs/guide/08-increments-and-days.md has what users need.
//
// The rules are frozen. Several of them guess from names, and stay because jobs rely on them. A new feature
// must not add a guess: it uses positionName, or refuses.
//
// # Terms
//
//	location   the last value of the increasing column that was read, as text; one for each table (watermarks)
//	stream     what a run reads and writes: servers, tables, condition and target (job.Stream)
//	position   the stored location of a stream, and its history (checkpoint.Position)
//	step       a condition that a position has had, and up to where it was read (progress)
//	history    the successful runs of a position, each with its range and its target (load)
//	window     the earlier runs whose rows this run removes from the target, and must read again
//	back-fill  a run with --from or --until; it does not move the position
//	twin       a position with this source and target, but of another job name or increColumn
//
// # Which position
//
// The runs of one job can differ in condition, tables, servers and target, because the job has variables or was
// changed. So a job has one position for each stream. With a positionName, the name chooses it
// (positionname.go). Otherwise FindStart compares the run with all steps of all positions that share a table
// with it (chooseposition.go):
//
//	another target, or no row in common      the step does not count
//	the step has all rows of this run        the run starts after it
//	the step may have moved only some        the run is refused, if such a row is above its start
//
// A run for which no step counts gets a new position. The reader compares two conditions by their text, and
// asks the source if the text does not decide. Names of targets that differ only in a time are one target
// (targetname.go, spelledday.go). A twin refuses the run, because a renamed job file would read all rows again
// (otherjobs.go).
//
// A source at another address is the same one if its server says so (movedsource.go). A target is the same one if it has
// the ledger.
//
// A table of a job with many tables sees only its own positions, and no name of a target is guessed for it
// (manytables.go).
//
// # Which range
//
// The histories then decide the range (chooserange.go, removedrows.go):
//
//	the job has --from or --until              that range; the position stays
//	the writer removes rows of earlier runs    their range again
//	a later logical date has been loaded       no rows (olderday.go)
//	otherwise                                  the rows above the position, after any back-fills there
//
// A run that reads the rows above the position needs a target that still fits it (changedtarget.go, losttarget.go, lostranges.go).
// Each run needs a state folder that agrees with the position in the record of the target (targetposition.go).
//
// Rows that commit late, and rows with NULL, are read by an upsert (lookback.go, outdatedrows.go, olderrows.go). Each run
// counts the ranges of the last runs (laterows.go). If one has grown, an append adds the rows that the target shows to be late
// (lateappends.go, movedrows.go), or else the run is refused. A position that is set keeps these ranges (keptranges.go).
//
// The ledger of the target has the positions (ledger.go), and an index that leads to them (ledgerindex.go).
//
// # Concurrent runs
//
// FindStart moves no position and takes no lock. The ApplicationMaster goes on in this order:
//
//	checkpoint.Root.Hold   only one run at a time uses a position
//	StartPoint.Outdated    if a position has changed meanwhile, it releases the hold and searches again
//	StartPoint.Begin       stores the start, so that other runs find this one, and then looks for them
//
// Of two overlapping runs, at least one therefore sees the other. The commit moves the position; see
// PlannedPosition.
package increment
