package catalogues

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// GuardTables is RefuseLeaks for the list of a run. It also gives a Refusal to each new table that looks like a copy of
// one with a hidden column, so that the other tables go on.
func GuardTables(ctx context.Context, o Options, list []job.Table, isNew func(plugins.Table) bool) error {
	members, err := searchLeaks(ctx, o, o.Spec.ForTables(list))
	if err != nil {
		return err
	}
	added := map[plugins.Table]*member{}
	for _, m := range members {
		if isNew(m.Table) {
			added[m.Table] = m
		}
	}
	if len(added) == 0 {
		return nil
	}
	secrets := secretsOf(members)
	for i := range list {
		for _, source := range list[i].Sources {
			if m := added[source]; m != nil {
				refuseLookalike(&list[i], m, secrets)
			}
		}
	}
	return nil
}

// secretColumn is a column that the job masks or drops.
type secretColumn struct {
	table *member
	name  string
}

func secretsOf(members []*member) (secrets []secretColumn) {
	for _, m := range members {
		for _, name := range m.steps.Concealed() {
			if m.columns[strings.ToLower(name)] {
				secrets = append(secrets, secretColumn{m, name})
			}
		}
	}
	return secrets
}

func refuseLookalike(t *job.Table, added *member, secrets []secretColumn) {
	for _, s := range secrets {
		if !added.shows(s.name) {
			continue
		}
		others := maps.Clone(s.table.columns)
		delete(others, strings.ToLower(s.name))
		if HasMost(added.columns, others) {
			t.Refusal = fmt.Sprintf("the job hides %s.%s, and the new table %s looks like a copy that would show it",
				s.table.Name, s.name, added.Name)
			t.Hint = fmt.Sprintf("hide %s.%s too, or leave the table out. %s: %s",
				added.Name, s.name, asItIs, flagToKeep(added.Name+".", s.name))
			return
		}
	}
}

// HasMost reports whether a table has more than half of some columns. That holds if there are none.
func HasMost(table, columns map[string]bool) bool {
	shared := 0
	for name := range columns {
		if table[name] {
			shared++
		}
	}
	return len(columns) == 0 || 2*shared > len(columns)
}
