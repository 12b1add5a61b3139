package sqlapply

// OrderByForeignKeys returns the tables with each parent before its children, and otherwise in their given order.
// parentsOf returns the tables to which the foreign keys of one table refer; those outside of the list are left out.
//
// No order satisfies a cycle. The table of a cycle that the search meets first comes last. That works as long as the
// changed rows do not need each other.
func OrderByForeignKeys[T comparable](tables []T, parentsOf func(T) []T) []T {
	order, isWaiting := make([]T, 0, len(tables)), make(map[T]bool, len(tables))
	for _, t := range tables {
		isWaiting[t] = true
	}
	var visit func(T)
	visit = func(t T) {
		if !isWaiting[t] {
			return
		}
		isWaiting[t] = false
		for _, parent := range parentsOf(t) {
			visit(parent)
		}
		order = append(order, t)
	}
	for _, t := range tables {
		visit(t)
	}
	return order
}
