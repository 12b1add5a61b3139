package cli

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
)

func (p *shownPlan) printTransforms(b *strings.Builder) {
	printTransform(b, "transform", p.Job.Transforms, p.Hidden)
	for i, r := range p.Job.Rules {
		printTransform(b, fmt.Sprintf("transform of rule %d (%s)", i+1, shorten(oneLine(strings.Join(r.Match, ", ")), 60)), r.Transforms, nil)
	}
}

func printTransform(b *strings.Builder, title string, steps []job.Transform, hidden []string) {
	if len(steps) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s:\n", title)
	line := func(label, text string) {
		if text != "" {
			fmt.Fprintf(b, "  %-8s %s\n", label, oneLine(text))
		}
	}
	for i, step := range steps {
		if t := step.Transformer; t != nil {
			line("column", fmt.Sprintf("%d: %s %q", t.Column, t.Name, t.Arguments))
			continue
		}
		if i > 0 {
			b.WriteString("  then\n")
		}
		if step.Part != nil {
			line("require", strings.ReplaceAll(step.Part.Values.String(), "/", ", ")+" in each row, for the partition")
		}
		if step.SnakeCase {
			line("rename", "all names to snake_case")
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
		line("keep", strings.Join(step.Keep, ", "))
		line("drop", strings.Join(step.Drop, ", "))
	}
	line("hidden", strings.Join(hidden, ", "))
}
