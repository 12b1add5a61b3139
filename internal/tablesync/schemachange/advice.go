package schemachange

import (
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// withoutKeys gives a table all that a foreign key needs, but not that key.
var withoutKeys = remedy.With.To("key,notNull,indexes")

// WithoutKeysHint is a sentence that says how a table does without its foreign keys.
func WithoutKeysHint(table string, m plugins.Migration) plugins.Advice {
	return remedy.Hint("To do without the foreign keys of table %s, write %s, and %s", table, withoutKeys, RebuildHint(m))
}

// WithoutKeysIn returns the WithoutKeysHint at the end of a hint. It is empty if the hint has none.
func WithoutKeysIn(hint plugins.Advice) plugins.Advice {
	return remedy.FromSentence(hint, withoutKeys)
}
