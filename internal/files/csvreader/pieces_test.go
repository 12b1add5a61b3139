package csvreader

import (
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

// readInPieces returns the rows and the causes of dirty rows in the order of the file, and the number of splits. With
// batches of one row, no block of lines is decoded at once.
func readInPieces(t *testing.T, r *Reader, want, batchRows int) (rows []string, _ int) {
	t.Helper()
	defer r.Close()
	columns, err := r.Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	splits, err := r.Splits(t.Context(), want)
	if err != nil {
		return []string{err.Error()}, 0
	}
	for _, split := range splits {
		for err = r.Open(t.Context(), split, ""); err == nil; {
			b := plugins.NewBatch(columns)
			b.MaxRows = batchRows
			if err = r.Read(t.Context(), b); err != nil {
				break
			}
			read, err := plugintest.Rows(b)
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range b.Refused {
				read = slices.Insert(read, e.Index, fmt.Sprintf("! %s %s %q", b.Places.Of(t.Context(), e.Index), e.Code, e.Raw))
			}
			rows = append(rows, read...)
		}
		if err != io.EOF {
			return []string{err.Error()}, 0
		}
	}
	return rows, len(splits)
}

var pieceSettings = []string{``, `,"header":true`, `,"csvReaderConfig":{"trimWhitespace":true}`, `,"skipLines":2,"skipLastLines":1`, `,"quote":""`,
	`,"nullFormat":"N"`, `,"escapeChar":"\\"`, `,"fieldDelimiter":", "`}

// comparePieces returns the number of pieces.
func comparePieces(t *testing.T, text, settings string, want, maxRowBytes int) int {
	t.Helper()
	dir := write(t, map[string]string{"a.csv": text})
	reader := func() *Reader {
		r := readerOf(t, dir, `{"path":["DIR"],"column":[{"index":0,"type":"bigint"},{"index":1},{"index":2}]`+settings+`}`)
		r.minPiece, r.setup.MaxRowBytes = 1, maxRowBytes
		return r
	}
	plain, _ := readInPieces(t, reader(), 1, 1)
	got, pieces := readInPieces(t, reader(), want, 1000)
	if !slices.Equal(got, plain) {
		t.Fatalf("%d pieces of %q with %s and rows of %d bytes:\n got %q\nwant %q", pieces, text, settings, maxRowBytes, got, plain)
	}
	return pieces
}

func TestPiecesHaveTheRowsOfTheWholeFile(t *testing.T) {
	usual := []string{"7", "", `""`, `"8"`, "word", `"a,b"`, "N", `"N"`, " 9 ", "上海"}
	odd := []string{"\"x\n1,y,z\n\"", "\"\n\"", `","`, `""""`, "\"\"\"\n\"", "\",\n1,\"\"q\"\",\"", `a"b`, `"open`, `"a"b`, `" a" `, "\"\r\"", "a,b", `\"`}
	pieces := 0
	for seed := range uint64(400) {
		random := rand.New(rand.NewPCG(seed, 47))
		var text strings.Builder
		text.WriteString([]string{"", "\ufeff", "sep=,\n"}[random.IntN(3)])
		end, oddOneIn := []string{"\n", "\n", "\r\n", "\r"}[random.IntN(4)], []int{2, 10, 100}[random.IntN(3)]
		for i := range 3 * (10 + random.IntN(200)) {
			values := usual
			if random.IntN(oddOneIn) == 0 {
				values = odd
			} else if i%3 == 0 {
				values = usual[:4]
			}
			text.WriteString(values[random.IntN(len(values))] + []string{",", ",", end}[i%3])
		}
		pieces += comparePieces(t, text.String(), pieceSettings[random.IntN(len(pieceSettings))], 2+random.IntN(30), []int{40, 200, 1 << 20}[random.IntN(3)])
	}
	if pieces < 4000 {
		t.Errorf("only %d pieces were read", pieces)
	}
}

func TestPiecesWithCommentsAndRunsOfSpaces(t *testing.T) {
	values := []string{"7", "8", `"9"`, "word", "a#b", "#x", `"#x"`, "\"x\n# 1 y\n\"", "\"\n#\"", `"a b"`, `"open`, `""`}
	pieces := 0
	for seed := range uint64(150) {
		random := rand.New(rand.NewPCG(seed, 48))
		settings, delimiters := `,"commentPrefix":"#"`, []string{","}
		if seed%2 == 0 {
			settings, delimiters = settings+`,"fieldDelimiter":"whitespace"`, []string{" ", "\t", "  \t "}
		}
		end, usual := []string{"\n", "\r\n"}[random.IntN(2)], 2+random.IntN(len(values)-1)
		var text strings.Builder
		for range 10 + random.IntN(200) {
			if random.IntN(8) == 0 {
				text.WriteString([]string{"# a", "#1,2,3", `# 5" long`, `#",`, `#"`}[random.IntN(5)] + end)
			}
			for i := range 3 {
				text.WriteString(values[random.IntN(usual)] + []string{delimiters[random.IntN(len(delimiters))], end}[i/2])
			}
		}
		pieces += comparePieces(t, text.String(), settings, 2+random.IntN(30), []int{200, 1 << 20}[random.IntN(2)])
	}
	if pieces < 1500 {
		t.Errorf("only %d pieces were read", pieces)
	}
}

func TestOnlyPlainUTF8IsCut(t *testing.T) {
	rows := strings.Repeat("1,a,b\n", 100)
	for name, c := range map[string]struct {
		text, settings string
		want           int
	}{"plain": {rows, "", 4}, "gzip": {gzipped(t, rows), "", 1}, "GBK": {rows, `,"encoding":"GBK"`, 1}, "escapes": {rows, `,"escapeChar":"\\"`, 1}} {
		if got := comparePieces(t, c.text, c.settings, 4, 100); got != c.want {
			t.Errorf("%s: %d pieces, want %d", name, got, c.want)
		}
	}
}

func FuzzPieces(f *testing.F) {
	f.Add(strings.Repeat("1,\"a\n2,b,c\n\",\"\"\n3,\",\",x\n", 9), uint8(0), uint8(7), uint8(30))
	f.Add("2,\"a\n"+strings.Repeat("3,b,c\n", 30)+"\",d\n", uint8(0), uint8(7), uint8(30)) // the value ends in another piece
	// A broken quote shows only beyond the limit of a row.
	f.Add("1,\"a\n2,b,c\n\",\"\"\n3,\",\",x\n1,\"a\xf92,b,c\n\",\"\"\n3,\",\",x\n1,\"a\n2", uint8(35), uint8(7), uint8(0))
	f.Fuzz(func(t *testing.T, text string, settings, want, maxRowBytes uint8) {
		comparePieces(t, "1,a,b\n"+text, pieceSettings[int(settings)%len(pieceSettings)], int(want%32), 8+int(maxRowBytes))
	})
}

func TestLargeFileGetsTheTypesOfASmallOne(t *testing.T) {
	text := "id,price,day,note,code\n"
	for i := range 1000 {
		text += fmt.Sprintf("%d,%d.50,2026-01-%02d,%s,%d\n", i, i, 1+i%28, strings.Repeat("x ", 1000), i)
	}
	text += "1,2.50,2026-01-01,x,007\n"
	for _, times := range []int{0, 40} {
		more := strings.Repeat(strings.SplitN(text, "\n", 2)[1], times)
		columns, _, err := planned(t, write(t, map[string]string{"a.csv": text + more}), `{"path":["DIR"],"infer":true}`)
		var types []string
		for _, c := range columns {
			types = append(types, c.SourceType)
		}
		if want := []string{"bigint", "decimal(38,2)", "date", "string", "string"}; err != nil || !slices.Equal(types, want) {
			t.Errorf("%d bytes: %v, %v; want %v", len(text+more), types, err, want)
		}
	}
}
