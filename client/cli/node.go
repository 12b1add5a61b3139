package cli

import (
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/yarn"
	"github.com/weft-hadoop/weft/internal/hadoop"
)

// newNodeCommand returns the hidden command of a process that YARN starts.
func newNodeCommand(e *env, role hadoop.Role, short string) *cobra.Command {
	cmd := &cobra.Command{
		Use:    string(role),
		Short:  short + " (started by YARN)",
		Hidden: true,
		Args:   args(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return yarn.RunProcess(cmd.Context(), role, backend.Config{Environ: e.environ, Plugins: e.Plugins, Printed: e.printed(),
				Handler: slog.NewTextHandler(e.stderr, nil), OnSecret: e.hide}, e.build().Version)
		},
	}
	withoutSettings(cmd)
	return cmd
}
