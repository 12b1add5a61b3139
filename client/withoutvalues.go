package client

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/check/verify"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// ResultWithoutValues returns a copy of a result without examples of rows, and with its causes as [WithoutValues]
// returns them. It keeps the limits of an incremental range.
func ResultWithoutValues(full *Result) *Result {
	r := *full
	r.Cause, r.DirtySample, r.DirtyExamples = WithoutValues(r.Cause, r.Reason), "", nil
	r.Adjusted, r.Tables = slices.Clone(r.Adjusted), slices.Clone(r.Tables)
	for i := range r.Adjusted {
		r.Adjusted[i].Before, r.Adjusted[i].After = "", ""
	}
	for i, t := range r.Tables {
		r.Tables[i].Cause = WithoutValues(t.Cause, t.Reason)
	}
	return &r
}

// StatusWithoutValues is ResultWithoutValues for a status.
func StatusWithoutValues(full *Status) *Status {
	s := *full
	s.Detail = slices.Clone(s.Detail)
	for i, split := range s.Detail {
		s.Detail[i].Cause = WithoutValues(split.Cause, "")
	}
	if s.Result != nil {
		s.Result = ResultWithoutValues(s.Result)
	}
	return &s
}

// WithoutValues returns a copy without the rows that differ.
func (v Verification) WithoutValues() *Verification {
	if v.Report != nil {
		report := *v.Report
		report.Mismatches = append([]verify.Mismatch{}, report.Mismatches...)
		for i, m := range report.Mismatches {
			report.Mismatches[i].Rows, report.Mismatches[i].Cause = nil, WithoutValues(m.Cause, "")
		}
		v.Report = &report
	}
	if v.Diff != nil {
		v.Diff = new(*v.Diff)
		v.Diff.Rows = nil
	}
	v.Tables = slices.Clone(v.Tables)
	for i, t := range v.Tables {
		v.Tables[i].Verification, v.Tables[i].Cause = *t.WithoutValues(), WithoutValues(t.Cause, "")
	}
	return &v
}

// WithoutValues returns the cause of a failure without the parts that can show values of rows: examples, and
// everything in quotes. Causes whose reason is about a login, a setting or a name keep their quotes. reason may be empty.
func WithoutValues(cause string, reason plugins.Reason) string {
	return phrase.WithoutValues(cause, reason)
}
