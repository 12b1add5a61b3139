package transform

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

var numberColumns = []plugins.Column{{Name: "n", Kind: plugins.KindInt64}, {Name: "text", Kind: plugins.KindString, Nullable: true}}

// numbers reads the numbers below end. It refuses the multiples of 7, and adjusts the text of those of 4.
type numbers struct{ next, end int }

func (r *numbers) Open(context.Context, plugins.Split, plugins.Position) error { return nil }
func (r *numbers) Close() error                                                { return nil }

func (r *numbers) Read(_ context.Context, b *plugins.Batch) error {
	if r.next == r.end {
		return io.EOF
	}
	for ; r.next < r.end && !b.Full(); r.next++ {
		if r.next%7 == 0 {
			b.Refuse(plugins.RowError{Code: plugins.RowFormat, Raw: fmt.Sprintf(`{"n":"%d"}`, r.next)}, 1)
			continue
		}
		if b.Columns[0].AppendInt(int64(r.next)); r.next%6 == 1 {
			b.Columns[1].AppendNull()
		} else {
			b.Columns[1].AppendString(strconv.Itoa(r.next))
		}
		if r.next%4 == 0 {
			if a := b.Adjusted.Add(b.Rows, "text", "cut"); a != nil {
				a.Show([]byte("hidden"), nil)
			}
		}
		b.EndRow(1)
	}
	return nil
}

// Rows leave at the reader and at each of two steps. All others, and the dirty ones, keep their order in batches of any size.
func TestRowsKeepTheirOrder(t *testing.T) {
	const end = 3000
	steps := []Step{{Where: "n % 5 <> 0", Columns: []Computed{{"a", "1 % (n % 11)"}}},
		{Where: "n % 3 <> 0", Columns: []Computed{{"text", "concat(text, '!')"}, {"b", "a % (n % 13)"}}, Drop: []string{"a"}}}
	var want []string
	var wantFiltered, wantAdjusted int64
	for n := range end {
		switch {
		case n%7 == 0:
			want = append(want, fmt.Sprintf(`{"n":"%d"}`, n))
		case n%5 == 0, n%11 != 0 && n%3 == 0:
			wantFiltered++
		case n%11 == 0, n%13 == 0:
			want = append(want, fmt.Sprintf(`{"n":"%d","text":"******"}`, n))
		case n%6 == 1:
			want = append(want, fmt.Sprint(n, " "))
		default:
			if want = append(want, fmt.Sprintf("%d %[1]d!", n)); n%4 == 0 {
				wantAdjusted++
			}
		}
	}
	env := Env{Zone: time.UTC, MaxRowBytes: 100}
	program, err := Compile(steps, numberColumns, env)
	if err != nil {
		t.Fatal(err)
	}
	r := NewReader(&numbers{end: end}, Options{Env: env, Steps: steps, Source: numberColumns})
	if err := r.Open(t.Context(), plugins.Split{}, ""); err != nil {
		t.Fatal(err)
	}
	var got []string
	var filtered, adjusted int64
	for b, random := plugins.NewBatch(program.Columns), rand.New(rand.NewPCG(1, 2)); ; b.Reset(program.Columns) {
		b.MaxRows = 1 + random.IntN(1<<random.IntN(9))
		if err := r.Read(t.Context(), b); err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		rows := make([]string, b.Rows+len(b.Refused))
		for i := range b.Rows {
			rows[b.RowNumber(i)] = fmt.Sprintf("%d %s", b.Columns[0].Ints[i], b.Columns[1].Bytes(i))
		}
		for _, e := range b.Refused {
			rows[e.Index] = e.Raw
		}
		for _, a := range b.Adjusted.Count(nil) {
			if adjusted += a.Values; a.Before != "" {
				t.Fatalf("an example of a hidden column: %v", a)
			}
		}
		got, filtered = append(got, rows...), filtered+b.Filtered
	}
	if !slices.Equal(got, want) || filtered != wantFiltered || adjusted != wantAdjusted {
		t.Errorf("%d filtered, %d adjusted: %q\nwant %d, %d: %q", filtered, adjusted, got, wantFiltered, wantAdjusted, want)
	}
}

func TestJavaPatterns(t *testing.T) {
	for _, tt := range []struct {
		pattern, text string
		matches       bool
	}{
		{"a.b", "a😀b", true}, {"a.b", "a\rb", false}, {"a.b", "a\u2028b", false}, {"(?s)a.b", "a\nb", true}, {"a|b", "ab", false},
		{"a", "a\n", false}, {`\s`, "\v", true}, {`[\s,]`, "\v", true}, {`\S`, "\v", false}, {`[\u4e00-\u9fa5]+`, "中文", true}, {`\Q[.\E.`, "[.x", true},
	} {
		if pattern, err := javaPattern(tt.pattern); err != nil || pattern.MatchString(tt.text) != tt.matches {
			t.Errorf("%q on %q: want %v, %v", tt.pattern, tt.text, tt.matches, err)
		}
	}
}

// Positions store these texts.
func TestFilterKeepsItsForm(t *testing.T) {
	for want, steps := range map[string]Steps{
		"":                           {{Drop: []string{"a"}, Columns: []Computed{{"b", "1"}}}},
		"a > 1":                      {{Where: " a > 1", Columns: []Computed{{"b", "1"}}}},
		`dx_filter(1, ["=" "x"])`:    {{Transformer: &Transformer{"dx_filter", 1, []string{"=", "x"}}}},
		"b > 1 /* after 611981a7 */": {{Columns: []Computed{{"b", "1"}}}, {Where: "b > 1"}},
	} {
		if got := steps.Filter(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
