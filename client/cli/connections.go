package cli

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

func newConnectionsCommand(e *env) *cobra.Command {
	list := func(*cobra.Command, []string) error {
		all := connections.List(e.client)
		return e.print("connections", map[string]any{"connections": all}, func() string { return connectionsText(all) })
	}
	cmd := &cobra.Command{
		Use:   "connections",
		Short: "Add, list and test named connections, and show their tables",
		Long: `A site file gives names to servers and their logins. Jobs and weft copy use these names.
Without a subcommand, weft lists them.`,
		Example: "  weft connections add shop mysql://etl@db1/shop\n  weft connections\n  weft connections test\n  weft connections tables shop",
		GroupID: groupJob,
		Args:    args(cobra.NoArgs),
		RunE:    list,
	}
	cmd.AddCommand(newConnectionAddCommand(e), newConnectionRemoveCommand(e),
		&cobra.Command{Use: "list", Short: "List the named connections", Example: "  weft connections list -o json", Args: args(cobra.NoArgs), RunE: list},
		&cobra.Command{Use: "test [NAME...]", Short: "Log in to some connections or to all, and say what fails", Example: "  weft connections test shop dwh",
			ValidArgsFunction: e.completeConnections(0, cobra.ShellCompDirectiveNoFileComp),
			RunE: func(cmd *cobra.Command, names []string) error {
				report, err := connections.Test(cmd.Context(), connect.WithClientLogins(e.client), names...)
				if err != nil {
					return err
				}
				if len(report.Checks) == 0 {
					e.say(noConnections)
				}
				return e.printChecks(report)
			}},
		&cobra.Command{Use: "tables NAME[/SCHEMA/]", Short: "Show the tables of a connection or a URL, with estimates of their sizes",
			Example: "  weft connections tables shop\n  weft connections tables dwh/sales/", Args: oneArg("connection"),
			ValidArgsFunction: e.completeConnections(1, cobra.ShellCompDirectiveNoFileComp),
			RunE: func(cmd *cobra.Command, list []string) error {
				tables, err := connect.Tables(cmd.Context(), connect.WithClientLogins(e.client), list[0])
				if err != nil {
					return err
				}
				return e.print("tables", map[string]any{"tables": tables}, func() string { return catalogueText(tables) })
			}})
	return cmd
}

const noConnections = `no site file has "connections"; weft connections add NAME URL adds one` + "\n"

func connectionsText(list []connections.Connection) string {
	if len(list) == 0 {
		return noConnections
	}
	var b strings.Builder
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "NAME\tURL\tPASSWORD\tDESCRIPTION")
	for _, c := range list {
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", c.Name, oneLine(c.URL), dashIfEmpty(oneLine(c.Password)), dashIfEmpty(oneLine(c.Description)))
	}
	_ = t.Flush() // into memory
	return b.String()
}

func catalogueText(tables []plugins.Table) string {
	var b strings.Builder
	t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "TABLE\tKIND\tROWS\tSIZE")
	for _, table := range tables {
		kind, rows, size := "table", "-", "-"
		if table.IsView {
			kind = "view"
		}
		if table.Rows >= 0 {
			rows = fmt.Sprint(table.Rows)
		}
		if table.Bytes >= 0 {
			size = shortBytes(table.Bytes)
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", oneLine(table.Name), kind, rows, size)
	}
	_ = t.Flush() // into memory
	return b.String() + phrase.Plural(len(tables), "table") + "; rows and sizes are estimates\n"
}

// completeConnections offers the names of connections for the first arguments; 0 means for all. If no name fits, the
// shell does what otherwise says.
func (e *env) completeConnections(arguments int, otherwise cobra.ShellCompDirective) cobra.CompletionFunc {
	return func(_ *cobra.Command, given []string, begun string) (names []string, _ cobra.ShellCompDirective) {
		c, err := operation.New(operation.Options{Environ: e.environ, Plugins: e.Plugins})
		if err != nil || arguments > 0 && len(given) >= arguments {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		for _, connection := range connections.List(c) {
			if strings.HasPrefix(connection.Name, begun) {
				names = append(names, cobra.CompletionWithDesc(connection.Name, oneLine(connection.URL)))
			}
		}
		return names, otherwise
	}
}
