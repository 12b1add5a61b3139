package mysql

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/plugins"
)

// A job of FlinkX stores what the server makes of the literals that Connector/J sends
// for it: numbers as they are, texts and times in quotes, under STRICT_TRANS_TABLES. The
// server itself says what is right.
func TestToolsConvertAsTheServer(t *testing.T) { onServers(t, testToolsConvertAsTheServer) }

func testToolsConvertAsTheServer(t *testing.T, s *schema, _ bool) {
	numbers := []string{"0", "1", "1.005", "-1.005", "2.5", "-2.5", "3.5", "99.995", "100.4", "127.6", "0.0049", "999.99", "1234567.5"}
	moments := []string{"2024-01-02 03:04:05", "2024-01-02 03:04:05.5", "2024-12-31 23:59:59.9", "1960-05-06 07:08:09.5", "2024-01-02 00:00:00.499999"}
	for _, source := range []struct {
		column  plugins.Column
		literal string
		values  []string
		targets []string
	}{
		{plugins.Column{Name: "c", Kind: plugins.KindFloat64}, "%se0", numbers, []string{"tinyint", "int", "bigint", "decimal(4,2)", "decimal(10,1)", "decimal(5)", "double"}},
		{plugins.Column{Name: "c", Kind: plugins.KindDecimal, Precision: 20, Scale: 6}, "%s", numbers, []string{"tinyint", "int", "bigint", "decimal(4,2)", "decimal(10,1)", "decimal(5)", "double"}},
		{plugins.Column{Name: "c", Kind: plugins.KindString}, "'%s'", append([]string{" 7 ", "5.0", "1e2", "abc", "5abc"}, numbers...), []string{"tinyint", "int", "bigint", "decimal(4,2)", "decimal(10,1)"}},
		{plugins.Column{Name: "c", Kind: plugins.KindString}, "'%s'", []string{"abc", "abcde   ", "abcdef", "中文字符中 ", "中文字符中文"}, []string{"varchar(5)"}},
		{plugins.Column{Name: "c", Kind: plugins.KindDatetime, Scale: 6}, "'%s'", moments, []string{"datetime", "datetime(3)", "datetime(6)", "time", "time(1)"}},
		{plugins.Column{Name: "c", Kind: plugins.KindDatetime, Scale: 6}, "'%.10s'", moments, []string{"date"}}, // a java.sql.Date
	} {
		for _, kind := range source.targets {
			s.exec("DROP TABLE IF EXISTS told, moved", "CREATE TABLE told (id int PRIMARY KEY, c "+kind+")", "CREATE TABLE moved LIKE told")
			columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64, Length: 4}, source.column}
			b := plugins.NewBatch(columns)
			for i, value := range source.values {
				// What the server refuses is no row here, and has to be dirty there.
				_ = s.do("SET SESSION sql_mode = 'STRICT_TRANS_TABLES'", fmt.Sprintf("INSERT INTO told VALUES (%d, "+source.literal+")", i, value))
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
			want, got := s.rows("SELECT id, c FROM "+s.name+".told ORDER BY id"), s.rows("SELECT id, c FROM "+s.name+".moved ORDER BY id")
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s into %s: %q (-server +weft):\n%s", source.column.Kind, kind, source.values, diff)
			}
		}
	}
}

// Connector/J sends NULL to every column, and the server fills in numbers and times.
func TestToolsLetTheServerReplaceNull(t *testing.T) { onServers(t, testToolsLetTheServerReplaceNull) }

func testToolsLetTheServerReplaceNull(t *testing.T, s *schema, _ bool) {
	for i, c := range []struct {
		column string
		kind   plugins.Kind
	}{{"bigint AUTO_INCREMENT PRIMARY KEY", plugins.KindInt64}, {"timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP", plugins.KindDatetime}} {
		for _, rows := range []int{2, 16, 40} { // INSERT as text, prepared INSERT, LOAD DATA
			s.exec("DROP TABLE IF EXISTS told, moved", "CREATE TABLE told (c "+c.column+")", "CREATE TABLE moved LIKE told")
			_ = s.do("SET SESSION sql_mode = 'STRICT_TRANS_TABLES'", "INSERT INTO told VALUES (NULL)"+strings.Repeat(", (NULL)", rows-1)) // MySQL refuses the times
			columns := []plugins.Column{{Name: "c", Kind: c.kind, Nullable: true}}
			b := plugins.NewBatch(columns)
			for range rows {
				b.Columns[0].AppendNull()
				b.EndRow(8)
			}
			refused := sqlwritetest.Move(t, s.dataXWriter(t, fmt.Sprint("null-", i, "-", rows)), columns, b)
			count := "SELECT COUNT(*) FROM " + s.name + ".%s WHERE c > 0"
			if diff := cmp.Diff(s.rows(fmt.Sprintf(count, "told")), s.rows(fmt.Sprintf(count, "moved"))); diff != "" {
				t.Errorf("%d rows into %s, refused %v (-server +weft):\n%s", rows, c.column, refused, diff)
			}
		}
	}
	s.exec("DROP TABLE moved", "CREATE TABLE moved (c int AUTO_INCREMENT PRIMARY KEY)")
	w, zero := s.dataXWriter(t, "zero"), "0"
	defer w.Close()
	for _, c := range []plugins.Column{{Name: "0", Kind: plugins.KindInt64}, {Name: "c0", Kind: plugins.KindString, Constant: &zero}} {
		_, found, err := w.Map(t.Context(), []plugins.Column{c})
		if err != nil || len(found) == 0 || found[0].Severity != plugins.Fail || !strings.Contains(found[0].Text, "constant 0") {
			t.Errorf("the constant 0 in column %s: %+v, %v", c.Name, found, err)
		}
	}
}

// dataXWriter returns the writer of a DataX job into the table moved. DataX ignores spaces around names.
func (s *schema) dataXWriter(t *testing.T, run string) *sqltarget.Writer {
	setup := s.setup()
	setup.Run, setup.Dialect = run, plugins.DialectDataX
	made, err := NewWriter(s.writerConfig(`{"table": "moved", "column": [" c "]}`), setup)
	if err != nil {
		t.Fatal(err)
	}
	return made.(*sqltarget.Writer)
}

func TestWarningOfALaxSession(t *testing.T) {
	for statement, warns := range map[string]bool{
		"set session sql_mode='ANSI'": true, `SET @@sql_mode = ""`: true,
		"set sql_mode='ansi,strict_trans_tables'": false, "SET sql_mode = 'TRADITIONAL'": false, "SET names utf8": false,
	} {
		c := newWriterConfig().(*WriterConfig)
		c.Session = append(c.Session, statement)
		if got := slices.ContainsFunc(c.Validate(), func(f plugins.Finding) bool { return f.Key == "session" && f.Severity == plugins.Warn }); got != warns {
			t.Errorf("%s: warns %t", statement, got)
		}
	}
}
