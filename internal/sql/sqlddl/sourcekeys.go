package sqlddl

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/plugins"
)

// sourceTexts says how a source compares texts. The key is plugins.Definition.System, because a stored plan has only that.
var sourceTexts = map[string]struct {
	padsChar          bool // values of the type char have trailing spaces, which comparisons ignore
	isBinaryByDefault bool // exactly the columns without a collation are case-sensitive
	omitsCaseless     bool // collations that ignore case are not built in, so the definition omits them
}{
	"postgresql": {padsChar: true, omitsCaseless: true},
	"oracle":     {padsChar: true, isBinaryByDefault: true},
	"sqlserver":  {padsChar: true},
	"sqlite":     {isBinaryByDefault: true},
}

// IsUnique reports whether the columns at the indexes of key include a unique key of the rows that are read.
func IsUnique(source *plugins.Definition, columns []plugins.Column, key []int) bool {
	isIncluded := func(names []string) bool {
		return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool {
			return !slices.ContainsFunc(key, func(i int) bool { return columns[i].Name == name })
		})
	}
	return isIncluded(source.Key) ||
		slices.ContainsFunc(source.Indexes, func(index plugins.Index) bool { return index.Unique && isIncluded(ColumnsOf(index)) })
}

// IsCaseSensitive reports whether texts that differ in case are different keys in column i of the source.
func IsCaseSensitive(source *plugins.Definition, columns []plugins.Column, i int) bool {
	declared, collation := source.Columns[i].Type, strings.ToLower(source.Columns[i].Collation)
	switch texts := sourceTexts[source.System]; {
	case columns[i].Kind != plugins.KindString:
		return false
	case texts.omitsCaseless:
		isText := declared == "text" || strings.HasPrefix(declared, "character")
		return isText && !omission.Has(source, omission.Collation, columns[i].Name)
	case texts.isBinaryByDefault:
		return collation == ""
	}
	return strings.Contains(collation, "_bin") || strings.Contains(collation, "_cs")
}
