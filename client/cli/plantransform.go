package cli

import (
	"fmt"
	"strings"
)

func (p *shownPlan) printTransforms(b *strings.Builder) {
	if len(p.Job.Transforms) == 0 {
		return
	}
	b.WriteString("\ntransform:\n")
	line := func(label, text string) {
		if text != "" {
			fmt.Fprintf(b, "  %-8s %s\n", label, oneLine(text))
		}
	}
	for i, step := range p.Job.Transforms {
		if t := step.Transformer; t != nil {
			line("column", fmt.Sprintf("%d: %s %q", t.Column, t.Name, t.Arguments))
			continue
		}
		if i > 0 {
			b.WriteString("  then\n")
		}
		line("where", step.Where)
		for _, c := range step.Columns {
			switch {
			case !step.IsSelect:
				line("column", c.Name+" = "+c.Expression)
			case c.Name == "" || c.Name == c.Expression:
				line("select", c.Expression)
			default:
				line("select", c.Expression+" AS "+c.Name)
			}
		}
		for _, r := range step.Rename {
			line("rename", r.From+" -> "+r.To)
		}
		line("drop", strings.Join(step.Drop, ", "))
	}
	line("hidden", strings.Join(p.Hidden, ", "))
}
