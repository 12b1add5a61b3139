package filesource

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

// words is a format with one value on each line, of a decoder that can do no more than its
// traits say.
type words struct {
	t      *testing.T
	traits fileformat.Traits
	lines  *bufio.Reader
	offset int64
}

func (w *words) Traits() fileformat.Traits { return w.traits }

func (w *words) Begin(b *plugins.Batch) { b.Columns[0].Reset(plugins.KindString) }

func (w *words) Open(_ context.Context, file io.Reader, p fileformat.Piece, offset int64) error {
	if !p.IsWhole() && !w.traits.Splittable {
		w.t.Errorf("%s was cut at %d and %d", p.Path, p.Start, p.End)
	}
	if offset != 0 && !w.traits.Resumable {
		w.t.Errorf("%s was opened at %d", p.Path, offset)
	}
	w.lines, w.offset = bufio.NewReader(file), offset
	_, err := io.CopyN(io.Discard, w.lines, offset)
	return err
}

func (w *words) Next(b *plugins.Batch) error {
	for !b.Full() {
		line, err := w.lines.ReadString('\n')
		if err != nil {
			return err
		}
		w.offset += int64(len(line))
		if line == "bad\n" {
			b.Refuse(plugins.RowError{Code: plugins.RowFormat, Cause: "bad", Raw: "bad"}, len(line))
			continue
		}
		b.Columns[0].AppendString(strings.TrimSuffix(line, "\n"))
		b.EndRow(len(line))
	}
	return nil
}

func (w *words) Offset() int64 { return w.offset }

func (w *words) Finish(*plugins.Batch) {}

// wordReader makes splits by the traits of its format.
type wordReader struct {
	*Reader
	files  FileList
	traits fileformat.Traits
}

func (r *wordReader) Splits(_ context.Context, want int) ([]plugins.Split, error) {
	list := FileList{}
	for f := range r.files.All() {
		list.Add(f)
	}
	s := Splitter{Traits: r.traits, MinPieceBytes: 1}
	return s.Split(&list, want)
}

// A format that is neither splittable nor resumable passes the whole suite: its files are read
// whole, and again from the start after a fault.
func TestFormatsThatReadOnlyFromTheStart(t *testing.T) {
	for _, traits := range []fileformat.Traits{{}, {Resumable: true}} {
		store := mem.New(mem.Options{})
		var files FileList
		var want []string
		for i := range 5 {
			var text strings.Builder
			for n := range 40 * (i % 4) {
				word := fmt.Sprintf("%d-%d", i, n)
				want = append(want, plugintest.Row(word))
				text.WriteString(word + "\n")
			}
			text.WriteString("bad\n")
			name := fmt.Sprint(i)
			if err := fsys.WriteFileExclusive(t.Context(), store, "/"+name, []byte(text.String()), 0o644); err != nil {
				t.Fatal(err)
			}
			files.Add(fileIn(t, store, name))
		}
		source := sourceOn(store)
		plugintest.Run(t, plugintest.Suite{Reader: &plugintest.Reader{
			Columns: []plugins.Column{{Name: "word", Kind: plugins.KindString}},
			Rows:    len(want), Refused: 5, Want: want, Resumes: true, Divides: true,
			New: func() (plugins.Reader, error) {
				newDecoder := func(context.Context) (fileformat.Decoder, error) { return &words{t: t, traits: traits}, nil }
				return &wordReader{Reader: NewReader(source, newDecoder), files: files, traits: traits}, nil
			},
		}})
	}
}

// Positions have the form in which earlier versions stored them: a file not yet begun has the
// offset -1 in hdfs, whose files are cut, and 0 in csv.
func TestPositionsKeepTheirForm(t *testing.T) {
	for traits, want := range map[fileformat.Traits][2]plugins.Position{
		{Splittable: true, Resumable: true}: {"0:2", "1:-1"},
		{Resumable: true}:                   {"0:2", "1:0"},
		{}:                                  {"0:1", "1:0"},
	} {
		store := mem.New(mem.Options{})
		if err := fsys.WriteFileExclusive(t.Context(), store, "/f", []byte("a\nb\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		r := NewReader(sourceOn(store), func(context.Context) (fileformat.Decoder, error) { return &words{t: t, traits: traits}, nil })
		list := FileList{}
		list.Add(fileIn(t, store, "f"))
		data, err := list.MarshalJSON()
		if err != nil {
			t.Fatal(err)
		}
		b := plugins.NewBatch([]plugins.Column{{Kind: plugins.KindString}})
		b.MaxRows = 1
		if err := errors.Join(r.Open(t.Context(), plugins.Split{Data: data}, ""), r.Read(t.Context(), b)); err != nil || b.Position != want[0] {
			t.Errorf("%+v: after a row: %q, %v; want %q", traits, b.Position, err, want[0])
		}
		b = plugins.NewBatch([]plugins.Column{{Kind: plugins.KindString}})
		if err := r.Read(t.Context(), b); err != nil || b.Position != want[1] {
			t.Errorf("%+v: after the file: %q, %v; want %q", traits, b.Position, err, want[1])
		}
	}
}

func sourceOn(store fsys.FS) Source {
	return Source{Find: func(fsys.Settings) (*fsys.Opener, error) {
		return fsys.NewOpener("mem://x", map[string]fsys.Connect{
			"mem": func(context.Context, string, fsys.Login) (fsys.FS, error) { return store, nil },
		}), nil
	}}
}

func fileIn(t *testing.T, store fsys.FS, name string) File {
	info, err := store.Stat(t.Context(), "/"+name)
	if err != nil {
		t.Fatal(err)
	}
	return File{Folder: "mem://x/", Name: name, Size: info.Size, ModTime: info.ModTime.UnixMilli()}
}

func FuzzPosition(f *testing.F) {
	f.Add("0:0")
	f.Add("3:-1")
	f.Fuzz(func(t *testing.T, s string) {
		at, offset, err := parsePosition(plugins.Position(s), 3)
		if err == nil && (at < 0 || at > 3 || offset < -1) {
			t.Fatalf("parsePosition(%q) = %d, %d", s, at, offset)
		}
	})
}
