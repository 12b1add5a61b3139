package mysql

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/plugins"
)

func dataX(s *plugins.Setup)  { s.Dialect = plugins.DialectDataX }
func flinkX(s *plugins.Setup) { s.Dialect = plugins.DialectFlinkX }

// What arrives is what the job's SQL gives: names, types and values come from the
// result, whatever columns of the table or its key are called.
func TestResultIsThatOfTheSQL(t *testing.T) { onServers(t, testResultIsThatOfTheSQL) }

func testResultIsThatOfTheSQL(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE users (phone VARCHAR(20), id BIGINT, name VARCHAR(5) NOT NULL, code CHAR(8), day DATETIME NOT NULL, PRIMARY KEY (phone, id))",
		"INSERT INTO users VALUES ('138', 1, 'ann', ' a ', '2024-05-06 07:08:09'), ('139', 2, 'bob', ' b ', '2024-05-07 00:00:00')")
	for _, c := range []struct {
		name, settings string
		dialect        func(*plugins.Setup)
		columns        []string // name and type
		rows           []string
	}{
		{"masked", `"column": ["reverse(phone) as phone", "name"]`, dataX, []string{"phone string 20", "name string 5"}, []string{"831|ann", "931|bob"}},
		{"number", `"column": ["id+1000000 as id"]`, dataX, []string{"id int64"}, []string{"1000001", "1000002"}},
		{"text of a number", `"column": ["concat('A',id) as id", "phone"]`, dataX, []string{"id string 21", "phone string 20"}, []string{"A1|138", "A2|139"}},
		{"same type", `"column": ["upper(name) as name", "trim(code) code"]`, dataX, []string{"name string 5", "code string 8"}, []string{"ANN|a", "BOB|b"}},
		{"longer than the column", `"column": ["concat(name,'-suffix') as name"]`, dataX, []string{"name string 12"}, []string{"ann-suffix", "bob-suffix"}},
		{"null where the column has none", `"column": ["nullif(name,'ann') as name"]`, dataX, []string{"name string 5"}, []string{"NULL", "bob"}},
		{"exchanged", `"column": ["phone as name", "name as phone"]`, dataX, []string{"name string 20", "phone string 5"}, []string{"138|ann", "139|bob"}},
		{"date", `"column": ["date(day) as day"]`, dataX, []string{"day date"}, []string{"2024-05-06", "2024-05-07"}},
		{"twice", `"column": ["id", "''", "''", "id", "null", "null", "1", "1"]`, dataX,
			[]string{"id int64", "column_2 string 0", "column_3 string 0", "id_2 int64", "NULL string 0", "NULL_2 string 0", "1 int64", "1_2 int64"},
			[]string{"1|||1|NULL|NULL|1|1", "2|||2|NULL|NULL|1|1"}},
		{"several in an entry", `"column": ["id, name", "concat(phone", "'x') as p"]`, dataX, []string{"id int64", "name string 5", "p string 21"},
			[]string{"1|ann|138x", "2|bob|139x"}},
		{"all of a table and more", `"column": ["users.*", "id*2"]`, dataX, nil, []string{"138|1|ann| a|2024-05-06 07:08:09|2", "139|2|bob| b|2024-05-07 00:00:00|4"}},
		{"objects twice", `"column": [{"name": "id"}, {"name": "id"}, {"name": "k", "value": "x"}, {"name": "k", "value": "x"}]`, flinkX,
			[]string{"id int64", "id_2 int64", "k string 0", "k_2 string 0"}, []string{"1|1|x|x", "2|2|x|x"}},
		{"native, twice", `"column": ["name", "name", "phone"]`, nil, []string{"name string 5", "name_2 string 5", "phone string 20"}, []string{"ann|ann|138", "bob|bob|139"}},
		{"count", `"column": ["count(*) as id", "max(phone)"]`, dataX, nil, []string{"2|139"}},
		{"distinct after a hint", `"column": ["/* hint */ distinct 7"]`, dataX, nil, []string{"7"}},
		{"distinctrow", `"column": ["sql_no_cache distinctrow 7"]`, dataX, nil, []string{"7"}},
		{"distinct", `"column": ["distinct 7"]`, dataX, nil, []string{"7"}},
		{"text protocol", `"protocol": "text", "column": ["id", "''", "''", "id*2 as id"]`, dataX, []string{"id int64", "column_2 string 0", "column_3 string 0", "id_2 int64"},
			[]string{"1|||2", "2|||4"}},
		{"today", `"column": ["current_date = date(now())", "CURRENT_USER"]`, dataX, nil, []string{"1|test@127.0.0.1", "1|test@127.0.0.1"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := s.on(t)
			change := c.dialect
			if change == nil {
				change = func(*plugins.Setup) {}
			}
			r := s.reader(`{"table": ["users"], `+c.settings+`}`, change)
			var columns []string
			for _, column := range r.Setup.Columns {
				text := column.Name + " " + column.Kind.String()
				if column.Kind == plugins.KindString {
					text += fmt.Sprintf(" %d", column.Length)
				}
				columns = append(columns, text)
			}
			if diff := cmp.Diff(c.columns, columns); c.columns != nil && diff != "" {
				t.Error(diff)
			}
			r.MinRows = 1
			if i := slices.IndexFunc(r.Setup.Columns, func(c plugins.Column) bool { return c.Constant == nil && !c.Nullable }); strings.Contains(c.settings, "nullif") && i >= 0 {
				t.Errorf("column %d can be NULL", i)
			}
			rows, refused := readAll(t, r, splitsOf(t, r, 8))
			slices.Sort(rows)
			if diff := cmp.Diff(c.rows, rows); diff != "" || len(refused) > 0 {
				t.Error(diff, refused)
			}
		})
	}
}

