package tablefiles

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// Reader reads the lines of files. Opening and reading are those of filesource.Reader.
type Reader struct {
	*filesource.Reader
	config *ReaderConfig
	setup  plugins.Setup
	typed  *typedfile.Source // nil for text
	// minPiece is the least size of a piece of a file; 0 for the usual. Tests change it.
	minPiece int64
}

var (
	_ plugins.Reader    = (*Reader)(nil)
	_ plugins.Describer = (*Reader)(nil)
	_ plugins.Splitter  = (*Reader)(nil)
	_ plugins.Checker   = (*Reader)(nil)
)

// NewReader implements filesource.Config.
func (c *ReaderConfig) NewReader(setup plugins.Setup, find fsys.Find, markers filesource.Markers) plugins.Reader {
	r := &Reader{config: c, setup: setup}
	r.Reader = filesource.NewReader(sourceOf(&c.Place, setup, find), r.NewDecoder)
	r.Markers = markers
	r.setup = r.SplitColumns(setup)
	if c.typed != nil {
		r.typed = c.typedSource(&r.Source, setup)
		r.typed.Columns, r.typed.MissingIsNull = c.Column, c.missingIsNull()
		r.typed.FoldersFill = setup.Dialect == plugins.DialectNative
		if c.dialect == plugins.DialectDataX && !c.isOlder && c.NullFormat != textfile.NoNull {
			r.typed.NullText = &c.NullFormat
		}
	}
	return r
}

// sourceOf gives access to the files of a place.
func sourceOf(p *Place, setup plugins.Setup, find fsys.Find) filesource.Source {
	return filesource.Source{Find: find, Run: setup.Run,
		Settings: fsys.Settings{DefaultFS: p.DefaultFS, Hadoop: jobsetting.FlattenHadoopConfig(p.HadoopConfig)}}
}

// layout returns how files are saved, without the columns.
func (r *Reader) layout() *layout {
	return &layout{place: &r.config.Place, dialect: r.setup.Dialect, setup: r.setup, maxRowBytes: textfile.MaxRowBytes(r.setup),
		headerLines: r.config.HeaderLines, footerLines: r.config.SkipLastLines, spelling: r.config.Spelling,
		onUTF8:      func(problem error) error { return r.RefuseOrWarn(&r.setup, "encoding", problem) },
		shortIsNull: r.config.missingIsNull() || r.setup.Dialect == plugins.DialectFlinkX,
		hasQuotes:   r.setup.Dialect == plugins.DialectDataX && fmt.Sprint(r.config.CSVReaderConfig["useTextQualifier"]) != "false"}
}

// NewDecoder returns the decoder of the plan's columns.
func (r *Reader) NewDecoder(context.Context) (fileformat.Decoder, error) {
	if r.typed != nil {
		return r.typed.PlannedDecoder(r.setup.Columns)
	}
	fields, err := r.resolve(len(r.setup.Columns))
	if err != nil {
		return nil, filesource.Fatal(plugins.ReasonConfig, "open source", "", err)
	}
	for i := range min(len(fields), len(r.setup.Columns)) {
		planned := r.setup.Columns[i] // the plan may have another kind, as after plugins.FitSource
		if fields[i].Rules = planned.Rules; fields[i].Kind != planned.Kind {
			fields[i].Column = planned
		}
	}
	l := r.layout()
	if r.config.everything() {
		l.most = len(fields)
	}
	return l.decoder(fields, r.setup.Zone)
}

// Check implements plugins.Checker.
func (r *Reader) Check(ctx context.Context) []plugins.Finding {
	return r.search().Check(ctx, plugins.Warn)
}
