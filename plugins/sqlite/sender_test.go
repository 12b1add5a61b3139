package sqlite

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/plugins"
)

// load is an attempt of a test that writes to the table t.
type load struct {
	*file
	w       plugins.Writer
	columns []plugins.Column
	target  []plugins.Column
}

// load opens an attempt that writes texts and numbers to the table t.
func (f *file) load(split int, columns []plugins.Column, settings ...string) *load {
	f.t.Helper()
	ctx := context.Background()
	w, err := f.writer(append([]string{`{"table": "t"}`}, settings...)...)
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = w.Close() })
	target, found, err := w.(plugins.Mapper).Map(ctx, columns)
	if err != nil || len(target) != len(columns) {
		f.t.Fatalf("map: %v, %+v", err, found)
	}
	c := w.(plugins.Committer)
	if err := c.Prepare(ctx); err != nil {
		f.t.Fatal(err)
	}
	if err := c.Fence(ctx, 1, nil); err != nil {
		f.t.Fatal(err)
	}
	a := plugins.Attempt{Run: "test", Generation: 1, Number: 1, Split: plugins.Split{ID: split}, Columns: columns, Target: target}
	if _, err := w.Open(ctx, a); err != nil {
		f.t.Fatal(err)
	}
	return &load{f, w, columns, target}
}

// write writes a row for each text, which are parted by "|" and in the form of ParseText,
// and returns the refused ones as "index code".
func (l *load) write(rows ...string) []string {
	l.t.Helper()
	b := plugins.NewBatch(l.columns)
	for _, row := range rows {
		for i, text := range strings.Split(row, "|") {
			if text == "NULL" {
				b.Columns[i].AppendNull()
			} else if err := plugins.ParseText(&b.Columns[i], []byte(text)); err != nil {
				l.t.Fatal(err)
			}
		}
		b.EndRow(10)
	}
	err := l.w.Write(context.Background(), b)
	refused, ok := err.(*plugins.RowErrors)
	if err != nil && !ok {
		l.t.Fatal(err)
	}
	var list []string
	if ok {
		for _, r := range refused.Rows {
			list = append(list, rows[r.Index]+" "+string(r.Code)+" "+r.Column)
		}
	}
	return list
}

func (l *load) seal(sequence int) error {
	_, err := l.w.Seal(context.Background(), plugins.Unit{Sequence: sequence})
	return err
}

var idAndText = []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "s", Kind: plugins.KindString, Nullable: true}}

// Rows whose key is in the table, in the unit or in the batch are refused, by every unique
// index, in its own collation.
func TestDuplicates(t *testing.T) {
	f := newFile(t, `CREATE TABLE t (id INTEGER PRIMARY KEY, s TEXT)`, `CREATE UNIQUE INDEX "by s" ON t (s COLLATE NOCASE)`, `INSERT INTO t VALUES (1, 'one'), (9, NULL)`)
	l := f.load(0, idAndText)
	want := []string{"1|x duplicate ", "3|ONE duplicate ", "4|TWO duplicate "}
	if diff := cmp.Diff(want, l.write("1|x", "2|two", "3|ONE", "4|TWO", "5|NULL")); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]string{"2|y duplicate "}, l.write("2|y", "6|NULL")); diff != "" {
		t.Error(diff)
	}
	if err := l.seal(0); err != nil {
		t.Fatal(err)
	}
	if rows, _ := f.read(`{"table": "t"}`); len(rows) != 5 {
		t.Errorf("rows %q", rows)
	}
}

// A key that the job does not write is numbered by the table.
func TestOwnNumbers(t *testing.T) {
	f := newFile(t, `CREATE TABLE t (id INTEGER PRIMARY KEY, s TEXT, d TEXT NOT NULL DEFAULT 'd')`, `INSERT INTO t VALUES (7, 'a', 'x')`)
	l := f.load(0, idAndText[1:])
	for sequence, text := range []string{"b", "c"} {
		if refused := l.write(text); refused != nil {
			t.Errorf("refused %q", refused)
		}
		if err := l.seal(sequence); err != nil {
			t.Fatal(err)
		}
	}
	rows, _ := f.read(`{"table": "t"}`)
	if diff := cmp.Diff([]string{"7|a|x", "8|b|d", "9|c|d"}, rows); diff != "" {
		t.Error(diff)
	}
}

