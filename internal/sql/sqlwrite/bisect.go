package sqlwrite

import "context"

// Bisection finds the rows of a batch that the server refuses.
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
// 1 + 2*ceil(log2 n) statements. Without AnyOrder, the error of a statement must describe its
// first bad row. That is true if rows are inserted in order.
func (b Bisection) Run(ctx context.Context, n int) error {
	if n == 0 {
		return nil
	}
	return b.try(ctx, 0, n)
}

// RunAfter inserts the good rows among [0, n) after a statement with all of them has failed. cause is the error of the first
// bad row.
func (b Bisection) RunAfter(ctx context.Context, n int, cause error) error {
	return b.search(ctx, 0, n, cause)
}

func (b Bisection) try(ctx context.Context, from, to int) error {
	err := b.Insert(ctx, from, to)
	if err == nil || !b.IsRowError(err) {
		return err
	}
	return b.search(ctx, from, to, err)
}

// search searches a range whose first bad row failed with cause.
func (b Bisection) search(ctx context.Context, from, to int, cause error) error {
	for to-from > 1 {
		middle := from + (to-from+1)/2
		err := b.Insert(ctx, from, middle)
		if err == nil && b.AnyOrder {
			return b.try(ctx, middle, to)
		}
		if err == nil { // the first bad row is in the second half
			from = middle
			continue
		}
		if !b.IsRowError(err) {
			return err
		}
		if err := b.search(ctx, from, middle, err); err != nil {
			return err
		}
		return b.try(ctx, middle, to)
	}
	b.Refuse(from, cause)
	return nil
}
