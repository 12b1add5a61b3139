package sqldriver

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/plugins"
)

// given is a driver whose every query gives the same rows.
type given [][]driver.Value

func (g given) Connect(context.Context) (driver.Conn, error) { return g, nil }
func (g given) Driver() driver.Driver                        { return nil }
func (g given) Prepare(string) (driver.Stmt, error)          { return g, nil }
func (g given) Close() error                                 { return nil }
func (g given) Begin() (driver.Tx, error)                    { return nil, driver.ErrSkip }
func (g given) NumInput() int                                { return 0 }
func (g given) Exec([]driver.Value) (driver.Result, error)   { return nil, driver.ErrSkip }
func (g given) Query([]driver.Value) (driver.Rows, error)    { return &givenRows{g}, nil }

type givenRows struct{ left given }

func (r *givenRows) Columns() []string { return make([]string, len(r.left[0])) }
func (r *givenRows) Close() error      { return nil }
func (r *givenRows) Next(dest []driver.Value) error {
	if len(r.left) == 0 {
		return io.EOF
	}
	copy(dest, r.left[0])
	r.left = r.left[1:]
	return nil
}

// read decodes the rows into a batch.
func read(t *testing.T, d *decoder, columns []plugins.Column, maxRowBytes int, rows ...[]driver.Value) *plugins.Batch {
	t.Helper()
	db := sql.OpenDB(given(rows))
	defer db.Close()
	c, err := db.Conn(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	a, err := runQuery(context.Background(), c, "", d, nil, maxRowBytes)
	if err != nil {
		t.Fatal(err)
	}
	defer a.close()
	b := plugins.NewBatch(columns)
	if err := a.fill(context.Background(), b); err != io.EOF {
		t.Fatalf("error %v, want %v", err, io.EOF)
	}
	return b
}

// Drivers return the same value as different types.
func TestTypesOfDrivers(t *testing.T) {
	east := time.FixedZone("", 3600)
	at := time.Date(2024, 2, 29, 10, 0, 0, 123456000, time.UTC)
	for _, c := range []struct {
		column plugins.Column
		value  driver.Value
		want   string
	}{
		{plugins.Column{Kind: plugins.KindInt64}, int64(-5), "-5"},
		{plugins.Column{Kind: plugins.KindInt64}, "12", "12"},
		{plugins.Column{Kind: plugins.KindInt64}, []byte("12"), "12"},
		{plugins.Column{Kind: plugins.KindInt64}, 12.0, "12"},
		{plugins.Column{Kind: plugins.KindInt64}, true, "1"},
		{plugins.Column{Kind: plugins.KindInt64, SourceType: "NUMBER(9)"}, at, `conversion: 2024-02-29 10:00:00.123456 is no NUMBER(9)`},
		{plugins.Column{Kind: plugins.KindUint64}, "18446744073709551615", "18446744073709551615"},
		{plugins.Column{Kind: plugins.KindFloat64}, []byte("0.5"), "0.5"},
		{plugins.Column{Kind: plugins.KindDecimal, Precision: 38, Scale: 2}, "123456789012345678901234567890.1", "123456789012345678901234567890.10"},
		{plugins.Column{Kind: plugins.KindDecimal, Precision: 4, Scale: 2}, []byte("1.234"), `precision: "1.234" has more digits than decimal(4,2) keeps`},
		{plugins.Column{Kind: plugins.KindDecimal, Precision: 4, Scale: 2}, "-12", "-12.00"},
		{plugins.Column{Kind: plugins.KindDecimal, Precision: 4, Scale: 2}, "-0.0", "0.00"},
		{plugins.Column{Kind: plugins.KindDecimal, Precision: 4, Scale: 2}, "01.", "1.00"},
		{plugins.Column{Kind: plugins.KindDecimal, Precision: 2, Scale: 2}, "0.5", "0.50"},
		{plugins.Column{Kind: plugins.KindFloat32}, float64(float32(0.1)), "0.1"},
		{plugins.Column{Kind: plugins.KindDecimal}, 0.1, "0.1"},
		{plugins.Column{Kind: plugins.KindString}, []byte("中"), "中"},
		{plugins.Column{Kind: plugins.KindString}, "\xff", `encoding: "\xff" is no UTF-8 text`},
		{plugins.Column{Kind: plugins.KindBytes}, []byte{0, 255}, "AP8="},
		{plugins.Column{Kind: plugins.KindBool}, int64(1), "true"},
		{plugins.Column{Kind: plugins.KindDatetime, Scale: 6}, at, "2024-02-29 10:00:00.123456"},
		{plugins.Column{Kind: plugins.KindDatetime, Scale: 6}, at.In(east), "conversion: 2024-02-29T11:00:00.123456+01:00 has an offset, which the column does not keep"},
		{plugins.Column{Kind: plugins.KindDatetime, Scale: 6}, at.Add(1), "precision: 2024-02-29T10:00:00.123456001Z has more digits than microseconds"},
		{plugins.Column{Kind: plugins.KindTimestamp, Scale: 6}, at.In(east), "2024-02-29 10:00:00.123456"},
		{plugins.Column{Kind: plugins.KindTime, Scale: 6}, at, "10:00:00.123456"},
		{plugins.Column{Kind: plugins.KindDate}, time.Date(1500, 1, 1, 0, 0, 0, 0, time.UTC), "1500-01-01"},
		{plugins.Column{Kind: plugins.KindString}, nil, "NULL"},
	} {
		c.column.Name = "a"
		b := read(t, newDecoder([]column{{c.column, 0}}, 0, false), []plugins.Column{c.column}, 1000, []driver.Value{c.value})
		got := ""
		switch v := &b.Columns[0]; {
		case len(b.Refused) == 1 && v.Len() == 0:
			got = string(b.Refused[0].Code) + strings.TrimPrefix(b.Refused[0].Cause, "column a")
		case v.IsNull(0):
			got = "NULL"
		default:
			got = string(plugins.AppendText(nil, v, 0, c.column.Scale))
		}
		if got != c.want {
			t.Errorf("%v of %T as %s:\n%s, want\n%s", c.value, c.value, c.column.Kind, got, c.want)
		}
	}
}

// The key is known of each row that was read, of refused ones too, and shown only if the
// job may see it.
func TestKeyOfLastRow(t *testing.T) {
	columns := []column{{plugins.Column{Name: "k", Kind: plugins.KindInt64}, -1}, {plugins.Column{Name: "b", Kind: plugins.KindBytes}, 0},
		{plugins.Column{Name: "c", Kind: plugins.KindBool}, 1}}
	for discreet, raw := range map[bool]string{false: `{"k":"8","b":"/w==","c":"x"}`, true: `{"b":"/w==","c":"x"}`} {
		d := newDecoder(columns, 2, discreet)
		if last, err := d.LastKey(); last != nil || err != nil {
			t.Errorf("before the first row: %q, %v", last, err)
		}
		b := read(t, d, []plugins.Column{columns[1].Column, columns[2].Column}, 1000,
			[]driver.Value{int64(7), []byte{1}, true}, []driver.Value{int64(8), []byte{255}, "x"})
		last, err := d.LastKey()
		if diff := cmp.Diff([]string{"8", "ff"}, last); diff != "" || err != nil {
			t.Error(diff, err)
		}
		if b.Rows != 1 || len(b.Refused) != 1 || b.Refused[0].Raw != raw {
			t.Errorf("%d rows, refused %+v, want %s", b.Rows, b.Refused, raw)
		}
	}
	d := newDecoder(columns[:1], 1, false)
	read(t, d, nil, 1000, []driver.Value{"x"})
	if last, err := d.LastKey(); err == nil {
		t.Errorf("a key of another type is %q, want an error", last)
	}
}

func TestKeyOfDecimalAndDate(t *testing.T) {
	d := newDecoder([]column{{plugins.Column{Kind: plugins.KindDecimal}, -1}, {plugins.Column{Kind: plugins.KindDate}, -1}}, 2, false)
	read(t, d, nil, 1000, []driver.Value{"-0.25", time.Date(1960, 2, 29, 0, 0, 0, 0, time.UTC)})
	last, err := d.LastKey()
	if diff := cmp.Diff([]string{"-0.25", "1960-02-29"}, last); diff != "" || err != nil {
		t.Error(diff, err)
	}
}

func TestLargeRow(t *testing.T) {
	c := plugins.Column{Name: "a", Kind: plugins.KindString}
	b := read(t, newDecoder([]column{{c, 0}}, 0, false), []plugins.Column{c}, 10, []driver.Value{strings.Repeat("x", 11)}, []driver.Value{"y"})
	if b.Rows != 1 || len(b.Refused) != 1 || b.Refused[0].Code != plugins.RowTooLarge {
		t.Errorf("%d rows, refused %+v", b.Rows, b.Refused)
	}
}
