package orc

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"syscall"
	"testing"
	"time"
)

const benchRows = 200_000

// benchTable makes 8 columns of about 115 bytes a row as text.
func benchTable(t testing.TB) (*Type, []Vector) {
	typ, err := ParseType("struct<id:bigint,user_id:bigint,name:string,city:string,amount:decimal(12,2),created:timestamp,day:date,note:string>")
	if err != nil {
		t.Fatal(err)
	}
	r := rand.New(rand.NewPCG(1, 2))
	c := make([]Vector, len(typ.Children))
	for i := range c {
		c[i].Len = benchRows
		c[i].Offsets = []int32{0}
	}
	text := func(v *Vector, s string) {
		v.Data = append(v.Data, s...)
		v.Offsets = append(v.Offsets, int32(len(v.Data)))
	}
	for i := range benchRows {
		c[0].Ints = append(c[0].Ints, int64(1_000_000+i))
		c[1].Ints = append(c[1].Ints, r.Int64N(50_000))
		text(&c[2], fmt.Sprintf("customer name %06d", r.IntN(1_000_000)))
		text(&c[3], []string{"杭州", "Berlin", "São Paulo"}[i%3])
		c[4].Ints = append(c[4].Ints, r.Int64N(100_000_000))
		c[5].Ints = append(c[5].Ints, (1_700_000_000+r.Int64N(1e8))*microsPerSecond)
		c[6].Ints = append(c[6].Ints, 19_000+r.Int64N(900))
		text(&c[7], fmt.Sprintf("a remark of some length %d", r.IntN(1000)))
	}
	return typ, c
}

// processorTime is what this process has used: the clock depends on what else runs.
func processorTime(t testing.TB) time.Duration {
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		t.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

func reportRows(b *testing.B, start time.Duration, size int) {
	b.ReportMetric(float64(processorTime(b)-start)/float64(b.N)/benchRows, "cpu-ns/row")
	b.ReportMetric(float64(size)/benchRows, "bytes/row")
}

func benchFile(t testing.TB, to io.Writer, typ *Type, columns []Vector, o WriterOptions) {
	w, err := NewWriter(to, typ, o)
	for from := 0; from < benchRows && err == nil; from += 4000 {
		err = w.Write(columns, from, from+4000)
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
}

func BenchmarkWrite(b *testing.B) {
	typ, columns := benchTable(b)
	for _, compression := range writable {
		b.Run(compression.String(), func(b *testing.B) {
			b.ReportAllocs()
			var file bytes.Buffer
			start := processorTime(b)
			for b.Loop() {
				file.Reset()
				benchFile(b, &file, typ, columns, WriterOptions{Compression: compression})
			}
			reportRows(b, start, file.Len())
		})
	}
}

func BenchmarkRead(b *testing.B) {
	typ, columns := benchTable(b)
	for _, compression := range writable {
		b.Run(compression.String(), func(b *testing.B) {
			var file bytes.Buffer
			benchFile(b, &file, typ, columns, WriterOptions{Compression: compression})
			b.ReportAllocs()
			vectors := make([]Vector, len(columns))
			start := processorTime(b)
			for b.Loop() {
				rows, err := open(b, file.Bytes()).Rows(0, 1, 2, 3, 4, 5, 6, 7)
				for err == nil {
					for i := range vectors {
						vectors[i].Reset()
					}
					_, err = rows.Next(vectors, 4096)
				}
				if err != io.EOF {
					b.Fatal(err)
				}
			}
			reportRows(b, start, file.Len())
		})
	}
}
