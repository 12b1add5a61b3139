package cli

import (
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes"
	"github.com/weft-hadoop/weft/client/internal/backend/yarn"
	"github.com/weft-hadoop/weft/internal/hadoop"
)

// newNodeCommand returns the hidden command of a process that a cluster starts.
func newNodeCommand(e *env, role hadoop.Role, short string) *cobra.Command {
	isPod := false
	cmd := &cobra.Command{
		Use:    string(role),
		Short:  short + " (started by the cluster)",
		Hidden: true,
		Args:   args(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			c := backend.Config{Environ: e.environ, Plugins: e.Plugins, Printed: e.printed(), Handler: slog.NewTextHandler(e.stderr, nil), OnSecret: e.hide}
			if !isPod {
				// YARN shows every user the end of standard error if the process dies, and the log may quote rows.
				c.Handler = slog.NewTextHandler(e.stdout, nil)
				return yarn.RunProcess(cmd.Context(), role, c, e.build().String())
			}
			exit, err := kubernetes.RunProcess(cmd.Context(), role, c, e.build().String())
			if err == nil && exit != 0 {
				return reportedExit(exit)
			}
			return err
		},
	}
	if role != hadoop.RoleDoctor {
		cmd.Flags().BoolVar(&isPod, "pod", false, "the process is in a pod of Kubernetes")
	}
	withoutSettings(cmd)
	return cmd
}
