package catalogues

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// GuardTables is RefuseLeaks for the list of a run. It also gives a Refusal to each new table that looks like a copy of
// one with a hidden column, or like such a table under another name. The other tables go on.
func GuardTables(ctx context.Context, o Options, root checkpoint.Root, list *checkpoint.TableList) error {
	members, err := searchLeaks(ctx, o, o.Spec.ForTables(list.Tables))
	if err != nil {
		return err
	}
	if err := refuseRenamedTables(ctx, o, root, list); err != nil {
		return err
	}
	secrets := secretsOf(members)
	if len(secrets) == 0 {
		return nil
	}
	known, err := root.KnownTables(ctx, o.Spec.SeriesName())
	if err != nil {
		return err
	}
	tableOf := map[plugins.Table]*job.Table{}
	for i := range list.Tables {
		for _, source := range list.Tables[i].Sources {
			tableOf[source] = &list.Tables[i]
		}
	}
	for _, m := range members {
		t := tableOf[m.Table]
		if t == nil || known != nil && !isNew(list, m.Table) {
			continue
		}
		at := slices.IndexFunc(secrets, m.looksLikeCopy)
		if at < 0 {
			continue
		}
		s := secrets[at]
		if known == nil { // only the target can tell whether this is the job's first run
			if !o.hasRecord(ctx, s.table.spec) || o.hasRecord(ctx, m.spec) {
				continue
			}
			list.New = append(list.New, fullName(m.Table))
			slices.Sort(list.New)
		}
		t.Refusal = fmt.Sprintf("the job hides %s.%s, and the new table %s looks like a copy that would show it",
			s.table.Name, s.name, m.Name)
		t.Hint, t.Advice = remedy.Hint("hide %s.%s too, or leave the table out. %s: %s", m.Name, s.name, asItIs, keepColumn(m.Name, s.name)).Fields()
	}
	return nil
}

func fullName(t plugins.Table) string {
	if t.Schema == "" {
		return t.Name
	}
	return t.Schema + "." + t.Name
}

func isNew(list *checkpoint.TableList, t plugins.Table) bool {
	_, found := slices.BinarySearch(list.New, fullName(t))
	return found
}

// hasRecord reports whether an earlier run has written the target of a table. The run of the table reports any error.
func (o Options) hasRecord(ctx context.Context, one *job.Spec) bool {
	writer, err := o.target(one)()
	if err != nil {
		return false
	}
	defer writer.Close()
	target := abilities.OfWriter(writer).SyncTarget
	if target == nil {
		return false
	}
	record, err := target.LoadRecord(ctx)
	return err == nil && (record.Text != "" || record.IsCreated)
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

// looksLikeCopy reports whether a table shows a column with the name of a secret one, and has most of its neighbours.
func (m *member) looksLikeCopy(s secretColumn) bool {
	if !m.shows(s.name) {
		return false
	}
	others := maps.Clone(s.table.columns)
	delete(others, strings.ToLower(s.name))
	return HasMost(m.columns, others)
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
