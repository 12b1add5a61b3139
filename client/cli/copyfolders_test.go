package cli

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestThousandsDoNotBecomeFractions(t *testing.T) {
	d := newDesk(t, "CREATE TABLE old (sold DECIMAL(9,3))")
	file := d.file("stock.csv", "sku,sizes,sold\nA,\"38,40\",\"1,200\"\nB,42,\"2,350\"\nC,\"36,38\",900\n")
	d.copy(file, d.table("t")).want(t, 2, "decimalSeparator")
	d.copy(file, d.table("t"), "--reader", "thousandsSeparator=,").want(t, 0)
	d.has("SELECT sizes || ' ' || sold FROM t WHERE sku = 'A'", "38,40 1200")
	for i, text := range []string{"1,200", "1.200"} {
		d.copy(d.file(fmt.Sprint(i, ".jsonl"), `{"sold":"`+text+`"}`), d.table("old")).want(t, 3, "decimalSeparator")
	}
}

func TestReplacedExportKeepsNoOldRow(t *testing.T) {
	d := newDesk(t, "CREATE TABLE a (id INTEGER PRIMARY KEY, v TEXT)", "INSERT INTO a VALUES (1, 'ann@example.org')", "CREATE TABLE b AS SELECT * FROM a")
	for _, ends := range [][2]string{{d.table("a"), "/share/one/"}, {d.table("a"), "/share/a.csv"}, {"sqlite:" + d.path("t.db"), "/share/many/"}} {
		d.copy(ends[0], d.dir+ends[1]).want(t, 0)
		d.copy(ends[0], d.dir+ends[1], "--replace", "--mask", "v").want(t, 0)
	}
	err := filepath.WalkDir(d.path("share"), func(name string, e fs.DirEntry, err error) error {
		content, _ := os.ReadFile(name) // a folder has none
		if strings.Contains(string(content), "ann@") || strings.Contains(name, "/.weft-") && !isInLedger(name) {
			t.Errorf("%s is left", name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestAppendKeepsTheTypesOfItsFolder(t *testing.T) {
	for _, format := range []string{"parquet", "orc"} {
		t.Run(format, func(t *testing.T) {
			d := newDesk(t)
			add := func(text string, flags ...string) ran {
				return d.copy(append([]string{d.file("in.csv", text), d.path("all." + format), "--append"}, flags...)...)
			}
			add("n,price,code,at\n5,2.49,x,2024-03-01 09:05:00\n").want(t, 0)
			add("n,price,code,at\n6.0,3,7.50,2024-03-02\n").want(t, 0)
			add("n,price,code,at\n,,,\n7,,,\n").want(t, 0)
			add("n,price,code,at\n2.49,1,x,\n").want(t, 3, `column "n" is written as BIGINT`, "with a wider type")
			add("n,price,code,at\n8,1.005,x,\n").want(t, 3, `column "price" is written as DECIMAL(38,2)`)
			add("n,price,code,at\n007,1,x,\n").want(t, 3, "007")
			add("n,price,code,at\ntrue,1,x,\n", "--reader", "header=true").want(t, 2, `column "n" is BIGINT there, and would be BOOLEAN`)
			add("price,n,at\n1,8,\n").want(t, 2, `has the column "code"`)
			add("n,price,more,at\n8,1,x,\n").want(t, 2, `has no column "more"`)
			add("price,n,code,at\n1,8,x,\n").want(t, 2, "another order: n, price, code, at")
			add("price,n,code,at\n1,8,x,\n", "--reader", `column=["n","price","code","at"]`).want(t, 0)

			files, _ := filepath.Glob(d.path("all." + format + "/part-*")) // the pattern is valid
			for i, file := range files {
				d.copy(file, d.table(fmt.Sprint("t", i))).want(t, 0)
			}
			d.has("SELECT count(*) || ' ' || count(DISTINCT substr(sql, instr(sql, '('))) FROM sqlite_schema WHERE name GLOB 't[0-9]'", "4 1")
			d.copy(d.path("all."+format), d.table("rows")).want(t, 0)
			d.has("SELECT group_concat(concat_ws(' ', n, price + 0, code), '|' ORDER BY n) FROM rows", "5 2.49 x|6 3 7.50|7|8 1 x")
			add("n,price,added,code,at\n9,1,1,x,\n").want(t, 0, "the columns have changed")
			add("n,price,code\n2.49,1,x\n").want(t, 3, "the columns have changed", `column "n" is written as BIGINT`)
			d.copy(files[0], d.path("wider."+format), "--append", "--column", "n=cast(n as decimal(38,6))").want(t, 0)
			d.copy(d.file("in.csv", "n,price,code,at\n2.49,1,x,\n"), d.path("wider."+format), "--append").want(t, 0)
			add("n,more\n2.49,1\n", "--writer", "mixedSchemas=true").want(t, 0)
		})
	}
}

func TestAppendKeepsTheHeaderOfItsFolder(t *testing.T) {
	d := newDesk(t)
	add := func(text string, flags ...string) ran {
		return d.copy(append([]string{d.file("in.csv", text), d.path("all") + "/", "--append"}, flags...)...)
	}
	add("id,\"a,b\"\n1,x\n", "--writer", "compress=gzip").want(t, 0)
	add("\"a,b\",id\nx,2\n").want(t, 2, "another order")
	add("id,other\n2,x\n").want(t, 2, `has no column "other"`)
	add("id,\"a,b\"\n2,x\n", "--writer", "fieldDelimiter=;").want(t, 2, "add --writer fieldDelimiter=,")
	add("id,\"a,b\"\n2,x\n", "--writer", "header=false").want(t, 2, "add --writer header=true")
	add("id,\"a,b\",last\n2,x,y\n").want(t, 0, "the columns have changed")
	add("id;a,b\n2;x\n").want(t, 0, "the columns have changed")
	add("id,\"a,b\"\n3,x\n", "--writer", "header=false", "--writer", "mixedSchemas=true").want(t, 0)
	add("id,\"a,b\"\n4,x\n").want(t, 2, "add --writer header=false", "add --writer mixedSchemas=true")
	add("id,a,b\n4,x,y\n", "--writer", "header=false").want(t, 2, "has 2 fields")
	add("id,_op\n5,copy\n", "--writer", "mixedSchemas=true").want(t, 0)
	add("id,added,_op\n6,x,insert\n").want(t, 0, "the columns have changed")
}

func isInLedger(name string) bool { return strings.Contains(name, "/.weft-ledger-") }
