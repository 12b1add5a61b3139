package tablefiles

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	thriftformat "github.com/parquet-go/parquet-go/format"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

// readRows returns the rows of a split, and the position after each of them.
func readRows(t *testing.T, r *Reader, split plugins.Split) (rows []string, positions []plugins.Position) {
	t.Helper()
	err := r.Open(t.Context(), split, "")
	for b := plugins.NewBatch(r.setup.Columns); err == nil; {
		b.Reset(r.setup.Columns)
		b.MaxRows = 1
		if err = r.Read(t.Context(), b); err == nil {
			texts, _ := plugintest.Rows(b)
			rows, positions = append(rows, fmt.Sprint(texts, len(b.Refused))), append(positions, b.Position)
		}
	}
	if err != io.EOF {
		t.Fatal(err)
	}
	return rows, positions
}

// divideEverywhere divides a split after each row, and so its first part if again is set. It returns the most parts.
func divideEverywhere(t *testing.T, r *Reader, split plugins.Split, again bool) (most int) {
	t.Helper()
	rows, positions := readRows(t, r, split)
	for i, at := range positions {
		parts, err := r.Divide(t.Context(), split, at, []int{2, 3, 40}[i%3])
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, part := range parts {
			more, _ := readRows(t, r, part)
			got = append(got, more...)
		}
		if !slices.Equal(got, rows[i+1:]) {
			t.Fatalf("%s after %s: the parts have %q, want %q", split.Data, at, got, rows[i+1:])
		}
		if most = max(most, len(parts)); again && len(parts) > 0 && i%5 == 0 {
			divideEverywhere(t, r, parts[0], false)
		}
	}
	return most
}

// wholeSource returns the only split of a reader.
func wholeSource(t *testing.T, r *Reader) plugins.Split {
	t.Helper()
	columns, err := r.Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	r.setup.Columns = columns
	splits, err := r.Splits(t.Context(), 1)
	if err != nil || len(splits) != 1 {
		t.Fatalf("%d splits, %v", len(splits), err)
	}
	return splits[0]
}

func TestTextIsDividedAfterEachRow(t *testing.T) {
	var lines strings.Builder
	for i := range 20 {
		fmt.Fprintf(&lines, "%d%s\n", i, strings.Repeat("中", i%4))
	}
	text := lines.String()
	for name, c := range map[string]struct {
		files          []string
		header, footer int
		isWhole        bool
	}{
		"plain":                  {files: []string{text}},
		"empty first line":       {files: []string{"\n" + text}},
		"CRLF, no last line end": {files: []string{strings.TrimSpace(strings.ReplaceAll(text, "\n", "\r\n"))}},
		"byte order mark":        {files: []string{"\ufeff" + text}},
		"header and footer":      {files: []string{"a\nb\n" + text + "end\n", "a\nb\n" + text + "end\n"}, header: 2, footer: 1},
		"gzip between others":    {files: []string{text, gzipped(t, text), text}},
		"gzip":                   {files: []string{gzipped(t, text)}, isWhole: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			for i, content := range c.files {
				w.put(fmt.Sprint("/t/in/", i), content)
			}
			r := w.reader("/t/in", func(config *ReaderConfig) { config.HeaderLines, config.SkipLastLines = c.header, c.footer })
			if most := divideEverywhere(t, r, wholeSource(t, r), true); most > len(c.files) == c.isWhole {
				t.Errorf("at most %d parts of %d files", most, len(c.files))
			}
		})
	}
}

// stripesOf returns an ORC file whose stripes end after lists of ids.
func stripesOf(groups [][]int64) (string, error) {
	var file bytes.Buffer
	w, err := orc.NewWriter(&file, &orc.Type{Kind: orc.Struct, Names: []string{"id"}, Children: []*orc.Type{{Kind: orc.Long}}}, orc.WriterOptions{StripeBytes: 1})
	if err != nil {
		return "", err
	}
	for _, ids := range groups {
		err = errors.Join(err, w.Write([]orc.Vector{{Len: len(ids), Ints: ids}}, 0, len(ids)))
	}
	err = errors.Join(err, w.Close())
	return file.String(), err
}

// rowGroupsOf returns a Parquet file with a row group for each list of ids. It joins files of one group each.
func rowGroupsOf(groups [][]int64) (string, error) {
	const magic = "PAR1"
	var all thriftformat.FileMetaData
	file := []byte(magic)
	for _, ids := range groups {
		var one bytes.Buffer
		w, err := parquetfile.Format.Create(&one, []plugins.Column{{Name: "id", Kind: plugins.KindInt64}}, fileformat.TypedOptions{Zone: time.UTC})
		if err != nil {
			return "", err
		}
		var values plugins.Vector
		values.Reset(plugins.KindInt64)
		for _, id := range ids {
			values.AppendInt(id)
		}
		if err := errors.Join(w.Write([]plugins.Vector{values}, 0, len(ids)), w.Close()); err != nil {
			return "", err
		}
		data, end := one.Bytes(), one.Len()-8
		footer := end - int(binary.LittleEndian.Uint32(data[end:]))
		var meta thriftformat.FileMetaData
		if err := thrift.Unmarshal(new(thrift.CompactProtocol), data[footer:end], &meta); err != nil {
			return "", err
		}
		chunk, shift := &meta.RowGroups[0].Columns[0].MetaData, int64(len(file)-len(magic))
		if chunk.DataPageOffset += shift; chunk.DictionaryPageOffset > 0 {
			chunk.DictionaryPageOffset += shift
		}
		meta.RowGroups, meta.NumRows = append(all.RowGroups, meta.RowGroups...), all.NumRows+meta.NumRows
		all, file = meta, append(file, data[len(magic):footer]...)
	}
	footer, err := thrift.Marshal(new(thrift.CompactProtocol), &all)
	return string(binary.LittleEndian.AppendUint32(append(file, footer...), uint32(len(footer)))) + magic, err
}

func TestGroupsOfRowsAreDivided(t *testing.T) {
	groups := [][]int64{{1, 2, 3}, {4}, {5, 6, 7, 8}, {9, 10}, {11, 12, 13}, {14, 15}}
	for fileType, fileOf := range map[string]func([][]int64) (string, error){"orc": stripesOf, "parquet": rowGroupsOf} {
		t.Run(fileType, func(t *testing.T) {
			content, err := fileOf(groups)
			if err != nil {
				t.Fatal(err)
			}
			w := newWorld(t)
			w.put("/t/in/a", content)
			w.put("/t/in/b", content)
			r := typedReader(t, w.fs, "/t/in", func(c *ReaderConfig) { c.FileType = fileType })
			if most := divideEverywhere(t, r, wholeSource(t, r), true); most <= 2 {
				t.Errorf("at most %d parts: no file was cut", most)
			}
		})
	}
}

func TestSingleFileKeepsOrder(t *testing.T) {
	w := newWorld(t)
	for _, name := range []string{"", "all.csv"} {
		info := plugins.TargetInfoOf(w.writer(w.config("/t/out", func(c *WriterConfig) { c.SingleFile = name })))
		if info.KeepsOrder != (name != "") {
			t.Errorf("singleFile %q: the writer is wrong about the order", name)
		}
	}
}
