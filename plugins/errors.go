package plugins

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Class tells the caller of a plugin what to do after an error.
type Class uint8

// The classes. ClassOf maps every error to one of them.
const (
	// Permanent: this attempt fails and counts towards the limit. It is the default class.
	Permanent Class = iota
	// Transient: the same call may succeed soon.
	Transient
	// Lost: the other party is gone; no attempt is spent.
	Lost
	// Dirty: only some rows were refused. Only *RowErrors has it.
	Dirty
	// Fatal: no attempt can succeed; the job is failed at once.
	Fatal
	// Bug: an invariant of weft broke.
	Bug
)

// String returns the class's name as logs spell it.
func (c Class) String() string {
	names := [...]string{"permanent", "transient", "lost", "dirty", "fatal", "bug"}
	if int(c) < len(names) {
		return names[c]
	}
	return fmt.Sprintf("class(%d)", uint8(c))
}

// Reason narrows a class down to what an operator has to look at. The program
// maps it to a stable error code and an exit code.
type Reason string

// The reasons a plugin can give.
const (
	// ReasonUnknown is the zero Reason.
	ReasonUnknown Reason = ""
	// ReasonUnreachable: nothing answers at the address.
	ReasonUnreachable Reason = "unreachable"
	// ReasonAuth: the server refused the login.
	ReasonAuth Reason = "auth"
	// ReasonPermission: the user lacks a permission.
	ReasonPermission Reason = "permission"
	// ReasonNotFound: a table, column, file or folder does not exist.
	ReasonNotFound Reason = "not found"
	// ReasonExists: something is there that must not be.
	ReasonExists Reason = "exists"
	// ReasonConfig: the job's own settings are wrong.
	ReasonConfig Reason = "config"
	// ReasonSchema: columns or types of both sides do not go together.
	ReasonSchema Reason = "schema"
	// ReasonSpace: a disk or a quota is full.
	ReasonSpace Reason = "space"
	// ReasonChanged: the source or target changed under the run.
	ReasonChanged Reason = "changed"
	// ReasonGone: what had been accepted is not in the target any more.
	ReasonGone Reason = "accepted output gone"
	// ReasonUnfinished: another run that has not ended has written the same rows.
	ReasonUnfinished Reason = "unfinished run"
	// ReasonMismatch: what is in the target is not what was written.
	ReasonMismatch Reason = "mismatch"
	// ReasonTimeout: a deadline passed.
	ReasonTimeout Reason = "timeout"
	// ReasonFenced: another attempt or generation holds the right to act.
	ReasonFenced Reason = "fenced"
	// ReasonSnapshotLost: the one view of the source that the run promised is
	// gone or cannot be joined.
	ReasonSnapshotLost Reason = "snapshot lost"
	// ReasonBehind: the source lacks what it had when the run was planned, as a
	// replica does that lags behind.
	ReasonBehind Reason = "source behind"
)

// The reasons of the guards. Each refuses a run that would lose or reveal rows.
const (
	// ReasonMassDelete: the run would empty a table, or delete most rows or tables.
	ReasonMassDelete Reason = "mass delete"
	// ReasonForeignRows: a sync would change rows that its source may not give back.
	ReasonForeignRows Reason = "foreign rows"
	// ReasonHiddenValues: values that the job hides would reach the target.
	ReasonHiddenValues Reason = "hidden values"
	// ReasonRepeatedKey: different rows of the source have one key in the target.
	ReasonRepeatedKey Reason = "repeated key"
	// ReasonOwnSource: the job would write into its source.
	ReasonOwnSource Reason = "own source"
	// ReasonLoss: a migration would lose something that only the target has.
	ReasonLoss Reason = "lossy migration"
)

// General returns the reason whose exit code a guard has. It returns any other reason as it is.
func (r Reason) General() Reason {
	switch r {
	case ReasonMassDelete, ReasonHiddenValues, ReasonRepeatedKey, ReasonOwnSource:
		return ReasonConfig
	case ReasonForeignRows:
		return ReasonExists
	case ReasonLoss:
		return ReasonSchema
	}
	return r
}

// Error is an error with its class, for the engine, and its reason and hint,
// for people. Message form is "op subject: cause".
type Error struct {
	// Class decides what the engine does.
	Class Class
	// Reason decides which code the user sees.
	Reason Reason
	// Op is what was being done, to what: "read table orders".
	Op string
	// Hint says what to do, if that is certain; else empty.
	Hint string
	// Advice has the remedies of Hint as data. WithAdvice sets both.
	Advice Advice
	// IsConnecting says that the error has happened while a connection was made.
	IsConnecting bool
	// Wait is the pause before a Transient error is retried; 0 if unknown.
	Wait time.Duration
	// Err is the cause.
	Err error
}

