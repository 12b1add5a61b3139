package job

import (
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// Facts say as data what the cause of a failure says in words. Code that decides about a failed run reads these.
type Facts struct {
	// FrontEnd is the way in which the user has described the job. A failed run has it, and so has a success with dirty rows.
	FrontEnd remedy.FrontEnd `json:"front_end,omitempty"`
	// Step is the step that has failed, if all tables had their rows before it.
	Step FailedStep `json:"step,omitempty"`
	// Side is the source or the target, if it is known which of them has failed.
	Side fault.Side `json:"side,omitempty"`
	// MissingTable names a table that this side lacks. MissingColumns names columns, with commas between them. Neither has values of rows.
	MissingTable   string `json:"missing_table,omitempty"`
	MissingColumns string `json:"missing_columns,omitempty"`
	// MissingFile is a path or a pattern of the job that selects no file of the source.
	MissingFile string `json:"missing_file,omitempty"`
	// Connection is the error of a connection that could not be made, without the steps that needed it.
	Connection string `json:"connection,omitempty"`
	// IsAboutPassword tells a refused password from other logins, such as those with a key or a ticket.
	IsAboutPassword bool `json:"password,omitempty"`
	// Limit is the error limit that the dirty rows have exceeded.
	Limit LimitKind `json:"limit,omitempty"`
	// DirtyCodes are the codes of those rows, the most frequent first, with commas between them.
	DirtyCodes string `json:"dirty_codes,omitempty"`
	// Constraint is the name of the constraint that has refused the dirty row which the cause shows.
	Constraint string `json:"constraint,omitempty"`
	// IsOvertaken says that a later run has moved the position of the job.
	IsOvertaken bool `json:"overtaken,omitempty"`
	// IsAboutKeptRows says that a sync could not take over the rows of the last one from its target.
	IsAboutKeptRows bool `json:"kept_rows,omitempty"`
	// IsLinked says that the table has failed only because foreign keys link it to a failed one.
	IsLinked bool `json:"linked,omitempty"`
	// BadFile is a source file that has made the run fail. The target has no part of a file then.
	BadFile string `json:"bad_file,omitempty"`
	// HasLoadedOthers says that the run has committed all files but the bad ones.
	HasLoadedOthers bool `json:"loaded_others,omitempty"`
	// Obstacle decides whether a retry can help, if it is set.
	Obstacle Obstacle `json:"obstacle,omitempty"`
	// Refusal says why the job has not started, if its error code does not say that.
	Refusal Refusal `json:"refusal,omitempty"`
	// Question is what weft accept can answer. A run that has succeeded with a warning may have one too.
	Question *question.Question `json:"question,omitempty"`
}

// ErrLinked is in the error of a table whose Facts have IsLinked.
var ErrLinked = errors.New("the table keeps its old rows")

// WithOwnCause leaves out the tables that have failed only because a linked table has failed. It returns all tables if none
// would remain.
func WithOwnCause(failed []TableResult) []TableResult {
	own := slices.DeleteFunc(slices.Clone(failed), func(t TableResult) bool { return t.Failure().IsLinked })
	if len(own) == 0 {
		return failed
	}
	return own
}

// FailedStep is a step of a run with many tables.
type FailedStep string

// StepForeignKeys adds and checks the foreign keys between the tables.
const StepForeignKeys FailedStep = "foreign keys"

// LimitKind is a key of the setting errorLimit.
type LimitKind string

// The limits of dirty rows.
const (
	LimitRecord     LimitKind = "record"
	LimitPercentage LimitKind = "percentage"
)

// FactsOf returns what the chain of an error tells.
func FactsOf(err error) (f Facts) {
	if e := fault.Connection(err); e != nil {
		f.Connection = e.Error()
	}
	if plugins.ReasonOf(err) == plugins.ReasonAuth {
		isSaidByServer := strings.Contains(strings.ToLower(err.Error()), "password")
		f.IsAboutPassword = isSaidByServer || remedy.Offers(remedy.OfError(err), remedy.Password)
	}
	f.Side, f.MissingTable = fault.SideOf(err), fault.MissingTable(err)
	f.MissingColumns = strings.Join(fault.MissingColumns(err), ", ")
	f.IsAboutKeptRows = changelog.IsAboutKeptRows(err)
	f.IsLinked = errors.Is(err, ErrLinked)
	f.BadFile = fault.BadFile(err)
	if missing, ok := errors.AsType[missingFile](err); ok {
		f.MissingFile = missing.MissingFile()
	}
	f.Obstacle, f.Refusal = ObstacleOf(err), RefusalOf(err)
	if q := question.Of(err); q != nil {
		shown := *q
		if q.Kind == question.UnfinishedRun { // a writer names the run of its table
			shown.Subject = WithoutTableRuns(q.Subject)
		}
		f.Question = shown.Asked()
	}
	return f
}

// missingFile is an error of a reader of files. Those readers cannot import this package.
type missingFile interface {
	error
	MissingFile() string
}

// Brief returns the facts with only the kind of their question, for a place from which nobody can answer it.
func (f Facts) Brief() Facts {
	if f.Question != nil {
		f.Question = &question.Question{Kind: f.Question.Kind}
	}
	return f
}

// Masked returns the facts without secrets.
func (f Facts) Masked(mask func(string) string) Facts {
	f.Connection, f.Constraint, f.BadFile = mask(f.Connection), mask(f.Constraint), mask(f.BadFile)
	f.MissingTable, f.MissingColumns, f.MissingFile = mask(f.MissingTable), mask(f.MissingColumns), mask(f.MissingFile)
	return f
}

// Failure returns the facts of a run that has not succeeded, also if its result has only texts.
func (r *Result) Failure() Facts { return knownFacts(r.Facts, r.Reason, r.Cause, r.Hint) }

// Failure returns the facts of a table that has not succeeded, also if its result has only texts.
func (t TableResult) Failure() Facts { return knownFacts(t.Facts, t.Reason, t.Cause, t.Hint) }

// Failure returns the facts of a round that has not succeeded, also if its end has only texts.
func (e RoundEnd) Failure() Facts { return knownFacts(e.Facts, "", e.Cause, e.Hint) }

func knownFacts(stored Facts, reason plugins.Reason, cause, hint string) Facts {
	if stored.FrontEnd != "" {
		return stored
	}
	told := upgrade.FactsOfFailure(reason, cause, hint)
	f := Facts{Connection: told.Connection, IsAboutPassword: told.IsAboutPassword, Limit: LimitKind(told.Limit),
		Constraint: told.Constraint, IsOvertaken: told.IsOvertaken}
	if told.IsAboutForeignKeys {
		f.Step = StepForeignKeys
	}
	return f
}
