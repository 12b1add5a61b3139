package cli

import (
	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/start"
)

// newDetachedCommand returns the hidden command of a process that executes a run for weft ui.
func newDetachedCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:    start.DetachedCommand,
		Short:  "Start or resume a run (started by weft ui)",
		Hidden: true,
		Args:   args(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return start.RunDetached(cmd.Context(), e.stdin, e.Plugins)
		},
	}
	withoutSettings(cmd)
	return cmd
}
