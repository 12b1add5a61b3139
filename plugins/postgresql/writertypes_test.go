package postgresql

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/plugins"
)

// Every type of both databases, at its limits, goes by every path. Tables of binary
// COPY have no column of a type that goes as text.
func TestEveryTypeByEveryPath(t *testing.T) {
	binary := []string{"boolean", "smallint", "integer", "bigint", "oid", "numeric", "numeric(10,2)", "numeric(5,-2)", "numeric(3,5)", "real", "double precision",
		"text", "varchar(5)", "char(5)", "name", "uuid", "json", "jsonb", "bytea", "date", "time", "time(0)", "timestamp", "timestamp(0)", "timestamptz", "timestamptz(3)"}
	for name, types := range map[string][]string{"binary": binary,
		"text": append([]string{"money", "interval", "interval(0)", "interval day", "interval hour to minute", "timetz", "timetz(0)", "bit(8)", "bit varying", "bit varying(4)",
			"numeric[]", "numeric(5,1)[]", "varchar(5)[]", "char(5)[]", "text[]", "timestamp(0)[]", "timetz(0)[]", "interval(0)[]", "inet", "cidr", "macaddr", "int4range", "point", "tsvector", "mood", "xml"}, "boolean", "bigint", "numeric(10,2)",
			"real", "double precision", "text", "char(5)", "jsonb", "bytea", "date", "time(0)", "timestamp", "timestamptz(3)")} {
		t.Run(name, func(t *testing.T) {
			s := newSchema(t)
			s.exec("CREATE TYPE mood AS ENUM ('sad', 'ok')", sameLiteral)
			sqlwritetest.Run(t, sqlwritetest.Database{
				Types: types,
				Exec:  s.exec,
				Rows:  s.rows,
				Literal: func(typ, value, stored string) bool {
					return s.column("SELECT same_literal(" + sqltext.QuoteText(typ) + ", " + sqltext.QuoteText(value) + ", " + sqltext.QuoteText(stored) + ")")[0] == "t"
				},
				Text: func(column, _ string) string { return column + "::text" },
				Writer: func(run, settings string) plugins.Writer {
					return s.newWriter(run, settings)
				},
				Paths: []sqlwritetest.Path{{Name: "alone", Settings: `"exactlyOnce": false`}, {Name: "copy", Settings: `"exactlyOnce": false`},
					{Name: "staging", Settings: `"mode": "staging"`}, {Name: "update", Settings: `"writeMode": "update"`, Twice: true},
					{Name: "replace", Settings: `"writeMode": "replace"`, Twice: true}},
			})
		})
	}
}

// sameLiteral compares two texts as values of a type without its limits. A plain number
// counts the last field of an interval, and a datetime is the interval since 1970; money compares as numeric.
const sameLiteral = `CREATE FUNCTION same_literal(typ text, value text, stored text) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE plain text := regexp_replace(typ, '\([0-9,]+\)| day| hour to minute', ''); equal boolean;
	datetime text[] := regexp_match(value, '^([-+]?[0-9]{4,})(-[0-9]{2}-[0-9]{2} .*)$'); year int := datetime[1];
BEGIN
	IF typ LIKE 'interval%' AND datetime IS NOT NULL THEN
		value := CASE WHEN year > 0 THEN to_char(year, 'FM990000') || datetime[2] ELSE to_char(1 - year, 'FM0000') || datetime[2] || ' BC' END;
		RETURN value::timestamp - '1970-01-01'::timestamp = stored::interval;
	END IF;
	IF typ = 'money' AND value ~ '^[-+0-9.]+$' THEN RETURN value::numeric = stored::money::numeric; END IF;
	IF value ~ '^ *[-+]?[0-9]+ *$' AND typ LIKE 'interval%' THEN plain := typ; END IF;
	EXECUTE format('SELECT %L::%s::text = %L', value, replace(replace(plain, 'char[]', 'text[]'), 'varchar', 'text'), stored) INTO equal;
	IF equal THEN RETURN true; END IF;
	EXECUTE format('SELECT %L::%s = %L::%s', value, replace(plain, 'char[]', 'bpchar[]'), stored, replace(plain, 'char[]', 'bpchar[]')) INTO equal;
	RETURN equal;
EXCEPTION WHEN undefined_function THEN RETURN false;
END $$`

// rows returns the rows of a query as texts, NULL as "NULL".
func (s *schema) rows(query string) [][]string {
	s.t.Helper()
	found, err := s.db.Query(s.t.Context(), s.name, query)
	if err != nil {
		s.t.Fatal(err)
	}
	list := make([][]string, len(found))
	for i, r := range found {
		for _, v := range r {
			if v == nil {
				list[i] = append(list[i], "NULL")
			} else {
				list[i] = append(list[i], *v)
			}
		}
	}
	return list
}

// The server's input functions change some texts without a word. Such rows are refused,
// and only those.
func TestTextsThatTheServerWouldChange(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE EXTENSION IF NOT EXISTS hstore WITH SCHEMA public")
	runs := 0
	for typ, texts := range map[string]struct{ kept, refused []string }{
		"real[]":        {[]string{"{0.1,0.12345679,1.6777216e+07,NULL}"}, []string{"{0.12345678901234}", "{16777217}"}},
		"money[]":       {[]string{`{1.5,NULL,"$1,234.56"}`, "{}"}, []string{"{1,1.005}", `{"1,5"}`}},
		"date[]":        {[]string{"{2024-01-02}", `{"2024-01-02 00:00:00"}`}, []string{`{"2024-01-02 10:00:00"}`, "{today}"}},
		"daterange":     {[]string{"[2024-01-02,2024-01-05)", `["2024-01-02 00:00:00","2024-01-05 00:00:00")`}, []string{`["2024-01-02 10:00:00","2024-01-05 00:00:00")`}},
		"name[]":        {[]string{"{a," + strings.Repeat("b", 63) + "}"}, []string{"{" + strings.Repeat("b", 64) + "}"}},
		`"char"`:        {[]string{"a", ""}, []string{"ab"}},
		"interval":      {[]string{"1 day 12:00:00.123456"}, []string{"12:00:00.1234567"}},
		"timetz":        {[]string{"12:00:00.123456+02"}, []string{"12:00:00.1234567+02", "now"}},
		"timestamp[]":   {[]string{"{infinity,epoch}"}, []string{"{now}", `{"2024-01-02 12:00:00.1234567"}`}},
		"money":         {[]string{"$1,234.50", "-7"}, []string{"1,5", "", "1.234,50"}},
		"tsrange":       {[]string{`["2024-01-02 10:00:00","2024-01-03 10:00:00+00:00")`}, []string{`["2024-01-02 10:00+02",)`}},
		"time[]":        {[]string{"{10:00:00}"}, []string{"{10:00:00.5-00:30}", `{"2024-01-02 10:00"}`}},
		"public.hstore": {[]string{`"a"=>"1"`}, []string{`{"a": 1}`}},
	} {
		runs++
		table := fmt.Sprintf("t%d", runs)
		s.exec("CREATE TABLE " + table + " (id text, v " + typ + ")")
		n := s.begin("r"+table, "id v", `{"table": "`+table+`"}`)
		for _, text := range texts.kept {
			if refused := n.write("kept|" + text); refused != nil {
				t.Errorf("%s: %q is refused: %q", typ, text, refused)
			}
		}
		for _, text := range texts.refused {
			if refused := n.write("refused|" + text); len(refused) != 1 {
				t.Errorf("%s: %q is changed without a word", typ, text)
			}
		}
		n.finish(n.seal())
	}
}
