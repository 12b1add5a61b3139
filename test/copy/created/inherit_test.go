package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestRowsOfChildTablesStayOutOfTheParent(t *testing.T) {
	family := []string{"CREATE TABLE ev (id int PRIMARY KEY)", "CREATE TABLE ev_1 (PRIMARY KEY (id)) INHERITS (ev)"}
	source, target := dbrig.NewPostgres(t).Exec(family...).Exec("INSERT INTO ev VALUES (1)"), dbrig.NewPostgres(t).Exec(family...)
	source.CopyTo(target, 0) // no child has rows
	source.Exec("INSERT INTO ev_1 VALUES (2)")
	for _, mode := range []string{"--append", "--upsert"} {
		source.CopySays(target, 2, "--reader only=true", mode)
	}
	for _, table := range []string{"/ev", "/ev_1", "/ev"} {
		one := *source
		one.Name += table
		one.CopyTo(target, 0, "--upsert", "--reader", "only=true")
	}
	target.Expect("SELECT tableoid::regclass::text, id FROM ev ORDER BY id", "ev|1", "ev_1|2")

	plain := dbrig.NewPostgres(t).Exec(family[0])
	source.CopyTo(plain, 0, "--upsert")
	plain.Expect("SELECT id FROM ev ORDER BY id", "1", "2")
}

func TestUpsertDoesNotDoubleTheRowOfAChildTable(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE ev (id int PRIMARY KEY)", "INSERT INTO ev VALUES (1), (2)")
	routing := []string{"CREATE FUNCTION route() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO ev_1 VALUES (NEW.id); RETURN NULL; END'",
		"CREATE TRIGGER route BEFORE INSERT ON ev FOR EACH ROW EXECUTE FUNCTION route()"}
	for _, trigger := range [][]string{nil, routing} {
		target := dbrig.NewPostgres(t).Exec("CREATE TABLE ev (id int PRIMARY KEY)", "CREATE TABLE ev_1 () INHERITS (ev)", "INSERT INTO ev_1 VALUES (2)").Exec(trigger...)
		source.CopySays(target, 2, "a child table already has a row", "--upsert")
		target.Expect("SELECT id FROM ev", "2")
	}
}
