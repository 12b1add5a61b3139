package textfile

import (
	"errors"
	"io"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// threadTime is the processor time that this thread has used: unlike the clock, it does
// not depend on what else runs on the machine.
func threadTime(t *testing.T) time.Duration {
	t.Helper()
	var used unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &used); err != nil {
		t.Fatal(err)
	}
	return time.Duration(used.Nano())
}

// perField returns the least processor time that a field of a row of n fields takes.
func perField(t *testing.T, f Format, lineEnd, field string, n int) float64 {
	t.Helper()
	row := strings.Repeat(field+",", n-1) + field + lineEnd
	text := strings.Repeat(row, max(3, 50_000/n))
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	least := time.Hour
	for range 7 {
		start, fields := threadTime(t), 0
		for d := NewDecoder(strings.NewReader(text), f, 0, 1<<20); ; {
			row, err := d.Next()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil || len(row.Fields) != n {
				t.Fatalf("%d fields, %v; want %d", len(row.Fields), err, n)
			}
			fields += n
		}
		least = min(least, (threadTime(t)-start)/time.Duration(fields/1000))
	}
	return float64(least) / 1000
}

// A field of a long row costs about as much as one of a short row: a decoder that looked
// at the rest of the row for each field would be a hundred times as slow.
func TestCostOfARowIsItsLength(t *testing.T) {
	plain, outfile := Hive(), CSV()
	plain.Delimiter, outfile.Backslash = ",", '\\'
	for _, tt := range []struct {
		name, lineEnd, field string
		f                    Format
	}{
		{"quoted", "\n", `"00000000"`, CSV()}, {"doubled quotes", "\n", `"0""0"`, CSV()}, {"CR", "\r", `"00000000"`, CSV()},
		{"escaped", "\n", `"00\"00"`, outfile}, {"plain", "\n", "00000000", plain}, {"plain with CR", "\r", "00000000", plain},
	} {
		short, long := perField(t, tt.f, tt.lineEnd, tt.field, 100), perField(t, tt.f, tt.lineEnd, tt.field, 20_000)
		if long > 15*short {
			t.Errorf("%s: a field costs %.1f ns in a row of 20,000, %.1f ns in one of 100", tt.name, long, short)
		}
	}
}

// A long row takes one buffer of the size of the largest row; what is longer takes no more.
func TestMemoryOfALongRow(t *testing.T) {
	const limit = 40 << 20
	allocated := func() uint64 {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.TotalAlloc
	}
	for _, f := range []Format{Hive(), CSV()} {
		for _, size := range []int{limit - 10, 3 * limit} {
			row := io.LimitReader(repeated('x'), int64(size))
			before := allocated()
			d := NewDecoder(io.MultiReader(strings.NewReader("a\n"), row, strings.NewReader("\nb\n")), f, 0, limit)
			var got []string
			for {
				row, err := d.Next()
				if err == io.EOF {
					break
				}
				if err != nil {
					got = append(got, "too large")
					continue
				}
				got = append(got, strconv.Itoa(len(row.Raw)))
			}
			want := "1 " + strconv.Itoa(size) + " 1"
			if size > limit {
				want = "1 too large 1"
			}
			if strings.Join(got, " ") != want {
				t.Errorf("rows of %q bytes; want %s", got, want)
			}
			if used := allocated() - before; used > limit*3/2 {
				t.Errorf("a row of %d bytes took %d bytes where %d are the limit", size, used, limit)
			}
		}
	}
}

// Each line closes the quote of the line before and opens another one. To follow all of them to the
// end of the file would take ten billion steps.
func TestQuotesThatNeverClose(t *testing.T) {
	const lines = 150_000
	for _, last := range []string{"1,2\n", "\"x\ny\",2\n"} {
		d := NewDecoder(strings.NewReader(strings.Repeat("a\",\"b\n", lines)+last), CSV(), 0, 1<<20)
		for i := range lines {
			var broken *LineError
			if _, err := d.Next(); !errors.As(err, &broken) {
				t.Fatalf("line %d: %v", i, err)
			}
		}
		if row, err := d.Next(); err != nil || string(row.Raw)+"\n" != last {
			t.Errorf("last row: %q, %v; want %q", row.Raw, err, last)
		}
	}
}

func TestRowOfTooManyFields(t *testing.T) {
	commas := strings.Repeat(",", MaxFields)
	plain := Format{Delimiter: ",", LineQuote: '"'}
	for _, f := range []Format{plain, CSV()} {
		d := NewDecoder(strings.NewReader(commas+"\n\"a\""+commas+"\n\""+commas+"\"\n"), f, 0, 4*MaxFields)
		for range 2 {
			var broken *LineError
			if _, err := d.Next(); !errors.As(err, &broken) || !strings.Contains(broken.Cause, strconv.Itoa(MaxFields)) {
				t.Errorf("a row of too many fields: %v", err)
			}
		}
		if row, err := d.Next(); err != nil || len(row.Fields) != 1 {
			t.Errorf("delimiters in quotes: %d fields, %v", len(row.Fields), err)
		}
	}
}

// repeated is one byte without end.
type repeated byte

func (r repeated) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = byte(r)
	}
	return len(p), nil
}
