package mongodb

import (
	"bytes"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// maxDocumentBytes is the server's limit.
const maxDocumentBytes = 16 << 20

// layout says how a row becomes a document.
type layout struct {
	columns []plugins.Column
	isWhole bool         // the last column has whole documents
	key     []int        // the columns of _id
	match   []int        // the columns by which a row finds its document, if that is not _id
	old     []oldEncoder // nil in native jobs
	// replaces says that an upsert keeps no other fields of a document.
	replaces bool
	// optional names the fields that a NULL leaves out.
	optional []string
	// isNarrow has the columns whose longs become ints.
	isNarrow []bool
	// newID gives a row without a key its _id. Without it the driver or the server does.
	newID func() bson.ObjectID
}

func newLayout(columns []plugins.Column, key, match []string) (l layout, err error) {
	l.columns = columns
	isBSON := len(columns) == 1 && columns[0].Name == bsonColumn && columns[0].Kind == plugins.KindBytes && len(key) == 0
	l.isNarrow = make([]bool, len(columns))
	isExport := len(columns) == 2 && slices.Equal(key, []string{idField}) && isWholeDocument(columns[1]) &&
		(columns[1].Name == bsonColumn || columns[1].Kind == plugins.KindJSON || columns[1].Kind == plugins.KindString)
	if l.isWhole = (isBSON || isExport) && len(match) == 0; l.isWhole {
		return l, nil
	}
	var names []string
	for _, c := range columns {
		isReserved := c.Name == bsonColumn || c.Name == documentColumn || c.Name == idField && !slices.Equal(key, []string{idField})
		if isReserved || c.Name == "" || c.Name[0] == '$' || strings.Contains(c.Name, ".") || slices.Contains(names, c.Name) {
			return l, fault.Fatal(plugins.ReasonSchema, remedy.Hint("give it another name with %s", remedy.RenameColumn), "column %q cannot be a field: its name is empty, repeated or reserved, or has a dot", c.Name)
		}
		names = append(names, c.Name)
	}
	if l.key, err = l.find(key); err == nil {
		l.match, err = l.find(match)
	}
	return l, err
}

func (l layout) find(key []string) (indexes []int, _ error) {
	for _, name := range key {
		i := slices.IndexFunc(l.columns, func(c plugins.Column) bool { return c.Name == name })
		if i < 0 {
			return nil, fault.Fatal(plugins.ReasonConfig, remedy.Hint("correct %s or %s",
				remedy.Key.Named("idColumn"), remedy.Writer("replaceKey", "")), "the key has the column %s, but the rows do not", name)
		}
		if l.columns[i].Kind == plugins.KindJSON && name != idField {
			return nil, fault.Fatal(plugins.ReasonSchema, "give it another type", "the key %s is JSON", name)
		}
		indexes = append(indexes, i)
	}
	return indexes, nil
}

func (l layout) names(indexes []int) (names []string) {
	for _, i := range indexes {
		names = append(names, l.columns[i].Name)
	}
	return names
}

// keyColumns returns those by which rows find their documents, also beside a whole one. It is nil if there are none.
func (l layout) keyColumns() []int {
	if l.match != nil {
		return l.match
	}
	if l.isWhole && len(l.columns) == 2 {
		return []int{0}
	}
	return l.key
}

func (l layout) hasID() bool { return l.isWhole || l.key != nil }

// id returns the value of the key, or a document of its values if it has several.
func (l layout) id(fields bson.D) any {
	if len(l.key) == 1 {
		return fields[l.key[0]].Value
	}
	var id bson.D
	for _, i := range l.key {
		id = append(id, fields[i])
	}
	return id
}

// hasKeyOf reports whether the _id of a stored document is made from the key, and the fields of replaceKey have
// the types of their columns.
func (l layout) hasKeyOf(document bson.Raw) bool {
	fields := make(bson.D, len(l.columns))
	for _, i := range slices.Concat(l.key, l.match) {
		c := &l.columns[i]
		value := document.Lookup(c.Name)
		if value.IsZero() && l.key == nil {
			continue
		}
		if !hasTypeOf(c, value) {
			return false
		}
		fields[i] = bson.E{Key: c.Name, Value: value}
	}
	if l.key == nil {
		return true
	}
	want, err := bson.Marshal(bson.M{idField: l.id(fields)})
	return err == nil && bson.Raw(want).Lookup(idField).Equal(document.Lookup(idField))
}

// hasTypeOf reports whether a column could have delivered a stored value.
func hasTypeOf(c *plugins.Column, value bson.RawValue) bool {
	var v plugins.Vector
	v.Reset(c.Kind)
	return appendValue(&v, c, value) == nil && (c.Kind != plugins.KindString || value.Type == stringTypeOf(c))
}

func (l layout) valueOf(b *plugins.Batch, column, row int) (any, error) {
	if l.old != nil {
		return l.old[column].valueOf(&l.columns[column], &b.Columns[column], row)
	}
	value, err := ownValueOf(&l.columns[column], &b.Columns[column], row)
	if l.isNarrow[column] {
		value = narrowed(value)
	}
	return value, err
}

// document encodes a row.
func (l layout) document(b *plugins.Batch, row int) (bson.Raw, *plugins.RowError) {
	refuse := func(column string, code plugins.RowCode, cause string) (bson.Raw, *plugins.RowError) {
		return nil, &plugins.RowError{Index: row, Column: column, Code: code, Cause: cause}
	}
	if l.isWhole {
		last := len(l.columns) - 1
		document := bson.Raw(b.Columns[last].Bytes(row))
		if l.columns[last].Name == documentColumn {
			text := document
			if document = nil; bson.UnmarshalExtJSON(text, false, &document) != nil {
				document = nil
			}
		}
		if document.Validate() != nil || document.Lookup(idField).IsZero() {
			return refuse(l.columns[last].Name, plugins.RowFormat, "the value is no document with an _id")
		}
		if len(document) > maxDocumentBytes {
			return refuse("", plugins.RowTooLarge, "the document has more than 16 MiB")
		}
		return document, nil
	}
	fields := make(bson.D, len(l.columns), len(l.columns)+1)
	for i := range l.columns {
		name := l.columns[i].Name
		value, err := l.valueOf(b, i, row)
		if err != nil {
			return refuse(name, plugins.RowConversion, err.Error())
		}
		if value == nil && (slices.Contains(l.key, i) || slices.Contains(l.match, i)) {
			return refuse(name, plugins.RowNull, "the key is NULL")
		}
		fields[i] = bson.E{Key: name, Value: value}
	}
	if l.newID != nil {
		fields = slices.Insert(fields, 0, bson.E{Key: idField, Value: l.newID()})
	} else if l.key != nil && l.columns[l.key[0]].Name != idField {
		fields = slices.Insert(fields, 0, bson.E{Key: idField, Value: l.id(fields)})
	}
	if l.optional != nil {
		fields = slices.DeleteFunc(fields, func(e bson.E) bool { return e.Value == nil && slices.Contains(l.optional, e.Key) })
	}
	document, err := bson.Marshal(fields)
	if err != nil {
		return refuse("", plugins.RowConversion, err.Error())
	}
	if len(document) > maxDocumentBytes {
		return refuse("", plugins.RowTooLarge, "the document has more than 16 MiB")
	}
	return document, nil
}

// filterOf selects the stored document of a row by its key, or else by all its fields.
func (l layout) filterOf(document bson.Raw) bson.M {
	if l.match == nil && l.hasID() {
		return withID(document.Lookup(idField))
	}
	filter := bson.M{}
	for i, c := range l.columns {
		if value := document.Lookup(c.Name); !value.IsZero() && (l.match == nil || slices.Contains(l.match, i)) {
			filter[c.Name] = bson.M{"$eq": value}
		}
	}
	return filter
}

// isKept reports whether an upsert leaves a field of a stored document alone. A key there may be another type of number.
func (l layout) isKept(field string) bool {
	return field == idField || !l.replaces && slices.ContainsFunc(l.match, func(i int) bool { return l.columns[i].Name == field })
}

// upsert returns the operation that stores a document by its key.
func (l layout) upsert(document bson.Raw) mongo.WriteModel {
	if l.replaces {
		return mongo.NewReplaceOneModel().SetFilter(l.filterOf(document)).SetReplacement(document).SetUpsert(true)
	}
	fields, _ := document.Elements() // weft has made it
	update := map[string]bson.D{}
	for _, e := range fields {
		operator := "$set"
		if l.isKept(e.Key()) {
			operator = "$setOnInsert"
		}
		update[operator] = append(update[operator], bson.E{Key: e.Key(), Value: e.Value()})
	}
	for _, name := range l.optional {
		if document.Lookup(name).IsZero() {
			update["$unset"] = append(update["$unset"], bson.E{Key: name, Value: true})
		}
	}
	return mongo.NewUpdateOneModel().SetFilter(l.filterOf(document)).SetUpdate(update).SetUpsert(true)
}

// isStoredIn reports whether an upsert of a document would leave the stored one as it is.
func (l layout) isStoredIn(document, stored bson.Raw) bool {
	if isEqual := bytes.Equal(document, stored); isEqual || l.isWhole {
		return isEqual
	}
	fields, _ := document.Elements() // weft has made it
	differs := func(e bson.RawElement) bool { return !l.isKept(e.Key()) && !e.Value().Equal(stored.Lookup(e.Key())) }
	isSurplus := func(name string) bool { return document.Lookup(name).IsZero() && !stored.Lookup(name).IsZero() }
	return !slices.ContainsFunc(fields, differs) && !slices.ContainsFunc(l.optional, isSurplus)
}

func withID(id any) bson.M { return bson.M{idField: bson.M{"$eq": id}} }
