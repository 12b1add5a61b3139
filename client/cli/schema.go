package cli

import (
	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/jobfile"
)

func newSchemaCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "schema",
		Short:   "Print a JSON Schema with which editors complete and check jobs",
		Example: "  weft schema > weft.schema.json",
		GroupID: groupJob,
		Args:    args(cobra.NoArgs),
		RunE:    func(*cobra.Command, []string) error { return e.printJSON(jobfile.Schema(e.builtIns())) },
	}
	withoutSettings(cmd)
	return cmd
}
