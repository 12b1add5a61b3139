//go:build long

package iceberg_test

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestArraysBecomeLists(t *testing.T) {
	tb := newTable(t)
	a := syncrig.New(t, &program, tb.url()).UseArrays()
	a.Prove(func() { tb.java("read") })
	rows, err := lake.Spark(t.Context(), strings.Split(strings.ReplaceAll(`SELECT other, words[1], words[2] IS NULL, words[3], ints[2], prices[0], flags[1], days[0], days[1], clocks[0], `+
		`unix_seconds(moments[0]), hex(raws[0]), ids[0], moods[1], cells[1][0] FROM $t WHERE id = '`+syncrig.FirstUUID+`'
SELECT int(max(get(amounts, 0))), max(get(ints, 0)), min(day), max(day), min(until), max(until), count(words), max(id) FROM $t`, "$t", "lake."+tb.name), "\n")...)
	must(t, err)
	sameRows(t, "Spark", rows, []string{syncrig.SecondUUID + `|dark "blue", {\}|true|NULL|-9223372036854775808|1.50|false|0001-01-01|9999-12-31|2024-01-02T03:04:05.500|` +
		"1704135845|00FF|" + syncrig.SecondUUID + "|so so|3", "100|100|0001-01-01|9999-12-31|0001-01-01T00:00|9999-12-31T23:59:59.999|2|" + syncrig.SecondUUID})
	a.ProveOddArrays()
}

func TestRebuildGivesMarkedRowsTheirLists(t *testing.T) {
	const mark = "--deletes=mark"
	tb := newTable(t)
	a := syncrig.New(t, &program, tb.url()).UseArrays()
	a.ProveKeptTexts()
	a.Exec("DELETE FROM t WHERE n = 2")
	a.Agrees(mark)
	a.Agrees(mark, "--rebuild=t")
	sameRows(t, "weft", tb.read(`--reader=column=["n","ints"]`, "--where=n = 2"), []string{"[2,[100]]"})
}

func TestMarkedRowsGetTheTextsOfTheirArrays(t *testing.T) {
	tb := newTable(t)
	a := syncrig.New(t, &program, tb.url()).UseArrays()
	flags := []string{"--deletes=mark", "--setting=timezone=Asia/Tokyo"}
	a.Exec("UPDATE t SET reals = '{0.1,1e6,123456,1e-5,NaN}', amounts = '{9.5,100,0}' WHERE n = 1")
	a.Agrees(flags...)
	a.Exec("UPDATE t SET id = gen_random_uuid() WHERE n < 3; UPDATE t SET words = '{{a},{b}}', moments = '{infinity}' WHERE n = 3")
	a.Agrees(flags...)
	chosen := strings.FieldsSeq("ints amounts prices reals flags days clocks raws ids moods documents smalls cells")
	for name := range chosen {
		flags = append(flags, "--type=column "+name+"=string")
	}
	a.Agrees(flags...)
	live := tb.read("--drop=id", "--drop=deleted_at", "--where=n < 3 and deleted_at is null")
	if len(live) != 2 {
		t.Fatalf("the live rows are %q", live)
	}
	sameRows(t, "weft", tb.read("--drop=id", "--drop=deleted_at", "--where=deleted_at is not null"), live)
}

func TestLongElementsNameTheirDigits(t *testing.T) {
	tb := newTable(t)
	syncrig.New(t, &program, tb.url()).UseArrays().ProveLongElements("list<decimal(38,20)>")
}

func TestColumnOfTextsTakesInfinity(t *testing.T) {
	tb := newTable(t)
	syncrig.New(t, &program, tb.url()).UseArrays().ProveInfinity("string")
	sameRows(t, "weft", tb.read(`--reader=column=["n","day","until","since"]`, "--where=n between 3 and 6"),
		[]string{`[3,"infinity","-infinity","2024-01-01"]`, `[4,"-infinity","infinity","2024-01-01"]`, `[6,null,null,"infinity"]`})
}
