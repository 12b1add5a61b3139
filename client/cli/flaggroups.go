package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagGroups order the flags in the help of weft copy and weft sync. Each command shows the flags that it has.
// A flag that no group names is shown under otherFlags.
var flagGroups = []struct{ title, names string }{
	{"Common flags", "table exclude where key append replace upsert skip-existing by every error-limit dry-run save"},
	{"Select tables and rows", "schema table-where subset subset-rows subset-whole subset-children query limit current"},
	{"Rename, mask and change columns", "columns rename snake-case as merge drop mask mask-key pseudonyms column hmac-key"},
	{"Created tables and schema changes", "schema-only data-only with type partition missing-sql rebuild prune"},
	{"Read files", "delimiter encoding header no-header skip-rows skip-last-rows short-rows comment sheet rows-path flatten explode"},
	{"Write files", "format single-file nested escape-formulas"},
	{"Incremental loads and change data capture (CDC)", "incremental new-files after from until accept-deleted history on-gap look-back compare-every audit-budget poll"},
	{"Deletes and overwrites", "deletes deleted-column allow-mass-delete take-over keep-days replace-old-day"},
	{"Speed and clusters", "slots submit cluster detach"},
	{"Schedulers and retries", "name param run-id logical-date planned-time again allow-older accept-changed no-attach give-up fail-on-empty progress state-dir"},
	{"Further settings and checks", "reader writer setting strict no-check"},
}

const otherFlags = "Other flags"

// withFlagGroups lets the help of a command show its flags in groups.
func withFlagGroups(cmd *cobra.Command) *cobra.Command {
	cmd.SetUsageFunc(func(cmd *cobra.Command) error {
		_, err := fmt.Fprintf(cmd.OutOrStderr(), "Usage:\n  %s\n\nExamples:\n%s\n%s\nGlobal Flags:\n%s%s",
			cmd.UseLine(), cmd.Example, groupedFlagsText(cmd.LocalFlags()), cmd.InheritedFlags().FlagUsages(), exitTable())
		return err
	})
	return cmd
}

// groupedFlagsText lists each visible flag once, under the title of its group.
func groupedFlagsText(flags *pflag.FlagSet) string {
	var b strings.Builder
	var grouped []string
	writeGroup := func(title string, names []string) {
		group := pflag.NewFlagSet(title, pflag.ContinueOnError)
		group.SortFlags = false
		for _, name := range names {
			if flag := flags.Lookup(name); flag != nil {
				group.AddFlag(flag)
			}
		}
		if group.HasAvailableFlags() {
			fmt.Fprintf(&b, "\n%s:\n%s", title, withPlainSwitches(group).FlagUsages())
		}
		grouped = append(grouped, names...)
	}
	for _, g := range flagGroups {
		writeGroup(g.title, strings.Fields(g.names))
	}
	var others []string
	flags.VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains(grouped, flag.Name) {
			others = append(others, flag.Name)
		}
	})
	writeGroup(otherFlags, others)
	return b.String()
}

// plainSwitch hides from pflag that a value is a switch.
type plainSwitch struct{ pflag.Value }

// withPlainSwitches changes flags so that the help shows a switch as --append. pflag would print --append[=true|false].
func withPlainSwitches(flags *pflag.FlagSet) *pflag.FlagSet {
	flags.VisitAll(func(flag *pflag.Flag) {
		if flag.Value.Type() == "bool" {
			flag.Value = plainSwitch{flag.Value}
		}
	})
	return flags
}
