//go:build long

package clickhouse_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func (d database) arrays() *syncrig.Arrays {
	a := syncrig.New(d.t, &program, d.url("t")).UseArrays()
	a.ReplacesRows = true
	return a
}

func (d database) wantArrays() {
	d.t.Helper()
	d.want(`SELECT toTypeName(id), toTypeName(other), words[2] = 'dark "blue", {\\}', arrayMap(x -> isNull(x), words), ints, prices, reals, flags, days, clocks,
		moments, arrayMap(x -> hex(x), raws), toTypeName(ids), moods[2], JSONExtractString(documents[1], 'a', 2), toTypeName(smalls), cells[2][1], boxes
		FROM t WHERE id = '`+syncrig.FirstUUID+"' SETTINGS final = 1",
		"UUID\tNullable(UUID)\t1\t[0,0,1,0,0,0]\t[9,NULL,-9223372036854775808]\t[1.5]\t[0.1]\t[true,false]\t['0001-01-01','9999-12-31']\t['2024-01-02 03:04:05.500']\t"+
			"['2024-01-01 19:04:05.000000']\t['00FF','']\tArray(Nullable(UUID))\tso so\tx\tArray(Nullable(Int16))\t3\t{(1,1),(0,0);(2,2),(1,1)}")
	d.want("SELECT max(amounts[1]), max(ints[1]), min(day), max(day), min(until), max(until), countIf(words = []) FROM t SETTINGS final = 1",
		"100\t100\t0001-01-01\t9999-12-31\t0001-01-01 00:00:00.000\t9999-12-31 23:59:59.999\t8")
}

func TestArraysBecomeLists(t *testing.T) {
	d := newDatabase(t, current)
	a := d.arrays()
	a.Copies()
	d.run("DROP TABLE t")
	a.Prove(d.wantArrays)
	a.ProveOddArrays()
	d.want("SELECT ints, days FROM t FINAL WHERE n = 3", "[0:1]={5,6}\t{infinity}")
}

func TestArraysKeepTheirTextsUntilARebuild(t *testing.T) {
	d := newDatabase(t, current)
	a := d.arrays()
	a.ProveKeptTexts()
	d.want("SELECT ints, toTypeName(ints), toTypeName(other) FROM t WHERE n = 2", "{100}\tNullable(String)\tNullable(String)")
	a.Agrees("--rebuild=t").Want(t, 0, "in place of NULL")
	d.wantArrays()
}

func TestDateBeyondTheServerNamesARemedy(t *testing.T) {
	d := newDatabase(t, current)
	a := d.arrays()
	a.Exec("UPDATE t SET day = '10000-01-01' WHERE n = 3")
	a.Sync().Want(t, 3, "--type 'column day=String'")
	a.Agrees("--type", "column day=String")
	d.want("SELECT day FROM t WHERE n = 3", "+10000-01-01")
}

func TestFirstSyncGivesOddArraysATextColumn(t *testing.T) {
	d := newDatabase(t, current)
	a := d.arrays()
	a.Exec("UPDATE t SET ints = '{{1},{2}}' WHERE n = 3")
	a.Agrees().Want(t, 0, "the arrays become text")
	d.want("SELECT ints, toTypeName(words) FROM t WHERE n = 3", "{{1},{2}}\tArray(Nullable(String))")
}

func TestLongElementsNameTheirDigits(t *testing.T) {
	d := newDatabase(t, current)
	d.arrays().ProveLongElements("Array(Nullable(Decimal(38, 20)))")
	d.want("SELECT amounts[1] FROM t WHERE n = 3", "0.33333333333333333333")
}

func TestColumnOfTextsTakesInfinity(t *testing.T) {
	d := newDatabase(t, current)
	d.arrays().ProveInfinity("String")
	d.want("SELECT max(if(n = 3, concat(day, ' ', until), '')), max(if(n = 4, concat(day, ' ', until), '')), countIf(since = 'infinity') FROM t FINAL",
		"infinity -infinity\t-infinity infinity\t1")
}
