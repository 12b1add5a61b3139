package transform

import "slices"

// Origin is a column of the source from which a column of the result is made.
type Origin struct {
	// Source is the index of the column.
	Source int
	// IsComputed is false if the result has its values. IsMasked says that they reach the result only through a hash or a mask.
	IsComputed, IsMasked bool
}

// Origins returns the origins of a column of the result, in the order of the source. A constant has none.
func (p *Program) Origins(column int) []Origin { return p.origins[column] }

// Filters returns the columns of the source that decide which rows are kept, in their order.
func (p *Program) Filters() []int { return slices.Compact(slices.Sorted(slices.Values(p.filters))) }

// computedFrom returns the origins of a column that is computed from inputs of the step.
func (c *compiler) computedFrom(inputs []int, masks bool) (list []Origin) {
	for _, input := range inputs {
		for _, o := range c.origins[input] {
			list = append(list, Origin{Source: o.Source, IsComputed: true, IsMasked: masks || o.IsMasked})
		}
	}
	slices.SortFunc(list, func(a, b Origin) int { // of two ways, that without a mask stays
		if a.Source != b.Source || a.IsMasked == b.IsMasked {
			return a.Source - b.Source
		} else if a.IsMasked {
			return 1
		}
		return -1
	})
	return slices.CompactFunc(list, func(a, b Origin) bool { return a.Source == b.Source })
}

// filterBy notes that inputs of the step decide which rows are kept.
func (c *compiler) filterBy(inputs ...int) {
	for _, o := range c.computedFrom(inputs, false) {
		c.filters = append(c.filters, o.Source)
	}
}
