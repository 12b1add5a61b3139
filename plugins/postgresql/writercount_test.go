package postgresql

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/plugins"
)

// The catalog shows no trigger for the partitioned table.
func TestRowsKeptOutByATriggerOfAPartition(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE FUNCTION odd() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.id % 2 = 0 THEN RETURN NULL; END IF; RETURN NEW; END $$")
	for table, c := range map[string]struct{ key, mode string }{"a": {"id", "insert"}, "b": {"id", "update"}, "c": {"id, v", "update"}} {
		s.exec("CREATE TABLE "+table+" (id int, v int, PRIMARY KEY ("+c.key+")) PARTITION BY RANGE (id)",
			"CREATE TABLE "+table+"1 PARTITION OF "+table+" DEFAULT", "CREATE TRIGGER odd BEFORE INSERT ON "+table+"1 FOR EACH ROW EXECUTE FUNCTION odd()")
		n := s.begin("r"+table, "id v", `{"table": "`+table+`", "writeMode": "`+c.mode+`"}`)
		if diff := cmp.Diff([]string{"1  constraint"}, n.write("1|0", "2|0", "3|0")); diff != "" {
			t.Errorf("%+v: refused (-want +got):\n%s", c, diff)
		}
		n.finish(n.seal())
	}
}

// COPY would put the rows into the table itself, and a swap would drop the rule.
func TestTablesWithRulesAreRefused(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE t (id int)", "CREATE TABLE other (id int)", "CREATE RULE route AS ON INSERT TO t DO INSTEAD INSERT INTO other VALUES (NEW.id)")
	refused := func(settings, want string) {
		t.Helper()
		w := s.newWriter("r", settings)
		_, _, err := w.Map(t.Context(), []plugins.Column{{Name: "id", Kind: plugins.KindInt64}})
		if err == nil {
			err = w.Prepare(t.Context())
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", settings, err, want)
		}
	}
	refused(`{"table": "t"}`, `the rule "route" for INSERT`)
	s.exec("ALTER TABLE t DISABLE RULE route")
	refused(`{"table": "t", "mode": "staging"}`, "rules")
	n := s.begin("disabled", "id", `{"table": "t"}`)
	n.write("1")
	n.finish(n.seal())
	if rows := s.number("SELECT count(*) FROM t"); rows != 1 {
		t.Errorf("%d rows", rows)
	}
}
