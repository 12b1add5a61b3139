package mongodb

import (
	"math"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/weft-hadoop/weft/plugins"
)

// An integer becomes a long, so that a field has one type in all documents, whatever width its source has today.

// narrowColumns names the columns that become ints: the job has cast them so, or the validator asks for it. c may be nil.
func (t *target) narrowColumns(c *mongo.CollectionSpecification) (names []string) {
	for i, column := range t.layout.columns {
		isCast := t.setup.Transform != nil && t.setup.Transform.Changes(column.Name) && column.Length > 0 && column.Length <= 4
		isInteger := column.Kind == plugins.KindInt64 || column.Kind == plugins.KindUint64
		if isInteger && t.tool() == native && (isCast && !slices.Contains(t.layout.key, i) || needsInt(c, column.Name)) {
			names = append(names, column.Name)
		}
	}
	return names
}

// needsInt reports whether the JSON Schema of a collection takes an int for a field, but no long.
func needsInt(c *mongo.CollectionSpecification, field string) bool {
	types := declaredTypes(c, field)
	return slices.Contains(types, "int") && !slices.Contains(types, "long") && !slices.Contains(types, "number")
}

// declaredTypes returns those that the JSON Schema of a collection takes for a field; nil if it names none. c may be nil.
func declaredTypes(c *mongo.CollectionSpecification, field string) (types []string) {
	if c == nil {
		return nil
	}
	declared := c.Options.Lookup("validator", "$jsonSchema", "properties", field, "bsonType")
	if one, ok := declared.StringValueOK(); ok {
		return []string{one}
	}
	if declared.Type != bson.TypeArray || declared.Unmarshal(&types) != nil {
		return nil
	}
	return types
}

// narrowed turns the longs in a value into ints, as far as they fit.
func narrowed(value any) any {
	switch v := value.(type) {
	case int64:
		if v >= math.MinInt32 && v <= math.MaxInt32 {
			return int32(v)
		}
	case bson.A:
		for i := range v {
			v[i] = narrowed(v[i])
		}
	case bson.D:
		for i := range v {
			v[i].Value = narrowed(v[i].Value)
		}
	}
	return value
}

// hasSmallLong reports whether a value has a long that relaxed JSON cannot tell from an int.
func hasSmallLong(value bson.RawValue) bool {
	if n, ok := value.Int64OK(); ok {
		return n >= math.MinInt32 && n <= math.MaxInt32
	}
	if value.Type != bson.TypeEmbeddedDocument && value.Type != bson.TypeArray {
		return false
	}
	values, _ := bson.Raw(value.Value).Values() // the server has sent it
	return slices.ContainsFunc(values, hasSmallLong)
}
