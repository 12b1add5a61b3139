//go:build long

package paimon_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins/paimon"
	"github.com/weft-hadoop/weft/test/cluster"
)

func TestSerDeAcceptsTheEntryOfEachType(t *testing.T) {
	const instant = `"TIMESTAMP(6) WITH LOCAL TIME ZONE"`
	const more = `"i64":"BIGINT NOT NULL","Text":"STRING","c":"CHAR(2)","c255":"CHAR(255)","c256":"CHAR(256)","v65535":"VARCHAR(65535)",` +
		`"v65536":"VARCHAR(65536)","b4":"BINARY(4)","vb":"VARBINARY(9)","t0":"TIME(0)","t9":"TIMESTAMP(9)","z2":` + instant + `,` +
		`"zs":{"type":"ARRAY","element":` + instant + `},"bag":{"type":"MULTISET","element":"VARCHAR(3)"},` +
		`"deep":{"type":"MAP","key":"CHAR(1)","value":{"type":"ROW","fields":[{"id":60,"name":"At","type":` + instant + `},{"id":61,"name":"t","type":"TIME(3)"}]}},`
	tb := newTable(t, "create {"+more+allColumns[1:])
	schema := tb.java("schema")[0]
	list := func(listed []metastore.Column) []metastore.Column {
		columns, err := paimon.HiveColumns(schema, listed, 3)
		must(t, err)
		return columns
	}
	changed := func(name, typeName, comment string) []metastore.Column {
		columns := list(nil)
		columns[slices.IndexFunc(columns, func(c metastore.Column) bool { return c.Name == name })] = metastore.Column{Name: name, Type: typeName, Comment: comment}
		return columns
	}
	owners, broken := changed("z2", "timestamp with local time zone", "mine"), changed("c", "string", "")
	if got := list(owners); !slices.Equal(got, owners) {
		t.Errorf("the owner's columns %v have become %v", owners, got)
	}

	question := []string{"serde", tb.folder(), joined(owners, ",", func(c metastore.Column) string { return c.Name })}
	for _, columns := range [][]metastore.Column{list(nil), list(owners), list(broken), list(changed("zs", "array<timestamp>", "")), broken} {
		question = append(question, joined(columns, ":", func(c metastore.Column) string { return c.Type }))
	}
	answers, err := cluster.PaimonInHive(t.Context(), question...)
	must(t, err)
	if len(answers) != 5 || !slices.Equal(answers[:4], slices.Repeat([]string{"accepted"}, 4)) || !strings.Contains(answers[4], "mismatched") {
		t.Errorf("the SerDe must refuse only the last of\n%s\nbut says\n%s", strings.Join(question[3:], "\n"), strings.Join(answers, "\n"))
	}

	old, err := paimon.HiveColumns(schema, nil, 2)
	must(t, err)
	if types := joined(old, ":", func(c metastore.Column) string { return c.Type }); strings.Contains(types, "zone") {
		t.Errorf("Hive 2 cannot parse %s", types)
	}
}

func joined(columns []metastore.Column, separator string, textOf func(metastore.Column) string) string {
	var texts []string
	for _, c := range columns {
		texts = append(texts, textOf(c))
	}
	return strings.Join(texts, separator)
}
