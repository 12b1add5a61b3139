package created

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func newSource(t *testing.T) *dbrig.Database {
	return dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL, name varchar(3) NOT NULL DEFAULT 'new', price numeric(5,2), old int NOT NULL DEFAULT 9)",
		"COMMENT ON COLUMN t.name IS 'a NOT NULL name'", "INSERT INTO t VALUES (1, 1, 'a', 999.25, 1)")
}

func TestTableFollowsItsSource(t *testing.T) { dbrig.EachSystem(t, checkFollowing) }

func checkFollowing(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
	source, target := newSource(t), newDatabase(t)
	dbrig.OneTable(source, target, everything).Run()
	source.Exec("DELETE FROM t", "ALTER TABLE t ALTER n TYPE bigint, ALTER n DROP NOT NULL, ALTER name TYPE varchar(9), ALTER price TYPE numeric(5,4), DROP old, ADD added text NOT NULL",
		"INSERT INTO t VALUES (2, 5000000000, 'ninechars', 1.2345, 'x'), (3, NULL, 'c', NULL, 'y')")
	before := target.Catalogue()
	dbrig.OneTable(source, target, dbrig.Settings{"schemaChange": "fail"}).Fails(`column "added" is new`, `no column "old"`)
	plan(dbrig.OneTable(source, target, everything), "ALTER TABLE")
	dbrig.Same(t, "catalogue after a refusal and a plan", before, target.Catalogue())

	dbrig.OneTable(source, target, everything).Run(`column "added" is new`)
	target.Exec("INSERT INTO t (id) VALUES (4)")
	target.Expect("SELECT id, n, name, CAST(round(price * 100) AS decimal(9)), old, added FROM t ORDER BY id",
		"1|1|a|99925|1|NULL", "2|5000000000|ninechars|123|NULL|x", "3|NULL|c|NULL|NULL|y", "4|NULL|new|NULL|NULL|NULL")
	if target.Plugin == "mysql" {
		target.Expect("SELECT column_comment FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 't' AND column_name = 'name'", "a NOT NULL name")
	}

	source.Exec("ALTER TABLE t ADD last int DEFAULT 7") // the table is still weft's
	dbrig.OneTable(source, target, dbrig.Settings{"preSql": "DELETE FROM @table"}).Run()
	target.Expect("SELECT id, last FROM t ORDER BY id", "2|7", "3|7")
}

func TestOtherChangesFailTheTable(t *testing.T) {
	for change, text := range map[string]string{
		"ALTER TABLE t ALTER n TYPE text":                                 `column "n" needs longtext, but is int`,
		"ALTER TABLE t ALTER price TYPE float8":                           `column "price" needs double`,
		"ALTER TABLE t DROP id":                                           `no column "id", which identifies the rows`,
		"ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, old)": "the key is (id, old), but the table has (id)",
	} {
		source, target := newSource(t), dbrig.NewMariaDB(t)
		dbrig.OneTable(source, target, nil).Run()
		before := target.Catalogue()
		dbrig.OneTable(source.Exec(change, "ALTER TABLE t ADD added int"), target, dbrig.Settings{"preSql": "TRUNCATE @table"}).Fails(text)
		dbrig.Same(t, change, before, target.Catalogue())
		target.Expect("SELECT id FROM t", "1")
	}
}

func TestOnlyOwnTablesChangeUnasked(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := newSource(t), newDatabase(t)
		dbrig.OneTable(source, target, nil).Run()
		target.Exec("DROP TABLE t", "CREATE TABLE t (id int PRIMARY KEY, n int, name varchar(3), price decimal(5,2), old int, own int NOT NULL DEFAULT 3)")
		source.Exec("ALTER TABLE t ADD added int DEFAULT 5")
		dbrig.OneTable(source, target, nil).Fails("has no column added")

		dbrig.OneTable(source, target, dbrig.Settings{"schemaChange": "ignore"}).Run(`column "added" is not written`, "verify     checksum")
		target.Expect("SELECT * FROM t", "1|1|a|999.25|1|3")
		dbrig.OneTable(source, target, nil).Fails("has no column added") // also with rows in it
		dbrig.OneTable(source, target, dbrig.Settings{"schemaChange": "add", "preSql": "DELETE FROM @table"}).Run()
		target.Expect("SELECT * FROM t", "1|1|a|999.25|1|3|5")
	})
}

func csvJob(to *dbrig.Database, text string, writer dbrig.Settings) dbrig.Job {
	reader := dbrig.Settings{"name": "csv", "parameter": dbrig.Settings{"path": []string{rig.File(to.T, "t.csv", text)}, "infer": true}}
	writer["table"], writer["create"] = "t", "missing"
	return dbrig.NewJob(to.T, dbrig.Settings{"reader": reader, "writer": to.Side(writer)})
}

func TestFileLeavesTheCopyOfATableAsItIs(t *testing.T) {
	target := dbrig.NewPostgres(t)
	dbrig.OneTable(newSource(t), target, everything).Run()
	before := target.Catalogue()
	csvJob(target, "id,n\n1,10\n2,20\n", dbrig.Settings{"writeMode": "update"}).Run()
	dbrig.Same(t, "catalogue", before, target.Catalogue())
	target.Expect("SELECT id, n, name FROM t ORDER BY id", "1|10|a", "2|20|new")
}

func TestUpdateCreatesTheKeyOfTheJob(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		target := newDatabase(t)
		csvJob(target, "Code,n\na,1\n", dbrig.Settings{"writeMode": "update"}).Fails("without a key", "updateKey")
		csvJob(target, "Code,n\na,1\nA,2\n", dbrig.Settings{"writeMode": "update", "updateKey": []string{"code"}}).Run()
		csvJob(target, "Code,n,more\na,3,x\nb,4,y\n", dbrig.Settings{"writeMode": "update", "updateKey": []string{"code"}}).Run()
		target.Expect("SELECT * FROM t ORDER BY n", "A|2|NULL", "a|3|x", "b|4|y")
	})
}
