package decide

import (
	"cmp"
	"slices"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// StreamSupport has the facts about a job and its target that allow a stream or rule it out. The zero value rules it out.
type StreamSupport struct {
	// HasSlot says that a slot of the run can take a stream.
	HasSlot bool
	// Database is equal for the tables that one stream can write. It is "" if the target takes no stream.
	Database string
	// ReadsSnapshot and VerifiesChecksums are settings that only the run of a table can follow.
	ReadsSnapshot, VerifiesChecksums bool
}

// TakesStream reports whether the job and its target allow a stream at all.
func (j Job) TakesStream() bool {
	s := j.Stream
	needsRun := s.ReadsSnapshot || s.VerifiesChecksums
	return s.HasSlot && s.Database != "" && !needsRun
}

// isResting reports whether a stream would cost more than it saves. A table with a record of its own costs several requests
// when it joins or leaves a stream.
func (r Remembered) isResting() bool {
	isQuiet := r.HasPosition && !r.HasChangedLately
	return r.HasOwnRecord && (isQuiet && r.OthersEndStream || r.IsRecordBehind)
}

// OffersStream reports whether a stream may take a table in this round, if its position and its source allow that.
func (j Job) OffersStream(r Remembered) bool { return j.TakesStream() && !r.isResting() }

// WhyLeavesStream returns the change of a source table that a stream cannot follow. joined describes the table when it has
// joined the stream. Partitions do not count, because Action.Maintenance has settled them.
func WhyLeavesStream(joined, now cdc.TableState) Reason {
	return cmp.Or(notLogged(now), changedDigest(joined, now), Because(Unordered, now.Unordered))
}

// Way is one table of a run, with its newest action.
type Way struct {
	Table
	Name   string
	Action Action
}

// Ways has the tables of a run that follow its log. They share one stream, so its methods have the rules for several tables.
type Ways []Way

// Tell passes an event to one table.
func (w Ways) Tell(i int, e Event) { w[i].Table, w[i].Action = Decide(w[i].Table, e) }

// Streamed returns the indexes of the tables with the action Stream.
func (w Ways) Streamed() (indexes []int) {
	for i := range w {
		if w[i].Action.Do == Stream {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// Inspect passes one event to each table. The stream writes into the database of its first table, so those of other
// databases stay outside. tableCount also counts the tables of the run that do not follow the log.
//
// If needsForeignKeys is true, the caller must call KeepLinkedTogether before it starts the stream.
func (w Ways) Inspect(events []Inspected, tableCount int) (needsForeignKeys bool) {
	for i, e := range events {
		w.Tell(i, e)
	}
	streamed := w.Streamed()
	for _, i := range streamed {
		if w[i].job.Stream.Database != w[streamed[0]].job.Stream.Database {
			w.Tell(i, LeftStream{Because(NoStream, "the stream writes into another database")})
		}
	}
	count := len(w.Streamed())
	return count > 0 && count < tableCount
}

// KeepLinkedTogether takes the tables out of the stream that foreign keys link to a table outside. They commit with its run.
// Each group has the names of the tables that foreign keys link in the database of the stream.
func (w Ways) KeepLinkedTogether(groups [][]string) {
	streamed := map[string]int{}
	for _, i := range w.Streamed() {
		streamed[w[i].Name] = i
	}
	isOutside := func(name string) bool {
		_, isStreamed := streamed[name]
		return !isStreamed
	}
	for _, group := range groups {
		outside := slices.IndexFunc(group, isOutside)
		if outside < 0 {
			continue
		}
		for _, name := range group {
			if i, isStreamed := streamed[name]; isStreamed {
				w.Tell(i, LeftStream{Because(Linked, "foreign keys link it to "+group[outside])})
			}
		}
	}
}

// Round is what a table does in the present round of a follower.
type Round struct {
	// IsIdle says that the table has no run.
	IsIdle bool
	// IsNew says that the table follows the log, and that its run is the first.
	IsNew bool
	// AddsForeignKeys says that a run gives the target the foreign keys of the source.
	AddsForeignKeys bool
}

// BeginEndlessStream precedes the first inspection for a stream that goes on beside the runs of a round. It keeps the tables
// out of that stream which those runs may touch. It returns how many tables may still join.
func (w Ways) BeginEndlessStream(rounds []Round) (offered int) {
	// Nothing tells yet to which tables the foreign keys of a new one will lead.
	mayGetForeignKeys := slices.ContainsFunc(rounds, func(r Round) bool { return r.IsNew && r.AddsForeignKeys })
	for i, round := range rounds {
		switch {
		case mayGetForeignKeys:
			w.Tell(i, LeftStream{Because(Linked, "a new table may get a foreign key to it")})
		case !round.IsIdle:
			w.Tell(i, LeftStream{Because(NeedsRun, "it has a run in this round")})
		case w[i].job.OffersStream(w[i].remembered):
			offered++
		}
	}
	return offered
}
