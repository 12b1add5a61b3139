package errcode

import "github.com/weft-hadoop/weft/plugins"

// Error is an error with a code. Errors of plugins are *plugins.Error instead.
type Error struct {
	// Code is a code of Table.
	Code string
	// Op says what failed: "submit run orders-20260301".
	Op string
	// Notes are further sentences about the error.
	Notes []string
	// Hint says what to do; empty if that is not certain.
	Hint string
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice
	// Err is the cause. It is required.
	Err error
}

// New returns an Error with the text "op: err".
func New(code, op string, err error) *Error { return &Error{Code: code, Op: op, Err: err} }

// Error implements error.
func (e *Error) Error() string {
	if e.Op == "" {
		return e.Err.Error()
	}
	return e.Op + ": " + e.Err.Error()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }
