package pump

import (
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/digits"
	"github.com/weft-hadoop/weft/plugins"
)

// checkDigits ends the run before the writer refuses a number whose column the next plan can widen.
func (p *pump) checkDigits(b *plugins.Batch) error {
	for i, to := range p.o.Task.Target {
		if to.Sizing == nil || digits.AllFit(&b.Columns[i], to) {
			continue
		}
		misfit := &job.Misfit{Column: p.o.Task.Columns[i].Name, Digits: digits.In(&b.Columns[i])}
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Err: misfit, Hint: "start the job again"}
	}
	return nil
}
