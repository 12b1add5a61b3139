package textfile

import (
	"cmp"
	"errors"
	"io"
)

// Widths looks at no more rows and bytes than these.
const (
	widthRows  = 20
	widthBytes = 64 << 10
)

// Widths returns the field count of the first row, and the most common count among the first rows.
// They may differ if the first row is a title or truncated. Both are 0 without rows. count returns
// the field count of a row from next; 0 for a broken row. If no row can be parsed, the error is the
// first *LineError.
func Widths(next func() (Row, error), count func(Row) int) (first, usual int, err error) {
	seen := map[int]int{}
	var firstBroken *LineError
	for rows, size := 0, 0; rows < widthRows && size < widthBytes; {
		row, err := next()
		var broken *LineError
		switch {
		case errors.As(err, &broken):
			firstBroken = cmp.Or(firstBroken, broken)
			continue
		case err == io.EOF && first == 0 && firstBroken != nil:
			return 0, 0, firstBroken
		case err == io.EOF:
			return first, usual, nil
		case err != nil:
			return 0, 0, err
		}
		n := count(row)
		if n == 0 {
			continue
		}
		if rows, size = rows+1, size+len(row.Raw); first == 0 {
			first, usual = n, n
		}
		if len(row.Raw) > 0 {
			seen[n]++
		}
		if seen[n] > seen[usual] {
			usual = n
		}
	}
	return first, usual, nil
}
