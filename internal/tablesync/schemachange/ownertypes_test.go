package schemachange

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestKindsOfTypes(t *testing.T) {
	const integer, text, decimal = plugins.KindInt64, plugins.KindString, plugins.KindDecimal
	for _, c := range []struct {
		typ, wider      string
		kind, widerKind plugins.Kind
		isSame          bool
	}{
		{"smallint", "bigint", integer, integer, true},
		{"int", "long", integer, integer, true},
		{"Nullable(UInt8)", "Nullable(Int32)", plugins.KindUint64, integer, true},
		{"real", "double precision", plugins.KindFloat32, plugins.KindFloat64, true},
		{"numeric(5,2)", "decimal(9,2)", decimal, decimal, true},
		{"character varying(9)", "text", text, text, true},
		{"text", "mediumtext", text, text, true},
		{"char(2)", "char(3)", text, text, true},
		{"enum('a')", "enum('a','b')", text, text, true},
		{"array<int>", "array<bigint>", plugins.KindJSON, plugins.KindJSON, true},
		{"timestamp(0) without time zone", "timestamp(6)", plugins.KindDatetime, plugins.KindDatetime, true},
		{"DateTime", "DateTime64(3)", plugins.KindTimestamp, plugins.KindTimestamp, true},

		{"jsonb", "json", plugins.KindJSON, plugins.KindJSON, false},
		{"bigint", "numeric(20,0)", integer, decimal, false},
		{"year", "int", integer, integer, false},
		{"money", "numeric", decimal, decimal, false},
		{"char(2)", "varchar(9)", text, text, false},
		{"enum('a')", "varchar(9)", text, text, false},
		{"Nullable(Enum8('a' = 1))", "Nullable(String)", text, text, false},
		{"binary(16)", "longblob", plugins.KindBytes, plugins.KindBytes, false},
		{"timestamp", "datetime(6)", plugins.KindDatetime, plugins.KindDatetime, false},
	} {
		kinds := map[string]plugins.Kind{c.typ: c.kind, c.wider: c.widerKind}
		p := planner{Request: Request{Parse: func(typ string) plugins.Column { return plugins.Column{Kind: kinds[typ]} }}}
		if got := p.isSameKind(c.typ, c.wider); got != c.isSame {
			t.Errorf("%s and %s: isSameKind is %t", c.typ, c.wider, got)
		}
	}
}
