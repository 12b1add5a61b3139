package clickhouse

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// withOwnType gives a wanted column of texts the type of its UUIDs or arrays. A sorting key cannot have NULL in an array.
func (c column) withOwnType(source plugins.Column, isInKey bool) column {
	c.hasOddArrays = schemachange.HasOddArrays(source)
	switch {
	case source.IsUUID:
		c.typeName, c.former = strings.Replace(c.typeName, "String", "UUID", 1), "String"
	case source.IsArray() && !isInKey:
		element := hivetype.ElementOf(source)
		c.isRequired, c.former = c.refusesNull(), "String"
		c.typeName = withNull(column{typeName: typeFor(element)}.withOwnType(element, false).typeName)
		for range source.List.Dimensions {
			c.typeName = "Array(" + c.typeName + ")"
		}
		if element.Kind == plugins.KindBytes {
			c.comment = binaryComment
		}
	}
	return c
}

// element returns the type of the innermost values of an Array, and their depth. It returns nil for all other types.
func (t *valueType) element() (_ *valueType, dimensions int) {
	for ; t.layout == arrayLayout; t = t.parts[0] {
		dimensions++
	}
	if dimensions == 0 || t.Kind == plugins.KindJSON {
		return nil, 0
	}
	return t, dimensions
}

// takeValuesOf sets the kind in which the type gets the values of a source. The server has no Nullable(Array).
func (t *valueType) takeValuesOf(source plugins.Column) {
	switch element, dimensions := t.element(); {
	case element != nil && source.IsArray():
		element.takeValuesOf(source.List.Element)
		t.List = &plugins.List{Element: element.Column, Dimensions: dimensions, EmptyForNull: true}
	case t.layout == stringLayout && source.Kind == plugins.KindBytes:
		t.Kind = plugins.KindBytes
	case t.layout == timeLayout && source.Kind != plugins.KindTimestamp && source.Kind != plugins.KindString:
		t.Kind = plugins.KindDatetime
	}
}

// sourceColumn returns the column in which a reader delivers the values.
func (t *valueType) sourceColumn() plugins.Column {
	c := t.Column
	c.IsUUID = t.layout == uuidLayout
	if element, _ := t.element(); element != nil {
		c.List = &plugins.List{Element: element.Column}
	}
	return c
}

// noteOwnTypes notes the columns to which the next plan of this run could give another type, because weft has chosen theirs.
func (w *writer) noteOwnTypes(wanted, written []column, mayRebuild bool) {
	w.mayRetype = map[string]bool{}
	for i, c := range wanted {
		w.mayRetype[c.name] = mayRebuild && c.choice.Type == "" && compact(c.typeName) == compact(written[i].typeName)
	}
}

// commentFor returns the comment that a wanted column asks for, if it has another type. The text of an array is no bytes.
func (c column) commentFor(typeName string) string {
	if c.comment == binaryComment && c.former != "" && !strings.HasPrefix(typeName, "Array(") {
		return ""
	}
	return c.comment
}

// beginsEmpty reports whether the old rows of a table show in a new column what a NULL of the source becomes.
func (c column) beginsEmpty() bool {
	return c.isNullable() || c.former != "" && !c.refusesNull() && !c.isRequired
}
