package sqldb

import (
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Violations collects the errors of foreign keys that do not hold. A check goes on after the first one, so that the user
// can mend all before the next run.
type Violations []error

// Err returns one error that names all violations in the order of their texts; nil if there is none.
func (v Violations) Err() error {
	if len(v) == 0 {
		return nil
	}
	if len(v) == 1 {
		return v[0]
	}
	slices.SortFunc(v, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	texts := make([]string, len(v))
	for i, err := range v {
		texts[i] = err.Error()
	}
	all := &plugins.Error{Class: plugins.Fatal, Err: errors.New(strings.Join(slices.Compact(texts), "; "))}
	if first, ok := errors.AsType[*plugins.Error](v[0]); ok {
		all.Reason, all.Hint, all.Advice = first.Reason, first.Hint, first.Advice
	}
	return all
}

// CheckEachKey calls check for all keys, and returns their Violations. Any other error ends the checks.
func CheckEachKey[K any](keys []K, isViolation func(error) bool, check func(K) error) error {
	var found Violations
	for _, key := range keys {
		err := check(key)
		switch {
		case err == nil:
		case isViolation(err):
			found = append(found, err)
		case len(found) > 0: // the server may have ended the transaction at the first violation
			return found.Err()
		default:
			return err
		}
	}
	return found.Err()
}

// IsPermanent reports whether a retry would not end an error.
func (system *System) IsPermanent(err error) bool {
	return !system.IsLockConflict(err) && plugins.ClassOf(system.WrapError("", err)) != plugins.Transient
}

// IsViolation reports whether a statement has failed because rows violate a constraint.
func (system *System) IsViolation(failure error) bool {
	row, _ := system.RefusedRow(failure)
	return row.Code == plugins.RowDuplicate || row.Code == plugins.RowConstraint
}

// WithHint replaces the hint of an error that a retry does not end.
func WithHint[H remedy.Text](err error, hint H) error {
	if classed, ok := errors.AsType[*plugins.Error](err); ok && classed.Class != plugins.Transient {
		classed.WithAdvice(remedy.AsAdvice(hint))
	}
	return err
}

// RefusedRow classifies an error that a row has caused in a statement on staged rows. It does not find the row's column.
func (system *System) RefusedRow(err error) (row plugins.RowError, isRowError bool) {
	return system.RowError(&LoadTarget{Table: new(Table)}, err)
}
