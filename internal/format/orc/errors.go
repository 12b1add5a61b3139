package orc

import (
	"errors"
	"fmt"
)

// unsupported is the error of an intact file with something that this package does not know.
func unsupported(format string, args ...any) error {
	return unsupportedError(fmt.Sprintf(format, args...) + ", which is not supported")
}

type unsupportedError string

func (e unsupportedError) Error() string { return string(e) }
func (unsupportedError) Unwrap() error   { return errors.ErrUnsupported }

// DamagedError says that a file contradicts itself or the format, and where.
type DamagedError struct {
	// Offset is the place in the file, in bytes: that of the chunk or message which is wrong.
	Offset int64
	// Stripe is the number of the stripe, from 0, or -1 for the footer of the file.
	Stripe int
	// Column is the name of the column, or "" if it is not about one.
	Column string
	// Reason says what is wrong.
	Reason string
}

// Error names the place and the reason.
func (e *DamagedError) Error() string {
	where := ""
	if e.Stripe >= 0 {
		where = fmt.Sprintf(", stripe %d", e.Stripe)
	}
	if e.Column != "" {
		where += ", column " + e.Column
	}
	return fmt.Sprintf("damaged ORC file at byte %d%s: %s", e.Offset, where, e.Reason)
}
