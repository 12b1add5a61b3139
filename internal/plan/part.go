package plan

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// checkPart refuses a job that loads one part of its target, and could change another part.
func checkPart(spec *job.Spec, writer plugins.Writer) error {
	info := plugins.TargetInfoOf(writer)
	var ofRows plugins.Part
	if step := spec.Part(); step != nil {
		ofRows = step.Values
	}
	switch {
	case !slices.Equal(ofRows, info.Part):
		return fault.Fatal(plugins.ReasonConfig, "write one fixed value, such as dt=2026-03-01, in a native job",
			"the writer loads the partition %q, but the rows of the job are checked for %q", info.Part, ofRows)
	case !spec.LoadsPartOfTable():
		return nil
	case spec.Rebuilds() || spec.Setting.Prune:
		return fault.Fatal(plugins.ReasonConfig, "leave out rebuild and prune, and change the table by hand",
			"the run loads only the partition %s, so a rebuild or a dropped column would take the values of all others", info.Part)
	}
	return nil
}
