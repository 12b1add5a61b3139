package created

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// As in Sakila, two tables with triggers refer to each other.
func TestOwnerCanFollowTheHintsForACycleWithTriggers(t *testing.T) {
	const link, advice = "ALTER TABLE store ADD CONSTRAINT boss FOREIGN KEY (boss) REFERENCES staff", "empty them all with one TRUNCATE, and copy with --append"
	tables := []string{"CREATE TABLE store (id int PRIMARY KEY, boss int NOT NULL)", "CREATE TABLE staff (id int PRIMARY KEY, store int NOT NULL REFERENCES store)"}
	source := dbrig.NewPostgres(t).Exec(tables...).Exec("INSERT INTO store VALUES (1, 2)", "INSERT INTO staff VALUES (2, 1)", link)
	target := dbrig.NewPostgres(t).AsOwner().Exec(tables...).Exec(link)
	for _, table := range []string{"store", "staff"} {
		target.Exec("ALTER TABLE "+table+" OWNER TO "+target.User, "CREATE TRIGGER touch BEFORE UPDATE ON "+table+" FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()")
	}
	source.CopyTo(target, 0)
	source.CopySays(target, 2, advice, "--replace")
	if out, _ := source.CopyTo(target, 6, "--writer", "session=SET session_replication_role = replica"); !strings.Contains(out, advice) || strings.Contains(out, "INSERT on the table") {
		t.Errorf("the hint is not about the session:\n%s", out)
	}
	source.CopyTo(target.Exec("TRUNCATE store, staff"), 0, "--append")
	target.Expect("SELECT boss, store FROM store, staff", "2|1")
}
