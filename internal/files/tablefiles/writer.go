package tablefiles

import (
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Writer writes files into one folder.
type Writer struct {
	*filetarget.Writer
	config *WriterConfig
	setup  plugins.Setup
	find   fsys.Find

	// rows is the embedded Writer, or the Router of an attempt with partitions.
	rows interface {
		plugins.Writer
		plugins.UnitSizer
	}

	// farColumns has the names of the columns whose years were warned of.
	farColumns sync.Map

	// Map sets these.
	chosen      schemachange.Chosen
	betterTypes []plugins.BetterType
}

var (
	_ plugins.Writer    = (*Writer)(nil)
	_ plugins.Mapper    = (*Writer)(nil)
	_ plugins.Committer = (*Writer)(nil)
	_ plugins.Checker   = (*Writer)(nil)
)

// NewWriter returns the writer of validated settings. It does no I/O.
func NewWriter(config *WriterConfig, setup plugins.Setup, find fsys.Find) (*Writer, error) {
	w := &Writer{config: config, setup: setup, find: find}
	w.Writer = filetarget.NewWriter(config.target(setup, find), w.Format())
	w.Compose = w.compose
	w.rows = w.Writer
	return w, nil
}

// Open implements plugins.Writer.
func (w *Writer) Open(ctx context.Context, a plugins.Attempt) (*plugins.Manifest, error) {
	if len(w.Keys) > 0 {
		p, err := w.config.newPartitioner(a.Target)
		if err = errors.Join(err, w.Close()); err != nil {
			return nil, err
		}
		w.rows = filetarget.NewRouter(filetarget.Table{Target: w.Target}, w.Format, p, maxOpenFiles)
	}
	return w.rows.Open(ctx, a)
}

// Write implements plugins.Writer.
func (w *Writer) Write(ctx context.Context, b *plugins.Batch) error { return w.rows.Write(ctx, b) }

// UnitBytes implements plugins.UnitSizer.
func (w *Writer) UnitBytes() int64 { return w.rows.UnitBytes() }

// Seal implements plugins.Writer.
func (w *Writer) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	return w.rows.Seal(ctx, u)
}

// Close implements plugins.Writer.
func (w *Writer) Close() error {
	if w.rows == w.Writer {
		return w.Writer.Close()
	}
	return errors.Join(w.rows.Close(), w.Writer.Close())
}

// Format returns a new value of the files' format. A value serves one file at a time.
func (w *Writer) Format() fileformat.Format {
	if w.config.typed != nil {
		return w.typed()
	}
	return &format{config: w.config, setup: w.setup}
}

// TargetInfo implements plugins.TargetDescriber.
func (w *Writer) TargetInfo() plugins.TargetInfo {
	info := w.Writer.TargetInfo()
	info.Part = w.config.part
	info.SchemaChanges = plugins.SchemaChanges{BetterTypes: w.betterTypes, ChosenTypes: w.chosen.Describe()}
	if info.LocalFiles = w.config.local(w.config.Path); w.config.given != "" {
		info.LocalFiles = []string{w.config.given}
	}
	return info
}

// target says where the files go.
func (c *WriterConfig) target(setup plugins.Setup, find fsys.Find) filetarget.Settings {
	t := filetarget.Settings{
		Find:         find,
		Files:        fsys.Settings{DefaultFS: c.DefaultFS, Hadoop: jobsetting.FlattenHadoopConfig(c.HadoopConfig)},
		Location:     c.Path,
		Mode:         c.mode,
		Sync:         c.sync,
		Keys:         c.Partition,
		Layout:       c.layoutDigest(),
		Transforms:   setup.Transform != nil,
		SuccessFile:  c.WriteSuccessFile,
		MaxFileBytes: c.MaxFileSize,
		Compressed:   c.typed == nil && c.codec != textfile.Plain,
		Run:          setup.Run,
		Planned:      setup.Planned,
		Earlier:      setup.Earlier,
		Continues:    setup.StartLocation != "",
		Reads:        setup.Reads,
		Source:       setup.Source,
		Log:          setup.Log,
	}
	c.name(&t, setup.Dialect)
	if len(c.part) > 0 {
		t.Location = strings.TrimRight(t.Location, "/") + "/" + c.partFolder()
	}
	return t
}
