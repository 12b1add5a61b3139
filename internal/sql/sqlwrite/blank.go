package sqlwrite

import "github.com/weft-hadoop/weft/plugins"

// BlankIsNull reports whether blank text becomes NULL in non-text columns. The setting emptyAsNull
// decides. Its default is true in FlinkX and DataX jobs.
func BlankIsNull(setting *bool, d plugins.Dialect) bool {
	if setting != nil {
		return *setting
	}
	return d == plugins.DialectFlinkX || d == plugins.DialectDataX
}
