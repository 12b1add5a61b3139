package sqlwrite

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/jsonsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// parseUpdateKey reads a name, a list of names, or FlinkX's object of one such list.
func parseUpdateKey(text json.RawMessage) ([]string, error) {
	var list []string
	var named map[string][]string
	switch {
	case len(text) == 0 || string(text) == "null":
		return nil, nil
	case jsonsetting.FirstByte(text) == '"':
		var one jsonsetting.Strings
		err := one.UnmarshalJSON(text)
		return one, err
	case json.Unmarshal(text, &list) == nil:
		return list, nil
	case json.Unmarshal(text, &named) != nil || len(named) > 1:
		return nil, errors.New("want a list of columns, or one such list under the name key")
	}
	for _, columns := range named {
		list = columns
	}
	return list, nil
}

// keysOf returns the keys that can identify existing rows. With NeedsWholeKey it omits keys with
// generated columns, and applies updateKey.
func (m *Mapper) keysOf(t *Table) [][]string {
	if !m.System.NeedsWholeKey {
		return t.Keys
	}
	keys := slices.DeleteFunc(slices.Clone(t.Keys), func(key []string) bool {
		return slices.ContainsFunc(key, func(name string) bool {
			c, _ := t.Column(name)
			return c.Generated
		})
	})
	if len(m.Config.updateKey) > 0 {
		keys = keyNamed(keys, m.Config.updateKey)
	}
	return keys
}

// keyNamed returns the keys with exactly these columns. It ignores case if there is no exact
// match.
func keyNamed(keys [][]string, names []string) [][]string {
	for _, equal := range []func(a, b string) bool{func(a, b string) bool { return a == b }, strings.EqualFold} {
		found := slices.DeleteFunc(slices.Clone(keys), func(key []string) bool {
			return len(key) != len(names) || slices.ContainsFunc(key, func(a string) bool {
				return !slices.ContainsFunc(names, func(b string) bool { return equal(a, b) })
			})
		})
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

// keyOf returns the column indexes of the first key that is written completely, or nil.
func keyOf(keys [][]string, target []plugins.Column) []int {
	for _, key := range keys {
		indexes := make([]int, len(key))
		for i, name := range key {
			indexes[i] = slices.IndexFunc(target, func(c plugins.Column) bool { return c.Name == name })
		}
		if !slices.Contains(indexes, -1) {
			return indexes
		}
	}
	return nil
}

// hasRivalKey reports whether the server may find a row by another key than that of a native upsert.
func (m *Mapper) hasRivalKey(t *Table) bool {
	if m.System.NeedsWholeKey || !m.isNativeJob() || m.Config.Writes() != Upsert {
		return false
	}
	if named := m.Config.updateKey; len(named) > 0 {
		return len(keyNamed(t.Keys, named)) < len(t.Keys)
	}
	return len(t.Keys) > 1
}

// namedKey returns Load.NamedKey.
func (m *Mapper) namedKey(t *Table, target []plugins.Column) (indexes []int) {
	if !m.hasRivalKey(t) {
		return nil
	}
	if len(m.Config.updateKey) == 0 {
		return keyOf(t.Keys, target)
	}
	for i, planned := range target {
		c, exists := t.Column(planned.Name)
		if exists && !c.Generated && slices.ContainsFunc(m.Config.updateKey, func(name string) bool { return strings.EqualFold(name, c.Name) }) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// checkNamedKey refuses a key that cannot tell which of several rows an upsert means.
func (m *Mapper) checkNamedKey(t *Table) []plugins.Finding {
	for _, name := range m.Config.updateKey {
		if _, exists := t.Column(name); !exists && len(t.Keys) > 1 && m.hasRivalKey(t) {
			return []plugins.Finding{plugins.Misconfigured("updateKey", fmt.Sprintf("the key of the job has the column %q, which table %s lacks", name, t), "name the columns of one of its unique keys")}
		}
	}
	return nil
}

// checkKey refuses an update or replace that cannot identify existing rows.
func (m *Mapper) checkKey(t *Table, target []plugins.Column) []plugins.Finding {
	switch {
	case m.System.NeedsWholeKey && keyOf(m.keysOf(t), target) == nil:
		list := make([]string, len(t.Keys))
		for i, k := range t.Keys {
			list[i] = "(" + strings.Join(k, ", ") + ")"
		}
		return []plugins.Finding{plugins.Misconfigured("writeMode", fmt.Sprintf("the job writes no unique key of table %s as a whole, by which %s could find rows: %s",
			t, m.Config.Writes(), strings.Join(list, ", ")), "write all columns of the key, or use insert")}
	case !t.canMatch(target):
		return []plugins.Finding{plugins.Misconfigured("writeMode", fmt.Sprintf("table %s has no unique key that the job writes: %s would insert every row again, each time it runs",
			t, m.Config.Writes()), "write the columns of the key, give the table one, or use insert")}
	}
	return nil
}

// canMatch reports whether written rows can have the key of an existing row. An omitted key column
// must have a default.
func (t *Table) canMatch(target []plugins.Column) bool {
	return slices.ContainsFunc(t.Keys, func(key []string) bool {
		return !slices.ContainsFunc(key, func(name string) bool {
			c, _ := t.Column(name)
			return c.OmittedIsUnique && !slices.ContainsFunc(target, func(t plugins.Column) bool { return t.Name == c.Name })
		})
	})
}

var _ plugins.RowMatcher = (*Writer)(nil)

// MatchedColumns returns the indexes of the columns by which an update or a replace finds rows. Map has found them.
func (m *Mapper) MatchedColumns() []int { return m.matched }

func (m *Mapper) matchedColumns(t *Table, target []plugins.Column) (indexes []int) {
	if m.System.NeedsWholeKey {
		return keyOf(m.keysOf(t), target)
	}
	for i, c := range target { // the server matches by every unique key
		if slices.ContainsFunc(t.Keys, func(key []string) bool { return slices.Contains(key, c.Name) }) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// warnOfDropped names the columns of the table that a transform leaves out, because an update keeps their values.
func (m *Mapper) warnOfDropped(t *Table, target []plugins.Column) (found []plugins.Finding) {
	if m.Setup.Transform == nil || m.Config.Writes() == Replace && !m.System.NeedsWholeKey {
		return nil
	}
	for _, c := range t.Columns {
		if !c.Generated && m.Setup.Transform.Changes(c.Name) && !slices.ContainsFunc(target, func(t plugins.Column) bool { return t.Name == c.Name }) {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "writeMode",
				Text: fmt.Sprintf("the transform does not deliver column %q, so the rows that table %s already has keep their old values there", c.Name, t),
				Hint: "to remove them, drop the column from the table, or replace all rows"})
		}
	}
	return found
}
