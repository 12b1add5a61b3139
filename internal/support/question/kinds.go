package question

import (
	"fmt"
	"maps"
	"slices"
)

// Kind says which guard asks.
type Kind string

// The kinds. docs/reference/accept.md describes each, and job.Spec.Accepting turns an answer into the flag of its guard.
const (
	MassDelete       Kind = "mass-delete"
	MissingPartition Kind = "missing-partition"
	LostPartitions   Kind = "lost-partitions"
	ForeignRows      Kind = "foreign-rows"
	OlderLoad        Kind = "older-load"
	OldDay           Kind = "old-day"
	OldIncrement     Kind = "old-increment"
	Gap              Kind = "gap"
	RenamedColumn    Kind = "renamed-column"
	MixedSchemas     Kind = "mixed-schemas"
	UnfinishedRun    Kind = "unfinished-run"
	StoppedCommit    Kind = "stopped-commit"
	MassDrop         Kind = "mass-drop"
	MissingRows      Kind = "missing-rows"
	LateRows         Kind = "late-rows"
	LoadedRange      Kind = "loaded-range"
	UnclearPosition  Kind = "unclear-position"
	RestoredTarget   Kind = "restored-target"
	DeletedRows      Kind = "deleted-rows"
	LossyRebuild     Kind = "lossy-rebuild"
	ChangedFiles     Kind = "changed-files"
	EmptiedTarget    Kind = "emptied-target"
	ShownColumn      Kind = "shown-column"
	ChangedMask      Kind = "changed-mask"
	RepeatedKeys     Kind = "repeated-keys"
	EmptiedInbox     Kind = "emptied-inbox"
	AppendedDate     Kind = "appended-date"
	ChangedJob       Kind = "changed-job"
	GoneRows         Kind = "gone-rows"
	RepeatedRun      Kind = "repeated-run"
)

// Drained is the answer that a target is emptied on purpose. It holds for all later loads, and for any count.
const Drained = "drained"

// The answers that weft accept must tell from the others of their kind.
const (
	Remove  = "remove"
	Restart = "restart"
)

// replaceRows is the answer to ChangedFiles that needs Question.CanRemove.
const replaceRows = "replace"

// Reach says for which later runs an answer holds.
type Reach int

// The reaches.
const (
	// NextLoadOfPart is the next load of the same day or partition, or of a table without parts.
	NextLoadOfPart Reach = iota
	// NextLoad is the next load of any part of the table.
	NextLoad
	// AllLoads is each later load of the job.
	AllLoads
	// NoLoad says that weft accept carries the answer out at once.
	NoLoad
)

type answer struct {
	name   string
	effect func(Question) string
}

