package infer

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// FuzzNumberForms adds the values of a column with their forms, and without.
func FuzzNumberForms(f *testing.F) {
	values := []string{"1", "-12", "+12", "007", "E12", "12E3", "1e-5", "1,5e+3", "1.234", "1.50", "+1.50", "00.5", "1,234", "12,5", "1.234,50", "1 234", "1’234.5",
		"1\u00a0234", "1.", ".5", "-", "1-2", "x12", "2024-01-02 03:04:05.6", "2 Main Street, flat 1", "12345678901234567890", "0.12345678901234567890"}
	for _, first := range values {
		for _, second := range values {
			f.Add(first+"|"+second, uint8(Untyped))
		}
		f.Add(first, uint8(Text))
		f.Add(first, uint8(Literal))
	}
	f.Fuzz(compareNumberForms)
}

func TestNumberFormsOfRandomTexts(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	parts := strings.Split("0;1;7;12;345;000;678;.;.;,;,; ;';\u2019;\u00a0;-;+;e;E;x;(;);_;%;\u2212;|;|;|", ";")
	for range 50_000 {
		var texts strings.Builder
		for range 1 + random.IntN(9) {
			texts.WriteString(parts[random.IntN(len(parts))])
		}
		compareNumberForms(t, texts.String(), uint8(random.Uint32()))
	}
}

func compareNumberForms(t *testing.T, texts string, origin uint8) {
	types := NewTypes(textfile.Spelling{})
	var got, want column
	for text := range strings.FieldsFuncSeq(texts, func(r rune) bool { return r == '|' }) {
		types.addNumber(&got, []byte(text), Origin(origin)%(Literal+1), formOf([]byte(text)))
		types.addNumber(&want, []byte(text), Origin(origin)%(Literal+1), otherForm)
		for i := range notations { // nothing else is read of a notation that is out
			for _, n := range []*numbers{&got.numbers[i], &want.numbers[i]} {
				n.isGrouped = n.isGrouped && !n.isOut
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("after %q of %q:\n got %+v\nwant %+v", text, texts, got, want)
		}
	}
}

// Add takes shortcuts after HeadRows values. The second column never gets them.
func TestShortcutsAfterTheHeadChangeNothing(t *testing.T) {
	values := []string{"1", "-12", "+12", "+1.50", "007", "1.234", "1.50", "12,5", "1,234", "1e5", "2 Main Street", "2024-01-02", "1-2", "N/A",
		"12345678901234567890", "0.12345678901234567890", strings.Repeat("1", maxNumberBytes+1)}
	random := rand.New(rand.NewPCG(1, 2))
	for _, pattern := range []string{"%d", "%d.50", "%d,5", "%d Main Street"} {
		for range 100 {
			types := NewTypes(textfile.Spelling{})
			want, got := types.column(1), types.column(0)
			var later []string
			for row := range HeadRows + 4 {
				text := fmt.Sprintf(pattern, row)
				if row >= HeadRows {
					text = values[random.IntN(len(values))]
					later = append(later, text)
				}
				types.Add(0, []byte(text), Untyped)
				types.Add(1, []byte(text), Untyped)
				want.isOnlyNumbers, want.isOnlyText = false, false
			}
			if !got.isOnlyNumbers && !got.isOnlyText {
				t.Fatalf("%s gets no shortcut", pattern)
			}
			got.isOnlyNumbers, got.isOnlyText = false, false
			if got.bad.others != nil {
				got.bad.others.isOnlyNumbers = false
			}
			if !reflect.DeepEqual(got, want) {
				t.Fatalf("%q after %s:\n got %+v\nwant %+v", later, pattern, got, want)
			}
		}
	}
}

func TestBufferAddsAllValuesInOrder(t *testing.T) {
	direct, buffered := NewTypes(textfile.Spelling{}), NewTypes(textfile.Spelling{})
	patterns := []string{"%d", "%d.50", "a text that fills the buffer sooner, number %d"}
	for place, pattern := range patterns {
		direct.Name(place, pattern)
		buffered.Name(place, pattern)
	}
	buffer := buffered.NewBuffer()
	for row, size := 0, 0; size < 3*bufferedBytes; row++ {
		for place, pattern := range patterns {
			text := fmt.Appendf(nil, pattern, row)
			direct.Add(place, text, Untyped)
			buffer.Add(place, text)
			size += len(text)
		}
	}
	buffer.Flush()
	if !reflect.DeepEqual(buffered.columns, direct.columns) {
		t.Errorf("the columns differ; they have %d and %d values", buffered.columns[0].count, direct.columns[0].count)
	}
}

func TestPlainValuesAreThoseOfTheConverter(t *testing.T) {
	for kind, texts := range map[plugins.Kind][]string{
		plugins.KindBool:    {"t", "f", "true", "false"},
		plugins.KindFloat64: {"0", "-1.5", "44.456603812748966"},
	} {
		to := plugins.Column{Kind: kind, Nullable: true}
		converter, err := plugins.NewConverter(plugins.Column{Kind: plugins.KindString, Nullable: true}, to, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got, want plugins.Vector
		for _, v := range []*plugins.Vector{&got, &want} {
			v.Reset(plugins.KindString)
			v.AppendNull()
			for _, text := range texts {
				v.AppendString(text)
			}
		}
		var refused plugins.Refusals
		refused.Reset(want.Len())
		converter.Convert(&want, &refused)
		guard := Guard{Column: to}
		if !guard.convertPlain(&got) || got.Kind != kind || !got.IsNull(0) || fmt.Sprint(got.Ints, got.Floats) != fmt.Sprint(want.Ints, want.Floats) {
			t.Errorf("%q become %+v, want %+v", texts, got, want)
		}
		got.Reset(plugins.KindString)
		got.AppendString(texts[0])
		got.AppendString("01")
		if guard.convertPlain(&got) || string(got.Bytes(0)) != texts[0] {
			t.Errorf("%s: the fast path has changed a column with 01", kind)
		}
	}
}
