package orc

import (
	"bytes"
	"io"
	"math"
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

// Hive 2 sorts NaN after infinity, and skips the rows of a range that ends before it. test/copy/formats asks Hive itself.
func TestStoredRangeEndsWithNaN(t *testing.T) {
	values := Vector{Len: 3, Floats: []float64{1, math.NaN(), 2}}
	var c collector
	c.floats(values.Floats)
	want := appendDouble(appendDouble(nil, fieldMin, math.Inf(-1)), fieldMax, math.NaN())
	if got := c.appendFloats(nil); !bytes.HasPrefix(got, want) {
		t.Errorf("the statistics are %x, want the range %x", got, want)
	}

	read, err := open(t, encode(t, newRandom(t), oneColumn(Type{Kind: Double}), []Vector{values}, WriterOptions{})).Statistics()
	if err != nil || !read[0].HasRange || !math.IsInf(read[0].MinFloat, -1) || !math.IsInf(read[0].MaxFloat, 1) {
		t.Errorf("the reader returns %+v and %v, want a range with all numbers", read, err)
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