// Two slots write the same key at the same time. The second unit is written again, and
// then the row is a duplicate.
func TestSameKeyInTwoSlots(t *testing.T) {
	f := newFile(t, `CREATE TABLE t (id INTEGER PRIMARY KEY, s TEXT)`)
	a, b := f.load(0, idAndText), f.load(1, idAndText)
	if refused := append(a.write("1|a", "2|a"), b.write("2|b", "3|b")...); refused != nil {
		t.Fatalf("refused %q", refused)
	}
	if err := a.seal(0); err != nil {
		t.Fatal(err)
	}
	if err := b.seal(0); plugins.ClassOf(err) != plugins.Transient {
		t.Fatalf("error %v, want a transient one", err)
	}
	b = f.load(1, idAndText)
	if diff := cmp.Diff([]string{"2|b duplicate "}, b.write("2|b", "3|b")); diff != "" {
		t.Error(diff)
	}
	if err := b.seal(0); err != nil {
		t.Fatal(err)
	}
	rows, _ := f.read(`{"table": "t"}`)
	if diff := cmp.Diff([]string{"1|a", "2|a", "3|b"}, rows); diff != "" {
		t.Error(diff)
	}
}

// What only the table itself can refuse becomes a dirty row, too.
func TestRefusedByTriggerOrExpression(t *testing.T) {
	for name, statement := range map[string]string{
		"trigger":    `DELETE FROM t; CREATE TRIGGER no BEFORE INSERT ON t WHEN new.s = 'bad' BEGIN SELECT raise(ABORT, 'bad s'); END`,
		"expression": `CREATE UNIQUE INDEX e ON t (length(s))`,
		"part":       `CREATE UNIQUE INDEX e ON t (s) WHERE id > 1`,
	} {
		f := newFile(t, `CREATE TABLE t (id INTEGER PRIMARY KEY, s TEXT)`, `INSERT INTO t VALUES (5, 'bad')`, statement)
		l := f.load(0, idAndText)
		if refused := l.write("1|good", "2|bad"); len(refused) != 1 || !strings.HasPrefix(refused[0], "2|bad") {
			t.Errorf("%s: refused %q", name, refused)
		}
		if err := l.seal(0); err != nil {
			t.Fatal(err)
		}
	}
}

// Foreign keys are checked if the job wants it. Staging is refused then.
func TestForeignKeys(t *testing.T) {
	f := newFile(t, `CREATE TABLE p (id INTEGER PRIMARY KEY)`, `INSERT INTO p VALUES (1)`, `CREATE TABLE t (id INTEGER PRIMARY KEY, s INT REFERENCES p (id))`,
		`CREATE TABLE c (t INT REFERENCES t (id) ON DELETE CASCADE)`)
	on := `{"session": "PRAGMA foreign_keys = ON"}`
	l := f.load(0, idAndText, on)
	if diff := cmp.Diff([]string{"2|7 constraint "}, l.write("1|1", "2|7")); diff != "" {
		t.Error(diff)
	}
	if err := l.seal(0); err != nil {
		t.Fatal(err)
	}
	w, err := f.writer(`{"table": "t", "mode": "staging"}`, on)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	if err := w.(plugins.Committer).Prepare(context.Background()); plugins.ReasonOf(err) != plugins.ReasonConfig {
		t.Errorf("staging: error %v, want reason %q", err, plugins.ReasonConfig)
	}
}

// CREATE TABLE AS declares the type NUM, which weft reads as text.
func TestFractionsKeepTheirTextInAnUnknownType(t *testing.T) {
	f := newFile(t, `CREATE TABLE t (id INTEGER PRIMARY KEY, s NUM)`)
	l := f.load(0, []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "s", Kind: plugins.KindString}})
	kept := []string{"1|1.98", "2|-0.0001", "3|1234567890123.5"}
	refused := l.write(append([]string{"4|1.50", "5|0.00001", "6|2.0"}, kept...)...)
	if diff := cmp.Diff([]string{"4|1.50 conversion s", "5|0.00001 conversion s", "6|2.0 conversion s"}, refused); diff != "" {
		t.Error(diff)
	}
	if err := l.seal(0); err != nil {
		t.Fatal(err)
	}
	rows, _ := f.read(`{"table": "t"}`)
	if diff := cmp.Diff(kept, rows); diff != "" {
		t.Error(diff)
	}
}

