package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/all"
)

// allPlugins returns the built-in plugins and the program's own, for the help. They cannot connect.
func (e *env) allPlugins() []plugins.Plugin {
	return append(all.List(all.Needs{Printed: io.Discard}), e.Plugins...)
}

// locationExamples lists one URL of each plugin, in two columns.
func locationExamples(list []plugins.Plugin) (text string) {
	var examples []string
	for _, p := range list {
		if p.URLs != nil && p.URLs.Example != "" {
			if first, _, _ := strings.Cut(p.URLs.Example, ", "); !slices.Contains(examples, first) {
				examples = append(examples, first)
			}
		}
	}
	for pair := range slices.Chunk(append(examples, "./orders.xlsx", "shop/orders"), 2) {
		text += strings.TrimRight(fmt.Sprintf("  %-46s %s", pair[0], strings.Join(pair[1:], "")), " ") + "\n"
	}
	return text
}

// systemsMark is the line of a topic that urlsOfSystems replaces.
const systemsMark = "{systems}\n"

// urlsOfSystems lists the examples that the plugins declare.
func urlsOfSystems(list []plugins.Plugin) (text string) {
	line := func(label string, urls []string) string {
		if len(urls) == 0 {
			return ""
		}
		const width = 80
		line := "      " + label + ": " + strings.Join(urls, ", ")
		if len(line) > width {
			line = strings.ReplaceAll(line, ", ", ",\n      ")
		}
		return line + "\n"
	}
	for _, p := range list {
		shown := p.Presentation
		if lines := line("many tables", shown.ManyTables) + line("one table", shown.OneTable); lines != "" {
			text += "  " + cmp.Or(shown.Title, p.Name) + "\n" + lines
		}
	}
	return text
}
