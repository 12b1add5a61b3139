package mongodb

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"
	"uuid"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/plugins"
)

// javaText writes values as the texts that an old tool makes of them.
type javaText struct {
	tool tool
	zone *time.Location
}

// ofField returns the text of a whole field.
func (j javaText) ofField(s *oldSource, value bson.RawValue) (string, error) {
	switch {
	case value.Type == bson.TypeDateTime:
		return strings.TrimSuffix(value.Time().In(j.zone).Format("2006-01-02 15:04:05.000"), ".000"), nil
	case j.tool == flinkX && (value.Type == bson.TypeArray || value.Type == bson.TypeEmbeddedDocument):
		text, err := j.asJSON(value)
		var indented bytes.Buffer
		err = errors.Join(err, json.Indent(&indented, []byte(text), "", "  "))
		return indented.String(), err
	case j.tool == addax && value.Type == bson.TypeEmbeddedDocument:
		return j.asJSON(value)
	case j.tool != flinkX && value.Type == bson.TypeDouble:
		return withoutExponent(javaDouble(value.Double())), nil
	case value.Type == bson.TypeArray && s.joins():
		return joinMembers(value, s.Splitter, func(e bson.RawElement) (string, error) { return j.toString(e.Value()) })
	}
	return j.toString(value)
}

// toString follows the method of Java. A value for which that gives no usable text becomes JSON.
func (j javaText) toString(value bson.RawValue) (string, error) {
	switch value.Type {
	case bson.TypeString:
		return value.StringValue(), nil
	case bson.TypeObjectID:
		return value.ObjectID().Hex(), nil
	case bson.TypeInt32, bson.TypeInt64:
		return strconv.FormatInt(value.AsInt64(), 10), nil
	case bson.TypeDouble:
		return javaDouble(value.Double()), nil
	case bson.TypeDecimal128:
		return value.Decimal128().String(), nil
	case bson.TypeDateTime:
		text := value.Time().In(j.zone).Format("Mon Jan 02 15:04:05 MST 2006")
		return strings.Replace(text, " +08 ", " CST ", 1), nil // the default zone of old jobs stands for that of China
	case bson.TypeBinary:
		return binaryText(value.Binary()), nil
	case bson.TypeArray:
		text, err := joinMembers(value, ", ", func(e bson.RawElement) (string, error) { return j.toString(e.Value()) })
		return "[" + text + "]", err
	case bson.TypeEmbeddedDocument:
		text, err := joinMembers(value, ", ", func(e bson.RawElement) (string, error) {
			member, err := j.toString(e.Value())
			return e.Key() + "=" + member, err
		})
		return "Document{{" + text + "}}", err
	}
	return relaxedJSON(value)
}

// asJSON follows Document.toJson for Addax, and Gson for FlinkX.
func (j javaText) asJSON(value bson.RawValue) (string, error) {
	switch value.Type {
	case bson.TypeDouble:
		if x := value.Double(); !math.IsNaN(x) && !math.IsInf(x, 0) {
			return javaDouble(x), nil
		}
	case bson.TypeArray:
		text, err := joinMembers(value, ", ", func(e bson.RawElement) (string, error) { return j.asJSON(e.Value()) })
		return "[" + text + "]", err
	case bson.TypeEmbeddedDocument:
		text, err := joinMembers(value, "", func(e bson.RawElement) (string, error) {
			if j.tool == flinkX && e.Value().Type == bson.TypeNull {
				return "", nil
			}
			key, keyErr := relaxedJSON(e.Key())
			member, err := j.asJSON(e.Value())
			return ", " + key + ": " + member, errors.Join(keyErr, err)
		})
		return "{" + strings.TrimPrefix(text, ", ") + "}", err
	case bson.TypeObjectID, bson.TypeDateTime, bson.TypeDecimal128, bson.TypeBinary, bson.TypeTimestamp:
		text, err := relaxedJSON(value)
		return strings.ReplaceAll(strings.ReplaceAll(text, `":`, `": `), ",", ", "), err
	}
	return relaxedJSON(value)
}

// joinMembers joins the texts of the members of a document or an array.
func joinMembers(value bson.RawValue, separator string, textOf func(bson.RawElement) (string, error)) (string, error) {
	members, err := bson.Raw(value.Value).Elements()
	texts := make([]string, len(members))
	for i := 0; i < len(members) && err == nil; i++ {
		texts[i], err = textOf(members[i])
	}
	return strings.Join(texts, separator), err
}

func relaxedJSON(value any) (string, error) { return extendedJSON(value, false) }

func extendedJSON(value any, isCanonical bool) (string, error) {
	text, err := bson.MarshalExtJSON(bson.M{"v": value}, isCanonical, false)
	if err != nil {
		return "", err
	}
	return string(text[len(`{"v":`) : len(text)-1]), nil
}

func javaDouble(x float64) string {
	return string(plugins.AppendJavaNumber(nil, &plugins.Vector{Kind: plugins.KindFloat64, Floats: []float64{x}}, 0))
}

// withoutExponent follows BigDecimal.toPlainString: 1.0E-5 becomes 0.000010.
func withoutExponent(text string) string {
	mantissa, exponent, _ := strings.Cut(text, "E")
	power, err := strconv.Atoi(exponent)
	if err != nil {
		return text
	}
	_, fraction, _ := strings.Cut(mantissa, ".")
	number, _ := new(big.Rat).SetString(text)
	return number.FloatString(max(len(fraction)-power, 0))
}

// binaryText returns a UUID, or else Base64. Java has only a hash code for the latter.
func binaryText(subtype byte, data []byte) string {
	if len(data) != 16 || subtype != bson.TypeBinaryUUID && subtype != bson.TypeBinaryUUIDOld {
		return base64.StdEncoding.EncodeToString(data)
	}
	if subtype == bson.TypeBinaryUUIDOld { // the Java driver stores both halves backwards
		data = slices.Clone(data)
		slices.Reverse(data[:8])
		slices.Reverse(data[8:])
	}
	return uuid.UUID(data).String()
}
