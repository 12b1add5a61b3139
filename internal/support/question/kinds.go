package question

import (
	"fmt"
	"maps"
	"slices"
)

// Kind says which guard asks.
type Kind string

// The kinds of questions about runs and targets. runKinds has the answers to each, and job.Spec.Permitted says which flag stands for one.
const (
	// MassDelete: the run would empty a table or remove most of its rows, or most rows would be missing in the snapshot of a new day.
	MassDelete Kind = "mass-delete"
	// MissingPartition: the partition is missing in the source, so the target would become empty.
	MissingPartition Kind = "missing-partition"
	// LostPartitions: --replace would leave half of the partitions without rows.
	LostPartitions Kind = "lost-partitions"
	// ForeignRows: the table or the partition has rows that have come from somewhere else, or --replace would overwrite a file that
	// seems to be a second source.
	ForeignRows Kind = "foreign-rows"
	// OlderLoad: the run would overwrite the rows of a newer load.
	OlderLoad Kind = "older-load"
	// OldDay: a sync has not changed the snapshot of its day, because the snapshot of a later day exists. This is only a warning.
	OldDay Kind = "old-day"
	// OldSnapshot: --replace would put today's rows into an old day, after a later day has read the same source.
	OldSnapshot Kind = "old-snapshot"
	// Gap: the log lacks changes of a table, and the sync has --on-gap fail. It would have to compare the table.
	Gap Kind = "gap"
	// RenamedColumn: a new column looks like an old column that was renamed.
	RenamedColumn Kind = "renamed-column"
	// MixedSchemas: an append would write other columns or types than the folder has.
	MixedSchemas Kind = "mixed-schemas"
	// UnfinishedRun: another run has added some of the same rows, and has not finished.
	UnfinishedRun Kind = "unfinished-run"
	// StoppedCommit: another run has stopped while it made its files visible, so only some of them are visible.
	StoppedCommit Kind = "stopped-commit"
	// MassDrop: --prune would drop most tables of the job.
	MassDrop Kind = "mass-drop"
	// DeletedRows: rows that this run has written have disappeared from the target before the run has finished.
	DeletedRows Kind = "deleted-rows"
	// LossyRebuild: a change of the table would lose something that only the target has.
	LossyRebuild Kind = "lossy-rebuild"
	// RepeatedKeys: an upsert would lose rows, because different rows have the same key.
	RepeatedKeys Kind = "repeated-keys"
	// AppendedDate: another run has already appended the rows of the same date.
	AppendedDate Kind = "appended-date"
	// ChangedJob: the run id belongs to another job, or the job has changed.
	ChangedJob Kind = "changed-job"
	// GoneRows: the run id has succeeded before, but its rows are gone.
	GoneRows Kind = "gone-rows"
	// RepeatedRun: the run id would load its rows a second time. An append whose job has changed asks this in place of changed-job.
	RepeatedRun Kind = "repeated-run"
	// LostLedger: the target has rows of loads that its ledger no longer knows.
	LostLedger Kind = "lost-ledger"
	// ClosedLedger: the account may not keep the ledger in the target, so only the state folder could remember the loads.
	ClosedLedger Kind = "closed-ledger"
)

// Drained is the answer that a target is emptied on purpose.
const Drained = "drained"

