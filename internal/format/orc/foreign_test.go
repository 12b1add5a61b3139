package orc

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"
)

// These tests change the footer of an open file to what only other writers put there.

func TestUnionsAndEncryptedColumnsAreRefusedByName(t *testing.T) {
	data, _ := smallFile(t, None)
	f := open(t, data)
	f.typ.Children[f.Column("a")].Kind = Union
	f.footer.encrypted = appendBytes(nil, 3, appendVarint(nil, 1, uint64(f.typ.Children[f.Column("s")].id)))
	if err := f.findEncrypted(); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"a": "uniontype", "s": "encrypted"} {
		if _, err := f.Rows(f.Column(name)); err == nil || !strings.Contains(err.Error(), "column "+name) || !strings.Contains(err.Error(), want) {
			t.Errorf("column %s: %v", name, err)
		}
	}
	if _, err := f.Rows(f.Column("i")); err != nil {
		t.Error(err)
	}
}

// Shanghai's local mean time was 8:05:43 ahead of UTC. Before 1900 Java takes 8:00.
func TestJavaHasNoLocalMeanTime(t *testing.T) {
	zone, err := time.LoadLocation("Asia/Shanghai")
	if err != nil {
		t.Fatal(err)
	}
	typ := &Type{Kind: Struct, Names: []string{"t"}, Children: []*Type{{Kind: Timestamp}}}
	noon := func(year int) int64 { return time.Date(year, 6, 1, 12, 0, 0, 0, time.UTC).UnixMicro() }
	f := open(t, encode(t, newRandom(t), typ, []Vector{{Len: 2, Ints: []int64{noon(1900), noon(1899)}}}, WriterOptions{Zone: zone}))
	f.footer.writer = 0
	rows, err := f.Rows(0)
	if err != nil {
		t.Fatal(err)
	}
	got := make([]Vector, 1)
	if _, err := rows.Next(got, 2); err != nil || got[0].Ints[0] != noon(1900) || got[0].Ints[1] != noon(1899)-343e6 {
		t.Errorf("%v, %v", got[0].Ints, err)
	}
}

// In files of Hive 0.11 each decimal has a scale of its own.
func TestDecimalsThatDoNotFitTheirType(t *testing.T) {
	typ := &Type{Kind: Struct, Names: []string{"d"}, Children: []*Type{{Kind: Decimal, Precision: 9, Scale: 2}}}
	f := open(t, encode(t, newRandom(t), typ, []Vector{{Len: 3, Ints: []int64{150, -125, 1000}}}, WriterOptions{}))
	f.typ.Children[0].Precision, f.typ.Children[0].Scale = 2, 1
	if _, err := firstRows(t, f); err == nil || !strings.Contains(err.Error(), "-1.25 does not fit") {
		t.Errorf("by default: %v", err)
	}
	f.options.KeepLongDecimals = true
	if got, err := firstRows(t, f); err != nil || got.Ints[0] != 15 || got.LongDecimals[1] != "-1.25" || got.LongDecimals[2] != "10.00" {
		t.Errorf("%+v, %v", got, err)
	}
}

// firstRows reads the start of the first column.
func firstRows(t *testing.T, f *File) (Vector, error) {
	rows, err := f.Rows(0)
	if err != nil {
		t.Fatal(err)
	}
	got := make([]Vector, 1)
	_, err = rows.Next(got, 100)
	return got[0], err
}

func TestLaterVersionsAreNotDamaged(t *testing.T) {
	data, _ := smallFile(t, None)
	data[bytes.LastIndex(data, []byte("\x22\x02\x00\x0c"))+2] = 1
	_, err := Open(bytes.NewReader(data), int64(len(data)), ReaderOptions{})
	if !errors.Is(err, errors.ErrUnsupported) || errors.As(err, new(*DamagedError)) {
		t.Error(err)
	}
}

func TestFooterWithoutNumberOfRows(t *testing.T) {
	data, rows := smallFile(t, None)
	f := open(t, data)
	f.footer.rows = 0
	for _, typ := range f.footer.types {
		typ.Children = nil
	}
	if err := f.check(f.size); err != nil || f.NumRows() != int64(len(rows)) {
		t.Errorf("%d rows, %v", f.NumRows(), err)
	}
}
