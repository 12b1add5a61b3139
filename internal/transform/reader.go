package transform

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Options describe the run of a Reader.
type Options struct {
	Env
	Steps []Step
	// Source are the columns of the wrapped reader, from the plan; nil before it exists.
	Source []plugins.Column
	// Table answers source_table() if the reader has no SourceInfo.Table; empty if there is no answer.
	Table string
	// OnlyFormats says that weft has made the steps to give values the form of another tool. They keep no value secret.
	OnlyFormats bool
	// Key is the key of the run, which encrypts splits and positions. It is nil if these are not stored.
	Key []byte
}

// Reader is a plugins.Reader whose rows have passed the steps of a job.
type Reader struct {
	inner plugins.Reader
	o     Options

	program *Program // nil until compile
	crypter crypter
	isTimed map[string]bool // the results of dependsOnTime
	// isConcealed says that the open split has values of a hidden column.
	isConcealed bool
	files       plugins.FileNamer // nil unless source_file() is called

	source  plugins.Batch
	vectors []*plugins.Vector
	// all counts from 0. origins has the row of source for each row of the current stage.
	all, origins []int32
	failed       []plugins.RowError // by their rows in source
}

// NewReader wraps a reader. It does no I/O.
func NewReader(inner plugins.Reader, o Options) *Reader {
	return &Reader{inner: inner, o: o, crypter: crypter{key: o.Key}, isTimed: map[string]bool{}}
}

// Unwrap returns the reader of the source; see plugins.As.
func (r *Reader) Unwrap() plugins.Reader { return r.inner }

// SetNow changes the time of the run, from the next Open on.
func (r *Reader) SetNow(now time.Time) {
	if r.program != nil && slices.ContainsFunc(r.program.Columns, func(c plugins.Column) bool { return r.dependsOnTime(c.Name) }) {
		r.program = nil
	}
	r.o.Now = now
}

func (r *Reader) dependsOnTime(column string) bool {
	depends, ok := r.isTimed[column]
	if !ok {
		depends = Steps(r.o.Steps).DependsOnTime(column)
		r.isTimed[column] = depends
	}
	return depends
}

// compile compiles the steps for the columns of the plan, once.
func (r *Reader) compile() (err error) {
	if r.program != nil {
		return nil
	}
	if r.o.Source == nil {
		return &plugins.Error{Class: plugins.Bug, Err: errors.New("transform: the plan lacks the columns of the source")}
	}
	program, err := Compile(r.o.Steps, r.o.Source, r.o.Env)
	if err != nil {
		return err
	}
	if program.fileCall != "" {
		var ok bool
		if r.files, ok = plugins.As[plugins.FileNamer](r.inner); !ok {
			return mistake(program.fileCall, "", "source_file(): the source has no files")
		}
		r.files.KeepFilesApart()
	}
	r.program = program
	return nil
}

// tableOf answers source_table() for a split that is not encrypted.
func (r *Reader) tableOf(split plugins.Split) (string, error) {
	if r.program.tableCall == "" {
		return "", nil
	}
	name := r.o.Table
	if tableOf := plugins.SourceInfoOf(r.inner).Table; tableOf != nil {
		name = tableOf(split)
	}
	if name == "" {
		return "", mistake(r.program.tableCall, "write the name as a constant, or use source_file() for files", "source_table(): the source is not a table")
	}
	return name, nil
}

// Open implements plugins.Reader.
func (r *Reader) Open(ctx context.Context, split plugins.Split, from plugins.Position) (err error) {
	r.isConcealed = isConcealed(split)
	if split, from, err = r.revealAt(split, from); err != nil {
		return err
	}
	if err := r.BeginSplit(split); err != nil {
		return err
	}
	if incomplete, ok := r.inner.(IncompleteReader); ok {
		incomplete.UseProgram(r.program)
	}
	return r.inner.Open(ctx, split, from)
}

// BeginSplit takes the place of Open for a caller that opens the wrapped reader itself, with a split of that reader.
func (r *Reader) BeginSplit(split plugins.Split) error {
	if err := r.compile(); err != nil {
		return err
	}
	return r.setOrigin(split)
}

// setOrigin answers source_schema() and source_table().
func (r *Reader) setOrigin(split plugins.Split) (err error) {
	env := &r.program.env
	if env.Table, err = r.tableOf(split); err != nil || r.program.schemaCall == "" {
		return err
	}
	env.Schema = ""
	if plugins.SourceInfoOf(r.inner).Schema != nil {
		env.Schema = plugins.SourceInfoOf(r.inner).Schema(split)
	}
	if env.Schema == "" {
		return mistake(r.program.schemaCall, "write the name as a constant", "source_schema(): the source is not a table of a SQL database")
	}
	return nil
}

// Constants returns one row with the values of the columns that depend on no column of the source, as they are in a split.
func (r *Reader) Constants(split plugins.Split) (*plugins.Batch, error) {
	o := r.o
	o.Steps = slices.Clone(o.Steps)
	for i := range o.Steps {
		o.Steps[i].Where = ""
	}
	all := NewReader(r.inner, o)
	if err := all.compile(); err != nil {
		return nil, err
	}
	for _, s := range all.program.stages {
		s.demands = nil // the row of NULLs meets none
	}
	if err := all.setOrigin(split); err != nil {
		return nil, err
	}
	all.source.Reset(o.Source)
	for i := range all.source.Columns {
		all.source.Columns[i].AppendNull()
	}
	all.source.EndRow(0)
	row := plugins.NewBatch(all.program.Columns)
	if err := all.transform(row); err != nil || row.Rows == 1 {
		return row, err
	}
	return nil, errors.New("the transform cannot compute its constants without a row")
}

