package mongodb

import (
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/format/fieldpath"
	"github.com/weft-hadoop/weft/plugins"
)

// dottedFields is a document that the projection computes. It has the wanted fields whose own names have dots, because a
// projection takes each dot for a step.
const dottedFields = "_weft_dotted"

// projectionOf lets only the fields of some columns travel. It returns nil if they need whole documents.
func projectionOf(columns []plugins.Column) bson.D {
	var paths []string
	var dotted bson.A
	for _, c := range columns {
		path := fieldpath.Parse(c.Name)
		isUnfit := func(step string) bool { return step == "" || step[0] == '$' || strings.Contains(step, "\x00") }
		if isWholeDocument(c) || slices.ContainsFunc(path.Outer(), isUnfit) {
			return nil
		}
		paths = append(paths, strings.Join(path.Outer(), "."))
		if path.IsNested() {
			dotted = append(dotted, c.Name)
		}
	}
	projection := bson.D{}
	paths = slices.Compact(slices.Sorted(slices.Values(append(paths, idField))))
	for _, path := range paths {
		if !slices.ContainsFunc(paths, func(outer string) bool { return strings.HasPrefix(path, outer+".") }) { // the server refuses both
			projection = append(projection, bson.E{Key: path, Value: 1})
		}
	}
	if dotted == nil {
		return projection
	}
	wanted := bson.M{"input": bson.M{"$objectToArray": "$$ROOT"}, "cond": bson.M{"$in": bson.A{"$$this.k", bson.M{"$literal": dotted}}}}
	return append(projection, bson.E{Key: dottedFields, Value: bson.M{"$arrayToObject": bson.M{"$filter": wanted}}})
}

func isWholeDocument(c plugins.Column) bool {
	return c.Name == documentColumn || c.Name == bsonColumn && c.Kind == plugins.KindBytes
}

// fields is the fieldpath.Tree of BSON.
type fields struct{}

// Child implements fieldpath.Tree. The items of an array have their places as names.
func (fields) Child(parent bson.RawValue, step string) (bson.RawValue, bool) {
	if parent.Type != bson.TypeEmbeddedDocument && parent.Type != bson.TypeArray {
		return bson.RawValue{}, false
	}
	child := bson.Raw(parent.Value).Lookup(step)
	if child.IsZero() && strings.Contains(step, ".") {
		child = bson.Raw(parent.Value).Lookup(dottedFields, step)
	}
	return child, !child.IsZero()
}

// IsArray implements fieldpath.Tree.
func (fields) IsArray(value bson.RawValue) bool { return value.Type == bson.TypeArray }
