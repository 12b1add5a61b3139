package sqlwrite

import "context"

// Bisection finds the rows of a batch that the server refuses. Each such row costs further statements, so
// --skip-existing leaves out many duplicates faster than an error limit does.
type Bisection struct {
	// Insert sends rows [from, to) in one statement. An error leaves the
	// transaction as it was before the call.
	Insert func(ctx context.Context, from, to int) error
	// IsRowError reports whether a row caused an error of Insert. Other errors end the search.
	IsRowError func(err error) bool
	// Refuse receives a refused row and its error.
	Refuse func(row int, err error)
	// AnyOrder says that the error of a statement may be that of any row, or of two rows
	// together, as with MERGE. A row is then refused only after it has failed alone.
	AnyOrder bool
}

// Run inserts rows [0, n), except those that the server refuses. It finds one bad row with at most
// 3 + ceil(log2 n) statements. Without AnyOrder, the error of a statement must describe its
// first bad row. That is true if rows are inserted in order.
func (b Bisection) Run(ctx context.Context, n int) error {
	if n == 0 {
		return nil
	}
	err := b.Insert(ctx, 0, n)
	if err == nil || !b.IsRowError(err) {
		return err
	}
	return b.RunAfter(ctx, n, err)
}

// RunAfter inserts the good rows among [0, n) after a statement with all of them has failed. cause is the error of the first
// bad row.
//
// From the second bad row on, a statement has about as many rows as there were between the last bad ones. So the cost
// of a bad row depends on that distance, and not on n. If all rows are bad, each costs one statement.
func (b Bisection) RunAfter(ctx context.Context, n int, cause error) error {
	from, err := b.passBadRow(ctx, 0, n, cause)
	size, afterBad := n, from
	distance := 0.0 // a moving average
	for err == nil && from < n {
		to := min(from+size, n)
		switch err = b.Insert(ctx, from, to); {
		case err == nil:
			from = to
			size = max(size, from-afterBad)
		case b.IsRowError(err):
			from, err = b.passBadRow(ctx, from, to, err)
			distance = (3*distance + float64(from-afterBad)) / 4
			size = max(int(distance), 1)
			afterBad = from
		}
	}
	return err
}

// passBadRow gets a range that has failed with cause. It inserts the rows before the first bad one, refuses that, and
// returns the next row. With AnyOrder the range may have no row that fails alone.
func (b Bisection) passBadRow(ctx context.Context, from, to int, cause error) (next int, _ error) {
	isProven := true
	for from < to {
		if to-from == 1 && isProven {
			b.Refuse(from, cause)
			break
		}
		middle := from + (to-from+1)/2
		switch err := b.Insert(ctx, from, middle); {
		case err == nil:
			from, isProven = middle, !b.AnyOrder
		case b.IsRowError(err):
			to, cause, isProven = middle, err, true
		default:
			return from, err
		}
	}
	return to, nil
}
