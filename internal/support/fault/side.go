package fault

import "errors"

// Side is the source or the target of a job.
type Side string

// The sides.
const (
	Source Side = "source"
	Target Side = "target"
)

// OfSide returns an error with the same text as err, in which SideOf finds the side that has failed. It returns nil for nil.
// mayName says that the names of missing columns are no values. The first line of a file, for example, may be a row.
func OfSide(side Side, mayName bool, err error) error {
	if err == nil {
		return nil
	}
	return &sideError{err, side, mayName}
}

// SideOf returns the side that OfSide has put into the chain of an error; "" if there is none.
func SideOf(err error) Side {
	if marked, ok := errors.AsType[*sideError](err); ok {
		return marked.side
	}
	return ""
}

// OfMissingColumns returns an error with the same text as err, in which MissingColumns finds the columns that a table lacks.
func OfMissingColumns(err error, names ...string) error {
	if len(names) == 0 {
		return err
	}
	return &columnsError{err, names}
}

// MissingColumns returns the names that OfMissingColumns has put into the chain of an error, if OfSide allows that.
func MissingColumns(err error) []string {
	side, hasSide := errors.AsType[*sideError](err)
	missing, hasColumns := errors.AsType[*columnsError](err)
	if !hasSide || !hasColumns || !side.mayName {
		return nil
	}
	return missing.names
}

// OfMissingTable returns an error with the same text as err, in which MissingTable finds the table that does not exist.
func OfMissingTable(err error, name string) error { return &tableError{err, name} }

// MissingTable returns the name that OfMissingTable has put into the chain of an error; "" if there is none.
func MissingTable(err error) string {
	if marked, ok := errors.AsType[*tableError](err); ok {
		return marked.name
	}
	return ""
}

type sideError struct {
	error
	side    Side
	mayName bool
}

func (e *sideError) Unwrap() error { return e.error }

type columnsError struct {
	error
	names []string
}

func (e *columnsError) Unwrap() error { return e.error }

type tableError struct {
	error
	name string
}

func (e *tableError) Unwrap() error { return e.error }
