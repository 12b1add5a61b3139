package sync

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestASyncKeepsTheValuesOfItsSystem(t *testing.T) {
	t.Run("mariadb", func(t *testing.T) { dbrig.CheckZeroDates(t, dbrig.NewLoggedMariaDB(t), dbrig.NewMariaDB(t)) })
	t.Run("postgresql", func(t *testing.T) {
		dbrig.CheckSpecialValues(t, dbrig.NewLoggedPostgres(t), dbrig.NewPostgres(t), "", "k date NOT NULL, a timestamptz(0), b numeric, c time",
			"('infinity', '-infinity', 'NaN', '24:00'), ('0044-03-15 BC', 'infinity', '-Infinity', NULL)",
			"('-infinity', 'infinity', 'Infinity', '24:00')", "'infinity'")
	})
}

func TestSettingsAndExpressionsDecideOnZeroDates(t *testing.T) {
	source := dbrig.NewLoggedMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, a date, b datetime)", dbrig.AnyDates+"INSERT INTO t VALUES (1, 0, 0)")
	target := dbrig.NewMariaDB(t)
	source.SyncSays(target, 0, "column a has zero dates", "--column=t.y=year(a)", "--writer=loadData=never")
	target.Expect("SELECT a, concat(b), y FROM t", "NULL|0000-00-00 00:00:00|NULL")
	source.SyncSays(target, 0, "1 updated", "--reader=zeroDate=null")
	target.Expect("SELECT b FROM t", "NULL")
}

func TestSpecialValuesReachOtherTypes(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, a date, b timestamp, c numeric(5,1), d numeric)",
		"INSERT INTO t VALUES (1, 'infinity', '-infinity', 'NaN', 1), (2, NULL, NULL, 1.5, 2)")
	target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, a text, b timestamptz, c numeric(9,3), d money)")
	source.SyncSays(target, 0, "2 inserted", "--setting=timezone=Asia/Tokyo")
	target.Expect("SELECT a, b, c FROM t ORDER BY id", "infinity|-infinity|NaN", "NULL|NULL|1.500")
	dbrig.Says(t, source.Diff(target), 0)
	source.SyncSays(target, 3, "specialValue", "--reader=specialValue=error")
	source.Exec("UPDATE t SET d = 'NaN'").SyncSays(target, 3, "range of money")
}

func TestColumnsOfTextsKeepInfinityAndNaN(t *testing.T) {
	source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, a date, b timestamptz, c numeric(5,1), f float8)",
		"INSERT INTO t VALUES (1, 'infinity', '-infinity', 'NaN', 1), (2, '2024-01-02', NULL, 1.5, 'NaN')")
	target := dbrig.NewMariaDB(t)
	source.SyncSays(target, 3, "--type 'column a=text'")
	texts := []string{"--type=column a=text", "--type=column b=text", "--type=column c=text"}
	source.SyncSays(target, 3, "--type 'column f=text'", texts...)
	source.SyncSays(target, 0, "2 inserted", append(texts, "--type=column f=text")...)
	target.Expect("SELECT a, b, c, f FROM t ORDER BY id", "infinity|-infinity|NaN|1", "2024-01-02|NULL|1.5|NaN")
	source.SyncSays(target, 0, dbrig.NoChanges)
	dbrig.Says(t, source.Diff(target), 0)

	source.SyncSays(target, 0, dbrig.NoChanges, source.WithSlot([]string{"--by=log"})...)
	source.SyncSays(target, 0, dbrig.NoChanges, source.WithSlot(dbrig.ByLog())...)
	source.Exec("UPDATE t SET a = '-infinity', b = 'infinity' WHERE id = 2").Streams(target, "1 updated", source.WithSlot(nil)...)
	target.Expect("SELECT a, b FROM t WHERE id = 2", "-infinity|infinity")
}
