package mongodb

import (
	"context"
	"errors"
	"maps"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/plugins"
)

// Arrays and UUIDs get the types of BSON, unless their field has had strings. A collection has no schema, so
// recordsCollection keeps each decision. That spares later plans the search for a value.

// fieldTypes is the document with the decisions for one collection.
type fieldTypes struct {
	// UUID is that of the collection.
	UUID string `bson:"uuid"`
	// Texts names the fields that keep their strings, and Own the others.
	Texts []string `bson:"texts"`
	Own   []string `bson:"own"`
}

// typesID is the _id of its fieldTypes. No collection has a $ in its name.
func (t *target) typesID() string { return t.Collection + "$types" }

func hasOwnType(c plugins.Column) bool { return c.IsArray() || c.IsUUID }

// loadFieldTypes returns no fields if the collection has been created again, or if the user may not read them.
func (t *target) loadFieldTypes(ctx context.Context) (fieldTypes, error) {
	uuid, err := t.currentUUID(ctx)
	stored := fieldTypes{UUID: uuid}
	if uuid == "" {
		return stored, err
	}
	err = t.records().FindOne(ctx, bson.M{idField: t.typesID(), "uuid": uuid}).Decode(&stored)
	if errors.Is(err, mongo.ErrNoDocuments) || hasCode(err, codeUnauthorized) {
		err = nil
	}
	return stored, t.failure("read "+recordsCollection+" for", err)
}

// chooseTexts sets survey.Texts. c is nil if the collection is missing.
func (t *target) chooseTexts(ctx context.Context, c *mongo.CollectionSpecification, columns []plugins.Column) error {
	t.survey.Texts = nil
	if c == nil || !slices.ContainsFunc(columns, hasOwnType) {
		return nil
	}
	stored, err := t.loadFieldTypes(ctx)
	if err != nil {
		return err
	}
	for _, column := range columns {
		isText := slices.Contains(stored.Texts, column.Name)
		switch declared := declaredTypes(c, column.Name); {
		case !hasOwnType(column):
			continue
		case declared != nil:
			isText = slices.Contains(declared, "string")
		case !isText && !slices.Contains(stored.Own, column.Name):
			if isText, err = t.hadStrings(ctx, column.Name); err != nil {
				return err
			}
		}
		if isText {
			t.survey.Texts = append(t.survey.Texts, column.Name)
		}
	}
	return nil
}

// hadStrings asks the first document with a value. A synced collection without documents may have had strings, too.
func (t *target) hadStrings(ctx context.Context, field string) (bool, error) {
	hasValue := bson.M{field: bson.M{"$type": bson.A{"string", "array", "binData"}}}
	document, err := t.collection.FindOne(ctx, hasValue, options.FindOne().SetProjection(bson.M{field: 1})).Raw()
	if !errors.Is(err, mongo.ErrNoDocuments) {
		return err == nil && document.Lookup(field).Type == bson.TypeString, t.failure("read", err)
	}
	if document, err = t.first(ctx, options.FindOne()); document != nil || err != nil || !t.config.syncs() {
		return false, err
	}
	record, err := t.LoadRecord(ctx)
	return record.Text != "", err
}

// storeFieldTypes adds the decisions of the plan to the stored ones. A copy needs no privilege for that.
func (t *target) storeFieldTypes(ctx context.Context) error {
	if !slices.ContainsFunc(t.setup.Columns, hasOwnType) {
		return nil
	}
	stored, err := t.loadFieldTypes(ctx)
	if err != nil {
		return err
	}
	isText := map[string]bool{}
	for _, name := range slices.Concat(stored.Own, stored.Texts) {
		isText[name] = slices.Contains(stored.Texts, name)
	}
	for _, c := range t.setup.Columns {
		if hasOwnType(c) {
			isText[c.Name] = slices.Contains(t.survey.Texts, c.Name)
		}
	}
	next := fieldTypes{UUID: stored.UUID}
	for _, name := range slices.Sorted(maps.Keys(isText)) {
		if isText[name] {
			next.Texts = append(next.Texts, name)
		} else {
			next.Own = append(next.Own, name)
		}
	}
	if slices.Equal(next.Texts, stored.Texts) && slices.Equal(next.Own, stored.Own) {
		return nil
	}
	_, err = t.records().ReplaceOne(ctx, bson.M{idField: t.typesID()}, next, options.Replace().SetUpsert(true))
	if hasCode(err, codeUnauthorized) {
		return nil
	}
	return t.failure("write "+recordsCollection+" for", err)
}

// storedColumns returns the columns as the documents have them. An array in a key stays a text, because _id takes none.
func (t *target) storedColumns(columns []plugins.Column, key []string) []plugins.Column {
	stored := slices.Clone(columns)
	for i, c := range columns {
		switch kind, isDeclared := t.survey.Numbers[c.Name]; {
		case isDeclared && !slices.Contains(key, c.Name):
			stored[i] = plugins.Column{Name: c.Name, Kind: kind, Nullable: true}
		case slices.Contains(t.survey.Texts, c.Name), c.IsArray() && slices.Contains(key, c.Name):
			stored[i] = c.AsText()
		case c.IsArray():
			element := c.List.Element
			if element.Kind == plugins.KindDatetime || element.Kind == plugins.KindTimestamp {
				element.Scale = min(element.Scale, dateDigits)
			}
			stored[i].Kind, stored[i].List = plugins.KindJSON, &plugins.List{Element: element, TextForMisfit: true}
		}
	}
	return stored
}

// betterTypes names the fields that keep their strings.
func (t *target) betterTypes() (list []plugins.BetterType) {
	for _, c := range t.setup.Columns {
		if !slices.Contains(t.survey.Texts, c.Name) {
			continue
		}
		better := plugins.BetterType{Column: c.Name, Type: "string", Better: "UUID", Hint: "drop the collection, and run the job again"}
		if c.IsArray() {
			better.Better = "array"
		}
		list = append(list, better)
	}
	return list
}
