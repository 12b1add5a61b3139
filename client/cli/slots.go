package cli

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
)

func newSlotsCommand(e *env) *cobra.Command {
	var drop string
	cmd := &cobra.Command{
		Use:   "slots SOURCE",
		Short: "List or remove the replication slots of PostgreSQL",
		Long: `PostgreSQL keeps its WAL for each slot, until its disk is full. So remove the slot of a
CDC job when you retire that job. The names of weft's own begin with weft_.`,
		Example: `  weft slots postgresql://etl@db1/shop
  weft slots shop --drop weft_nightly_437dc39b
  weft slots shop -o json`,
		GroupID:           groupJob,
		Args:              oneArg("source"),
		ValidArgsFunction: e.completeConnections(1, cobra.ShellCompDirectiveNoFileComp),
		RunE: func(cmd *cobra.Command, list []string) error {
			if cmd.Flags().Changed("drop") {
				if err := connections.DropReplicationSlot(cmd.Context(), e.client, list[0], drop); err != nil {
					return err
				}
				e.say("removed slot " + drop + "\n")
			}
			slots, err := connections.ReplicationSlots(cmd.Context(), e.client, list[0])
			if err != nil {
				return err
			}
			return e.print("slots", map[string]any{"slots": slots}, func() string { return slotsText(slots) })
		},
	}
	cmd.Flags().StringVar(&drop, "drop", "", "remove the slot with this `NAME`")
	return cmd
}

func slotsText(slots []changelog.Slot) string {
	if len(slots) == 0 {
		return "the database has no replication slots\n"
	}
	var b strings.Builder
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "SLOT\tSTATE\tRETAINED")
	for _, s := range slots {
		fmt.Fprintf(t, "%s\t%s\t%s\n", oneLine(s.Name), s.State, shortBytes(s.RetainedBytes))
	}
	_ = t.Flush() // into memory
	return b.String()
}
