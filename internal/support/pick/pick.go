// Package pick chooses among values within an expression: one of two by a condition, or some elements of a list by their
// indexes. Go has no operator for either.
package pick

// If returns one of two values. Both are evaluated before the call.
func If[T any](condition bool, ifTrue, ifFalse T) T {
	if condition {
		return ifTrue
	}
	return ifFalse
}

// At returns the elements at some indexes, in their order. It returns nil for no indexes.
func At[T any](all []T, indexes []int) (picked []T) {
	for _, i := range indexes {
		picked = append(picked, all[i])
	}
	return picked
}
