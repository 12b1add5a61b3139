package mongodb

import (
	"encoding/hex"
	"encoding/json"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/plugins"
)

// Beside a whole document, the column _id has a text that is different for different ids.

// hasIDTexts reports whether some columns are such a pair.
func hasIDTexts(columns []plugins.Column) bool {
	return len(columns) == 2 && columns[0].Name == idField && columns[0].Kind == plugins.KindString && isWholeDocument(columns[1])
}

// appendID gives a string that could be taken for another type the quotes of JSON.
func appendID(v *plugins.Vector, id bson.RawValue) error {
	text, isString := id.StringValueOK()
	_, notHex := bson.ObjectIDFromHex(text)
	switch {
	case id.IsZero():
		v.AppendNull()
		return nil
	case id.Type == bson.TypeObjectID, isString && notHex != nil && !json.Valid([]byte(text)):
		return appendString(v, id)
	}
	return appendValue(v, &plugins.Column{Kind: plugins.KindJSON}, id)
}

// parseID undoes appendID. Small numbers may come back in another width, which the server takes for equal.
func parseID(text string) (bson.RawValue, error) {
	var id any = text
	if objectID, err := bson.ObjectIDFromHex(text); err == nil {
		id = objectID
	} else if json.Valid([]byte(text)) {
		var wrapped bson.Raw
		err := bson.UnmarshalExtJSON([]byte(`{"v":`+text+"}"), false, &wrapped)
		return wrapped.Lookup("v"), err
	}
	kind, data, err := bson.MarshalValue(id)
	return bson.RawValue{Type: kind, Value: data}, err
}

// idsWithText returns each id that appendString would give a text.
func idsWithText(text string) bson.A {
	ids := bson.A{text}
	if id, err := bson.ObjectIDFromHex(text); err == nil {
		ids = append(ids, id)
	}
	if id, err := bson.ParseDecimal128(text); err == nil {
		ids = append(ids, id)
	}
	if data, err := hex.DecodeString(strings.ReplaceAll(text, "-", "")); err == nil && len(data) == 16 {
		ids = append(ids, bson.Binary{Subtype: bson.TypeBinaryUUID, Data: data})
	}
	return ids
}
