package dirty

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// Stage says where a row was refused.
type Stage string

// The stages.
const (
	// StageRead: the reader could not read the row.
	StageRead Stage = "read"
	// StageWrite: the row could not be converted, or the target refused it.
	StageWrite Stage = "write"
)

// Row is one dirty row in a file.
type Row struct {
	// Table is the table of a run with many tables. It is not stored: the client adds it.
	Table string `json:"table,omitempty"`
	// Split and Unit are the split and the unit of the row. Row counts the rows that were
	// read for the unit, from 0.
	Split int   `json:"split"`
	Unit  int   `json:"unit"`
	Row   int64 `json:"row"`
	// Place is where a row of a file begins, such as "/in/a.csv, line 42". Other rows have none.
	Place string `json:"place,omitempty"`
	// Stage, Column, Code and Cause say where the row was refused, and why.
	Stage  Stage           `json:"stage"`
	Column string          `json:"column,omitempty"`
	Code   plugins.RowCode `json:"code"`
	Cause  string          `json:"cause"`
	// Value is the row as the reader delivered it, as a JSON object of texts. Only rows of
	// StageWrite have it.
	Value json.RawMessage `json:"value,omitempty"`
	// Raw is the text of the row in the source. Rows of StageRead have it, and rows of
	// StageWrite if the plugin returned the original row in another form than JSON.
	Raw string `json:"raw,omitempty"`
	// Readable is a JSON object with the columns that the reader could read, if Raw is none.
	Readable string `json:"readable,omitempty"`
	// Time is when the row was refused.
	Time time.Time `json:"ts"`
}

// FileSystem has the methods of an fsys.FS that Files calls.
type FileSystem interface {
	fsys.Creator
	fsys.Remover
}

// Files writes the dirty rows of one attempt, with one file for each unit that has some.
// It must not be used by several goroutines at the same time.
type Files struct {
	fs      FileSystem
	dir     string
	attempt plugins.Attempt

	name string // of the file that is open or whose Close failed; "" if there is none
	file fsys.File
	buf  *bufio.Writer
}

// New returns Files in dir, which must exist.
func New(fs FileSystem, dir string, a plugins.Attempt) *Files {
	return &Files{fs: fs, dir: dir, attempt: a}
}

// Name returns the name of the file of a unit.
func Name(a plugins.Attempt, unit int) string {
	return fmt.Sprintf("%06d-%06d-g%06d-a%02d.jsonl", a.Split.ID, unit, a.Generation, a.Number)
}

// Add writes a row to the file of its unit. After an error the unit must be repeated.
func (f *Files) Add(ctx context.Context, r Row) error {
	if f.file == nil {
		if err := f.open(ctx, r.Unit); err != nil {
			return err
		}
	}
	line, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encode dirty row %d of split %d: %w", r.Row, r.Split, err)
	}
	if _, err := f.buf.Write(append(line, '\n')); err != nil {
		return fmt.Errorf("write dirty file %s: %w", f.name, err)
	}
	return nil
}

func (f *Files) open(ctx context.Context, unit int) error {
	name := Name(f.attempt, unit)
	file, err := f.fs.CreateExclusive(ctx, path.Join(f.dir, name), 0o600)
	if errors.Is(err, fs.ErrNotExist) && fsys.EnsureDir(ctx, f.fs, f.dir, 0o700) == nil { // a table gets the folder with its first dirty row
		file, err = f.fs.CreateExclusive(ctx, path.Join(f.dir, name), 0o600)
	}
	if err != nil {
		return fmt.Errorf("create dirty file: %w", err)
	}
	f.name, f.file, f.buf = name, file, bufio.NewWriterSize(file, 32<<10)
	return nil
}

// Close closes the file of the unit and returns its name. It returns "" if no row was
// added. The next Add creates a new file. After an error, Abort removes the file.
func (f *Files) Close() (name string, err error) {
	if f.file == nil {
		return "", nil
	}
	name = f.name
	err = errors.Join(f.buf.Flush(), f.file.Close())
	f.file, f.buf = nil, nil
	if err != nil {
		return "", fmt.Errorf("close dirty file %s: %w", name, err)
	}
	f.name = ""
	return name, nil
}

// Abort removes the file of the unit in progress, if there is one.
func (f *Files) Abort(ctx context.Context) error {
	name := f.name
	if name == "" {
		return nil
	}
	var closeErr error // it does not matter if Remove succeeds
	if f.file != nil {
		closeErr = f.file.Close()
	}
	f.name, f.file, f.buf = "", nil, nil
	if err := f.Remove(ctx, name); err != nil {
		return errors.Join(err, closeErr)
	}
	return nil
}

// Remove removes a closed file. Call it if the unit was not sealed.
func (f *Files) Remove(ctx context.Context, name string) error {
	err := f.fs.Remove(ctx, path.Join(f.dir, name))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove dirty file: %w", err)
	}
	return nil
}
