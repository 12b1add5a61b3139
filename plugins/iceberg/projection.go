package iceberg

import (
	"bytes"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// projection appends the JSON of a nested value, with the fields and names that the table has now.
type projection func(dst []byte, value gjson.Result) []byte

func projectionOf(stored, want *hivetype.Type, f field) (projection, error) {
	isPairs := want.Nesting == hivetype.Map && stored.Nesting == hivetype.Array && len(stored.Parts[0].Parts) == 2 // as Avro stores maps
	if isPairs {
		stored = stored.Parts[0]
	} else if stored.Nesting != want.Nesting {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "field %q is %s in the file, and %s in the table", f.Name, stored, want)
	} else if want.Nesting == hivetype.Primitive {
		return leafProjection(stored, want)
	}
	parts, places := make([]projection, len(want.Parts)), upTo(len(want.Parts))
	for i, part := range want.Parts {
		if want.Nesting == hivetype.Struct {
			places[i] = partWithID(stored, part.ID)
		}
		var err error
		if places[i] >= 0 {
			parts[i], err = projectionOf(stored.Parts[places[i]], part, f.Type.parts[i])
		} else {
			var constant *plugins.Vector
			constant, err = absentValue(f.Type.parts[i], part, nil)
			parts[i], places[i] = func(dst []byte, _ gjson.Result) []byte { return hivetype.AppendJSON(dst, constant, 0) }, 0
		}
		if err != nil {
			return nil, err
		}
	}
	return func(dst []byte, value gjson.Result) []byte {
		switch {
		case value.Type == gjson.Null:
			return append(dst, "null"...)
		case want.Nesting == hivetype.Array:
			dst = append(dst, '[')
			for _, element := range value.ForEach {
				dst = append(parts[0](dst, element), ',')
			}
			return append(bytes.TrimSuffix(dst, []byte(",")), ']')
		case want.Nesting == hivetype.Struct:
			members := value.Map()
			dst = append(dst, '{')
			for i, part := range parts {
				dst = append(hivetype.AppendString(dst, want.Names[i]), ':')
				dst = append(part(dst, members[stored.Names[places[i]]]), ',')
			}
		default:
			dst = append(dst, '{')
			for key, member := range value.ForEach {
				if isPairs {
					key, member = member.Get("key"), member.Get("value")
				} else if want.Parts[0].Nesting != hivetype.Primitive {
					key = gjson.Parse(key.Str)
				}
				name := parts[0](nil, key)
				if name[0] != '"' {
					name = hivetype.AppendString(nil, name)
				}
				dst = append(parts[1](append(append(dst, name...), ':'), member), ',')
			}
		}
		return append(bytes.TrimSuffix(dst, []byte(",")), '}')
	}, nil
}

// leafProjection spells a value again if the file has it as another kind.
func leafProjection(stored, want *hivetype.Type) (projection, error) {
	values, err := hivetype.NewValues(stored)
	return func(dst []byte, value gjson.Result) []byte {
		if stored.Value.Kind == want.Value.Kind || value.Type == gjson.Null {
			return append(dst, value.Raw...)
		}
		if values.Reset(); values.ParseLeaf(hivetype.Unquote([]byte(value.Raw))) != nil {
			return append(dst, value.Raw...)
		}
		binary := appendValue([]byte{}, stored, &values.Leaf, 0)
		if stored.Value.Kind == plugins.KindDate { // it was promoted to a timestamp
			binary = appendInteger(nil, want, integerOf(binary)*microsPerDay)
		}
		var v plugins.Vector
		v.Reset(want.Value.Kind)
		loadValue(&v, want, binary)
		return hivetype.AppendJSON(dst, &v, 0)
	}, err
}
