package lake

import (
	"cmp"
	"fmt"
	"slices"
	"uuid"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/plugins"
)

const requiredIsNull = "a required field is NULL"

// Misfit says why a value does not fit the type of values; "" if it does.
func Misfit(values *hivetype.Values, v *plugins.Vector, row int) string {
	switch t := values.Type; {
	case v.IsNull(row) && t.IsRequired:
		return requiredIsNull
	case v.IsNull(row):
	case t.Nesting != hivetype.Primitive:
		values.Reset()
		if err := values.Parse(v.Bytes(row)); err != nil {
			return err.Error()
		}
		return nestedMisfit(values)
	case IsUUID(t):
		if err := new(uuid.UUID).UnmarshalText(v.Bytes(row)); err != nil || len(v.Bytes(row)) != 36 {
			return "the text is no UUID"
		}
	case t.FixedBytes > 0 && len(v.Bytes(row)) != t.FixedBytes:
		return fmt.Sprintf("the value must have %d bytes", t.FixedBytes)
	case t.Times == hivetype.InMillis && v.Ints[row]%1000 != 0:
		return "the column holds only milliseconds"
	case v.Kind == plugins.KindTime && (v.Ints[row] < 0 || v.Ints[row] >= MicrosPerDay):
		return "the time is not within one day"
	}
	return ""
}

func nestedMisfit(values *hivetype.Values) (cause string) {
	if values.Type.IsRequired && slices.Contains(values.Lengths, hivetype.Null) {
		return requiredIsNull
	}
	for row := range values.Leaf.Len() {
		cause = cmp.Or(cause, Misfit(values, &values.Leaf, row))
	}
	for _, part := range values.Parts {
		cause = cmp.Or(cause, nestedMisfit(part))
	}
	return cause
}
