package hivetype

import "github.com/weft-hadoop/weft/plugins"

// The elements of an array of unlimited decimals get these digits, which each target has.
const elementPrecision, elementScale = 38, 18

// ElementOf returns the column from which a target with declared digits takes the type of an array's elements.
func ElementOf(array plugins.Column) plugins.Column {
	element := array.List.Element
	if element.Kind == plugins.KindDecimal && element.Precision == 0 {
		element.Precision, element.Scale = elementPrecision, elementScale
	}
	element.SourceType = ""
	return element
}

// ListOf returns the type of the lists that hold the arrays of a column.
func ListOf(array plugins.Column) *Type {
	t := &Type{Value: ElementOf(array)}
	for range array.List.Dimensions {
		t = &Type{Nesting: Array, Parts: []*Type{t}}
	}
	return t
}

// ListIn describes a nested column whose type is an array of primitive values, at any depth. It returns nil for others.
func ListIn(c plugins.Column) *plugins.List {
	t, err := TypeOf(c)
	if err != nil || t.Nesting != Array {
		return nil
	}
	list := new(plugins.List)
	for ; t.Nesting == Array; t = t.Parts[0] {
		list.Dimensions++
	}
	if t.Nesting != Primitive {
		return nil
	}
	list.Element = t.Value
	return list
}

// TakingArrays lets the column of a target take the arrays of a source, if it has lists.
func TakingArrays(to, from plugins.Column) plugins.Column {
	if from.IsArray() && to.Nested != "" {
		to.List = ListIn(to)
	}
	return to
}
