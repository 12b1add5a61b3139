package sqlcatalog

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// ForeignKey refers from Columns of the table Child to the columns References of the table Parent. A field that belongs
// to one of the Details may be zero unless the scope has asked for it.
type ForeignKey struct {
	Name  string
	Child sqlconn.Table
	// IsValid says that the server has checked the key against the rows from before it.
	IsValid bool
	// IsDisabled says that the key neither checks nor cascades. It still keeps its tables in one group, because a sync may
	// restore it.
	IsDisabled bool

	// Parent has no name if the account may not see that table.
	Parent sqlconn.Table
	// PrintedParent, if not empty, replaces Parent.Name in messages about the keys from a table.
	PrintedParent string

	Columns, References []string
	OnDelete, OnUpdate  Action

	// IsChecked says that the session checks the key, and runs its actions.
	IsChecked bool
	// IgnoresCase says that the names of its tables may be spelled in any case.
	IgnoresCase bool

	// IsEnforced says that all rows must satisfy the key after a sync.
	IsEnforced bool
	// MayBeViolated says that a sync must check the old rows too.
	MayBeViolated bool
	// RestrictsParents says that no parent may leave its children, also if the key is not enforced for them.
	RestrictsParents bool
	// IsOpaque says that only the server can check the key, as when a policy hides rows from the session.
	IsOpaque bool
	// HasPartitions says that one of its tables is partitioned, or is a partition.
	HasPartitions bool

	// IsPlanned says that the target lacks the key, and that the run adds it at its end. No reader sets it.
	IsPlanned bool
}

// ID is unique among the foreign keys of a database.
func (k ForeignKey) ID() string { return k.Child.String() + "\x00" + k.Name }

// IsEnd reports whether one end of the foreign key is a certain table.
func (k ForeignKey) IsEnd(end, t sqlconn.Table) bool {
	if k.IgnoresCase {
		return strings.EqualFold(end.Name, t.Name) && (end.Schema == "" || strings.EqualFold(end.Schema, t.Schema))
	}
	return end.Name == t.Name && end.Schema == t.Schema
}

// IsAmong reports whether one end of the foreign key is one of the tables.
func (k ForeignKey) IsAmong(end sqlconn.Table, tables []sqlconn.Table) bool {
	return slices.ContainsFunc(tables, func(t sqlconn.Table) bool { return k.IsEnd(end, t) })
}

// RefersToItself reports whether child and parent are one table.
func (k ForeignKey) RefersToItself() bool { return k.IsEnd(k.Parent, k.Child) }

// HasHiddenParent reports whether the account may not see the table to which the key refers.
func (k ForeignKey) HasHiddenParent() bool { return k.Parent.Name == "" }

// Defined returns the key as the definition of its child has it.
func (k ForeignKey) Defined() plugins.ForeignKey {
	return plugins.ForeignKey{Name: k.Name, Columns: k.Columns, Schema: k.Parent.Schema, Table: k.Parent.Name, References: k.References,
		OnDelete: string(k.OnDelete), OnUpdate: string(k.OnUpdate)}
}

// Action is what a foreign key does to the children of a parent that is deleted or updated.
type Action string

// The actions, in the words of plugins.ForeignKey.
const (
	NoAction   Action = ""
	Restrict   Action = "RESTRICT"
	Cascade    Action = "CASCADE"
	SetNull    Action = "SET NULL"
	SetDefault Action = "SET DEFAULT"
)

// ActionOf reads an action in the words of a catalog, such as "SET_NULL" or "no action".
func ActionOf(words string) Action {
	if action := strings.ToUpper(strings.ReplaceAll(words, "_", " ")); action != "NO ACTION" {
		return Action(action)
	}
	return NoAction
}

// ChangesChildren reports whether the action deletes or updates rows of the child.
func (a Action) ChangesChildren() bool { return a != NoAction && a != Restrict }

// ForeignKeys is a list of foreign keys.
type ForeignKeys []ForeignKey

// MergeColumns turns the rows of a catalog, which has one for each column of a key, into one entry for each key.
func MergeColumns(rows ForeignKeys) (keys ForeignKeys) {
	places := make(map[string]int, len(rows))
	for _, row := range rows {
		if at, isKnown := places[row.ID()]; isKnown {
			keys[at].Columns = append(keys[at].Columns, row.Columns...)
			keys[at].References = append(keys[at].References, row.References...)
			continue
		}
		places[row.ID()] = len(keys)
		keys = append(keys, row)
	}
	return keys
}

// Where returns the keys that meet a condition.
func (list ForeignKeys) Where(isWanted func(ForeignKey) bool) (found ForeignKeys) {
	for _, k := range list {
		if isWanted(k) {
			found = append(found, k)
		}
	}
	return found
}

// Touching returns the keys that begin or end at one of the tables.
func (list ForeignKeys) Touching(tables []sqlconn.Table) ForeignKeys {
	return list.Where(func(k ForeignKey) bool { return k.IsAmong(k.Child, tables) || k.IsAmong(k.Parent, tables) })
}

// Enabled returns the keys that are not disabled.
func (list ForeignKeys) Enabled() ForeignKeys {
	return list.Where(func(k ForeignKey) bool { return !k.IsDisabled })
}

// Checked returns the keys that the session checks.
func (list ForeignKeys) Checked() ForeignKeys {
	return list.Where(func(k ForeignKey) bool { return k.IsChecked })
}

// ToOtherTables returns the keys whose parent is not their child.
func (list ForeignKeys) ToOtherTables() ForeignKeys {
	return list.Where(func(k ForeignKey) bool { return !k.RefersToItself() })
}

// Defined returns the keys as the definition of their child has them.
func (list ForeignKeys) Defined() (keys []plugins.ForeignKey) {
	for _, k := range list {
		keys = append(keys, k.Defined())
	}
	return keys
}

// Close lets a plugins.Pool keep the list.
func (ForeignKeys) Close() error { return nil }

// Lineage names the tables that must have their rows before a certain table. Each name is unique in its database, and the
// same in all sessions. The notes of suspended keys store such names.
type Lineage struct {
	// ID names the table itself. It is empty if the table is missing.
	ID string
	// Ancestors are the tables from which it inherits.
	Ancestors []string
	// Parents are the other tables to which its checked foreign keys refer.
	Parents []string
}

// LineageOf returns the lineage of a table that inherits from none. keys begin at the table. idOf names a parent.
func LineageOf(id string, keys ForeignKeys, idOf func(sqlconn.Table) string) Lineage {
	lineage := Lineage{ID: id}
	for _, k := range keys.Checked() {
		parent := idOf(k.Parent)
		if !k.HasHiddenParent() && parent != id && !slices.Contains(lineage.Parents, parent) {
			lineage.Parents = append(lineage.Parents, parent)
		}
	}
	return lineage
}
