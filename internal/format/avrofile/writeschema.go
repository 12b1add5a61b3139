package avrofile

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

type object = map[string]any

// schemaBuilder makes the JSON of the schema of a written file. Each value is a union of null and its type.
type schemaBuilder struct {
	timeUnit   string
	records    int
	hasInstant bool
}

func (b *schemaBuilder) record(t *hivetype.Type) (object, error) {
	name := fmt.Sprint("record_", b.records)
	b.records++
	fields := make([]object, len(t.Parts))
	for i, part := range t.Parts {
		if !isName(t.Names[i]) {
			return nil, fmt.Errorf("column %q needs another name: Avro allows letters, digits and _, and no digit at the beginning", t.Names[i])
		}
		typ, err := b.nullable(part)
		if err != nil {
			return nil, fmt.Errorf("column %q: %w", t.Names[i], err)
		}
		fields[i] = object{"name": t.Names[i], "type": typ, "default": nil}
	}
	return object{"type": "record", "name": name, "fields": fields}, nil
}

// isName follows Avro's Java library, which allows all letters.
func isName(name string) bool {
	isOther := func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return name != "" && !strings.ContainsFunc(name, isOther) && strings.IndexFunc(name, unicode.IsDigit) != 0
}

func (b *schemaBuilder) nullable(t *hivetype.Type) (_ []any, err error) {
	var typ any
	switch t.Nesting {
	case hivetype.Struct:
		typ, err = b.record(t)
	case hivetype.Array:
		typ, err = b.nullable(t.Parts[0])
		typ = object{"type": "array", "items": typ}
	case hivetype.Map:
		if key := t.Parts[0]; key.Nesting != hivetype.Primitive || key.Value.Kind != plugins.KindString {
			return nil, errors.New("the keys of a map must be strings in Avro")
		}
		typ, err = b.nullable(t.Parts[1])
		typ = object{"type": "map", "values": typ}
	default:
		typ, err = b.leaf(t.Value)
	}
	return []any{"null", typ}, err
}

var primitiveNames = map[plugins.Kind]string{plugins.KindBool: "boolean", plugins.KindInt64: "long", plugins.KindFloat32: "float",
	plugins.KindFloat64: "double", plugins.KindString: "string", plugins.KindJSON: "string", plugins.KindBytes: "bytes"}

func (b *schemaBuilder) leaf(c plugins.Column) (any, error) {
	switch {
	case c.Kind == plugins.KindInt64 && c.Length >= 1 && c.Length <= 4:
		return "int", nil
	case c.Kind == plugins.KindString && c.Length > 0: // Hive reads its CHAR and VARCHAR only with these properties
		return object{"type": "string", "logicalType": pick.If(hivetype.IsChar(c), "char", "varchar"), "maxLength": c.Length}, nil
	case primitiveNames[c.Kind] != "":
		return primitiveNames[c.Kind], nil
	case c.Kind == plugins.KindDecimal && c.Precision >= 1 && c.Precision <= orc.MaxPrecision:
		return object{"type": "bytes", "logicalType": "decimal", "precision": c.Precision, "scale": c.Scale}, nil
	case c.Kind == plugins.KindDate:
		return object{"type": "int", "logicalType": "date"}, nil
	case c.Kind == plugins.KindDatetime:
		return object{"type": "long", "logicalType": "local-timestamp-" + b.timeUnit}, nil
	case c.Kind == plugins.KindTimestamp:
		b.hasInstant = true
		return object{"type": "long", "logicalType": "timestamp-" + b.timeUnit}, nil
	}
	return nil, fmt.Errorf("weft has no type of Avro for %s", c.SourceType)
}
