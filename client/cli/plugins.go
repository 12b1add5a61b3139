package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
)

func newPluginsCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "plugins",
		Short: "Show what weft reads and writes, with settings and sample jobs",
		Example: `  weft plugins list
  weft plugins show mysql
  weft plugins show mysql --all`,
		GroupID: groupJob,
		Args:    args(cobra.NoArgs),
		RunE:    func(*cobra.Command, []string) error { return e.listPlugins() },
	}
	list := &cobra.Command{
		Use:     "list",
		Short:   "List the plugins",
		Example: "  weft plugins list -o json",
		Args:    args(cobra.NoArgs),
		RunE:    func(*cobra.Command, []string) error { return e.listPlugins() },
	}
	var all bool
	show := &cobra.Command{
		Use:     "show NAME",
		Short:   "Show a plugin's required and common settings, and a sample job",
		Example: "  weft plugins show mysql\n  weft plugins show mysql --all",
		Args:    oneArg("plugin"),
		RunE:    func(_ *cobra.Command, list []string) error { return e.showPlugin(list[0], all) },
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return e.pluginNames(), cobra.ShellCompDirectiveNoFileComp
		},
	}
	show.Flags().BoolVar(&all, "all", false, "also show advanced settings, and those for jobs of FlinkX and DataX; -o json always has all")
	cmd.AddCommand(list, show)
	return cmd
}

func (e *env) pluginNames() []string {
	var names []string
	for _, p := range e.builtIns() {
		names = append(names, p.Name)
	}
	slices.Sort(names)
	return names
}

func (e *env) listPlugins() error {
	var list []plugins.Description
	for _, p := range e.builtIns() {
		list = append(list, plugins.Description{Name: p.Name, Summary: p.Summary, Reads: p.NewReader != nil, Writes: p.NewWriter != nil})
	}
	if e.output == "json" {
		return e.printJSON(map[string]any{"plugins": list})
	}
	t := tabwriter.NewWriter(e.stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "NAME\tREADS\tWRITES\tWHAT")
	for _, p := range list {
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", p.Name, yesOrDash(p.Reads), yesOrDash(p.Writes), p.Summary)
	}
	return t.Flush()
}

func yesOrDash(b bool) string {
	if b {
		return "yes"
	}
	return "-"
}

func (e *env) showPlugin(name string, all bool) error {
	list := e.builtIns()
	i := slices.IndexFunc(list, func(p plugins.Plugin) bool { return p.Name == strings.ToLower(name) })
	if i < 0 {
		problem := errcode.New(diag.CodeUnknownPlugin, "plugin "+name, errors.New("no plugin has this name"))
		problem.Hint = "one of " + strings.Join(e.pluginNames(), ", ")
		return problem
	}
	p := jsonconfig.DescribePlugin(list[i])
	if e.output == "json" {
		return e.printJSON(p)
	}
	var b strings.Builder
	writeWrapped(&b, 0, 2, p.Name+": "+p.Summary)
	if more := writeSettings(&b, "reader", p.Reader, all) + writeSettings(&b, "writer", p.Writer, all); more > 0 {
		fmt.Fprintf(&b, "\n`weft plugins show %s --all` shows %d more.\n", p.Name, more)
	}
	if p.Sample != "" {
		fmt.Fprintf(&b, "\nSample:\n%s\n", strings.TrimRight(p.Sample, "\n"))
	}
	_, err := fmt.Fprint(e.stdout, &b)
	return err
}

// writeSettings writes the settings of a side by level, and returns how many it has left out.
// A nested setting stays with its object.
func writeSettings(b *strings.Builder, side string, list []plugins.Setting, all bool) (more int) {
	if len(list) > 0 {
		fmt.Fprintf(b, "\nOptions of the %s:\n", side)
	}
	isRare := func(l plugins.Level) bool { return l == plugins.LevelAdvanced || l == plugins.LevelOld }
	for _, level := range []plugins.Level{plugins.LevelRequired, plugins.LevelCommon, plugins.LevelAdvanced, plugins.LevelOld} {
		var outer plugins.Level
		for _, s := range list {
			if !strings.Contains(s.Key, ".") {
				outer = s.Level
			}
			switch {
			case outer != level:
			case !all && (isRare(outer) || isRare(s.Level)):
				more++
			default:
				writeSetting(b, s)
			}
		}
	}
	return more
}

func writeSetting(b *strings.Builder, s plugins.Setting) {
	facts := []string{s.Type}
	add := func(has bool, fact string) {
		if has {
			facts = append(facts, fact)
		}
	}
	add(s.Level == plugins.LevelRequired && s.Unless == nil, "required")
	add(s.Unless != nil, "required without "+strings.Join(s.Unless, " or "))
	add(s.Level == plugins.LevelAdvanced, "advanced")
	add(s.Level == plugins.LevelOld, "only for old jobs")
	add(s.Default != "", "default "+s.Default)
	if s.Min != nil {
		add(true, fmt.Sprint("at least ", *s.Min))
	}
	if s.Max != nil {
		add(true, fmt.Sprint("at most ", *s.Max))
	}
	add(s.Aliases != nil, "also named "+strings.Join(s.Aliases, ", "))
	indent := 2 + 2*strings.Count(s.Key, ".")
	writeWrapped(b, indent, indent+4, s.Key+" ("+strings.Join(facts, "; ")+")")
	if s.Ignored {
		s.Doc = strings.TrimSuffix("No effect: "+s.Doc, ": ") + "."
	}
	writeWrapped(b, indent+4, indent+4, s.Doc)
	if s.Values != nil {
		writeWrapped(b, indent+4, indent+4, "Values: "+strings.Join(s.Values, ", "))
	}
}

// writeWrapped writes lines of at most 80 columns. The first has another indent than the rest.
func writeWrapped(b *strings.Builder, first, rest int, text string) {
	line := strings.Repeat(" ", first)
	for i, word := range strings.Fields(text) {
		if i > 0 && len(line)+len(word) > 80 {
			b.WriteString(strings.TrimRight(line, " ") + "\n")
			line = strings.Repeat(" ", rest)
		}
		line += word + " "
	}
	if text != "" {
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
}
