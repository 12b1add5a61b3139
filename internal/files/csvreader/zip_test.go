package csvreader

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

// zipped returns an archive of names and texts. change may be nil.
func zipped(t *testing.T, change func(*zip.FileHeader), entries ...string) string {
	t.Helper()
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for entry := range slices.Chunk(entries, 2) {
		header := &zip.FileHeader{Name: entry[0], Method: zip.Deflate}
		if change != nil {
			change(header)
		}
		w, err := z.CreateHeader(header)
		if err == nil {
			_, err = io.WriteString(w, entry[1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// readFrom reads the only split from a position, in batches of one row.
func readFrom(t *testing.T, r *Reader, from plugins.Position) (rows []string, positions []plugins.Position) {
	t.Helper()
	columns, err := r.Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	splits, err := r.Splits(t.Context(), 1)
	if err == nil {
		err = r.Open(t.Context(), splits[0], from)
	}
	for err == nil {
		b := plugins.NewBatch(columns)
		b.MaxRows = 1
		if err = r.Read(t.Context(), b); err == nil {
			var one []string
			one, err = plugintest.Rows(b)
			rows, positions = append(rows, strings.ReplaceAll(one[0], "\x1f", "|")), append(positions, b.Position)
		}
	}
	if closeErr := r.Close(); err != io.EOF || closeErr != nil {
		t.Fatal(err, closeErr)
	}
	return rows, positions
}

// Each entry has its own header and character set. Reading continues after any row.
func TestZipArchive(t *testing.T) {
	dir := write(t, map[string]string{
		"a.zip": zipped(t, nil, "day/", "", "day/a.csv", "id,name\n1,a\n2,\"b\nb\"", "empty.csv", "", "head.csv", "id,name\n",
			"__MACOSX/day/._a.csv", "\x00\x05\x16\x07", "b.csv", "\xff\xfen\x00a\x00m\x00e\x00,\x00i\x00d\x00\n\x00c\x00,\x003\x00\n\x00d\x00,\x004\x00",
			"c.csv.gz", gzipped(t, "id,name\r\n5,e\r\n6,f\r\n")),
		"b.zip": zipped(t, nil),
		"c.dat": zipped(t, func(h *zip.FileHeader) { h.Method = zip.Store }, "a.csv", "id,name\n7,g\n"),
	})
	const settings = `{"path": ["DIR"], "header": true, "column": ["id", "name"]}`
	want := []string{"1|a", "2|b\nb", "3|c", "4|d", "5|e", "6|f", "7|g"}
	rows, positions := readFrom(t, readerOf(t, dir, settings), "")
	if !slices.Equal(rows, want) {
		t.Fatalf("read %q", rows)
	}
	for i, position := range positions {
		if rest, _ := readFrom(t, readerOf(t, dir, settings), position); !slices.Equal(rest, want[i+1:]) {
			t.Errorf("after %s: %q", position, rest)
		}
	}
}

func TestUnreadableZipArchives(t *testing.T) {
	var rows strings.Builder
	for i := range 3000 {
		fmt.Fprintln(&rows, i)
	}
	stored := zipped(t, func(h *zip.FileHeader) { h.Method = zip.Store }, "a.csv", "1\n", "b.csv", rows.String())
	second := func(change func(*zip.FileHeader)) string {
		return zipped(t, func(h *zip.FileHeader) {
			if h.Name == "b.csv" {
				change(h)
			}
		}, "a.csv", "1\n", "b.csv", "2\n")
	}
	deflate64 := []byte(zipped(t, nil, "a.csv", "1\n"))
	deflate64[bytes.Index(deflate64, []byte("PK\x01\x02"))+10] = 9
	for want, file := range map[string]string{
		"not a complete zip archive":                  stored[:len(stored)-30],
		`entry "b.csv": the file is not a complete`:   strings.Replace(stored, "2999\n", "2990\n", 1),
		`"b.csv" of the zip archive is encrypted`:     second(func(h *zip.FileHeader) { h.Flags = 1 }),
		`"b.csv" of the zip archive is a link`:        second(func(h *zip.FileHeader) { h.SetMode(fs.ModeSymlink) }),
		"Deflate64":                                   string(deflate64),
		"Office file":                                 zipped(t, nil, "mimetype", "application/vnd.oasis.opendocument.spreadsheet"),
		`"in.zip": the file is not text: it is a zip`: zipped(t, nil, "in.zip", stored),
		"PDF": zipped(t, nil, "a.csv", "1\n", "b.pdf", "%PDF-1.7"),
	} {
		_, err := read(t, readerOf(t, write(t, map[string]string{"a.zip": file}), `{"path": ["DIR"]}`))
		if plugins.ClassOf(err) != plugins.Fatal || !strings.Contains(err.Error(), want) {
			t.Errorf("%v; want a fatal error with %q", err, want)
		}
	}
}

func TestColumnsFromTheFile(t *testing.T) {
	dir := write(t, map[string]string{"a.csv": "id\n1\n2\n3\n4\n5\n", "b.zip": zipped(t, nil, "c.csv", "id\n6\n")})
	got, err := read(t, readerOf(t, dir, `{"path": ["DIR"], "header": true, "column": ["id", {"name": "file", "fromFile": "name"}, {"fromFile": "path"}]}`))
	if err != nil || len(got.Rows) != 6 || got.Rows[4] != "5|a.csv|"+dir+"/a.csv" || got.Rows[5] != "6|b.zip|"+dir+"/b.zip" {
		t.Errorf("%q, %v", got, err)
	}
}
