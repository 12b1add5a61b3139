package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func newSource(t *testing.T) *database {
	return newPostgres(t).exec("CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL, name varchar(3) NOT NULL DEFAULT 'new', price numeric(5,2), old int NOT NULL DEFAULT 9)",
		"COMMENT ON COLUMN t.name IS 'a NOT NULL name'", "INSERT INTO t VALUES (1, 1, 'a', 999.25, 1)")
}

func TestTableFollowsItsSource(t *testing.T) { eachSystem(t, checkFollowing) }

func checkFollowing(t *testing.T, newDatabase func(*testing.T) *database) {
	source, target := newSource(t), newDatabase(t)
	oneTable(source, target, everything).run()
	source.exec("DELETE FROM t", "ALTER TABLE t ALTER n TYPE bigint, ALTER n DROP NOT NULL, ALTER name TYPE varchar(9), ALTER price TYPE numeric(5,4), DROP old, ADD added text NOT NULL",
		"INSERT INTO t VALUES (2, 5000000000, 'ninechars', 1.2345, 'x'), (3, NULL, 'c', NULL, 'y')")
	before := target.catalogue()
	oneTable(source, target, settings{"schemaChange": "fail"}).fails(`column "added" is new`, `no column "old"`)
	oneTable(source, target, everything).plan("ALTER TABLE")
	same(t, "catalogue after a refusal and a plan", before, target.catalogue())

	oneTable(source, target, everything).run(`column "added" is new`)
	target.exec("INSERT INTO t (id) VALUES (4)")
	target.expect("SELECT id, n, name, CAST(round(price * 100) AS decimal(9)), old, added FROM t ORDER BY id",
		"1|1|a|99925|1|NULL", "2|5000000000|ninechars|123|NULL|x", "3|NULL|c|NULL|NULL|y", "4|NULL|new|NULL|NULL|NULL")
	if target.plugin == "mysql" {
		target.expect("SELECT column_comment FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 't' AND column_name = 'name'", "a NOT NULL name")
	}

	source.exec("ALTER TABLE t ADD last int DEFAULT 7") // the table is still weft's
	oneTable(source, target, settings{"preSql": "DELETE FROM @table"}).run()
	target.expect("SELECT id, last FROM t ORDER BY id", "2|7", "3|7")
}

func TestOtherChangesFailTheTable(t *testing.T) {
	for change, text := range map[string]string{
		"ALTER TABLE t ALTER n TYPE text":                                 `column "n" needs longtext, but is int`,
		"ALTER TABLE t ALTER price TYPE float8":                           `column "price" needs double`,
		"ALTER TABLE t DROP id":                                           `no column "id", which identifies the rows`,
		"ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, old)": "the key is (id, old), but the table has (id)",
	} {
		source, target := newSource(t), newMariaDB(t)
		oneTable(source, target, nil).run()
		before := target.catalogue()
		oneTable(source.exec(change, "ALTER TABLE t ADD added int"), target, settings{"preSql": "TRUNCATE @table"}).fails(text)
		same(t, change, before, target.catalogue())
		target.expect("SELECT id FROM t", "1")
	}
}

func TestOnlyOwnTablesChangeUnasked(t *testing.T) {
	eachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *database) {
		source, target := newSource(t), newDatabase(t)
		oneTable(source, target, nil).run()
		target.exec("DROP TABLE t", "CREATE TABLE t (id int PRIMARY KEY, n int, name varchar(3), price decimal(5,2), old int, own int NOT NULL DEFAULT 3)")
		source.exec("ALTER TABLE t ADD added int DEFAULT 5")
		oneTable(source, target, nil).fails("has no column added")

		oneTable(source, target, settings{"schemaChange": "ignore"}).run(`column "added" is not written`, "verify     checksum")
		target.expect("SELECT * FROM t", "1|1|a|999.25|1|3")
		oneTable(source, target, settings{"schemaChange": "add", "preSql": "DELETE FROM @table"}).run()
		target.expect("SELECT * FROM t", "1|1|a|999.25|1|3|5")
	})
}

func csvJob(to *database, text string, writer settings) job {
	reader := settings{"name": "csv", "parameter": settings{"path": []string{rig.File(to.t, "t.csv", text)}, "infer": true}}
	writer["table"], writer["create"] = "t", "missing"
	return newJob(to.t, settings{"reader": reader, "writer": to.side(writer)})
}

func TestFileLeavesTheCopyOfATableAsItIs(t *testing.T) {
	target := newPostgres(t)
	oneTable(newSource(t), target, everything).run()
	before := target.catalogue()
	csvJob(target, "id,n\n1,10\n2,20\n", settings{"writeMode": "update"}).run()
	same(t, "catalogue", before, target.catalogue())
	target.expect("SELECT id, n, name FROM t ORDER BY id", "1|10|a", "2|20|new")
}

func TestUpdateCreatesTheKeyOfTheJob(t *testing.T) {
	eachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *database) {
		target := newDatabase(t)
		csvJob(target, "Code,n\na,1\n", settings{"writeMode": "update"}).fails("without a key", "updateKey")
		csvJob(target, "Code,n\na,1\nA,2\n", settings{"writeMode": "update", "updateKey": []string{"code"}}).run()
		csvJob(target, "Code,n,more\na,3,x\nb,4,y\n", settings{"writeMode": "update", "updateKey": []string{"code"}}).run()
		target.expect("SELECT * FROM t ORDER BY n", "A|2|NULL", "a|3|x", "b|4|y")
	})
}
