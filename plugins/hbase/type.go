package hbase

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// parseType reads the type of a column.
func (c *Config) parseType(name string) (plugins.Column, error) {
	column, err := plugins.ParseType(name)
	if column.Kind == plugins.KindDate && c.isOld() { // a java.util.Date
		column.Kind = plugins.KindDatetime
	}
	switch column.Kind {
	case plugins.KindTime, plugins.KindDatetime, plugins.KindTimestamp:
		if !strings.Contains(name, "(") {
			column.Scale = plugins.AnyScale
		}
	}
	column.Nullable, column.Rules = true, plugins.RulesOf(c.dialect, "text")
	return column, err
}

// isBinary says whether a column is stored in binary form. own is the column's own setting; it may be nil.
func (c *Config) isBinary(column plugins.Column, own *bool) (bool, error) {
	switch column.Kind {
	case plugins.KindBool, plugins.KindInt64, plugins.KindUint64, plugins.KindFloat32, plugins.KindFloat64, plugins.KindDecimal:
		if own == nil {
			return c.Binary, nil
		}
	case plugins.KindTimestamp:
		if own == nil { // ChunJun stores milliseconds
			return c.Binary && c.dialect == plugins.DialectFlinkX, nil
		}
	default:
		if own != nil && *own {
			return false, fmt.Errorf("a %s has no binary form: only numbers, boolean and timestamp have one", column.Kind)
		}
	}
	return own != nil && *own, nil
}

func isDated(k plugins.Kind) bool {
	return k == plugins.KindDate || k == plugins.KindDatetime || k == plugins.KindTimestamp
}

func isFloat(k plugins.Kind) bool { return k == plugins.KindFloat32 || k == plugins.KindFloat64 }

// sameType says that two columns take the same values.
func sameType(a, b plugins.Column) bool {
	return a.Kind == b.Kind && a.Length == b.Length && a.Precision == b.Precision && a.Scale == b.Scale
}
