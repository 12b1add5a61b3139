// Package cutover turns a mirror into the database of an application. The user stops the writers of the source; weft never
// does that. docs/design/0016-cutover.md has the reasons for this order:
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
package cutover
