package postgresql

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite/sqlwritetest"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func (s *schema) withoutTable() string {
	return fmt.Sprintf(`{"username": "test", "password": "test", "url": "jdbc:postgresql://%s/%s?sslmode=disable"}`, s.db.Addr(), s.name)
}

func TestManyTables(t *testing.T) {
	s := newSchema(t)
	names := append(plugintest.AwkwardNames(), "mixed", "pg_class")
	for i, name := range names {
		s.exec(fmt.Sprintf("CREATE TABLE public.%s AS SELECT %d AS id", quote(name), i))
	}
	s.exec("CREATE VIEW v AS SELECT 1", createCheckpoints(sqlconfig.CheckpointTable))
	for _, dialect := range []plugins.Dialect{plugins.DialectNative, plugins.DialectDataX} {
		plugintest.Run(t, plugintest.Suite{Tables: &plugintest.Tables{Plugin: Plugin(), Dialect: dialect, Reader: s.withoutTable(), Writer: s.withoutTable(), Names: names}})
	}
}

func TestListHasEachRowAndColumnOnce(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE parted (id int) PARTITION BY LIST (id)", "CREATE TABLE part PARTITION OF parted DEFAULT", "INSERT INTO parted VALUES (1)",
		"CREATE TABLE log (id int)", "CREATE TABLE log_1 () INHERITS (log)", "INSERT INTO log_1 VALUES (2)",
		"CREATE TABLE city (id int)", "CREATE TABLE capital (state text) INHERITS (city)", "INSERT INTO city VALUES (3)", "INSERT INTO capital VALUES (4, 'x')",
		"CREATE TABLE a (id int)", "CREATE TABLE b (id int)", "CREATE TABLE ab () INHERITS (a, b)", "INSERT INTO ab VALUES (5)")
	c := newConfig().(*Config)
	if err := unmarshal(s.withoutTable(), c); err != nil {
		t.Fatal(err)
	}
	list, err := tableSource{}.List(t.Context(), c, s.setup(), "")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, table := range slices.DeleteFunc(list, func(t plugins.Table) bool { return t.IsView }) {
		edits, err := tableSource{}.Select(c, []plugins.Table{table})
		if err != nil {
			t.Fatal(err)
		}
		settings, _ := json.Marshal(map[string]any{"table": edits["/table"], "only": edits["/only"]})
		r := s.reader(string(settings))
		rows, _ := readAll(t, r, splitsOf(t, r, 1))
		for _, row := range rows {
			got = append(got, table.Name+" "+row)
		}
	}
	if want := []string{"ab 5", "capital 4|x", "city 3", "log 2", "parted 1"}; !slices.Equal(got, want) {
		t.Errorf("rows %q, want %q", got, want)
	}
}

func TestTargetOfATable(t *testing.T) {
	for _, c := range []struct{ settings, table, want string }{
		{`{}`, "Orders", "orders"},
		{`{"names": "keep"}`, "Orders", "Orders"},
		{`{"table": "\"Ods\".{schema}_{table}"}`, "a.b", "Ods.shop_a.b"},
		{`{"schema": "{schema}"}`, "t", "shop.t"},
		{`{"table": "all"}`, "t", "all"},
		{`{"url": "postgresql://db/{schema}"}`, "t", "Shop/t"},
		{`{}`, strings.Repeat("订", 22), "has 66 bytes, but the target allows 63"},
		{`{}`, "_weft_checkpoint", "is reserved for weft's own tables"},
	} {
		config := newWriterConfig()
		if err := json.Unmarshal([]byte(c.settings), config); err != nil {
			t.Fatal(err)
		}
		_, name, err := targetOf(config, plugins.Table{Schema: "Shop", Name: c.table})
		if name != c.want && (err == nil || !strings.HasSuffix(err.Error(), c.want)) {
			t.Errorf("%s with %s: %q and %v, want %q", c.table, c.settings, name, err, c.want)
		}
	}
}

