// Package tablerun moves one table of a run. A Run owns the plan, the journal and the commit of its table. It has no
// containers: the master lends it slots, and passes it the calls of their attempts.
//
//	Start     makes or loads the plan, and prepares the target            prepare.go, position.go, unchanged.go
//	Step      takes the events of its state machine, up to sched.Finish   run.go, adopt.go, divide.go, commit.go
//	End       tidies up, and finds out whether a sync must be planned again   replan.go
//	Result    describes the outcome                                       result.go
//	Close     removes replaced files, and releases the position
//
// The loop of the master calls Start and Step, which do not block. Work that can block runs in goroutines of the Run,
// and these reach the master only through Host.
package tablerun
