package clickhouse

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// replacing describes a ReplacingMergeTree of the owner into which a sync writes. The table keeps its engine.
type replacing struct {
	// Filled has the column of the version if weft fills it, and then that of the flag if weft fills that too.
	Filled []string `json:"filled,omitempty"`
}

// fills may be called on nil.
func (r *replacing) fills(column string) bool { return r != nil && slices.Contains(r.Filled, column) }

func (t *table) isOwnersReplacing() bool { return t.replacesRows() && !t.isVersioned() }

// engineColumns returns the version and the flag of a local ReplacingMergeTree, as far as it has them.
func (t *table) engineColumns() []string {
	_, list, _ := strings.Cut(parseDefinition(t.definition).clause("ENGINE ="), "(")
	return mapped(arguments(strings.TrimSuffix(list, ")")), unquoted)
}

// planReplacing refuses a table whose key or version would lose rows or changes.
func (m *migrator) planReplacing() error {
	d := &m.design
	d.Replacing, d.WasVersioned, d.Key = new(replacing), true, m.keyOfVersions(m.driver.Have.Key)
	if d.Key == nil {
		return m.refuseOrder()
	}
	if parseDefinition(m.table.definition).clause("ORDER BY") == "" {
		return fault.Fatal(plugins.ReasonSchema, "create the table with ORDER BY", "weft cannot tell the version of %s, because its engine has the old syntax", m.subject())
	}
	for i, name := range m.table.engineColumns() {
		c := m.table.columns[indexOf(m.table.columns, name)]
		_, err := strconv.Atoi(c.expression)
		hasNoValue := indexOf(m.wanted, name) < 0 && (c.source == "" || err == nil)
		isVersion, holdsTime := i == 0, slices.Contains(wideIntegers, c.typeName)
		switch {
		case hasNoValue && (!isVersion || holdsTime):
			d.Replacing.Filled = append(d.Replacing.Filled, name)
		case hasNoValue && c.source == "" && m.config.readsChanges():
			return m.refuseVersion(c)
		default:
			return nil
		}
	}
	return nil
}

// wideIntegers hold the versions of weft, which are times in microseconds.
var wideIntegers = []string{"Int64", "UInt64", "Int128", "UInt128", "Int256", "UInt256"}

func (m *migrator) refuseOrder() error {
	why, hint := "the source has no primary key", remedy.Hint("name a unique key of the source with %s, or sync into a MergeTree", remedy.Key)
	if key := m.sourceKey(); m.uniqueKey(m.source, m.wanted, key) != nil {
		why = "that lacks " + join(without(key, m.driver.Have.Key), identifier) + " of the source's key"
		hint = remedy.Hint("sync into a table whose ORDER BY has that key")
	} else if len(key) > 0 {
		why = "the source does not declare (" + strings.Join(key, ", ") + ") as unique"
	}
	return fault.Fatal(plugins.ReasonSchema, remedy.Hint("%s. To let the server merge the rows, use %s", hint, remedy.Command("copy", "--replace")),
		"the key of %s does not allow a sync: the table keeps one row for each value of ORDER BY (%s), but %s",
		m.subject(), strings.Join(m.driver.Have.Key, ", "), why)
}

func (m *migrator) refuseVersion(c column) error {
	hint := remedy.Hint("compute it from the source with %s", remedy.Column)
	if strings.HasPrefix(c.typeName, "DateTime") || strings.HasSuffix(c.typeName, "Int32") {
		statement := fmt.Sprintf("ALTER TABLE %s MODIFY COLUMN %s DEFAULT now()", tableName{m.Database, m.Table}.quoted(), identifier(c.name))
		hint = remedy.Hint("%s, or run %s", hint, remedy.SQL(statement))
	}
	return fault.Fatal(plugins.ReasonSchema, hint, "the version of %s does not allow a sync of changes: the job has no column %q, and %s cannot hold the versions of weft",
		m.subject(), c.name, c.typeName)
}