func TestTablesShareCleanConnections(t *testing.T) {
	s, pool := newSchema(t), new(plugins.Pool)
	defer pool.Close()
	s.exec("CREATE TABLE t (id int PRIMARY KEY)", "ALTER TABLE t OWNER TO test")
	const state = "SELECT pg_backend_pid(), current_setting('enable_seqscan'), to_regclass('pg_temp.weft_incoming'), " +
		"(SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid())"
	use := func(run string, consistency plugins.Consistency) (states []string) {
		t.Helper()
		setup := s.setup()
		setup.Run, setup.Pool, setup.Table, setup.Consistency = run, pool, "t", consistency
		made, err := NewWriter(s.writerConfig(`{"table": "t", "writeMode": "update"}`), setup)
		if err != nil {
			t.Fatal(err)
		}
		w, columns := made.(*sqltarget.Writer), []plugins.Column{{Name: "id", Kind: plugins.KindInt64}}
		session, err := w.DB.Connect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		note := func(row []*string, err error) {
			if err != nil {
				t.Fatal(err)
			}
			states = append(states, sqlconn.Texts(row)...)
		}
		note(sqlconn.FirstRow(session.Query(t.Context(), state)))
		b := plugins.NewBatch(columns)
		b.Columns[0].AppendInt(1)
		b.EndRow(8)
		sqlwritetest.Move(t, w, columns, b)
		r := s.reader(`{"table": "t"}`, func(s *plugins.Setup) { *s = setup })
		defer r.Close()
		note(r.QueryRow(t.Context(), 0, state))
		if rows, _ := readAll(t, r, splitsOf(t, r, 1)); len(rows) != 1 {
			t.Errorf("rows %q", rows)
		}
		return states
	}
	first := use("a", plugins.ConsistencySplit)
	for _, run := range []string{"b", "c"} {
		if next := use(run, plugins.ConsistencyNone); !slices.Equal(next, first) {
			t.Errorf("the sessions are %q, and were %q", next, first)
		}
	}
	s.exec(fmt.Sprintf("SELECT pg_terminate_backend(%s, 10000), pg_terminate_backend(%s, 10000)", first[0], first[4]))
	if next := use("d", plugins.ConsistencySplit); next[0] == first[0] || next[4] == first[4] {
		t.Errorf("the sessions %q were not ended", next)
	}
}

func TestSnapshotRefusesARewrittenTable(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE kept AS SELECT 1 AS id", "CREATE TABLE emptied AS SELECT 1 AS id", "CREATE TABLE widened AS SELECT 1 AS id", "CREATE TABLE remade AS SELECT 1 AS id",
		"CREATE TABLE parted (id int) PARTITION BY LIST (id)", "CREATE TABLE part PARTITION OF parted DEFAULT", "INSERT INTO parted VALUES (1)",
		"CREATE VIEW shown AS TABLE kept")
	reader := func(table string) *Reader {
		return s.reader(`{"table": "`+table+`"}`, func(s *plugins.Setup) { s.Table, s.Consistency = table, plugins.ConsistencySnapshot })
	}
	snapshot, err := reader("kept").Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s.exec("DELETE FROM kept", "TRUNCATE emptied, part", "ALTER TABLE widened ALTER id TYPE bigint", "DROP TABLE remade", "CREATE TABLE remade AS SELECT 1 AS id")
	for _, table := range []string{"kept", "shown", "emptied", "widened", "remade", "parted"} {
		splits, r := splitsOf(t, reader(table), 1), reader(table)
		if err := r.Attach(t.Context(), snapshot); err != nil {
			t.Fatal(err)
		}
		rows, _, err := plugintest.ReadSplit(t.Context(), r, r.Setup.Columns, splits[0], "", nil)
		if isKept := table == "kept" || table == "shown"; isKept != (len(rows) == 1) || isKept == strings.Contains(fmt.Sprint(err), "after the snapshot") {
			t.Errorf("table %s: rows %q, error %v", table, rows, err)
		}
	}
}