var kinds = map[Kind]struct {
	reach   Reach
	answers []answer
}{
	MassDelete: {NextLoadOfPart, []answer{{"delete", func(q Question) string {
		return fmt.Sprintf("the next sync deletes or leaves out %d of the %d rows", q.Count, q.Total)
	}}}},
	MissingPartition: {NextLoadOfPart, []answer{{"empty", says("the next run empties the target if that partition is still missing")}}},
	LostPartitions: {NextLoadOfPart, []answer{{"replace", func(q Question) string {
		return fmt.Sprintf("the next run replaces the whole table, and removes %d of its %d partitions", q.Count, q.Total)
	}}}},
	ForeignRows: {NextLoadOfPart, []answer{{"take-over", func(q Question) string {
		return "the next run may overwrite or delete " + q.rows() + " that the target has"
	}}}},
	OlderLoad: {NextLoadOfPart, []answer{{"overwrite", func(q Question) string {
		return "the next try of this load may overwrite " + q.rows() + " of run " + q.Subject + " with older ones"
	}}}},
	OldDay: {NextLoadOfPart, []answer{{"replace", func(q Question) string {
		return "the next sync of that day replaces " + q.rows() + " of the day with those that the source has then"
	}}}},
	OldIncrement: {NextLoadOfPart, []answer{{"replace", says("the next try replaces all rows of that old day with the new rows, and the next day does not get these")}}},
	Gap:          {NextLoadOfPart, []answer{{"compare", says("the next sync compares all rows of the table, and then follows the log again")}}},
	RenamedColumn: {NextLoad, []answer{{"new-column", func(q Question) string {
		return "the next run adds " + q.Subject + " to the target, and all old rows have NULL there"
	}}}},
	MixedSchemas: {NextLoad, []answer{{"mix", says("the next run adds files that differ from the old ones, which stay as they are")}}},
	UnfinishedRun: {NoLoad, []answer{{Remove, func(q Question) string {
		return "run " + q.Subject + " ends for good. The target loses " + q.rows() + " of that run, and no other"
	}}, {"give-up", func(q Question) string {
		return "run " + q.Subject + " ends for good, and its rows stay. The next run doubles " + q.rows() + " of that run, unless you delete them first"
	}}}},
	StoppedCommit: {NoLoad, []answer{{Remove, func(q Question) string {
		return "run " + q.Subject + " ends for good. The target loses " + q.files() + " of that run, and no other"
	}}}},
	MassDrop: {NextLoad, []answer{{"drop", func(q Question) string {
		return fmt.Sprintf("the next run drops %d of the %d tables with all their rows: %s", q.Count, q.Total, q.Subject)
	}}}},
	MissingRows: {NoLoad, []answer{{"continue", says("the job continues at its position, and never loads the rows that the target has lost")}}},
	LateRows: {NoLoad, []answer{{"skip", func(q Question) string {
		return "the job continues at its position. It never loads " + q.rows() + " that came late, nor any other that is late by now"
	}}}},
	LoadedRange: {NextLoadOfPart, []answer{{"add", says("the next back-fill of this range adds all its rows, and doubles those that the target still has")}}},
	UnclearPosition: {NoLoad, []answer{
		{"continue", says("the job continues after the value in the refusal, and never loads the older rows that the target lacks")},
		{Restart, says("the next run reads all rows, and an append doubles those that the target has")},
	}},
	RestoredTarget: {NoLoad, []answer{{"rewind", says("the position goes back to that of the target, so the next run reads the lost rows again")}}},
	DeletedRows:    {NoLoad, []answer{{"continue", says("the run can continue after the deleted rows, and does not write them again")}}},
	LossyRebuild:   {NextLoad, []answer{{"rebuild", says("the next run builds the table anew with the rows of the source, and loses all that a rebuild cannot keep")}}},
	ChangedFiles: {NextLoad, []answer{
		{"skip", func(q Question) string {
			return "the next run counts " + q.files() + " as loaded, and adds no row from there"
		}},
		{"reload", func(q Question) string {
			return "the next run loads " + q.files() + " again. The old rows stay, so an append doubles those that you have not deleted"
		}},
		{replaceRows, func(q Question) string {
			return "the next run deletes the old rows of " + q.files() + ", and loads the new content"
		}},
	}},
	ShownColumn: {AllLoads, []answer{{"copy", func(q Question) string {
		return "all later runs copy " + q.Subject + " of this table without a mask"
	}}}},
	ChangedMask: {NextLoad, []answer{{"keep", func(q Question) string {
		return "the next run writes " + q.Subject + " as the job says now. The old values that it does not overwrite stay as they are"
	}}}},
	RepeatedKeys: {NextLoadOfPart, []answer{{"merge", func(q Question) string {
		return "the next run keeps any one row of each key, and loses " + q.rows() + " with a repeated key"
	}}}},
	EmptiedInbox: {NextLoadOfPart, []answer{
		{"reload", func(q Question) string { return "the next run loads " + q.files() + " again" }},
		{Drained, says("the target is emptied on purpose, so all later runs of this job load only new files")},
	}},
	AppendedDate: {NextLoadOfPart, []answer{{"append", func(q Question) string {
		return "the next run appends that date again. It doubles " + q.rows() + " of run " + q.Subject + " unless you have deleted them"
	}}}},
	ChangedJob: {NextLoadOfPart, []answer{{"restart", says("the next try begins this run again with the changed job. It is still refused if it would double rows")}}},
	GoneRows: {NextLoadOfPart, []answer{{"reload", func(q Question) string {
		return "the next try reads the source again, and loads " + q.rows() + " of this run anew"
	}}}},
	RepeatedRun: {NextLoadOfPart, []answer{{"removed", func(q Question) string {
		return "the next try runs the job as it is now, in all its tables. It doubles " + q.rows() + " of this run, unless you delete them first"
	}}}},
	EmptiedTarget: {AllLoads, []answer{{Drained, says("the target is emptied on purpose, so no later run of this job warns of that. No row changes")}}},
}

func says(effect string) func(Question) string { return func(Question) string { return effect } }

// MostCounted is the Count at which a guard may stop counting.
const MostCounted = 1_000_000

func (q Question) rows() string {
	switch q.Count {
	case 0:
		return "the rows"
	case 1:
		return "the 1 row"
	case MostCounted:
		return fmt.Sprintf("the %d or more rows", q.Count)
	}
	return fmt.Sprintf("the %d rows", q.Count)
}

func (q Question) files() string {
	if q.Count == 1 {
		return "1 file"
	}
	return fmt.Sprintf("%d files", q.Count)
}

// Kinds returns all kinds, sorted by their names.
func Kinds() []Kind { return slices.Sorted(maps.Keys(kinds)) }

// Warning returns the message of a question that a run asks although it succeeds.
func (k Kind) Warning() string {
	if k == EmptiedTarget {
		return "the target has been emptied since the last run, and gets only the new rows"
	}
	return "the day stays as it is, because a later day exists"
}

// Unit returns what Question.Count counts: rows, partitions, files or tables.
func (k Kind) Unit() string {
	switch k {
	case LostPartitions:
		return "partitions"
	case ChangedFiles, EmptiedInbox, StoppedCommit:
		return "files"
	case MassDrop:
		return "tables"
	}
	return "rows"
}
