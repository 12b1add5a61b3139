package mongodb

import (
	"slices"

	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/weft-hadoop/weft/plugins"
)

// numberTypes has the names that a JSON Schema has for each kind of number. The first kind that a field takes is chosen.
var numberTypes = []struct {
	kind  plugins.Kind
	names []string
}{
	{plugins.KindDecimal, []string{"decimal"}},
	{plugins.KindFloat64, []string{"double"}},
	{plugins.KindInt64, []string{"long", "int"}},
}

// followValidator sets survey.Numbers and survey.Optional, where the server would refuse the usual form of a value. c may be nil.
func (t *target) followValidator(c *mongo.CollectionSpecification, columns []plugins.Column) {
	t.survey.Numbers, t.survey.Optional = nil, nil
	if c == nil || t.tool() != native || !isEnforced(c) {
		return
	}
	t.survey.Numbers = map[string]plugins.Kind{}
	for _, column := range columns {
		declared := declaredTypes(c, column.Name)
		if declared != nil && !slices.Contains(declared, "null") {
			t.survey.Optional = append(t.survey.Optional, column.Name)
		}
		if column.Kind != plugins.KindInt64 && column.Kind != plugins.KindDecimal || slices.Contains(declared, "number") {
			continue
		}
		var taken []plugins.Kind
		for _, number := range numberTypes {
			if slices.ContainsFunc(number.names, func(name string) bool { return slices.Contains(declared, name) }) {
				taken = append(taken, number.kind)
			}
		}
		if taken != nil && !slices.Contains(taken, column.Kind) {
			t.survey.Numbers[column.Name] = taken[0]
		}
	}
}

// needsObjectIDs reports whether the validator takes no other _id. c may be nil.
func needsObjectIDs(c *mongo.CollectionSpecification) bool {
	return slices.Equal(declaredTypes(c, idField), []string{"objectId"}) && isEnforced(c)
}

// isEnforced reports whether the server refuses the documents that the validator of a collection does not take.
func isEnforced(c *mongo.CollectionSpecification) bool {
	level, _ := c.Options.Lookup("validationLevel").StringValueOK()
	action, _ := c.Options.Lookup("validationAction").StringValueOK()
	return level != "off" && action != "warn"
}
