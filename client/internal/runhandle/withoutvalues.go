package runhandle

import (
	"slices"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// ResultWithoutValues returns a copy of a result without examples of rows, and with its causes as [phrase.WithoutValues]
// returns them. It keeps the limits of an incremental range.
func ResultWithoutValues(full *job.Result) *job.Result {
	r := *full
	r.Cause, r.DirtySample, r.DirtyExamples = phrase.WithoutValues(r.Cause, r.Reason), "", nil
	r.Adjusted, r.Tables = slices.Clone(r.Adjusted), slices.Clone(r.Tables)
	for i := range r.Adjusted {
		r.Adjusted[i].Before, r.Adjusted[i].After = "", ""
	}
	for i, t := range r.Tables {
		r.Tables[i].Cause = phrase.WithoutValues(t.Cause, t.Reason)
	}
	return &r
}

// StatusWithoutValues is ResultWithoutValues for a status.
func StatusWithoutValues(full *backend.Status) *backend.Status {
	s := *full
	s.Detail = slices.Clone(s.Detail)
	for i, split := range s.Detail {
		s.Detail[i].Cause = phrase.WithoutValues(split.Cause, "")
	}
	if s.Result != nil {
		s.Result = ResultWithoutValues(s.Result)
	}
	return &s
}