// Read implements plugins.Reader. It reads one batch of the source, even if no row of it is kept.
func (r *Reader) Read(ctx context.Context, b *plugins.Batch) error {
	if err := r.readSource(ctx, b); err != nil {
		return err
	}
	return r.transform(b)
}

// ReadSource is Read without the steps, so the batch has the hidden values. It is valid until the next call.
func (r *Reader) ReadSource(ctx context.Context) (*plugins.Batch, error) {
	return &r.source, r.readSource(ctx, plugins.NewBatch(nil))
}

// readSource reads a batch of the source, within the limits of b.
func (r *Reader) readSource(ctx context.Context, b *plugins.Batch) error {
	if r.program == nil {
		return errors.New("read: no split is open")
	}
	source := &r.source
	source.Reset(r.o.Source)
	source.MaxRows, source.MaxBytes = b.MaxRows, b.MaxBytes
	if err := r.inner.Read(ctx, source); err != nil {
		if source.RowsRead() > 0 && err == io.EOF {
			return &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("io.EOF together with %d rows", source.RowsRead())}
		}
		return err
	}
	if r.files != nil {
		r.program.env.File = r.files.LastFile()
	}
	return nil
}

// transform fills b from the batch of the source.
func (r *Reader) transform(b *plugins.Batch) error {
	source := &r.source
	if err := r.runStages(); err != nil {
		return err
	}
	r.completeRows()
	b.Rows, b.BytesRead, b.Position = len(r.origins), source.BytesRead, source.Position
	b.Filtered = source.Filtered + int64(source.Rows-b.Rows-len(r.failed))
	if r.isConcealed && b.Position != "" {
		b.Position = plugins.Position(r.crypter.encrypt([]byte(b.Position)))
	}
	r.addRefused(b)
	r.addPlaces(b)
	r.addAdjusted(b)
	for i, v := range r.vectors { // last, because the lines above read the source
		b.Columns[i], *v = *v, b.Columns[i]
	}
	return nil
}

// runStages fills vectors, origins and failed from the batch of the source.
func (r *Reader) runStages() error {
	r.vectors, r.failed = r.vectors[:0], r.failed[:0]
	for i := range r.source.Columns {
		v := &r.source.Columns[i]
		if v.Len() != r.source.Rows {
			return &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("column %q has %d values in %d rows", r.o.Source[i].Name, v.Len(), r.source.Rows)}
		}
		r.vectors = append(r.vectors, v)
	}
	for len(r.all) < r.source.Rows {
		r.all = append(r.all, int32(len(r.all)))
	}
	r.origins = append(r.origins[:0], r.all[:r.source.Rows]...)
	for _, s := range r.program.stages {
		err := s.run(r.vectors, r.all[:len(r.origins)], r.o.MaxRowBytes)
		if slices.ContainsFunc(s.demands, func(d demand) bool { return d.failure == err }) {
			return err
		}
		if err != nil {
			return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "transform", Err: err, Hint: "compute shorter values, or raise maxRowBytes"}
		}
		for _, e := range s.refused.Rows() {
			e.Index = int(r.origins[e.Index])
			r.failed = append(r.failed, e)
		}
		r.vectors, r.origins = append(r.vectors[:0], s.out...), pick(r.origins, r.origins, s.rows)
	}
	slices.SortFunc(r.failed, func(a, b plugins.RowError) int { return a.Index - b.Index })
	return nil
}

// addRefused merges the rows that the source and the steps have refused. Their indices do not count filtered rows.
func (r *Reader) addRefused(b *plugins.Batch) {
	unread, failed := r.source.Refused, r.failed
	for len(unread)+len(failed) > 0 {
		var e plugins.RowError
		var rowsBefore int // in source
		if len(unread) > 0 {
			rowsBefore = unread[0].Index - (len(r.source.Refused) - len(unread))
		}
		if len(failed) == 0 || len(unread) > 0 && rowsBefore <= failed[0].Index {
			e, unread = r.hideUnread(unread[0]), unread[1:]
		} else {
			e, failed = failed[0], failed[1:]
			rowsBefore, e.Cause, e.Raw = e.Index, "transform: "+e.Cause, r.rowOfSource(e.Index)
		}
		kept, _ := slices.BinarySearch(r.origins, int32(rowsBefore))
		e.Index = kept + len(b.Refused)
		b.Refused = append(b.Refused, e)
	}
}

// addAdjusted passes on the reader's changes of the rows that are kept.
func (r *Reader) addAdjusted(b *plugins.Batch) {
	adjusted := &r.source.Adjusted
	if len(adjusted.Count(nil)) == 0 {
		return
	}
	var gone []plugins.RowError
	for row := range int32(r.source.Rows) {
		if _, isKept := slices.BinarySearch(r.origins, row); !isKept {
			gone = append(gone, plugins.RowError{Index: int(row)})
		}
	}
	adjusted.Leave(gone)
	// Append gives no example to an entry that exists. Leave removes the marks that made these entries.
	for _, a := range adjusted.Count(nil) {
		if r.program.hides(a.Column) {
			b.Adjusted.Add(0, a.Column, a.Change)
		}
	}
	b.Adjusted.Leave([]plugins.RowError{{Index: 0}})
	b.Adjusted.Append(adjusted, 0)
}

// Close implements plugins.Reader.
func (r *Reader) Close() error { return r.inner.Close() }
