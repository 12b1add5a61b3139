// Package decide chooses how a table follows the log of its source. It is the only code that does so, for a sync, for a
// topic of changes and for a history.
//
// Decide takes a Table and one Event, and returns the next Table and one Action. It does no I/O and has no clock, so the
// transcripts in testdata/ can tell each rule as a story.
//
//	            the position is valid                  the table has all changes
//	new ------------------------------> catching up ---------------------------> following
//	 |                                   |      ^                                    |
//	 |                                   |      +------ the log has grown -----------+
//	 | no position                       | a gap                                     | a gap
//	 v                                   v                                           |
//	comparing <------ sync ------ the policy after a gap <---------------------------+
//	                               |                |
//	                             topic           history, or --on-gap fail
//	                               v                v
//	                           replaying         stopped
//
// A run that has compared or replayed a table stores a new position. The next Inspected event then finds it valid.
//
// A gap is anything that the changes in the log cannot repair: a purged log, a rewritten table, another filter. gap.go
// finds them, in one order for all jobs. Only policy.go knows the difference between the kinds of jobs.
//
// The tables of a run share one stream. Ways passes the events to them, and has the rules that concern several: the stream
// writes into one database, and tables that foreign keys link join it together or not at all. See stream.go.
//
// # Who sends the events
//
// The state that must outlast a crash is in the target and in the run folder. So each process makes its own Table with
// New, and tells it what it has found there.
//
//	the master of a run   Remembered and Inspected, then LeftStream or Streamed, then Spooled
//	the stream            Inspected and Planned at the first change of the table
//	the run of a table    Inspected, Spooled and Planned; for a topic also TargetInspected and Replayed
//
// Refused may follow each action that applies changes. A stream also asks WhyLeavesStream when it reads the catalog again.
package decide
