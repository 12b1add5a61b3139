// Package sched makes the decisions of a run: which container to ask for, which slot
// gets which split, which unit is accepted, when to commit and when to fail.
//
// Machine.Step depends only on its state, the time and one Event. It returns Effects,
// which are data. It does no I/O and has no clock and no goroutine, so the same events
// at the same times give the same effects. Any fault can therefore be stored as a
// transcript and repeated (testdata/). Every event is valid in every state; an event
// that comes too late changes nothing.
//
// The caller (am.Master) carries out the effects in their order and returns the results
// as events. It has one machine for the containers of the run, and one for the splits of
// each active table; see lending.go. A machine can also have both, as in most transcripts.
//
// The cost of an event must not grow with the number of splits or slots; see splitlist.go. Only a Tick
// and an event of a container may visit all slots.
//
// # The run
//
//	planning --Planned--> attaching --kept containers have called, or timeout--> fencing --Fenced--> running
//
//	running --all splits done, ResourceManager answers--> verifying --TargetVerified--> committing
//	committing --Committed--> finished (SUCCEEDED)
//	           --CommitFailed--> finished (FAILED)
//
//	any phase before committing --Kill, too many dirty rows, fatal error,
//	                              a split failed too often, VerifyFailed--> draining
//	draining --no attempt runs, or deadline--> finished (FAILED or KILLED)
//	any phase --CannotContinue--> finished
//
// The run stays in attaching only if containers survived an earlier app attempt (adopt.go).
// It stays in verifying only if the job asks for verification and the target can only be
// read back as a whole. Kill has no effect after committing has begun, because a commit is
// always completed. A run that was fenced answers no more calls, because its containers
// belong to the next ApplicationMaster.
//
// # A split
//
//	        TaskRequested                 Journalled(last unit)
//	waiting ------------> running -------------------------------> done
//	   |    adopted          |
//	   +-------------------->+
//	   ^                     |
//	   +---------------------+
//
// A running split goes back to waiting when its attempt ends. Only some ends count as a
// failure:
//
//	drained, stopped, preempted      does not count
//	lost, lease over                 every fifth one in a row counts
//	failed, container failed         counts; the run ends at MaxAttempts failures
//
// After a failure the split waits for a pause. It also waits while one of its units is being
// journalled. A fatal error ends the run only if its container stays alive (fatalerror.go).
// With Planned.FirstLeads, all other splits wait until the first one is done.
// A split is also done when it is divided, and its parts are then new splits (divide.go).
//
// # A unit
//
//	offered --old attempt, or wrong sequence number------> fenced
//	        --before the targets are fenced--------------> not yet
//	        --no answer of the ResourceManager for 10 s--> not yet
//	        --else--> JournalUnit --Journalled--> accepted
//
// # A container
//
//	requested --ContainerGranted--> starting --first TaskRequested--> live --ContainerEnded--> ended
//	starting --StartFailed, or no call within StartDeadline--> ended
//	live --no call within two leases--> stopped
//	live --Preempting--> leaving: its attempts are drained, then there is no more work for it
//
//	kept from an earlier app attempt --its slots call--> live
//	                                 --AdoptTimeout----> given back to YARN
//
// A node on which containers fail repeatedly is excluded. The caller says what the exit
// status of a container means; see EndKind.
package sched
