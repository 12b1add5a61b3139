package mongodb

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The key of a row usually becomes _id. The documents of an application have ids of their own. A row then finds its document
// by the fields of the key, for which the collection needs a unique index.

// chooseKey fills layout. It refuses a collection in which a row might not meet its own document. c may be nil.
func (t *target) chooseKey(ctx context.Context, c *mongo.CollectionSpecification, columns []plugins.Column) (err error) {
	if t.survey.KeyFields != nil { // of an earlier plan
		t.survey.KeyFields, t.survey.HasOwnIDs = nil, false
	}
	var isImplied bool
	if t.layout, isImplied, err = t.layoutOf(columns); err != nil {
		return err
	}
	fitting, foreign, err := t.countOuterIDs(ctx)
	t.survey.HadRows = fitting+foreign > 0
	if err != nil || t.dialect != plugins.DialectNative || fitting > 0 && foreign == 0 {
		return err
	}
	isForeign := foreign > 0 || t.layout.keyFields() != nil && needsObjectIDs(c)
	if isForeign && isImplied && t.config.WriteMode == modeInsert {
		t.survey.HasOwnIDs, t.layout.key = true, nil
		return nil
	}
	notes, err := t.loadNotes(ctx)
	if err != nil || !isForeign && !notes.HasOwnIDs {
		return err
	}
	refusal := t.checkKeyFields(ctx)
	switch {
	case refusal == nil:
		t.survey.KeyFields, t.survey.HasOwnIDs = t.layout.keyFields(), fitting == 0
		t.layout, _, err = t.layoutOf(columns)
		return err
	case plugins.ReasonOf(refusal) != plugins.ReasonSchema:
	case !isForeign:
		return nil
	case t.config.syncs() && t.config.Sync.Removes() && !notes.HasOwnIDs:
		// A sync deletes the foreign documents of a collection whose ids it has made before.
		if record, err := t.LoadRecord(ctx); record.Text != "" || err != nil {
			return err
		}
	}
	return refusal
}

// countOuterIDs says how many of the documents with the lowest and the highest _id have the key of the rows.
func (t *target) countOuterIDs(ctx context.Context) (fitting, foreign int, _ error) {
	if t.config.Truncate { // none of them stays
		return 0, 0, nil
	}
	for _, direction := range []int{1, -1} {
		switch document, err := t.first(ctx, options.FindOne().SetSort(byID(direction))); {
		case document == nil:
			return fitting, foreign, err
		case t.layout.hasKeyOf(document):
			fitting++
		default:
			foreign++
		}
	}
	return fitting, foreign, nil
}

// keyFields names the columns of _id, if the documents also have them as fields.
func (l layout) keyFields() []string {
	if names := l.names(l.key); l.match == nil && !slices.Contains(names, idField) {
		return names
	}
	return nil
}

// checkKeyFields fails with ReasonSchema unless each row would find at most one document by the fields of its key.
func (t *target) checkKeyFields(ctx context.Context) error {
	indexes, err := t.visibleIndexes(ctx)
	at := slices.IndexFunc(indexes, func(x index) bool { return x.identifiesBy(t.layout.keyFields()) })
	switch {
	case err != nil:
		return err
	case at < 0:
		return t.otherKeyError()
	case !t.survey.HadRows:
		return nil
	}
	return t.checkKeyTypes(ctx, indexes[at])
}

// identifiesBy reports whether a unique index has all documents with values in some fields, and serves a search for these.
func (x index) identifiesBy(fields []string) bool {
	parts, _ := x.Key.Elements() // the server has sent them
	conditions, _ := x.Filter.Elements()
	isForeign := func(e bson.RawElement) bool { return !slices.Contains(fields, e.Key()) }
	leavesOutValues := func(e bson.RawElement) bool {
		condition, _ := e.Value().DocumentOK()
		operators, _ := condition.Elements()
		return isForeign(e) || len(operators) != 1 || operators[0].Key() != "$exists"
	}
	return x.Unique && x.Collation == nil && !slices.ContainsFunc(parts, isForeign) && !slices.ContainsFunc(conditions, leavesOutValues)
}

// checkKeyTypes looks at both ends of the index, which sorts by type first. The number 7 would not find the string "7".
func (t *target) checkKeyTypes(ctx context.Context, x index) error {
	hasKey := bson.M{}
	for _, name := range t.layout.keyFields() {
		hasKey[name] = bson.M{"$ne": nil}
	}
	parts, _ := x.Key.Elements() // the server has sent them
	for _, direction := range []int{1, -1} {
		var order bson.D
		for _, part := range parts {
			sign := direction
			if way, _ := part.Value().AsInt64OK(); way < 0 {
				sign = -direction
			}
			order = append(order, bson.E{Key: part.Key(), Value: sign})
		}
		document, err := t.collection.FindOne(ctx, hasKey, options.FindOne().SetSort(order)).Raw()
		if errors.Is(err, mongo.ErrNoDocuments) {
			return nil
		} else if err != nil {
			return t.failure("read", err)
		}
		for _, i := range t.layout.key {
			if c := &t.layout.columns[i]; !canFind(c, document.Lookup(c.Name)) {
				hint := remedy.Hint("give the column the type of the field, as in %s", remedy.Column.To(c.Name+"=cast("+c.Name+" as string)"))
				return fault.Fatal(plugins.ReasonSchema, hint, "the key %s is %s, but %s has values of the type %s there, so rows would not meet their documents",
					c.Name, c.Kind, t.namespace(), document.Lookup(c.Name).Type)
			}
		}
	}
	return nil
}

// canFind reports whether the server takes some value of a column for a stored one. No Decimal128 equals the double 0.1.
func canFind(c *plugins.Column, stored bson.RawValue) bool {
	if x, isDouble := stored.DoubleOK(); isDouble && c.Kind == plugins.KindDecimal && x != math.Trunc(x) {
		return false
	}
	return hasTypeOf(c, stored)
}

func (t *target) otherKeyError() error {
	hint := remedy.Hint("give the key the same columns, order and types. %s deletes all documents first", remedy.Replace)
	if t.config.syncs() {
		hint = remedy.Hint("name the old key with %s, or %s", remedy.Key.Named("idColumn"), t.reloadHint())
	}
	if fields := t.layout.keyFields(); fields != nil {
		parts := make([]string, len(fields))
		for i, name := range fields {
			parts[i] = fmt.Sprintf("%q: 1", name)
		}
		command := fmt.Sprintf("db.getCollection(%q).createIndex({%s}, {unique: true, sparse: true, name: %q})",
			t.Collection, strings.Join(parts, ", "), strings.Join(fields, "_")+"_key")
		hint = remedy.Hint("to keep the ids and the other fields, give the key a unique index without a filter or a collation: %s. Otherwise %s", command, hint)
	}
	return fault.Fatal(plugins.ReasonSchema, hint,
		"the documents of %s have another kind of key than the rows, so rows would not meet their documents", t.namespace())
}
