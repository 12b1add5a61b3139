package tables

// Groups divides items into groups. Two items are in one group if they share a tie, also through other items.
func Groups[T any](items []T, tiesOf func(T) []string) (groups [][]T) {
	holders := map[string][]int{}
	for i, item := range items {
		for _, tie := range tiesOf(item) {
			holders[tie] = append(holders[tie], i)
		}
	}
	isGrouped := make([]bool, len(items))
	for first := range items {
		var group []T
		for reached := []int{first}; len(reached) > 0; reached = reached[1:] {
			i := reached[0]
			if isGrouped[i] {
				continue
			}
			isGrouped[i] = true
			group = append(group, items[i])
			for _, tie := range tiesOf(items[i]) {
				reached = append(reached, holders[tie]...)
				delete(holders, tie)
			}
		}
		if group != nil {
			groups = append(groups, group)
		}
	}
	return groups
}
