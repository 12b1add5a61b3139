package orc

import (
	"io"
	"slices"
	"testing"
	"time"
)

func TestManyColumnsDoNotMakeTinyStripes(t *testing.T) {
	const columns, batches = 200, 50
	typ := &Type{Kind: Struct, Names: make([]string, columns)}
	for range columns {
		typ.Children = append(typ.Children, &Type{Kind: Long})
	}
	w, err := NewWriter(io.Discard, typ, WriterOptions{StripeBytes: columns * 2000})
	for i := 0; i < batches && err == nil; i++ {
		err = w.Write(slices.Repeat([]Vector{{Len: 300, Ints: make([]int64, 300)}}, columns), 0, 300)
	}
	if err != nil || len(w.stripes) > batches/5 {
		t.Errorf("%d stripes for %d batches, %v", len(w.stripes), batches, err)
	}
}

func TestJulianDayIsTheOppositeOfGregorianDay(t *testing.T) {
	const firstDay, skippedDays = -719_162, 10 // 0001-01-01
	for day := int64(firstDay); day < firstGregorianDay-skippedDays; day++ {
		if got := gregorianDay(julianDay(day)); got != day {
			t.Fatalf("day %d comes back as %d", day, got)
		}
	}
}

func TestWriterRefusesWhatCannotBeReadBack(t *testing.T) {
	if _, err := NewWriter(io.Discard, oneColumn(Type{Kind: Timestamp}), WriterOptions{Zone: time.FixedZone("Local", 0)}); err == nil {
		t.Error("the zone Local is accepted")
	}
	w, err := NewWriter(io.Discard, oneColumn(Type{Kind: Date}), WriterOptions{})
	if err != nil || w.Write([]Vector{{Len: 1, Ints: []int64{1 << 31}}}, 0, 1) == nil {
		t.Errorf("a date of more than 32 bits is accepted: %v", err)
	}
}