// SQLite changes some values without a word. Their rows are refused.
func TestValuesThatWouldChange(t *testing.T) {
	f := newFile(t, `CREATE TABLE t (id INTEGER PRIMARY KEY, s STRING, n NUMERIC, d DOUBLE, v VARCHAR(2) NOT NULL)`)
	l := f.load(0, []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "s", Kind: plugins.KindString}, {Name: "n", Kind: plugins.KindDecimal},
		{Name: "d", Kind: plugins.KindFloat64}, {Name: "v", Kind: plugins.KindString, Nullable: true}})
	want := []string{"2|007|0|0|x conversion s", "3|1e5|0|0|x conversion s", "4|0|0.1234567890123456|0|x precision n", "5|0|0|NaN|x conversion d", "6|0|0|0|NULL null v"}
	got := l.write("1|7|123456789012345678|Infinity|007", "2|007|0|0|x", "3|1e5|0|0|x", "4|0|0.1234567890123456|0|x", "5|0|0|NaN|x", "6|0|0|0|NULL", "7|12e|-1.50|1e-300|")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if err := l.seal(0); err != nil {
		t.Fatal(err)
	}
	rows, _ := f.read(`{"table": "t"}`)
	if diff := cmp.Diff([]string{"1|7|123456789012345678|Infinity|007", "7|12e|-1.5|1e-300|"}, rows); diff != "" {
		t.Error(diff)
	}
}

// A unit waits for the lock of the file, and for no longer than it was told.
func TestLockedFile(t *testing.T) {
	f := newFile(t, `CREATE TABLE t (id INTEGER PRIMARY KEY, s TEXT)`)
	l := f.load(0, idAndText, `{"url": "jdbc:sqlite:`+f.path+`?busy_timeout=50"}`)
	l.write("1|a")
	f.db.SetMaxOpenConns(1)
	f.exec("BEGIN IMMEDIATE", "INSERT INTO t VALUES (2, 'b')")
	if err := l.seal(0); plugins.ClassOf(err) != plugins.Transient || plugins.ReasonOf(err) != plugins.ReasonTimeout {
		t.Errorf("error %v, want a transient one with reason %q", err, plugins.ReasonTimeout)
	}
	f.exec("COMMIT")
}

func TestWholeDecimalKeepsItsDigits(t *testing.T) {
	f := newFile(t, "CREATE TABLE t (n DECIMAL(20,2))")
	l := f.load(0, []plugins.Column{{Name: "n", Kind: plugins.KindDecimal}})
	want := []string{"9007199254740993.00", "-0.50"}
	l.write(want...)
	if err := l.seal(0); err != nil {
		t.Fatal(err)
	}
	got, _ := f.read(`{"table": "t"}`)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// A value of a second key is free when an earlier row has given it up. The rows before and after a dirty one are stored.
func TestUpsertMeetsASecondKey(t *testing.T) {
	for _, key := range []string{"s", "s COLLATE NOCASE", "s, unwritten"} {
		f := newFile(t, `CREATE TABLE t (id INTEGER PRIMARY KEY, s TEXT, unwritten INT DEFAULT 0, UNIQUE (`+key+`))`, `INSERT INTO t (id, s) VALUES (1, 'a'), (2, 'b')`)
		l := f.load(0, idAndText, `{"writeMode": "update"}`)
		for sequence, batches := range [][]string{{"1|a 2|c", "3|a 4|b", "5|d"}, {"6|e"}} {
			var dirty []string
			for _, batch := range batches {
				dirty = append(dirty, l.write(strings.Fields(batch)...)...)
			}
			if got, want := strings.Join(dirty, ""), []string{"3|a duplicate ", ""}[sequence]; got != want {
				t.Errorf("%s: refused %q, want %q", key, got, want)
			}
			if err := l.seal(sequence); err != nil {
				t.Fatal(err)
			}
		}
		rows, _ := f.read(`{"table": "t", "column": ["id", "s"]}`)
		if diff := cmp.Diff([]string{"1|a", "2|c", "4|b", "5|d", "6|e"}, rows); diff != "" {
			t.Errorf("%s: %s", key, diff)
		}
	}
}
