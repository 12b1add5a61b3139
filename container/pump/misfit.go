package pump

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/numeric"
	"github.com/weft-hadoop/weft/internal/support/spreadsheet"
	"github.com/weft-hadoop/weft/plugins"
)

// checkDigits ends the run before the writer refuses a number whose column the next plan can widen.
func (p *pump) checkDigits(b *plugins.Batch) error {
	for i, to := range p.o.Task.Target {
		if to.Sizing == nil || spreadsheet.IsWatched(to) || numeric.AllFit(&b.Columns[i], to) {
			continue
		}
		misfit := &job.Misfit{Column: p.o.Task.Columns[i].Name, Digits: numeric.DigitsIn(&b.Columns[i])}
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Err: misfit, Hint: "start the job again"}
	}
	return nil
}

// checkCells ends the run if a workbook has got a text in a column of numbers or times. The writer has converted the batch.
func (p *pump) checkCells(b *plugins.Batch, refused []plugins.RowError) error {
	var misfit job.Misfit
	for i, to := range p.o.Task.Target {
		for row := 0; spreadsheet.IsWatched(to) && row < b.Rows; row++ {
			isRow := func(r plugins.RowError) bool { return r.Index == row }
			if v := &b.Columns[i]; !v.IsNull(row) && !spreadsheet.Holds(v, row) && !slices.ContainsFunc(refused, isRow) {
				misfit.Cells = append(misfit.Cells, p.o.Task.Columns[i].Name)
				break
			}
		}
	}
	if misfit.Cells == nil {
		return nil
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Err: &misfit, Hint: "start the job again"}
}

func mayBecomeText(c plugins.Column) bool { return c.List != nil && c.List.MayBecomeText }

// keepArrays returns the vectors of a batch before the writer replaces them; nil if checkLists does not need them.
func (p *pump) keepArrays(b *plugins.Batch) []plugins.Vector {
	if !slices.ContainsFunc(p.o.Task.Target, mayBecomeText) {
		return nil
	}
	return slices.Clone(b.Columns)
}

// checkLists ends the run if the writer has refused arrays whose columns the next plan can change to texts. A refusal
// names only one column of its row, so the others are converted once more.
func (p *pump) checkLists(kept []plugins.Vector, refused []plugins.RowError) error {
	var misfit job.Misfit
	for i, to := range p.o.Task.Target {
		if len(refused) == 0 || !mayBecomeText(to) {
			continue
		}
		from := p.o.Task.Columns[i]
		isNamed := slices.ContainsFunc(refused, func(r plugins.RowError) bool { return r.Column == to.Name })
		if from.IsArray() && (isNamed || refusesAny(from, to, &kept[i])) {
			misfit.Arrays = append(misfit.Arrays, from.Name)
		}
	}
	if misfit.Arrays == nil {
		return nil
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Err: &misfit, Hint: "start the job again"}
}

func refusesAny(from, to plugins.Column, arrays *plugins.Vector) bool {
	converter, err := plugins.NewConverter(from, to, nil)
	if err != nil {
		return true
	}
	var refused plugins.Refusals
	refused.Reset(arrays.Len())
	converter.Convert(arrays, &refused)
	return refused.Len() > 0
}