// The answers that weft accept must tell from the others of their kind.
const (
	Remove  = "remove"
	Restart = "restart"
	// Always is the answer to MassDelete that lifts this guard of a table for good.
	Always = "always"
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

// guard describes the questions of one kind. reach is that of its answers, unless an answer lasts.
type guard struct {
	reach   Reach
	answers []answer
}

type answer struct {
	name   string
	effect func(Question) string
	// lasts says that the answer describes a habit of the table. It holds for all later loads, and for any count.
	lasts bool
}

var kinds = joined(runKinds, incrementKinds, fileKinds, maskKinds, storeKinds, policyKinds)

func joined(groups ...map[Kind]guard) map[Kind]guard {
	all := map[Kind]guard{}
	for _, group := range groups {
		maps.Copy(all, group)
	}
	return all
}

var runKinds = map[Kind]guard{
	MassDelete: {NextLoadOfPart, []answer{{name: "delete", effect: func(q Question) string {
		if q.Total == 0 {
			return "the next run removes the old rows, however many they are"
		}
		return fmt.Sprintf("the next run deletes or leaves out %d of the %d rows", q.Count, q.Total)
	}}, {name: Always, lasts: true, effect: says("the table often loses most of its rows, so each later run of any job may delete them")}}},
	MissingPartition: {NextLoadOfPart, []answer{{name: "empty", effect: says("the next run empties the target if that partition is still missing")}}},
	LostPartitions: {NextLoadOfPart, []answer{{name: "replace", effect: func(q Question) string {
		return fmt.Sprintf("the next run replaces the whole table, and removes %d of its %d partitions", q.Count, q.Total)
	}}}},
	ForeignRows: {NextLoadOfPart, []answer{{name: "take-over", effect: func(q Question) string {
		return "the next run may overwrite or delete " + q.rows() + " that the target has"
	}}}},
	OlderLoad: {NextLoadOfPart, []answer{{name: "overwrite", effect: func(q Question) string {
		return "the next try of this load may overwrite " + q.rows() + " of run " + q.Subject + " with older ones"
	}}}},
	OldDay: {NextLoadOfPart, []answer{{name: "replace", effect: func(q Question) string {
		return "the next sync of that day replaces " + q.rows() + " of the day with those that the source has then"
	}}}},
	OldSnapshot: {NextLoadOfPart, []answer{{name: "replace", effect: func(q Question) string {
		return "the next run of that day replaces " + q.rows() + " of the day with those that the source has then"
	}}, {name: "always", lasts: true, effect: says("the source has only the rows of the day that a run names, so all later runs may replace any day")}}},
	Gap: {NextLoadOfPart, []answer{{name: "compare", effect: says("the next sync compares all rows of the table, and then follows the log again")}}},
	RenamedColumn: {NextLoad, []answer{{name: "new-column", effect: func(q Question) string {
		return "the next run adds " + q.Subject + " to the target, and all old rows have NULL there"
	}}}},
	MixedSchemas: {NextLoad, []answer{{name: "mix", effect: says("the next run adds files that differ from the old ones, which stay as they are")}}},
	UnfinishedRun: {NoLoad, []answer{{name: Remove, effect: func(q Question) string {
		return "run " + q.Subject + " ends for good. The target loses " + q.rows() + " of that run, and no other"
	}}, {name: "give-up", effect: func(q Question) string {
		return "run " + q.Subject + " ends for good, and its rows stay. The next run doubles " + q.rows() + " of that run, unless you delete them first"
	}}}},
	StoppedCommit: {NoLoad, []answer{{name: Remove, effect: func(q Question) string {
		return "run " + q.Subject + " ends for good. The target loses " + q.files() + " of that run, and no other"
	}}}},
	MassDrop: {NextLoad, []answer{{name: "drop", effect: func(q Question) string {
		return fmt.Sprintf("the next run drops %d of the %d tables with all their rows: %s", q.Count, q.Total, q.Subject)
	}}}},
	DeletedRows: {NoLoad, []answer{{name: "continue", effect: says("the run can continue after the deleted rows, and does not write them again")},
		{name: Drained, lasts: true, effect: says("a trigger or a consumer takes rows out on purpose, so this run and all later ones of the job can end without them")}}},
	LossyRebuild: {NextLoad, []answer{{name: "rebuild", effect: says("the next run builds the table anew with the rows of the source, and loses all that a rebuild cannot keep")}}},
	RepeatedKeys: {NextLoadOfPart, []answer{{name: "merge", effect: func(q Question) string {
		return "the next run keeps any one row of each key, and loses " + q.rows() + " with a repeated key"
	}}}},
	AppendedDate: {NextLoadOfPart, []answer{{name: "append", effect: func(q Question) string {
		return "the next run appends that date again. It doubles " + q.rows() + " of run " + q.Subject + " unless you have deleted them"
	}}}},
	LostLedger: {NextLoad, []answer{{name: Continue,
		effect: says("the next run goes on without the lost entries. It doubles the rows of a run id, a file or a range that was loaded before")}}},
	ClosedLedger: {AllLoads, []answer{{name: "state-folder", lasts: true,
		effect: says("this state folder remembers the loads, so all later runs of the job must have it")}}},
	ChangedJob: {NextLoadOfPart, []answer{{name: "restart", effect: says("the next try begins this run again with the changed job. It is still refused if it would double rows")}}},
	GoneRows: {NextLoadOfPart, []answer{{name: "reload", effect: func(q Question) string {
		return "the next try reads the source again, and loads " + q.rows() + " of this run anew"
	}}}},
	RepeatedRun: {NextLoadOfPart, []answer{{name: "removed", effect: func(q Question) string {
		return "the next try runs the job as it is now, in all its tables. It doubles " + q.rows() + " of this run, unless you delete them first"
	}}}},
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

// Unit returns what Question.Count counts: rows, partitions, files or tables.
func (k Kind) Unit() string {
	switch k {
	case LostPartitions:
		return "partitions"
	case ChangedFiles, EmptiedTarget, StoppedCommit:
		return "files"
	case MassDrop, ForbiddenTables:
		return "tables"
	}
	return "rows"
}

// IsAnswer reports whether any question has an answer with this name.
func IsAnswer(name string) bool {
	for _, g := range kinds {
		if slices.ContainsFunc(g.answers, func(a answer) bool { return a.name == name }) {
			return true
		}
	}
	return false
}
