package sqlserver

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// The test server cannot show these differences, so the SQL itself is compared.
func TestBoundsHaveTheTypeOfTheirColumn(t *testing.T) {
	varchar := column{Column: sqlcatalog.Column{Name: "k", Collation: "SQL_Latin1_General_CP1_CI_AS"}, typ: sqlType{name: "varchar", bytes: 9}}.sourceColumn()
	text := []sqlread.KeyColumn{{Name: "k", Kind: varchar.KeyKind, Type: varchar.KeyType}}
	exact, at := []sqlread.KeyColumn{{Name: "k", Kind: plugins.KindDatetime, Type: "datetime2(7)"}}, sqlread.Tuple{"2024-01-02 03:04:05.5"}
	(&schema{t: t}).equal([]string{dialect.After(text, sqlread.Tuple{"a-é"}), dialect.After(exact, at), dialect.AtOrBefore(exact, at), dialect.Before(exact, at)},
		"[k] > CAST(N'a-é' COLLATE SQL_Latin1_General_CP1_CI_AS AS varchar(8000))", "[k] > CAST(N'2024-01-02 03:04:05.5000009' AS datetime2(7))",
		"[k] <= CAST(N'2024-01-02 03:04:05.5000009' AS datetime2(7))", "[k] < CAST(N'2024-01-02 03:04:05.5' AS datetime2(7))")
}
