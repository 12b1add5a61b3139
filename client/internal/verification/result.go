package verification

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/check/verify"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// UsesSource reports whether a table was compared with its source, and not with the journal.
func (v *Result) UsesSource() bool {
	return v.Diff != nil || slices.ContainsFunc(v.Tables, func(t Table) bool { return t.Diff != nil })
}

// WithoutValues returns a copy without the rows that differ.
func (v Result) WithoutValues() *Result {
	if v.Report != nil {
		report := *v.Report
		report.Mismatches = append([]verify.Mismatch{}, report.Mismatches...)
		for i, m := range report.Mismatches {
			report.Mismatches[i].Rows, report.Mismatches[i].Cause = nil, phrase.WithoutValues(m.Cause, "")
		}
		v.Report = &report
	}
	if v.Diff != nil {
		v.Diff = new(*v.Diff)
		v.Diff.Rows = nil
	}
	v.Tables = slices.Clone(v.Tables)
	for i, t := range v.Tables {
		v.Tables[i].Result, v.Tables[i].Cause = *t.WithoutValues(), phrase.WithoutValues(t.Cause, "")
	}
	return &v
}
