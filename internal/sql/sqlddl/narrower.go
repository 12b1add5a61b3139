package sqlddl

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

// narrowerType returns the type of a column of which the source's catalog knows more than the reader's Kind; otherwise
// "". An existing column keeps the type that it has got.
func (d *designer) narrowerType(i int) string {
	var kind plugins.Kind
	isWanted := d.IsNew
	switch {
	case d.sameSystem || d.Definition == nil || i >= len(d.Definition.Columns):
		return ""
	case d.isJSONText(i):
		kind = plugins.KindJSON
		isWanted = isWanted || d.Known != nil && d.Known.Types[d.table.Columns[i].Name] == ""
	case d.traits.NumbersOnlySignedKey && d.isSmallUnsignedIdentity(i):
		kind, isWanted = plugins.KindInt64, isWanted && d.With(WithIdentity)
	default:
		return ""
	}
	name := d.dialect.TypeOf(plugins.Column{Kind: kind}, false).Name
	if isWanted || d.Known != nil && d.Known.Types[d.table.Columns[i].Name] == name {
		return name
	}
	return ""
}

// isJSONText reports whether a column is MariaDB's json, which is read as text. It must be in no index, because the
// target may have none for JSON.
func (d *designer) isJSONText(i int) bool {
	c := d.table.Columns[i]
	if c.Source.Kind != plugins.KindString || d.Definition.Columns[i].Type != "json" || slices.Contains(d.table.Key, c.Name) {
		return false
	}
	return !slices.ContainsFunc(d.source.Indexes, func(index plugins.Index) bool { return slices.Contains(ColumnsOf(index), c.Source.Name) })
}

// isSmallUnsignedIdentity reports whether a column is an unsigned primary key whose counter fits a signed integer.
func (d *designer) isSmallUnsignedIdentity(i int) bool {
	c, identity := d.Columns[i], d.source.Columns[i].Identity
	if c.Kind != plugins.KindUint64 || identity == nil || !slices.Equal(d.source.Key, []string{c.Name}) {
		return false
	}
	_, err := strconv.ParseInt(cmp.Or(identity.Next, "1"), 10, 64)
	return err == nil
}
