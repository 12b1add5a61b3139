package tables

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// anySchema stands for the name of a schema, to see where a rule puts that name.
const anySchema = "weft0any0schema"

// desertedPlaces returns the schemas of the target that a rule would write, but to which the run has no table. The
// source may have dropped them. written are the places of the run.
func desertedPlaces(ctx context.Context, o Options, written []*place) (places []*place, _ error) {
	isKnown := map[string]bool{}
	for _, p := range written {
		isKnown[p.id] = true
	}
	for i, rule := range o.Spec.Rules {
		if rule.Skip || rule.Name != "" || rule.As != "" || len(rule.Schemas) == 0 {
			continue
		}
		schemas, err := keptSchemas(ctx, o, i)
		if err != nil && plugins.ReasonOf(err) != plugins.ReasonNotFound { // the first run may create the database
			return nil, err
		}
		for _, schema := range schemas {
			if !slices.ContainsFunc(rule.Schemas, func(entry string) bool { return matchesInAnyCase(entry, schema) }) {
				continue
			}
			for _, p := range placesOf(o, []job.Table{anyTableIn(o, i, schema)}) {
				if !isKnown[p.id] {
					isKnown[p.id], p.written = true, nil
					places = append(places, p)
				}
			}
		}
	}
	return places, nil
}

func anyTableIn(o Options, rule int, schema string) job.Table {
	return o.Spec.NewTable(o.Registry, rule, "any", []plugins.Table{{Schema: schema, Name: "any"}})
}

// keptSchemas returns the source's name of each schema of the target that has tables of weft's. It returns none if a
// rule writes all schemas into one.
func keptSchemas(ctx context.Context, o Options, rule int) (names []string, err error) {
	one, err := o.Spec.ForTable(anyTableIn(o, rule, anySchema))
	if err != nil {
		return nil, nil // the tables of the rule report that
	}
	writer, err := one.NewWriter(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return nil, nil // and this
	}
	defer job.Close("writer", writer, &err)
	keeper := abilities.OfWriter(writer).SchemaKeeper
	if keeper == nil {
		return nil, nil
	}
	scope, err := keeper.Scope(ctx)
	if err != nil || len(scope.Tables) == 0 || strings.Contains(scope.Database, anySchema) { // no such database can be opened
		return nil, err
	}
	prefix, suffix, ok := strings.Cut(scope.Tables[0].Schema, anySchema)
	if !ok {
		return nil, nil
	}
	kept, err := keeper.KeptSchemas(ctx)
	for _, schema := range kept {
		rest, hasPrefix := strings.CutPrefix(schema, prefix)
		if name, hasSuffix := strings.CutSuffix(rest, suffix); hasPrefix && hasSuffix && name != "" {
			names = append(names, name)
		}
	}
	return names, err
}

// matchesInAnyCase reports whether an entry of a rule may select a schema, whose name the target may have folded.
func matchesInAnyCase(entry, schema string) bool {
	if entry == job.MatchAll || !naming.IsRegexp(entry) {
		return entry == job.MatchAll || strings.EqualFold(entry, schema)
	}
	pattern, err := naming.CompileRegexp("(?i)" + entry)
	return err == nil && pattern.MatchString(schema)
}
