package postgresql

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/plugins"
)

// A job of FlinkX stores what the server makes of the parameters that pgjdbc sends for
// it: numbers with their type, times as texts without one. The server itself says what
// is right.
func TestToolsConvertAsTheServer(t *testing.T) {
	s := newSchema(t)
	numbers := []string{"0", "1", "1.005", "-1.005", "2.5", "-2.5", "99.995", "100.4", "0.0049", "999.99", "1234567.5"}
	moments := []string{"2024-01-02 03:04:05", "2024-01-02 03:04:05.5", "2024-12-31 23:59:59.9", "1960-05-06 07:08:09.5", "1960-05-06 07:08:09.7", "2024-01-02 00:00:00.499999"}
	for _, source := range []struct {
		column    plugins.Column
		parameter string
		values    []string
		targets   []string
	}{
		{plugins.Column{Name: "c", Kind: plugins.KindFloat64}, "'%s'::float8", numbers, []string{"numeric(4,2)", "numeric(10,1)", "numeric(5)", "real"}},
		{plugins.Column{Name: "c", Kind: plugins.KindDecimal, Precision: 20, Scale: 6}, "'%s'::numeric", numbers, []string{"numeric(4,2)", "numeric(10,1)", "real", "float8"}},
		{plugins.Column{Name: "c", Kind: plugins.KindString}, "'%s'", []string{"abc", "abcde   ", "abcdef", "中文字符中 ", "中文字符中文"}, []string{"varchar(5)"}},
		{plugins.Column{Name: "c", Kind: plugins.KindDatetime, Scale: 6}, "'%s'", moments, []string{"timestamp(0)", "timestamp(3)", "timestamp", "time(0)", "time(1)"}},
		{plugins.Column{Name: "c", Kind: plugins.KindDatetime, Scale: 6}, "'%.10s'", moments, []string{"date"}}, // a java.sql.Date
	} {
		for _, kind := range source.targets {
			s.exec("DROP TABLE IF EXISTS told, moved", "CREATE TABLE told (id int PRIMARY KEY, c "+kind+")", "CREATE TABLE moved (LIKE told INCLUDING ALL)")
			columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64, Length: 4}, source.column}
			b := plugins.NewBatch(columns)
			for i, value := range source.values {
				// What the server refuses is no row here, and has to be dirty there.
				s.exec(fmt.Sprintf("DO $$ BEGIN INSERT INTO told VALUES (%d, "+source.parameter+"); EXCEPTION WHEN data_exception THEN NULL; END $$", i, value))
				b.Columns[0].AppendInt(int64(i))
				if err := plugins.ParseText(&b.Columns[1], []byte(value)); err != nil {
					t.Fatal(err)
				}
				b.EndRow(8)
			}
			setup := s.setup()
			setup.Run, setup.Dialect = fmt.Sprint("tools-", source.column.Kind, "-", kind), plugins.DialectFlinkX
			made, err := NewWriter(s.writerConfig(`{"table": "moved"}`), setup)
			if err != nil {
				t.Fatal(err)
			}
			sqlwritetest.Move(t, made.(*sqltarget.Writer), columns, b)
			want, got := s.rows("SELECT * FROM told ORDER BY id"), s.rows("SELECT * FROM moved ORDER BY id")
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s into %s: %q (-server +weft):\n%s", source.column.Kind, kind, source.values, diff)
			}
		}
	}
}
