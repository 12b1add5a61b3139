package cli

import (
	"database/sql"
	"os"
	"path/filepath"
	"testing"
)

// desk is a folder with files and the SQLite database t.db, between which weft copies.
type desk struct {
	t   *testing.T
	dir string
	db  *sql.DB
}

func newDesk(t *testing.T, statements ...string) *desk {
	t.Helper()
	t.Parallel()
	return openDesk(t, statements...)
}

// openDesk gives a test a further desk.
func openDesk(t *testing.T, statements ...string) *desk {
	t.Helper()
	d := &desk{t: t, dir: t.TempDir()}
	var err error
	if d.db, err = sql.Open("sqlite", d.path("t.db")); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.db.Close() })
	for _, statement := range statements {
		if _, err := d.db.ExecContext(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	return d
}

func (d *desk) path(name string) string       { return filepath.Join(d.dir, name) }
func (d *desk) table(name string) string      { return "sqlite:" + d.path("t.db") + "/" + name }
func (d *desk) file(name, text string) string { return write(d.t, d.path(name), text) }

func (d *desk) copy(args ...string) ran {
	d.t.Helper()
	return weftAt(d.t, d.dir, nil, append([]string{"copy", "--setting", "verify=checksum"}, args...)...)
}

// has compares the only value of a query.
func (d *desk) has(query, want string) {
	d.t.Helper()
	var got string
	if err := d.db.QueryRowContext(d.t.Context(), query).Scan(&got); err != nil || got != want {
		d.t.Errorf("%s: got %q, %v; want %q", query, got, err, want)
	}
}

// exports copies a source to a new file, and compares its content.
func (d *desk) exports(source, name, want string, flags ...string) {
	d.t.Helper()
	d.copy(append([]string{source, d.path(name)}, flags...)...).want(d.t, 0)
	if got, err := os.ReadFile(d.path(name)); err != nil || string(got) != want {
		d.t.Errorf("%s: got\n%s%v\nwant\n%s", name, got, err, want)
	}
}

func TestTextTargetGetsTheTextOfTheFile(t *testing.T) {
	d := newDesk(t, "CREATE TABLE t (id INTEGER, size TEXT, day TEXT, flag TEXT, at TEXT, unclear TEXT)")
	const (
		header = "id,size,day,flag,at,unclear\n"
		first  = "1,7.5,2024/1/2,TRUE,2024-03-01T09:05:00+08:00,01/02/2024\n"
		second = "2,10,2024/3/1,False,2024-03-01T09:05:00Z,02/02/2024\n"
	)
	file := d.file("in.csv", header+first+second)
	d.copy(file, d.table("t")).want(t, 0)
	d.has("SELECT group_concat(concat_ws(',', id, size, day, flag, at, unclear) || char(10), '') FROM t", first+second)
	d.exports(file, "all.csv", header+first+second)
	d.exports(file, "some.csv", header+first, "--where", "size < 9 AND flag AND year(day) = 2024")
	d.copy(file, d.table("created")).want(t, 2, "dateOrder")
	d.exports(d.file("late.csv", "n\n1\n007\nx\n"), "late.tsv", "n\n1\n007\nx\n", "--reader", "inferRows=1")

	const objects = `{"n":7.5,"o":{"a":[1.10]},"at":"2024-03-01T09:05:00+08:00"}` + "\n" + `{"n":10,"o":"x","at":null}` + "\n"
	d.exports(d.file("in.jsonl", objects), "out.jsonl", objects)
	d.exports(d.path("in.jsonl"), "out.csv", "n,o,at\n"+`7.5,"{""a"":[1.10]}",2024-03-01T09:05:00+08:00`+"\n10,x,\n")
}

func TestTextFunctionGetsTheDigitsOfTheField(t *testing.T) {
	d := newDesk(t)
	file := d.file("in.csv", "id,size\n1,7.5\n2,10\n3,0.250\n4,\n")
	label := []string{"--column", "label=concat(size, 'cm')"}
	d.exports(file, "text.csv", "id,size,label\n1,7.5,7.5cm\n2,10,10cm\n3,0.250,0.250cm\n4,,\n", label...)
	d.exports(file, "replaced.csv", "id,size\n1,3\n", "--column", "size=length(size)", "--where", "size LIKE '%.5' AND size > 7")
	d.copy(append([]string{file, d.table("t"), "--column", "twice=size * 2"}, label...)...).want(t, 0)
	d.has("SELECT group_concat(concat_ws(' ', size + 0.0, twice + 0.0, label), '|') FROM t", "7.5 15.0 7.5cm|10.0 20.0 10cm|0.25 0.5 0.250cm|")
	for _, format := range []string{"parquet", "orc"} {
		d.copy(append([]string{file, d.path(format) + "/", "--format", format}, label...)...).want(t, 0)
		d.copy(d.path(format+"/in"), d.table(format)).want(t, 0)
		d.has("SELECT count(*) FROM t JOIN "+format+" o USING (label) WHERE t.size + 0 = o.size + 0", "3")
	}
	d.copy(append([]string{d.file("late.csv", "id,size\n1,7.5\n2,007\n"), d.table("late"), "--reader", "inferRows=1"}, label...)...).want(t, 3, "would change")
}

func TestExistingTableDecidesTheType(t *testing.T) {
	d := newDesk(t, "CREATE TABLE t (n DECIMAL(9,2), at DATETIME, late DECIMAL(9,2), zip INTEGER, amount REAL)")
	file := d.file("in.csv", "n;at;late;zip;amount\n1;2024-03-01;; 007;0,50\n2,25;2024-03-01 09:05;1,5;\"\";0,125\n")
	d.copy(file, d.table("t"), "--reader", "inferRows=1").want(t, 0)
	d.has("SELECT group_concat(concat_ws(' ', n, time(at), late, zip, amount), '|') FROM t", "1 00:00:00 7 0.5|2.25 09:05:00 1.5 0.125")
}

func TestCSVOfPostgreSQL(t *testing.T) {
	d := newDesk(t, "CREATE TABLE t (at TIMESTAMPTZ, ok BOOLEAN, yes BOOLEAN, data BLOB)")
	file := d.file("in.csv", "at,ok,yes,data\n2024-03-01 09:00:00+08,t,t,\\x00ff\n2024-03-02 09:00:00+00,f,t,\n")
	for _, table := range []string{"t", "created"} {
		d.copy(file, d.table(table)).want(t, 0)
		d.has("SELECT group_concat(concat_ws(' ', datetime(at), ok, hex(data)), '|') FROM "+table, "2024-03-01 01:00:00 1 00FF|2024-03-02 09:00:00 0 ")
	}
	d.has("SELECT sum(yes) FROM t", "2")
}

func TestExportedInstantsHaveTheirOffset(t *testing.T) {
	d := newDesk(t, "CREATE TABLE t (id INTEGER PRIMARY KEY, at TIMESTAMPTZ)",
		"INSERT INTO t VALUES (1, '2024-10-27 00:30:00Z'), (2, '2024-10-27 01:30:00Z'), (3, '1890-01-01 00:00:00Z')")
	d.exports(d.table("t"), "out.csv", "id,at\n1,2024-10-27 02:30:00+02:00\n2,2024-10-27 02:30:00+01:00\n3,1890-01-01 00:00:00+00:00\n", "--setting", "timezone=Europe/Berlin")
	d.copy(d.table("t"), d.path("out.jsonl"), "--setting", "timezone=America/St_Johns").want(t, 0)
	for table, file := range map[string]string{"a": "out.csv", "b": "out.jsonl"} {
		d.copy(d.path(file), d.table(table)).want(t, 0)
		d.has("SELECT count(*) FROM t JOIN "+table+" o USING (id) WHERE datetime(t.at) = datetime(o.at)", "3")
	}
}

func TestAmountsAreNumbersInSQLite(t *testing.T) {
	d := newDesk(t)
	d.copy(d.file("a.csv", "amount,long\n1219.90,12345678901234567.10\n5.25,1.00\n74.10,2.00\n"), d.table("t")).want(t, 0)
	d.exports(d.table("t"), "back.csv", "amount,long\n1219.90,12345678901234567.10\n5.25,1.00\n74.10,2.00\n")
	d.copy(d.file("b.csv", "amount,long\n0.125,3.00\n"), d.table("t"), "--append").want(t, 0)
	d.has("SELECT concat_ws(' ', max(amount), min(amount), sum(amount > 100)) FROM t", "1219.9 0.125 1")
	d.has("SELECT long FROM t WHERE amount > 100", "12345678901234567.10")
}

func TestPatternOfHiveIsRefused(t *testing.T) {
	d := newDesk(t)
	file := d.file("in.csv", "id,s\n1,5\\d\n")
	d.copy(file, d.table("t"), "--column", `s=regexp_replace(s, '\\d', '*')`).want(t, 2, `write \d with one backslash`, `\x5cd`)
	d.exports(file, "digits.csv", "id,s\n1,*\\d\n", "--column", `s=regexp_replace(s, '\d', '*')`)
	d.exports(file, "backslash.csv", "id,s\n1,5*\n", "--column", `s=regexp_replace(s, '\x5cd', '*')`)
}

func TestExportedBytesAreNotTakenForText(t *testing.T) {
	d := newDesk(t, "CREATE TABLE a (id INTEGER, data BLOB)", "CREATE TABLE b (id INTEGER, data BLOB)", "INSERT INTO a VALUES (1, x'00ff')")
	d.exports(d.table("a"), "out.csv", "id,data\n1,AP8=\n")
	d.copy(d.path("out.csv"), d.table("b")).want(t, 2, "--reader fieldTypes.data=bytes")
	d.copy(d.path("out.csv"), d.table("b"), "--reader", "fieldTypes.data=bytes").want(t, 0)
	d.copy(d.file("text.csv", "id,data\n2, a\n3,\"\"\n"), d.table("b"), "--append").want(t, 0)
	d.has("SELECT group_concat(quote(data)) FROM b", "X'00FF',X'2061',X''")
}

func TestHintsNameTheEncodingOfEitherSide(t *testing.T) {
	d := newDesk(t)
	file := d.file("in.csv", "id,town,secret\n1,D\xfcren,a\n")
	d.copy(file, d.table("t"), "--encoding=Windows-1252").want(t, 0)
	d.command("diff", d.table("t"), file, "--encoding=Windows-1252").want(t, 0)
	d.command("diff", file, file, "--encoding=Windows-1252").want(t, 2, "--target-reader encoding")
	d.command("diff", file, file, "--encoding=Windows-1252", "--target-reader", "encoding=Windows-1252").want(t, 0)
	d.copy(file, d.table("masked"), "--encoding=UTF-8", "--mask=secret").want(t, 3, "name its character set")
}

// The shell makes these arguments of "weft copy day*.csv --replace".
func TestForgottenTargetOverwritesNoSource(t *testing.T) {
	d := newDesk(t, "CREATE TABLE a (id INTEGER, data BLOB)", "CREATE TABLE b (id INTEGER, data BLOB)", "INSERT INTO a VALUES (1, x'00ff')")
	first := d.file("day1.csv", "id,name\n1,first\n")
	second := d.file("day2.csv", "id,name\n2,second\n")
	d.copy(first, second, "--replace").want(t, 2, "may be the last of the sources", "file://"+second)
	d.copy(second, "-").want(t, 0, "2,second")
	d.copy(first, "file://"+second, "--replace").want(t, 0)
	d.copy(second, "-").want(t, 0, "1,first")
}
