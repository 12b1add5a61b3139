package sqlwrite

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// keysOf returns the keys that can identify existing rows. With NeedsWholeKey it omits keys with
// generated columns, and applies updateKey.
func (m *Mapper) keysOf(t *sqldb.Table) [][]string {
	if !m.System.NeedsWholeKey {
		return t.Keys
	}
	keys := slices.DeleteFunc(slices.Clone(t.Keys), func(key []string) bool {
		return slices.ContainsFunc(key, func(name string) bool {
			c, _ := t.Column(name)
			return c.Generated
		})
	})
	if len(m.Config.KeyColumns()) > 0 {
		keys = sqldb.KeyNamed(keys, m.Config.KeyColumns())
	}
	return keys
}

// hasRivalKey reports whether the server may find a row by another key than that of a native upsert.
func (m *Mapper) hasRivalKey(t *sqldb.Table) bool {
	if m.System.NeedsWholeKey || !m.IsNativeJob() || m.Config.Writes() != sqlconfig.Upsert {
		return false
	}
	if named := m.Config.KeyColumns(); len(named) > 0 {
		return len(sqldb.KeyNamed(t.Keys, named)) < len(t.Keys) || t.HasPrefixKey
	}
	return len(t.Keys) > 1 || t.HasPrefixKey
}

