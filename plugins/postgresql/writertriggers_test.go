package postgresql

import (
	"slices"
	"strings"
	"testing"
)

func TestSuspendedTriggersComeBackExactly(t *testing.T) {
	s := newSchema(t)
	const call = " FOR EACH ROW EXECUTE PROCEDURE same()"
	s.exec("CREATE FUNCTION same() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'",
		"CREATE TABLE t (id int PRIMARY KEY)", `CREATE TRIGGER "Al ways" BEFORE INSERT ON t`+call, `ALTER TABLE t ENABLE ALWAYS TRIGGER "Al ways"`,
		"CREATE TRIGGER replica BEFORE INSERT ON t"+call, "ALTER TABLE t ENABLE REPLICA TRIGGER replica",
		"CREATE TRIGGER resting BEFORE INSERT ON t"+call, "ALTER TABLE t DISABLE TRIGGER resting", "CREATE RULE kept AS ON DELETE TO t DO INSTEAD NOTHING",
		"CREATE TABLE p (id int REFERENCES t) PARTITION BY LIST (id)", "CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1)", "CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2)",
		"CREATE TRIGGER every AFTER INSERT ON p"+call, "ALTER TABLE p2 DISABLE TRIGGER every", "CREATE TRIGGER own AFTER INSERT ON p1"+call,
		"CREATE TABLE dropped (id int)", "CREATE TRIGGER gone AFTER INSERT ON dropped"+call)
	states := func(want string) {
		t.Helper()
		got := s.column("SELECT concat(relname, '.', name, '=', state) FROM (SELECT tgrelid, tgname, tgenabled FROM pg_trigger WHERE tgname !~ '^RI_' OR tgenabled <> 'O' " +
			"UNION ALL SELECT ev_class, rulename, ev_enabled FROM pg_rewrite) AS parts (id, name, state) JOIN pg_class c ON c.oid = id WHERE relnamespace = current_schema()::regnamespace")
		if slices.Sort(got); strings.Join(got, " ") != want {
			t.Errorf("the states are\n%s, want\n%s", strings.Join(got, " "), want)
		}
	}
	w := s.newWriter("triggers", `{"table": "t"}`)
	for _, count := range []int{5, 0} {
		if list, err := w.DB.Triggers().SuspendAll(t.Context()); err != nil || len(list) != count {
			t.Fatalf("suspended %v, want %d: %v", list, count, err)
		}
	}
	s.exec("CREATE TABLE p3 PARTITION OF p FOR VALUES IN (3)", "DROP TABLE dropped")
	states("p.every=D p1.every=D p1.own=D p2.every=D p3.every=D t.Al ways=D t.kept=D t.replica=R t.resting=D")
	for _, count := range []int{4, 0} {
		if list, err := w.DB.Triggers().ResumeAll(t.Context()); err != nil || len(list) != count {
			t.Fatalf("resumed %v, want %d: %v", list, count, err)
		}
	}
	states("p.every=O p1.every=O p1.own=O p2.every=D p3.every=O t.Al ways=A t.kept=O t.replica=R t.resting=D")
}
