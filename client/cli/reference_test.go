package cli

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/test/repo/reference"
)

func TestReferenceOfCommands(t *testing.T) {
	root := newRootCommand(&env{})
	root.InitDefaultHelpCmd()
	commands := documentedCommands(root)
	users := commandsOfFlags(commands)

	page := reference.NewPage("commands.md", "Commands and flags", "the help of the commands in `client/cli`")
	page.Add("`weft COMMAND -h` shows on one screen what a command does, and `weft COMMAND --help` shows all its flags. "+
		"On this page, a flag that several commands share stands once, under [Shared flags](#shared-flags).", tableOfCommands(commands))
	page.Add("## Global flags", "Each command takes these flags.", reference.Table(flagHeader, rowsOfFlags(flagsOf(root.PersistentFlags()))...),
		"`weft --version` prints the version.")
	page.Add("## Flags that are given twice", repeatedFlagsText())
	for _, cmd := range commands {
		addCommand(page, cmd, users)
	}
	addSharedFlags(page, users)
	page.WantCurrent(t)
}

// documentedCommands returns the commands below parent that the help lists. It leaves out the command of each shell
// below weft completion, because cobra explains those.
func documentedCommands(parent *cobra.Command) (list []*cobra.Command) {
	for _, cmd := range parent.Commands() {
		if !cmd.Hidden && parent.Name() != "completion" {
			list = append(append(list, cmd), documentedCommands(cmd)...)
		}
	}
	return list
}

func shortName(cmd *cobra.Command) string { return strings.TrimPrefix(cmd.CommandPath(), "weft ") }

func tableOfCommands(commands []*cobra.Command) string {
	var rows []string
	for _, cmd := range commands {
		rows = append(rows, reference.Row(reference.Link(reference.Code(shortName(cmd)), cmd.CommandPath()), reference.Escape(cmd.Short)))
	}
	return reference.Table("command | what it does", rows...)
}

func repeatedFlagsText() string {
	var flags []string
	for _, flag := range jobsetting.RepeatableFlags() {
		if command, name, isOfOne := strings.Cut(flag, " "); isOfOne {
			flags = append(flags, command+" --"+name)
		} else {
			flags = append(flags, "--"+flag)
		}
	}
	return "A flag that takes a list, such as `--table`, collects all its values. Two conditions of `--where` must both be true.\n\n" +
		"For a switch the last value counts, so `--dry-run=false` turns it off. The last value also counts for these flags: " + reference.Code(flags...) + ".\n\n" +
		"weft refuses two different values for any other flag. The keys of `--reader`, `--writer`, `--setting` and `-D` follow the same rule: " +
		"you can override a key only if it chooses neither rows, columns, masks nor targets."
}

func addCommand(page *reference.Page, cmd *cobra.Command, users map[shownFlag][]string) {
	page.Add("## "+cmd.CommandPath(), usageText(cmd))
	for paragraph := range strings.SplitSeq(strings.TrimSpace(cmp.Or(cmd.Long, cmd.Short+".")), "\n\n") {
		if strings.Contains(paragraph, "  ") { // it has columns or an example
			page.Add(reference.Block("text", paragraph))
		} else {
			page.Add(reference.Escape(strings.ReplaceAll(paragraph, "\n", " ")))
		}
	}
	if cmd.Example != "" {
		page.Add("Examples:", reference.Block("sh", strings.ReplaceAll("\n"+cmd.Example, "\n  ", "\n")))
	}
	var own []shownFlag
	var shared []string
	for _, flag := range flagsOf(cmd.LocalFlags()) {
		if len(users[flag]) == 1 {
			own = append(own, flag)
		} else {
			shared = append(shared, "--"+flag.name)
		}
	}
	page.Add(reference.Table(flagHeader, rowsOfFlags(own)...))
	if shared != nil {
		page.Add("It takes these [shared flags](#shared-flags): " + reference.Code(shared...) + ".")
	}
}

// usageText shows how the command is called, and names those below it.
func usageText(cmd *cobra.Command) string {
	var below []string
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			below = append(below, sub.Name())
		}
	}
	text := "Usage: " + reference.Code(strings.TrimSuffix(cmd.UseLine(), " [flags]"))
	if below != nil {
		text += ". Subcommands: " + reference.Code(below...) + "."
	}
	return text
}

// addSharedFlags lists the flags of several commands, in the groups of weft copy --help.
func addSharedFlags(page *reference.Page, users map[shownFlag][]string) {
	rows := map[string][]string{}
	for _, flag := range slices.SortedFunc(maps.Keys(users), compareFlags) {
		if len(users[flag]) > 1 {
			title := groupOfFlag(flag.name)
			rows[title] = append(rows[title], reference.Row(flag.spelling, flag.meaning, strings.Join(users[flag], ", ")))
		}
	}
	page.Add("## Shared flags", "A flag has several rows if its meaning depends on the command.")
	add := func(title string) {
		if rows[title] != nil {
			page.Add("### "+title, reference.Table(flagHeader+" | commands", rows[title]...))
		}
	}
	for _, group := range flagGroups {
		add(group.title)
	}
	add(otherFlags)
}

func groupOfFlag(name string) string {
	for _, group := range flagGroups {
		if slices.Contains(strings.Fields(group.names), name) {
			return group.title
		}
	}
	return otherFlags
}

// shownFlag is a flag as the page shows it. Two commands share a flag if all fields are equal.
type shownFlag struct{ name, spelling, meaning string }

const flagHeader = "flag | meaning"

func compareFlags(a, b shownFlag) int {
	return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.meaning, b.meaning), cmp.Compare(a.spelling, b.spelling))
}

func commandsOfFlags(commands []*cobra.Command) map[shownFlag][]string {
	users := map[shownFlag][]string{}
	for _, cmd := range commands {
		for _, flag := range flagsOf(cmd.LocalFlags()) {
			users[flag] = append(users[flag], shortName(cmd))
		}
	}
	return users
}

func flagsOf(set *pflag.FlagSet) (flags []shownFlag) {
	set.VisitAll(func(flag *pflag.Flag) {
		if !flag.Hidden && flag.Name != "help" {
			flags = append(flags, showFlag(flag))
		}
	})
	return flags
}

func showFlag(flag *pflag.Flag) shownFlag {
	value, meaning := pflag.UnquoteUsage(flag)
	if !strings.Contains(flag.Usage, "`") { // pflag then gives the name of a type, such as stringArray
		value = "VALUE"
	}
	spelling := "--" + flag.Name
	switch {
	case flag.Value.Type() == "bool":
	case flag.NoOptDefVal != "":
		spelling += "[=" + value + "]"
	default:
		spelling += " " + value
	}
	if flag.Shorthand != "" {
		spelling = "-" + flag.Shorthand + ", " + spelling
	}
	meaning = reference.Escape(strings.Join(strings.Fields(meaning), " "))
	if !slices.Contains([]string{"", "false", "0", "0s", "[]"}, flag.DefValue) {
		meaning += " (default: " + reference.Code(flag.DefValue) + ")"
	}
	return shownFlag{flag.Name, reference.Code(spelling), meaning}
}

func rowsOfFlags(flags []shownFlag) (rows []string) {
	for _, flag := range flags {
		rows = append(rows, reference.Row(flag.spelling, flag.meaning))
	}
	return rows
}
