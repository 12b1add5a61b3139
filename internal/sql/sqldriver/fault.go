package sqldriver

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/plugins"
)

// Meaning classifies an error of a database.
type Meaning struct {
	Class  plugins.Class
	Reason plugins.Reason
	Hint   string
}

// Fault wraps err with what was being done and its meaning. nil stays nil; an error that
// has a class keeps it.
func Fault(op string, err error, meaningOf func(error) Meaning) error {
	var classed *plugins.Error
	switch {
	case err == nil:
		return nil
	case errors.As(err, &classed) && classed.Op == "":
		named := *classed
		named.Op = op
		return &named
	case classed != nil:
		return err
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("%s: %w", op, err)
	case errors.Is(err, context.DeadlineExceeded):
		return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonTimeout, Op: op, Err: err}
	}
	m := meaningOf(err)
	return &plugins.Error{Class: m.Class, Reason: m.Reason, Op: op, Hint: m.Hint, Err: err}
}
