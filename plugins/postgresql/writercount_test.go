package postgresql

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The catalogue shows no trigger for the partitioned table.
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
