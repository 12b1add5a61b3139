// Package snapshot decides how the slots of a run read the source as of one moment: which
// slots to wait for, when to take the snapshot, which slots get work, and when the
// snapshot is lost. It is between the containers' calls for work and the scheduler.
// Like the scheduler it does no I/O: a Coordinator gets events and returns actions.
//
//	waiting --all slots here, or Gather over--> acquiring
//	acquiring --Acquired--> attaching (all are told at once)
//	attaching --all told have answered, or LockTimeout over--> releasing
//	releasing --Released--> journalling
//	acquiring --Acquired, a Late snapshot--> journalling
//	journalling --Journalled--> open: slots with the snapshot get work, others
//	                                    leave, or attach if it is a Late one
//	open --nobody has it any more--> lost: the run fails, or continues without it;
//	     an earlier generation's snapshot is replaced if no unit was accepted
//
// A run without a snapshot has the zero Coordinator, which lets every slot pass.
//
//	coordinator.Begin(snapshot.Options{Slots: 4, Loss: job.LossFail})
//	for _, a := range coordinator.Request(now, id, want) { ... }
package snapshot