// Error implements error.
func (e *Error) Error() string {
	if e.Op == "" {
		return e.Err.Error()
	}
	return e.Op + ": " + e.Err.Error()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// ClassOf returns the class of the outermost error in err's chain that has one. If there is
// none, a cancelled or expired context is Transient, and any other error is Permanent.
func ClassOf(err error) Class {
	var classed *Error
	var rows *RowErrors
	switch {
	case errors.As(err, &classed):
		return classed.Class
	case errors.As(err, &rows):
		return Dirty
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return Transient
	}
	return Permanent
}

// ReasonOf returns the reason of the outermost *Error in err's chain that
// gives one, or ReasonUnknown.
func ReasonOf(err error) Reason {
	for err != nil {
		var classed *Error
		if !errors.As(err, &classed) {
			return ReasonUnknown
		}
		if classed.Reason != ReasonUnknown {
			return classed.Reason
		}
		err = classed.Err
	}
	return ReasonUnknown
}

// RowCode says why a row was refused. The texts are stable: dirty tables and
// reports carry them.
type RowCode string

// The codes of refused rows.
const (
	// RowConversion: the value has no meaning in the target's type.
	RowConversion RowCode = "conversion"
	// RowOverflow: the number or time is outside the target's range.
	RowOverflow RowCode = "overflow"
	// RowPrecision: digits after the point would be lost.
	RowPrecision RowCode = "precision"
	// RowTooLong: the text or bytes exceed the target column's length.
	RowTooLong RowCode = "too_long"
	// RowNull: NULL for a column that takes none.
	RowNull RowCode = "null"
	// RowConstraint: the target's constraint refused it.
	RowConstraint RowCode = "constraint"
	// RowDuplicate: the key exists already, in insert mode.
	RowDuplicate RowCode = "duplicate"
	// RowEncoding: bytes that are no text in the agreed encoding.
	RowEncoding RowCode = "encoding"
	// RowDelimiter: a delimiter, newline or NULL marker inside a value.
	RowDelimiter RowCode = "delimiter"
	// RowTooLarge: the row exceeds maxRowBytes.
	RowTooLarge RowCode = "too_large"
	// RowPanic: the plugin panicked on it twice.
	RowPanic RowCode = "panic"
	// RowFormat: the line or record cannot be parsed.
	RowFormat RowCode = "format"
)

// RowError is one row refused for its own content.
type RowError struct {
	// Index is the row's place in the batch, from 0.
	Index int
	// Column names the refused column; empty for the row as a whole.
	Column string
	// Code says why.
	Code RowCode
	// Cause says why in words, naming value and limit.
	Cause string
	// Place, set by a reader, says where the row is without showing a value: "a.csv, line 42". Cause says it too.
	// It is all that is shown of Cause if a transform hides columns.
	Place string
	// Constraint names the constraint or the index that has refused the row, if the target tells it.
	Constraint string
	// Advice, set by a writer, says what to do without showing a value. Cause says it too.
	// A repeated run shows Place, Constraint and Advice instead of Cause.
	Advice string
	// Raw is the row in its original form. A reader sets what it could read: a line of a file, or a
	// JSON object of column texts. A writer sets it with RawOf if it changed the row before refusing
	// it; BatchConverter and Refusals do that. Empty means that the row in the batch is unchanged.
	Raw string
	// Values, set by a reader whose Raw is no JSON object, is such an object with the columns that it could read. A sync
	// finds the key of the row there.
	Values string
	// Filtered, set by a writer, says that the job asks to leave the row out. It is counted as
	// filtered, not as dirty.
	Filtered bool
}

// RowErrors is the error of a Write that refused rows. The listed rows are dirty, and all
// others were written. Indices are ascending and distinct.
type RowErrors struct {
	Rows []RowError
}

// Error implements error with the first refusal.
func (e *RowErrors) Error() string {
	if len(e.Rows) == 0 {
		return "no rows refused"
	}
	first := e.Rows[0]
	return fmt.Sprintf("%d rows refused, the first, row %d of the batch, column %q: %s: %s",
		len(e.Rows), first.Index, first.Column, first.Code, first.Cause)
}
