package mysql

import (
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
)

// triggerCatalog returns all that mysqldump would print of the triggers and events.
func (s *schema) triggerCatalog() (lines []string) {
	for _, query := range []string{
		"SELECT trigger_name, action_order, HEX(action_statement), definer, sql_mode, character_set_client, collation_connection FROM information_schema.triggers WHERE trigger_schema",
		"SELECT event_name, status, HEX(event_definition), definer, sql_mode, character_set_client, collation_connection, time_zone, starts FROM information_schema.events WHERE event_schema",
	} {
		for _, row := range s.rows(query + " = '" + s.name + "' ORDER BY 1") {
			lines = append(lines, strings.Join(row, " "))
		}
	}
	return lines
}

func (s *schema) triggerWriter() *sqltarget.Writer {
	w, err := s.newWriter("triggers", `{"table": "t"}`)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { w.Close() })
	return w
}

func TestSuspendedTriggersComeBackExactly(t *testing.T) {
	onServers(t, func(t *testing.T, s *schema, _ bool) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, v varchar(20) CHARACTER SET utf8mb4)",
			"SET @mode = @@sql_mode, @client = @@character_set_client, @collation = @@collation_connection",
			"SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES', character_set_client = latin1, collation_connection = latin1_german1_ci",
			"CREATE TRIGGER a BEFORE INSERT ON t FOR EACH ROW BEGIN /* why? */ SET NEW.\"v\" = CONCAT(NEW.v, '\xe4\\'); END",
			"CREATE TRIGGER z BEFORE INSERT ON t FOR EACH ROW PRECEDES a SET NEW.v = 'z'",
			"CREATE DEFINER = 'some@body'@localhost TRIGGER gone AFTER DELETE ON t FOR EACH ROW SET @gone = 1",
			"CREATE DEFINER = other@localhost EVENT tidy ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM t WHERE v = '\xe4'",
			"CREATE EVENT resting ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM t",
			"SET sql_mode = @mode, character_set_client = @client, collation_connection = @collation",
			"CREATE TRIGGER m BEFORE INSERT ON t FOR EACH ROW SET NEW.v = CONCAT(NEW.v, 'é')")
		want, w := s.triggerCatalog(), s.triggerWriter()
		for _, count := range []int{5, 0} {
			if list, err := w.DB.Triggers().SuspendAll(t.Context()); err != nil || len(list) != count {
				t.Fatalf("suspended %v, want %d: %v", list, count, err)
			}
		}
		if left := s.triggerCatalog(); len(left) != 2 || strings.Contains(strings.Join(left, ""), "ENABLED") {
			t.Errorf("these are left: %q", left)
		}
		objects, err := w.ListObjects(t.Context(), inventory.Request{})
		if err != nil || !slices.Contains(objects, inventory.Object{Kind: inventory.Triggers, Table: "t", Name: "z"}) {
			t.Errorf("the inventory lacks a suspended trigger: %v, %v", objects, err)
		}

		// Three triggers fail. The user then creates the last one, and the others come back in front of it.
		s.exec("ALTER TABLE t CHANGE v old varchar(20) CHARACTER SET utf8mb4")
		if resumed, err := w.DB.Triggers().ResumeAll(t.Context()); err == nil || !strings.Contains(err.Error(), "trigger t.z") || len(resumed) != 2 {
			t.Fatalf("resumed %v without their column: %v", resumed, err)
		}
		s.exec("ALTER TABLE t CHANGE old v varchar(20) CHARACTER SET utf8mb4",
			"CREATE TRIGGER m BEFORE INSERT ON t FOR EACH ROW SET NEW.v = CONCAT(NEW.v, 'é')")
		for _, count := range []int{3, 0} {
			if list, err := w.DB.Triggers().ResumeAll(t.Context()); err != nil || len(list) != count {
				t.Fatalf("resumed %v, want %d: %v", list, count, err)
			}
		}
		if got := s.triggerCatalog(); !slices.Equal(got, want) {
			t.Errorf("the catalogue has\n%q, want\n%q", got, want)
		}
		s.exec("INSERT INTO t (id) VALUES (1)")
		if got := s.rows("SELECT v FROM " + s.name + ".t")[0][0]; got != `zä\é` {
			t.Errorf("the triggers make %q", got)
		}
	})
}

func TestTriggerOfADroppedTableIsForgotten(t *testing.T) {
	s := newSchema(t)
	s.exec("CREATE TABLE t (id int)", "CREATE TRIGGER a BEFORE INSERT ON t FOR EACH ROW SET @a = 1")
	w := s.triggerWriter()
	if _, err := w.DB.Triggers().SuspendAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.exec("DROP TABLE t")
	if resumed, err := w.DB.Triggers().ResumeAll(t.Context()); err != nil || len(resumed) > 0 {
		t.Fatalf("resumed %v: %v", resumed, err)
	}
	if left, err := w.DB.Triggers().Suspended(t.Context()); err != nil || len(left) > 0 {
		t.Errorf("%v are left: %v", left, err)
	}
}
