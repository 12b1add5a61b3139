package orcfile

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/plugins"
)

// toORC returns the type of a column in a file.
func toORC(t *hivetype.Type) (*orc.Type, error) {
	result := &orc.Type{Names: t.Names}
	for _, part := range t.Parts {
		p, err := toORC(part)
		if err != nil {
			return nil, err
		}
		result.Children = append(result.Children, p)
	}
	switch t.Nesting {
	case hivetype.Array:
		result.Kind = orc.List
	case hivetype.Map:
		result.Kind = orc.Map
	case hivetype.Struct:
		result.Kind = orc.Struct
	default:
		return result, leafToORC(result, t.Value)
	}
	return result, nil
}

func leafToORC(t *orc.Type, c plugins.Column) error {
	switch c.Kind {
	case plugins.KindBool:
		t.Kind = orc.Boolean
	case plugins.KindInt64:
		switch c.Length {
		case 1:
			t.Kind = orc.Byte
		case 2:
			t.Kind = orc.Short
		case 3, 4:
			t.Kind = orc.Int
		default:
			t.Kind = orc.Long
		}
	case plugins.KindFloat32:
		t.Kind = orc.Float
	case plugins.KindFloat64:
		t.Kind = orc.Double
	case plugins.KindDecimal:
		if c.Precision < 1 || c.Precision > orc.MaxPrecision {
			return fmt.Errorf("a decimal in ORC has 1 to %d digits, not %d", orc.MaxPrecision, c.Precision)
		}
		t.Kind, t.Precision, t.Scale = orc.Decimal, c.Precision, c.Scale
	case plugins.KindString, plugins.KindJSON:
		t.Kind = orc.String
		name, _, _ := strings.Cut(strings.ToLower(c.SourceType), "(")
		switch {
		case c.Length < 1 || c.Kind == plugins.KindJSON:
		case name == "varchar" || name == "varchar2":
			t.Kind, t.Length = orc.Varchar, c.Length
		case hivetype.IsChar(c):
			t.Kind, t.Length = orc.Char, c.Length
		}
	case plugins.KindBytes:
		t.Kind = orc.Binary
	case plugins.KindDate:
		t.Kind = orc.Date
	case plugins.KindDatetime:
		t.Kind = orc.Timestamp
	case plugins.KindTimestamp:
		t.Kind = orc.TimestampInstant
	default:
		return fmt.Errorf("ORC has no type for %s", c.Kind)
	}
	return nil
}

// fromORC returns the type of a column of a file. Unions become binary: they cannot be read, but columns
// beside them can.
func fromORC(t *orc.Type) (*hivetype.Type, error) {
	result := &hivetype.Type{Names: t.Names}
	result.ID, _ = strconv.Atoi(t.Attribute("iceberg.id")) // 0 if there is none
	for _, child := range t.Children {
		p, err := fromORC(child)
		if err != nil {
			return nil, err
		}
		result.Parts = append(result.Parts, p)
	}
	switch t.Kind {
	case orc.List:
		result.Nesting = hivetype.Array
	case orc.Map:
		result.Nesting = hivetype.Map
	case orc.Struct:
		result.Nesting = hivetype.Struct
	case orc.Union:
		return &hivetype.Type{Value: plugins.Column{Kind: plugins.KindBytes, Nullable: true, SourceType: "BINARY"}}, nil
	default:
		var err error
		result.Value, err = hivetype.Parse(t.String())
		return result, err
	}
	return result, nil
}

// places returns how many ORC column ids a type uses, including its children.
func places(t *orc.Type) int {
	n := 1
	for _, child := range t.Children {
		n += places(child)
	}
	return n
}
