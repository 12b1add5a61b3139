package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	runID      = "orders-20260301-120000-4f9c2a"
	stagingDir = "/user/etl/.weft"
	targetDir  = "/warehouse/sales.db/orders"
	// rowsPerSplit is what the splits say, on average. Each is one unit, whose file has one line.
	rowsPerSplit = 1_000_000
)

func rootOn(f fsys.FS) checkpoint.Root { return checkpoint.Root{FS: f, Dir: stagingDir} }

// spec returns the job of a case. A container has one slot.
func (s Scenario) spec() *job.Spec {
	side := job.Side{Plugin: "simulated", Config: json.RawMessage("{}")}
	spec := &job.Spec{Name: "orders", Dialect: plugins.DialectNative, Reader: side, Writer: side,
		Setting: job.Setting{Channel: s.Workers, UnitBytes: 256 << 20, UnitInterval: jsonconfig.Duration(5 * time.Minute), MaxRowBytes: 1 << 20,
			Verify: job.VerifyCount, MaxAttempts: 4, Zone: "UTC", YARN: job.YARN{Slots: 1},
			ErrorLimit: job.ErrorLimit{Percentage: -1, Dialect: plugins.DialectNative}}}
	if s.Tables > 0 {
		spec.Rules = []job.Rule{{Match: []string{job.MatchAll}}}
	}
	return spec
}

// registry returns the plugin of the job. Its writer is weft's target for files.
func (s Scenario) registry(f fsys.FS) (*plugins.Registry, error) {
	scheme := storeKinds[s.Store].scheme
	opener := fsys.NewOpener(scheme+"://cluster", map[string]fsys.Connect{
		scheme: func(context.Context, string, fsys.Login) (fsys.FS, error) { return f, nil }})
	config := func() plugins.Config { return new(noSettings) }
	return plugins.NewRegistry(plugins.Plugin{Name: "simulated", Summary: "splits without rows, and files with one line",
		NewReaderConfig: config, NewWriterConfig: config, Source: source{s},
		Target:    func(_ plugins.Config, t plugins.Table) (plugins.Edits, string, error) { return nil, t.Name, nil },
		NewReader: func(plugins.Config, plugins.Setup) (plugins.Reader, error) { return source{s}, nil },
		NewWriter: func(_ plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
			return filetarget.NewWriter(filetarget.Settings{Find: func(fsys.Settings) (*fsys.Opener, error) { return opener, nil },
				Location: path.Join(targetDir, setup.Table), Extension: ".parquet", Mode: filetarget.Append, MaxFileBytes: 1 << 30,
				Run: setup.Run, Planned: setup.Planned, Log: setup.Log}, oneLine{}), nil
		}})
}

type noSettings struct{}

// Validate implements plugins.Config.
func (noSettings) Validate() []plugins.Finding { return nil }

// source plans like the reader of a database, and has no rows.
type source struct{ s Scenario }

// List implements plugins.TableSource.
func (r source) List(context.Context, plugins.Config, plugins.Setup, string) ([]plugins.Table, error) {
	list := make([]plugins.Table, r.s.Tables)
	for i := range list {
		list[i] = plugins.Table{Name: tableName(i), Rows: int64(r.s.Splits/r.s.Tables) * rowsPerSplit, Bytes: -1}
	}
	return list, nil
}

func tableName(i int) string { return fmt.Sprintf("orders_%05d", i) }

// Select implements plugins.TableSource.
func (source) Select(plugins.Config, []plugins.Table) (plugins.Edits, error) { return nil, nil }

// Describe implements plugins.Describer.
func (source) Describe(context.Context) ([]plugins.Column, error) {
	columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}}
	for i := range 7 {
		columns = append(columns, plugins.Column{Name: fmt.Sprint("column_", i), Kind: plugins.KindString})
	}
	return columns, nil
}

// Splits implements plugins.Splitter. Their sizes differ, so they do not start in the order of their ids.
func (r source) Splits(context.Context, int) ([]plugins.Split, error) {
	splits, random := make([]plugins.Split, r.s.Splits/max(r.s.Tables, 1)), rand.New(rand.NewPCG(1, 1))
	var from int64
	for i := range splits {
		rows := rowsPerSplit/2 + random.Int64N(rowsPerSplit)
		splits[i] = plugins.Split{ID: i, Rows: rows, Label: fmt.Sprintf("id >= %d and id < %d", from, from+rows),
			Data: fmt.Appendf(nil, `{"table":"sales.orders","key":["id"],"from":["%d"],"to":["%d"]}`, from, from+rows)}
		from += rows
	}
	return splits, nil
}

var errNoRows = errors.New("the simulated source has no rows")

// Open implements plugins.Reader.
func (source) Open(context.Context, plugins.Split, plugins.Position) error { return errNoRows }

// Read implements plugins.Reader.
func (source) Read(context.Context, *plugins.Batch) error { return errNoRows }

// Close implements plugins.Reader.
func (source) Close() error { return nil }

// oneLine is a format that writes one line for a batch.
type oneLine struct{}

// Traits implements fileformat.Format.
func (oneLine) Traits() fileformat.Traits { return fileformat.Traits{} }

// NewEncoder implements fileformat.Format.
func (oneLine) NewEncoder(plugins.Attempt) (fileformat.Encoder, error) { return oneLine{}, nil }

// Begin implements fileformat.Encoder.
func (oneLine) Begin(*plugins.Batch, *plugins.Refusals) {}

// Append implements fileformat.Encoder.
func (oneLine) Append(dst []byte, row, _ int) ([]byte, int) { return append(dst, "row\n"...), row + 1 }

// File implements fileformat.Encoder.
func (oneLine) File(w io.Writer) (io.WriteCloser, error) { return unclosed{w}, nil }

type unclosed struct{ io.Writer }

// Close implements io.Closer.
func (unclosed) Close() error { return nil }
