// Package tables makes the list of a job with many tables: it asks the source for its catalogue, applies the job's
// rules, and names the targets.
//
//	list, err := tables.List(ctx, tables.Options{Spec: spec, Registry: registry})
//	for _, t := range list {
//		one, err := spec.ForTable(t)
//		...
//	}
//
// The first rule that matches a table takes it. List refuses what is probably a mistake: a rule that selects
// nothing, two tables with one target, and a target that is the source of another table.
package tables

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/plan/subset"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Options say what to list.
type Options struct {
	// Spec is a job with rules, and with its secrets in clear. Run is the run id, if there is one.
	Spec *job.Spec
	Run  string
	// Registry finds the plugins.
	Registry *plugins.Registry
	// Log takes warnings; nil for none.
	Log *slog.Logger
}

// Max is the largest number of source tables in one run.
const Max = 100_000

// List returns the tables of a job in the order of their names. It changes nothing.
func List(ctx context.Context, o Options) ([]job.Table, error) {
	c := &catalogue{front: o.Spec.FrontEnd(), log: cmp.Or(o.Log, slog.New(slog.DiscardHandler)), list: func(schema string) ([]plugins.Table, error) {
		return o.Spec.ListTables(ctx, o.Registry, o.Run, schema, o.Log)
	}, listSchemas: func(rule int) ([]string, error) {
		return catalogues.Schemas(ctx, catalogues.Options(o), rule)
	}}
	taken, err := c.takeAll(o.Spec.Rules)
	if err != nil {
		return nil, err
	}
	var list []job.Table
	for i, rule := range o.Spec.Rules {
		if rule.Name != "" {
			list = append(list, o.Spec.NewTable(o.Registry, i, rule.Name, nil))
			continue
		}
		if rule.Skip {
			continue
		}
		sources, err := shadowSearch{o, taken, o.Spec.ReadsHistory(o.Registry)}.selected(ctx, i)
		switch {
		case err != nil:
			return nil, err
		case len(sources) == 0:
		case rule.As != "":
			list = append(list, o.Spec.NewTable(o.Registry, i, rule.As, sources))
		default:
			for j, source := range sources {
				list = append(list, o.Spec.NewTable(o.Registry, i, nameOf(source, len(rule.Schemas) > 0), sources[j:j+1:j+1]))
			}
		}
	}
	if o.Spec.IsDataOnly() && o.Spec.HasWriter() {
		if list, err = catalogues.SelectDataOnly(ctx, catalogues.Options(o), list); err != nil {
			return nil, err
		}
	}
	if len(list) == 0 {
		return nil, refusal("weft connections shows the tables of a connection", "the rules select no table")
	}
	slices.SortStableFunc(list, func(a, b job.Table) int { return cmp.Compare(a.Name, b.Name) })
	now := time.Now().UTC()
	for i := range list {
		list[i].Listed = now
	}
	if err := cmp.Or(refuseDuplicates(list, c.front), checkRebuild(o, list), checkPrune(o, list)); err != nil {
		return nil, err
	}
	if err := refuseOwnSources(ctx, o, list); err != nil {
		return list, err
	}
	return list, subset.Select(ctx, subset.Options(o), list)
}

// nameOf returns the name of a table in a run. It has the schema only if the rule names it.
func nameOf(t plugins.Table, withSchema bool) string {
	if withSchema && t.Schema != "" {
		return t.Schema + "." + t.Name
	}
	return t.Name
}

// refuseDuplicates refuses two tables with one name or one target.
func refuseDuplicates(list []job.Table, front remedy.FrontEnd) error {
	targets := make(map[string]*job.Table, len(list))
	for i := range list {
		t := &list[i]
		isRepeated := i > 0 && list[i-1].Name == t.Name
		if isRepeated && !front.HasFile() {
			return refusal(remedy.Hint("%s joins them, and %s leaves one out", remedy.Merge, remedy.Exclude), "two tables get the name %q", t.Name)
		}
		if isRepeated {
			return refusal(`one rule with a list in "match" and with "as" merges tables; "skip" leaves one out`,
				"tables[%d] and tables[%d] both give a table the name %q", list[i-1].Rule, t.Rule, t.Name)
		}
		if t.Refusal != "" || t.Target == "" { // a job that only reads has no targets
			continue
		}
		folded := strings.ToLower(t.Target)
		if other := targets[folded]; other != nil {
			hint := remedy.Hint(`put {table} or {schema} into the name of the target, give one of them another name with "as", or merge them in one rule with "as"`)
			if !front.HasFile() {
				hint = remedy.Hint("put {table} or {schema} into the name of the target, or join them with %s", remedy.Merge)
			}
			return refusal(hint, "tables %q and %q have the same target, %s", other.Name, t.Name, t.Target)
		}
		targets[folded] = t
	}
	return nil
}

func refusal[H remedy.Text](hint H, format string, args ...any) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "select tables",
		Err: fmt.Errorf(format, args...)}).WithAdvice(remedy.AsAdvice(hint))
}

// SourceNames returns the sorted names of all tables that a list reads, with their schemas.
func SourceNames(list []job.Table) []string {
	var names []string
	for _, t := range list {
		for _, source := range t.Sources {
			names = append(names, nameOf(source, true))
		}
	}
	slices.Sort(names)
	return names
}