// namedKey returns Load.NamedKey.
func (m *Mapper) namedKey(t *sqldb.Table, target []plugins.Column) (indexes []int) {
	if !m.hasRivalKey(t) {
		return nil
	}
	if len(m.Config.KeyColumns()) == 0 {
		return sqldb.KeyOf(t.Keys, target)
	}
	for i, planned := range target {
		c, exists := t.Column(planned.Name)
		if exists && !c.Generated && slices.ContainsFunc(m.Config.KeyColumns(), func(name string) bool { return strings.EqualFold(name, c.Name) }) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// checkNamedKey refuses a key that cannot tell which of several rows an upsert means.
func (m *Mapper) checkNamedKey(t *sqldb.Table) []plugins.Finding {
	for _, name := range m.Config.KeyColumns() {
		if _, exists := t.Column(name); !exists && len(t.Keys) > 1 && m.hasRivalKey(t) {
			return []plugins.Finding{plugins.Misconfigured("updateKey", fmt.Sprintf("the key of the job has the column %q, which table %s lacks", name, t), "name the columns of one of its unique keys")}
		}
	}
	return nil
}

// checkKey refuses an update or replace that cannot identify existing rows.
func (m *Mapper) checkKey(t *sqldb.Table, target []plugins.Column) []plugins.Finding {
	switch {
	case m.System.NeedsWholeKey && len(t.Keys) == 0:
		refusal := plugins.Misconfigured("writeMode", fmt.Sprintf("table %s has no unique key by which %s could find rows", t, m.Config.Writes()), "")
		return []plugins.Finding{refusal.WithAdvice(remedy.JobHint(
			"give the table a primary key or a unique index on the columns that identify a row, or use %s to add all rows again", remedy.Append))}
	case m.System.NeedsWholeKey && sqldb.KeyOf(m.keysOf(t), target) == nil:
		list := make([]string, len(t.Keys))
		for i, k := range t.Keys {
			list[i] = "(" + strings.Join(k, ", ") + ")"
		}
		if named := m.Config.KeyColumns(); len(named) > 0 && len(t.Keys) > 0 && len(sqldb.KeyNamed(t.Keys, named)) == 0 {
			return []plugins.Finding{plugins.Misconfigured("updateKey", fmt.Sprintf("(%s) is no unique key of table %s, which has %s", strings.Join(named, ", "),
				t, strings.Join(list, ", ")), "name one of these keys, or give the table a unique index on those columns")}
		}
		return []plugins.Finding{plugins.Misconfigured("writeMode", fmt.Sprintf("the job writes no unique key of table %s as a whole, by which %s could find rows: %s",
			t, m.Config.Writes(), strings.Join(list, ", ")), "write all columns of the key, or use insert")}
	case !t.CanMatch(target):
		return []plugins.Finding{plugins.Misconfigured("writeMode", fmt.Sprintf("table %s has no unique key that the job writes: %s would insert every row again, each time it runs",
			t, m.Config.Writes()), "write the columns of the key, give the table one, or use insert")}
	}
	return nil
}

// checkWiderKey asks before an upsert or a sync by a column finds rows by more than the key of its source. That is right for a
// table of versions, and for a column that never changes. A job that names its key has said so.
func (m *Mapper) checkWiderKey(t *sqldb.Table, target []plugins.Column) ([]plugins.Finding, error) {
	syncsByColumn := m.Config.Syncs() && m.Config.Sync.HasColumn()
	if t.Unwritable != nil || m.Config.Writes() == sqlconfig.Insert && !syncsByColumn {
		return nil, nil
	}
	key := m.declaredKey(t, target)
	var own, more []string
	for _, i := range key {
		if isSourceKey(m.Setup, m.Setup.Columns[i]) {
			own = append(own, target[i].Name)
		} else {
			more = append(more, target[i].Name)
		}
	}
	if more == nil || len(own) == 0 || len(own) < len(m.Setup.Definition.Key) || len(sqldb.KeyNamed(t.Keys, own)) > 0 {
		return nil, nil
	}
	names := strings.Join(more, ", ")
	text := fmt.Sprintf("the key of table %s also has %s, so a row whose value changes there is added beside its old version", t, names)
	meetsOldRows := syncsByColumn || !m.Config.ReplacesTable() && !m.Setup.RequiresEmptyTarget
	if !meetsOldRows || len(m.Config.KeyColumns()) > 0 || !m.MustAsk(question.WiderKey) {
		return []plugins.Finding{{Severity: plugins.Note, Key: "writeMode", Text: text}}, nil
	}
	return nil, question.WiderKey.About(names).Mark(fault.Fatal(plugins.ReasonSchema,
		remedy.Hint("%s; a sync that compares all rows keeps only the present versions. %s says that this key is the right one",
			remedy.NothingChanged, remedy.Key.To(strings.Join(slices.Concat(own, more), ","))), "%s", text))
}

// MatchedColumns returns the indexes of the columns by which an update or a replace finds rows. Map has found them.
func (m *Mapper) MatchedColumns() []int { return m.matched }

func (m *Mapper) matchedColumns(t *sqldb.Table, target []plugins.Column) (indexes []int) {
	if m.System.NeedsWholeKey {
		return sqldb.KeyOf(m.keysOf(t), target)
	}
	for i, c := range target { // the server matches by every unique key
		if slices.ContainsFunc(t.Keys, func(key []string) bool { return slices.Contains(key, c.Name) }) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// WarnOfDropped names the columns of the table that a transform leaves out, because an update keeps their values. A run
// warns only once of a column that weft has made. After that, the summary lists it.
func (m *Mapper) WarnOfDropped(t *sqldb.Table, target []plugins.Column) (found []plugins.Finding) {
	if m.Setup.Transform == nil || m.Config.Writes() == sqlconfig.Replace && !m.System.NeedsWholeKey {
		return nil
	}
	var known []string
	if plan := m.Migrator.Plan; plan != nil {
		known = plan.Known.StaleColumns()
	}
	for _, c := range t.Columns {
		if !c.Generated && m.Setup.Transform.Changes(c.Name) && !slices.ContainsFunc(target, func(t plugins.Column) bool { return t.Name == c.Name }) {
			found = append(found, plugins.Finding{Severity: plugins.Warn, OnlyInChecks: slices.Contains(known, c.Name), Key: "writeMode",
				Text: fmt.Sprintf("the transform does not deliver column %q, so the rows that table %s already has keep their old values there", c.Name, t),
				Hint: "to remove them, drop the column from the table, or replace all rows"})
		}
	}
	return found
}
