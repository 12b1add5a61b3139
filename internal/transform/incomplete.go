package transform

import (
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// IncompleteReader is a reader whose rows may lack values. Only the steps show whether that matters: they may drop the
// row, or the target may have the results that were computed from such a value.
type IncompleteReader interface {
	// UseProgram precedes Open. Without it the reader refuses each row that lacks a value.
	UseProgram(*Program)
	// IncompleteRows describes those of the last batch, in their order. They have NULL for the missing values.
	IncompleteRows() []IncompleteRow
}

// IncompleteRow is a row of an IncompleteReader that lacks values.
type IncompleteRow struct {
	Row int
	// Results has one value for each column of the result that is made from a missing one. It is nil if any is unknown.
	Results map[int]*plugins.Vector
	// IsFilterUnknown says that a condition reads a missing value.
	IsFilterUnknown bool
	// Reject is called if the result of the row is needed, but unknown. It returns nil if the reader delivers the row again.
	Reject func() *plugins.RowError
}

// DependsOnTime reports whether a column of the result is computed from the time of the run.
func (p *Program) DependsOnTime(column int) bool {
	return p.steps.DependsOnTime(p.Columns[column].Name)
}

// completeRows follows runStages. It gives the incomplete rows their known results, and removes the others.
func (r *Reader) completeRows() {
	source, ok := r.inner.(IncompleteReader)
	if !ok || len(source.IncompleteRows()) == 0 {
		return
	}
	results, isRejected := map[int32]map[int]*plugins.Vector{}, map[int32]bool{}
	for _, row := range source.IncompleteRows() {
		at := int32(row.Row)
		_, isKept := slices.BinarySearch(r.origins, at)
		switch {
		case isKept && row.Results != nil:
			results[at] = row.Results
		case isKept, row.IsFilterUnknown:
			isRejected[at] = true
		}
	}
	r.failed = slices.DeleteFunc(r.failed, func(e plugins.RowError) bool { return isRejected[int32(e.Index)] })
	for _, row := range source.IncompleteRows() {
		if isRejected[int32(row.Row)] {
			r.reject(row)
		}
	}
	slices.SortFunc(r.failed, func(a, b plugins.RowError) int { return a.Index - b.Index })
	for column, v := range r.vectors {
		var complete plugins.Vector
		complete.Reset(v.Kind)
		complete.Text = v.Text
		for n, row := range r.origins {
			switch known := results[row][column]; {
			case isRejected[row]:
			case known == nil:
				complete.Append(v, n)
			case v.Text && !known.IsNull(0):
				complete.AppendBytes(plugins.AppendText(nil, known, 0, r.program.Columns[column].Scale))
			default:
				complete.Append(known, 0)
			}
		}
		r.vectors[column] = &complete
	}
	r.origins = slices.DeleteFunc(r.origins, func(row int32) bool { return isRejected[row] })
}

func (r *Reader) reject(row IncompleteRow) {
	refusal := row.Reject()
	if refusal == nil {
		r.source.Filtered-- // a row that comes again must not count as filtered
		return
	}
	if refusal.Index = row.Row; r.program.hidesAny() {
		refusal.Values = ""
	}
	r.failed = append(r.failed, *refusal)
}
