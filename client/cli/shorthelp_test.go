package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestShortHelpFitsOnAScreen(t *testing.T) {
	const mostLines = 45
	var check func(*cobra.Command)
	check = func(cmd *cobra.Command) {
		words := strings.Fields(cmd.CommandPath())[1:]
		text := weft(t, nil, append(words, "-h")...).want(t, 0, cmd.CommandPath()+" --help ").stdout
		if lines := strings.Count(text, "\n"); lines > mostLines {
			t.Errorf("%s -h has %d lines", cmd.CommandPath(), lines)
		}
		for name := range strings.FieldsSeq(overrides) {
			if strings.Contains(text, "  --"+name+" ") {
				t.Errorf("%s -h has the override --%s", cmd.CommandPath(), name)
			}
		}
		weft(t, nil, append(words, "--help")...).want(t, 0, "Exit codes:")
		for _, below := range cmd.Commands() {
			if below.IsAvailableCommand() {
				check(below)
			}
		}
	}
	check(newRootCommand(&env{}))
}

func TestLongHelpKeepsTheOverrides(t *testing.T) {
	help := weft(t, nil, "run", "--help")
	for name := range strings.FieldsSeq(overrides) {
		help.want(t, 0, "  --"+name+" ")
	}
}

func TestFirstHelpNamesEachCommand(t *testing.T) {
	help := weft(t, nil, "-h").want(t, 0, "First commands:\n  ls ")
	for _, cmd := range newRootCommand(&env{}).Commands() {
		if cmd.IsAvailableCommand() {
			help.want(t, 0, " "+cmd.Name())
		}
	}
}

func TestShortHelpHasTheFlagsOfNewcomers(t *testing.T) {
	for command, flags := range map[string]string{
		"copy": "columns with flatten query exclude mask delimiter sheet",
		"sync": "columns with exclude mask delimiter sheet",
	} {
		help := weft(t, nil, command, "-h")
		for flag := range strings.FieldsSeq(flags) {
			help.want(t, 0, " --"+flag+" ")
		}
		_, list, _ := strings.Cut(help.stdout, "Flags:\n")
		list, _, _ = strings.Cut(list, "\n\n")
		if got, want := strings.Count(list, "\n")+1, len(strings.Fields(mainFlags[command])); got != want {
			t.Errorf("%s -h takes %d lines for %d flags:\n%s", command, got, want, list)
		}
		weft(t, nil, command, "--help").want(t, 0, "a date keeps its year")
	}
}
