package all

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

// Text readers decode usual lines in blocks, and all others one by one. A batch of one row has no blocks.
func TestTextIsTheSameInBatchesOfAnySize(t *testing.T) {
	seed := testenv.Seed(t)
	path := filepath.Join(t.TempDir(), "rows.txt")
	if err := os.WriteFile(path, mostlyUsualLines(rand.New(rand.NewPCG(seed, 0))), 0o644); err != nil {
		t.Fatal(err)
	}
	const typed = `"column":[{"index":3,"type":"string"},{"index":0,"type":"bigint"},{"value":"c","type":"string"},
		{"index":1,"type":"decimal(8,2)"},{"index":2,"type":"string"}]`
	for _, name := range []string{"csv", "txtfile", "hdfs"} {
		for _, dialect := range []plugins.Dialect{plugins.DialectNative, plugins.DialectFlinkX, plugins.DialectDataX} {
			for _, settings := range []string{typed, `"column":["*"]`, typed + `,"nullFormat":""`, typed + `,"nullFormat":"null","escapeChar":"\\"`} {
				settings = fmt.Sprintf(`{"path":[%q],"fileType":"text","fieldDelimiter":",",%s}`, path, settings)
				want, positions := readText(t, name, dialect, settings, 1)
				got, ends := readText(t, name, dialect, settings, 37)
				if len(got) != len(want) {
					t.Fatalf("%s, %s, %s: %d rows, want %d", name, dialect, settings, len(got), len(want))
				}
				for i := range want {
					if end, ok := ends[i]; got[i] != want[i] || ok && end != positions[i] {
						t.Fatalf("%s, %s, %s: row %d is %q at %s, want %q at %s", name, dialect, settings, i, got[i], end, want[i], positions[i])
					}
				}
			}
		}
	}
}

func mostlyUsualLines(random *rand.Rand) (text []byte) {
	odd := []string{"", " ", " 1", "1\t", "\u00a01", `\N`, ` \N`, "null", "n", `"1"`, `"a,b"`, `a\,b`, "1,2", "\xe4", "\xb8\xad", "中", "\r", "\n", "\n\n",
		"-0.00", "-1.50", "01.00", "1234567.00", strings.Repeat("long", 10), strings.Repeat("too long", 300)}
	for i := range 12_000 {
		fields := []string{fmt.Sprint(i), fmt.Sprintf("%.2f", random.Float64()*2000), "name", "some more text"[:random.IntN(14)]}
		if i > 200 && random.IntN(25) == 0 {
			fields[random.IntN(len(fields))] = odd[random.IntN(len(odd))]
		}
		if i%1000 == 500 { // too many fields and too few, in one block
			text = append(text, "1,2.00,a,b,c\n3,4.00,d\n"...)
		}
		text = append(text, strings.Join(fields, ",")+[]string{"\n", "\r\n"}[i/100%2]...)
	}
	return text
}

// readText returns the rows and refusals of a file in their order, and the position behind the last row of each batch.
func readText(t *testing.T, name string, dialect plugins.Dialect, settings string, batchRows int) ([]string, map[int]plugins.Position) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s, %s, %s: %v", name, dialect, settings, err)
		}
	}
	registry, err := plugins.NewRegistry(List(Needs{Files: func(fsys.Settings) (*fsys.Opener, error) {
		return fsys.NewOpener("file:///", map[string]fsys.Connect{"file": local.Connect}), nil
	}})...)
	must(err)
	plugin, _ := registry.Reader(name)
	config := plugin.NewReaderConfig()
	if c, ok := config.(plugins.DialectConfig); ok {
		c.DefaultsOf(dialect)
	}
	must(json.Unmarshal([]byte(settings), config))
	config.Validate()
	planner, err := plugin.NewReader(config, plugins.Setup{Dialect: dialect})
	must(err)
	columns, err := planner.(plugins.Describer).Describe(t.Context())
	must(err)
	must(planner.Close())
	reader, err := plugin.NewReader(config, plugins.Setup{Dialect: dialect, Columns: columns, MaxRowBytes: 2000})
	must(err)
	defer func() { must(reader.Close()) }()
	splits, err := reader.(plugins.Splitter).Splits(t.Context(), 1)
	must(err)
	must(reader.Open(t.Context(), splits[0], ""))
	var all []string
	positions := map[int]plugins.Position{}
	for b := (&plugins.Batch{MaxRows: batchRows, MaxBytes: 1000}); ; positions[len(all)-1] = b.Position {
		b.Reset(columns)
		if err = reader.Read(t.Context(), b); err == io.EOF {
			delete(positions, len(all)-1) // only a batch with room sees the end of the file
			return all, positions
		}
		must(err)
		rows, err := plugintest.Rows(b)
		must(err)
		read := make([]string, b.RowsRead())
		for i, row := range rows {
			read[b.RowNumber(i)] = row
		}
		for _, e := range b.Refused {
			read[e.Index] = fmt.Sprint(e.Code, e.Column, e.Cause, e.Raw[:min(len(e.Raw), 100)])
		}
		all = append(all, read...)
	}
}
