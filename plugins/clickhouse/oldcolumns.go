package clickhouse

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// starNames returns the columns of SELECT *.
func starNames(all []column) (names []string) {
	for _, c := range all {
		if c.source == "" || c.source == "DEFAULT" {
			names = append(names, c.name)
		}
	}
	return names
}

// selectedNames returns the columns that the job reads; nil for all. FlinkX takes those of a query by position.
func (c *ReaderConfig) selectedNames(all []column) []string {
	names := c.Column.names()
	if c.isOld() && len(names) == 0 || c.dialect == plugins.DialectFlinkX && c.Query != "" && len(names) == len(all) {
		return starNames(all)
	}
	return names
}

// resolveColumns replaces "*". The old tools fill the table from left to right, and create none.
func (c *WriterConfig) resolveColumns(t *table) error {
	switch c.Column = c.Column.names(); {
	case !c.isOld():
	case t == nil:
		return fault.Fatal(plugins.ReasonNotFound, "create it before the job", "%s does not exist", c.subject())
	case len(c.Column) == 0:
		c.Column = starNames(t.columns)
	}
	return nil
}

// convertAsOldTool gives a column of the target the rules of the job's tool.
func (c *WriterConfig) convertAsOldTool(from plugins.Column, to *valueType, stored column) []plugins.Finding {
	if !c.isOld() {
		return nil
	}
	to.Rules = plugins.RulesOf(c.dialect, "clickhouse")
	if to.layout == timeLayout {
		to.Kind = plugins.KindTimestamp // a time without a zone is in that of the job
	} else if c.dialect == plugins.DialectDataX && (to.Kind == plugins.KindInt64 || to.Kind == plugins.KindUint64) {
		to.Rules = plugins.RulesOf(c.dialect, "hbase") // both writers of DataX cut fractions off
	}
	if to.Nullable {
		return nil
	}
	result := "makes its row dirty, although the job's tool may store the default"
	if stored.source == "" && to.layout != enumLayout && to.layout != tupleLayout {
		to.Nullable, result = true, "becomes zero or empty"
	}
	if !from.Nullable {
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Warn, Key: "column", Text: fmt.Sprintf("the column %q is not Nullable, so a NULL %s", to.Name, result)}}
}

// replacesNull reports whether a value of v is stored as zero in the place of NULL.
func (t *valueType) replacesNull(v *plugins.Vector) bool {
	for row := 0; t.zeroForNull && row < v.Len(); row++ {
		if v.IsNull(row) {
			return true
		}
	}
	return false
}
