package textfile

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// twoTexts is a Layout that counts the rows which are read one by one.
type twoTexts struct {
	firstField
	hasBlocks  bool
	singleRows int
}

func (l *twoTexts) Plain() *PlainLayout {
	if !l.hasBlocks {
		return nil
	}
	return &PlainLayout{Columns: []PlainColumn{{IsText: true}, {Field: 1, IsText: true}}, MinFields: 2, MaxFields: 2}
}

func (l *twoTexts) Append(b *plugins.Batch, row Row) *plugins.RowError {
	l.singleRows++
	if len(row.Fields) != 2 {
		return &plugins.RowError{Code: plugins.RowFormat}
	}
	for i, field := range row.Fields {
		if field == nil {
			b.Columns[i].AppendNull()
		} else {
			b.Columns[i].AppendBytes(field)
		}
	}
	return nil
}

// readTwoTexts prints the rows of a CSV text with their places, and the refused ones.
func readTwoTexts(t *testing.T, text string, hasBlocks bool) (printed string, singleRows int) {
	layout := &twoTexts{firstField: firstField{format: Format{Delimiter: ",", Quote: '"'}}, hasBlocks: hasBlocks}
	columns := []plugins.Column{{Kind: plugins.KindString, Nullable: true}, {Kind: plugins.KindString, Nullable: true}}
	d, err := NewBatchDecoder(layout, columns, columns, time.UTC)
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Open(t.Context(), strings.NewReader(text), fileformat.Piece{Path: "a"}, 0); err != nil {
		t.Fatal(err)
	}
	b := plugins.NewBatch(columns)
	d.Begin(b)
	if err := d.Next(b); err != io.EOF {
		t.Fatal(err)
	}
	var out strings.Builder
	for i := range b.Rows {
		fmt.Fprintf(&out, "%s: %s from %q\n", b.Places.Of(t.Context(), i), plugins.RawOf(columns, b.Columns, i), d.typing.line(i))
	}
	for _, e := range b.Refused {
		fmt.Fprintf(&out, "refused %d: %q\n", e.Index, e.Raw)
	}
	return out.String(), layout.singleRows
}

func TestBlocksReadQuotesAsSingleRowsDo(t *testing.T) {
	good := []string{``, `a`, `""`, `"a,b"`, `""""`, `""""""`, `"""a"`, `"ä"""`, `""","""`, `"{""k"": [""a"", """"], ""a rather long name"": 1}"`}
	odd := []string{`"`, `"""`, `a""`, `""a`, `"a""`, `"a"b"`, ` "a"`, "\"a\n\"\"b\"", "\"a\"\"\n\"", `,`}
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 600 {
		hasOdd := round%4 != 0
		field := func() string {
			if hasOdd && random.IntN(30) == 0 {
				return odd[random.IntN(len(odd))]
			}
			return good[random.IntN(len(good))]
		}
		end := []string{"\n", "\r\n"}[random.IntN(2)]
		var text strings.Builder
		for range 40 {
			text.WriteString(field() + "," + field() + end)
		}
		want, _ := readTwoTexts(t, text.String(), false)
		got, singleRows := readTwoTexts(t, text.String(), true)
		if got != want {
			t.Fatalf("%q gives\n%s\nwant\n%s", &text, got, want)
		}
		if !hasOdd && singleRows > 1 {
			t.Fatalf("%d rows of %q are read one by one", singleRows, &text)
		}
	}
}