// querySql and customSql are delivered as they come, names that occur twice included.
func TestResultOfQueries(t *testing.T) { onServers(t, testResultOfQueries) }

func testResultOfQueries(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE q (id INT PRIMARY KEY, v VARCHAR(9))", "INSERT INTO q VALUES (1, 'a')")
	for _, c := range []struct {
		settings string
		dialect  func(*plugins.Setup)
		names    string
		row      string
	}{
		{`{"connection": [{"jdbcUrl": "%s", "querySql": ["SELECT id+1 AS id, v, v FROM q"]}], "url": ""}`, dataX, "id v v_2", "2|a|a"},
		{`{"customSql": "SELECT id+1 AS id, v, v FROM q"}`, dataX, "id v v_2", "2|a|a"},
		// FlinkX goes by places: column has the names of the target here.
		{`{"customSql": "SELECT upper(v) AS v, id+1 AS id FROM q", "column": [{"name": "id"}, {"name": "text"}]}`, flinkX, "v id", "A|2"},
		{`{"customSql": "SELECT upper(v) AS v, id+1 AS id, 5 FROM q", "column": [{"name": "id"}, {"name": "v"}]}`, flinkX, "id v", "2|A"},
		{`{"customSql": "SELECT upper(v) AS v, id+1 AS id FROM q", "column": ["id", "v"]}`, nil, "id v", "2|A"},
	} {
		change := c.dialect
		if change == nil {
			change = func(*plugins.Setup) {}
		}
		settings := c.settings
		if strings.Contains(settings, "%s") {
			settings = fmt.Sprintf(settings, "jdbc:mysql://"+s.db.Addr()+"/"+s.name+"?useSSL=false")
		}
		r := s.reader(settings, change)
		var names []string
		for _, column := range r.Setup.Columns {
			names = append(names, column.Name)
		}
		rows, _ := readAll(t, r, splitsOf(t, r, 1))
		if got := strings.Join(names, " "); got != c.names || !slices.Equal(rows, []string{c.row}) {
			t.Errorf("%s: %s: %q", settings, got, rows)
		}
	}
}

// What an expression hides is not shown with refused rows either.
func TestRefusedRowsHideTheKey(t *testing.T) { onServers(t, testRefusedRowsHideTheKey) }

func testRefusedRowsHideTheKey(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE h (phone VARCHAR(20) PRIMARY KEY, d DATE)", "INSERT INTO h VALUES ('13800000001', '0000-00-00')")
	for column, shown := range map[string]bool{`["reverse(phone) as phone", "d"]`: false, `["reverse(phone) as hash", "d"]`: false, `["d"]`: true} {
		r := s.reader(`{"table": ["h"], "zeroDate": "error", "column": `+column+`}`, dataX)
		splits := splitsOf(t, r, 1)
		_, refused := readAll(t, r, splits)
		if len(refused) != 1 || strings.Contains(refused[0].Raw, "13800000001") != shown {
			t.Errorf("%s: %+v", column, refused)
		}
		if key := r.Key(splits[0]); (len(key) > 0) != shown {
			t.Errorf("%s: key %v", column, key)
		}
	}
}

// A split whose key the job does not deliver resumes behind the key of the last row.
func TestResumeBehindAKeyThatIsNotDelivered(t *testing.T) {
	onServers(t, testResumeBehindAKeyThatIsNotDelivered)
}

func testResumeBehindAKeyThatIsNotDelivered(t *testing.T, s *schema, _ bool) {
	s.exec("CREATE TABLE p (phone VARCHAR(20) PRIMARY KEY, n int)", "INSERT INTO p VALUES ('138', 1), ('139', 2), ('140', 3)")
	for _, column := range []string{`["reverse(phone) as phone", "n"]`, `["n"]`, `["n as phone"]`} {
		r := s.reader(`{"table": ["p"], "column": `+column+`}`, dataX)
		splits := splitsOf(t, r, 1)
		b := plugins.NewBatch(r.Setup.Columns)
		b.MaxRows = 1
		if err := errors.Join(r.Open(t.Context(), splits[0], ""), r.Read(t.Context(), b)); err != nil || b.Position != `["138"]` {
			t.Fatalf("position %s, %v", b.Position, err)
		}
		if rows := readFrom(t, r, splits[0], b.Position); len(rows) != 2 || !strings.HasSuffix(rows[0], "2") || !strings.HasSuffix(rows[1], "3") {
			t.Errorf("%s: %q", column, rows)
		}
	}
}

func readFrom(t *testing.T, r *Reader, split plugins.Split, from plugins.Position) []string {
	t.Helper()
	rows, _ := readSplit(t, r, split, from, nil)
	return rows
}
