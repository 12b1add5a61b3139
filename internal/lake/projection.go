package lake

import (
	"bytes"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// projection appends the JSON of a nested value, with the fields and names that the table has now.
type projection func(dst []byte, value gjson.Result) []byte

func (r FileRequest) projectionOf(stored, want *hivetype.Type, column string) (projection, error) {
	isPairs := want.Nesting == hivetype.Map && stored.Nesting == hivetype.Array && len(stored.Parts[0].Parts) == 2 // as Avro stores maps
	if isPairs {
		stored = stored.Parts[0]
	} else if stored.Nesting != want.Nesting {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "a field of %q is %s in the file, and %s in the table", column, stored, want)
	} else if want.Nesting == hivetype.Primitive {
		return leafProjection(stored, want)
	}
	parts, places := make([]projection, len(want.Parts)), UpTo(len(want.Parts))
	for i, part := range want.Parts {
		if want.Nesting == hivetype.Struct {
			places[i] = partWithID(stored, part.ID)
		}
		var err error
		if places[i] >= 0 {
			parts[i], err = r.projectionOf(stored.Parts[places[i]], part, column)
		} else {
			var constant *plugins.Vector
			constant, err = r.Absent(part, true)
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
		binary := AppendValue([]byte{}, stored, &values.Leaf, 0)
		if stored.Value.Kind == plugins.KindDate { // it was promoted to a timestamp
			binary = AppendInteger(nil, want, IntegerOf(binary)*MicrosPerDay)
		} else if hasMillisOfDay(stored, want) {
			binary = AppendInteger(nil, want, IntegerOf(binary)*1000)
		}
		var v plugins.Vector
		v.Reset(want.Value.Kind)
		LoadValue(&v, want, binary)
		return hivetype.AppendJSON(dst, &v, 0)
	}, err
}
