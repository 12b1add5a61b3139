package filesource

import (
	"archive/zip"
	"context"
	"errors"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/checksum"
)

// PlainName returns a name or a path without the extension of a compression.
func PlainName(name string) string { return withoutExtension(name, codecExtensions) }

// ReadContent implements Chooser.
func (s *Source) ReadContent(ctx context.Context, f File, limit int64) (c checksum.Content, err error) {
	file, err := s.OpenFile(ctx, f)
	if err != nil {
		return c, err
	}
	defer func() { err = Classed("read "+f.Path(), errors.Join(err, file.Close())) }()
	text, err := unpack(file, f)
	if err != nil {
		return c, err
	}
	return checksum.ReadContent(ctx, text, limit)
}

// unpack returns the bytes of a file without their compression. An archive with several entries stays as it is.
func unpack(file io.Reader, f File) (io.Reader, error) {
	if random, ok := file.(io.ReaderAt); ok && strings.EqualFold(path.Ext(f.Name), ".zip") {
		if archive, err := zip.NewReader(random, f.Size); err == nil && len(archive.File) == 1 {
			return archive.File[0].Open()
		}
	}
	codec, err := textfile.CodecOf(f.Name)
	if err != nil {
		return nil, err
	}
	return textfile.Decompress(file, codec)
}

// IsMissing implements Chooser.
func (s *Source) IsMissing(ctx context.Context, location string) (bool, error) {
	store, name, err := s.find(ctx, File{Name: location})
	if err == nil {
		_, err = store.Stat(ctx, name)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil
	}
	return false, Classed("look for "+location, err)
}

// IsOpen implements Chooser. The size and the time of an open file in HDFS stay the same while its last block grows.
func (s *Source) IsOpen(ctx context.Context, f File) (bool, error) {
	if scheme, _, _ := strings.Cut(f.Path(), ":"); scheme != "hdfs" && scheme != "viewfs" {
		return false, nil
	}
	store, name, err := s.find(ctx, f)
	if err != nil {
		return false, Classed("look at "+f.Path(), err)
	}
	isClosed, err := store.IsClosed(ctx, name)
	return !isClosed && err == nil, Classed("look at "+f.Path(), err)
}
