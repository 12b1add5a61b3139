// Package cutover turns a mirror into the database of an application. The user stops the writers of the source; weft never
// does that. These are its steps:
//
//	announce   other syncs of the job wait from now on                        round.go
//	catch up   a last sync, with the whole schema                             steps.go
//	prove      compare the tables whose proof is too old                      steps.go
//	check      the source rests; no row, object or counter is missing         source.go, target.go, schema.go
//	complete   large objects, and the exact values of sequences               largeobjects.go, target.go
//	close      mark the tables, so that each later sync is refused            mark.go, state closed
//	finish     triggers, events and all else that must not act on a mirror    schema.go
//	check      the source still rests                                         mark.go, state finished
//	way back   give the old database the position of the new one              reverse.go
//	clean up   remove the slot, and weft's tables except for the mark         mark.go, state done
//
// A data-only move creates no object; dataonly.go has its checks. A dry run tries the steps after the mark without an effect; see rehearsal.go.
//
// Before the mark, a kill changes nothing that a sync would not change, and the follower goes on. After the mark, the same
// command continues behind it. It then writes no row, because the application may have started.
//
// Between systems, no server can compare two checks. So a check that the user has written in the target is trusted to
// mean the same. Wider ranges of types, GENERATED ALWAYS and the increment of an identity are not compared either.
//
// A data-only move cannot tell two versions of the application apart if they have the same tables and columns. Nor can it
// notice a value that fits its column, but that the application encodes in another way for each system.
//
// # Reasons
//
// Other syncs wait for a lock of the cut-over's session. So after a kill or a refusal, the follower goes on by itself. A
// pooler in transaction mode would hand that lock to another program, and is refused.
//
// The cut-over waits for the follower to end its round, because both share one slot of the log. After 30 seconds it takes
// the tables anyway, because a dead machine can keep its session for hours.
//
// The application gets its rights only after the mark, because a sync would undo a row that it wrote earlier. A data-only
// move suspends all triggers, because the application gives them other names in each system.
//
// Only a new run may take a closed mirror over. A follower and a resumed run keep --take-over, but they have got that
// permission before the cut-over.
//
// The way back stores positions without plans, because planning a thousand tables would add to the downtime. After a kill,
// the first sync back compares, because the application may have written before the position was taken.
package cutover
