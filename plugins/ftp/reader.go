package ftp

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/weft-hadoop/weft/internal/csvfiles"
	"github.com/weft-hadoop/weft/internal/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/tablefiles"
	"github.com/weft-hadoop/weft/plugins"
)

// fileReader is a reader of csvfiles or of tablefiles.
type fileReader interface {
	plugins.Reader
	plugins.Describer
	plugins.Splitter
	plugins.Checker
	plugins.FileReader
	plugins.SourceNamer
	plugins.Selector
}

// reader adds the server and the markers.
type reader struct {
	fileReader
	source *filesource.Source
	server *Server
	log    *slog.Logger
}

func newReader(c *ReaderConfig, setup plugins.Setup, find fsys.Find) (plugins.Reader, error) {
	r := reader{server: &c.Server, log: setup.Log}
	if c.table == nil {
		files := csvfiles.NewReader(c.files, setup, find)
		r.fileReader, r.source = files, &files.Source
	} else {
		table, err := tablefiles.NewReader(c.table, setup, find)
		if err != nil {
			return nil, err
		}
		r.fileReader, r.source = table, &table.Source
	}
	r.source.Markers = c.markers
	return r, nil
}

// Splits implements plugins.Splitter.
func (r reader) Splits(ctx context.Context, want int) ([]plugins.Split, error) {
	splits, err := r.fileReader.Splits(ctx, want)
	if left := r.source.Unmarked; err == nil && len(left) > 0 {
		r.log.Warn("files without a marker are not read", "files", len(left), "first", left[0])
	}
	return splits, err
}

// Check implements plugins.Checker.
func (r reader) Check(ctx context.Context) []plugins.Finding {
	found := r.server.check(ctx, r.fileReader)
	if left := r.source.Unmarked; len(left) > 0 {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "markerSuffix",
			Text: fmt.Sprintf("%d files have no marker and are not read, such as %s", len(left), left[0])})
	}
	return found
}

// Local implements plugins.Local.
func (r reader) Local() []string { return r.server.localFiles() }
