package enginetest

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"path"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// SplitStride is the difference between the first ids of two splits. Row r of split s has
// the id s*SplitStride + r.
const SplitStride = 1_000_000

// Fixture is the source, the target and the faults of one test. Many goroutines call its
// functions at the same time. Each function may be nil.
type Fixture struct {
	// Dir is the folder of the target on FS. Prepare creates it.
	FS  fsys.FS
	Dir string
	// Database, if not nil, is the target instead of the folder.
	Database *Database
	// Tables, if not empty, makes the job one with many tables. Each has the same rows; see Table.
	Tables []string
	// Splits is the number of splits, Rows the number of rows of each.
	Splits, Rows int
	// LastRows, if not 0, is the number of rows of the last split. The plan does not know it.
	LastRows int
	// BatchRows is the maximum number of rows in a batch; 0 for the default.
	BatchRows int
	// RowBytes is the size of a row that the reader reports; default 16.
	RowBytes int
	// NoPositions makes a reader that cannot resume within a split.
	NoPositions bool
	// Divides makes a reader that can divide its splits.
	Divides bool
	// BeforeDivide is called before a split is divided. It may fail or block.
	BeforeDivide func(ctx context.Context) error
	// Refused says which rows the reader refuses.
	Refused func(id int64) bool
	// BeforeDescribe is called when a table is planned.
	BeforeDescribe func(table string) error
	// BeforePrepare is called before the target is prepared.
	BeforePrepare func(ctx context.Context) error
	// BeforeRow is called before a row is read. It may fail, block or panic.
	BeforeRow func(ctx context.Context, id int64) error
	// BeforeWrite is called before a row is written. If it returns Dirty(), the row is
	// dirty. Any other error is the error of Write. It may panic.
	BeforeWrite func(ctx context.Context, id int64) error
	// Adjusted says in which rows the writer changes the name.
	Adjusted func(id int64) bool
	// BeforeSeal and AfterSeal are called before and after a unit is sealed.
	BeforeSeal func(ctx context.Context, u plugins.Unit) error
	AfterSeal  func(ctx context.Context, u plugins.Unit) error
	// BeforeOp is called before an operation of the commit.
	BeforeOp func(ctx context.Context, op plugins.Op) error
	// Views controls the snapshots of the source.
	Views Views
	// Prepared counts the calls of Prepare.
	Prepared atomic.Int64
}

// Plugin returns the plugin "mem", which reads and writes this fixture.
func (w *Fixture) Plugin() plugins.Plugin {
	return plugins.Plugin{
		Name: "mem", Summary: "numbered rows, for tests",
		NewReaderConfig: func() plugins.Config { return &config{} },
		NewWriterConfig: func() plugins.Config { return &config{} },
		NewReader: func(_ plugins.Config, s plugins.Setup) (plugins.Reader, error) {
			return &reader{w: w, table: s.Table}, nil
		},
		NewWriter: func(_ plugins.Config, s plugins.Setup) (plugins.Writer, error) {
			if w.Database != nil {
				return &dbWriter{w: w.Table(s.Table)}, nil
			}
			return &writer{w: w.Table(s.Table), run: s.Run}, nil
		},
		Source: catalogue{w}, Target: nameTarget,
	}
}

// config has no settings.
type config struct{}

func (*config) Validate() []plugins.Finding { return nil }

// Spec returns a job that moves the source to the target with this number of slots.
func (w *Fixture) Spec(slots int) *job.Spec {
	var rules []job.Rule
	if len(w.Tables) > 0 {
		rules = []job.Rule{{Match: []string{job.MatchAll}}}
	}
	return &job.Spec{Name: "mem", Rules: rules, Dialect: plugins.DialectNative,
		Reader: job.Side{Plugin: "mem", Config: json.RawMessage("{}")},
		Writer: job.Side{Plugin: "mem", Config: json.RawMessage("{}")},
		Setting: job.Setting{Channel: slots, UnitBytes: math.MaxInt64, UnitInterval: jsonconfig.Duration(time.Hour),
			MaxRowBytes: 1 << 20, Verify: job.VerifyChecksum, MaxAttempts: 4, Zone: "UTC",
			ErrorLimit: job.ErrorLimit{Record: 0, Percentage: -1, Dialect: plugins.DialectNative},
			YARN:       job.YARN{Slots: slots}}}
}

// rowsOf returns the number of rows of a planned split.
func (w *Fixture) rowsOf(split int) int {
	if split == w.Splits-1 && w.LastRows > 0 {
		return w.LastRows
	}
	return w.Rows
}

// adjust reports the rows of a batch whose name is changed.
func (w *Fixture) adjust(b *plugins.Batch) {
	for i := range b.Rows {
		if w.Adjusted != nil && w.Adjusted(b.Columns[0].Ints[i]) {
			if a := b.Adjusted.Add(i, "name", "changed"); a != nil {
				a.Show(b.Columns[1].Bytes(i), []byte("new"))
			}
		}
	}
}

// prepare is the common part of Prepare of both targets.
func (w *Fixture) prepare(ctx context.Context) error {
	w.Prepared.Add(1)
	if w.BeforePrepare == nil {
		return nil
	}
	return w.BeforePrepare(ctx)
}

// Columns are the source's columns.
func Columns() []plugins.Column {
	return []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "name", Kind: plugins.KindString}}
}

// Written returns how often each id is in the target. It does not count rows that are not
// visible yet.
func (w *Fixture) Written(ctx context.Context) (map[int64]int, error) {
	if w.Database != nil {
		return w.Database.written(), nil
	}
	entries, err := w.FS.List(ctx, w.Dir)
	if err != nil {
		return nil, fmt.Errorf("list target: %w", err)
	}
	got := map[int64]int{}
	for _, e := range entries {
		if strings.HasPrefix(e.Name, ".") {
			continue
		}
		data, err := fsys.ReadFile(ctx, w.FS, path.Join(w.Dir, e.Name), 1<<30)
		if err != nil {
			return nil, err
		}
		for line := range strings.Lines(string(data)) {
			text, _, _ := strings.Cut(line, ",")
			id, err := strconv.ParseInt(text, 10, 64)
			if err != nil {
				return nil, fmt.Errorf("read target file %s: %w", e.Name, err)
			}
			got[id]++
		}
	}
	return got, nil
}

// Difference returns "" if the target has each row of the source exactly once, and otherwise
// a text with the ids that are wrong. Rows for which without returns true must be missing.
func (w *Fixture) Difference(ctx context.Context, without func(id int64) bool) (string, error) {
	for _, name := range w.Tables {
		if diff, err := w.Table(name).Difference(ctx, without); diff != "" || err != nil {
			return "table " + name + ": " + diff, err
		}
	}
	if len(w.Tables) > 0 {
		return "", nil
	}
	got, err := w.Written(ctx)
	if err != nil {
		return "", err
	}
	var missing, twice, extra []int64
	for split := range w.Splits {
		for row := range w.rowsOf(split) {
			id := int64(split*SplitStride + row)
			n := got[id]
			delete(got, id)
			switch {
			case without != nil && without(id):
				if n > 0 {
					extra = append(extra, id)
				}
			case n == 0:
				missing = append(missing, id)
			case n > 1:
				twice = append(twice, id)
			}
		}
	}
	for id := range got {
		extra = append(extra, id)
	}
	if len(missing)+len(twice)+len(extra) == 0 {
		return "", nil
	}
	return fmt.Sprintf("missing %s; more than once %s; not expected %s", some(missing), some(twice), some(extra)), nil
}

func some(ids []int64) string {
	return fmt.Sprintf("%d %v", len(ids), ids[:min(len(ids), 5)])
}
