// Package scheduler decides when the server of a team starts which run. It is a state machine without I/O. The caller
// passes the time and what it has seen, stores the changed jobs, and only then carries out the actions.
//
//	              a place is free             it has begun
//	--> waiting -----------------> starting ---------------> running --> succeeded
//	     |  ^                         |                         |
//	     |  +---- a retry can help ---+-------------------------+------> failed, killed
//	     +--> skipped
//
// A run also waits while the jobs in Schedule.After lack its date; see after.go. A staging job waits for its children;
// see staging.go. The children of a job follow a start by hand; see byhand.go.
//
// The id of a run follows from its job file and its planned time. A start that is repeated after a crash has the same id,
// so it moves no row twice. The cursor of a job is stored together with its runs, so no planned time is lost.
package scheduler
