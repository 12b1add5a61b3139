package plan

import (
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseMisnamedMasks refuses a job that adds a mask as a new column, and still copies the original.
func refuseMisnamedMasks(spec *job.Spec, transforms *transform.Program) error {
	if transforms == nil || spec.Dialect != plugins.DialectNative {
		return nil
	}
	mask, original := transforms.FindMisnamedMask()
	if mask == "" {
		return nil
	}
	hint := remedy.Hint("give the expression the name %s, or add %s. To copy both columns, add %s",
		original, forTable(spec, remedy.Drop.To(original)), renaming(spec, original, original))
	return fault.Fatal(plugins.ReasonHiddenValues, hint, "the new column %q looks like a mask of %q, but the target would also get that column unchanged", mask, original)
}
