package history

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// storedReader reads a stored history.
type storedReader interface {
	plugins.Reader
	plugins.Describer
	plugins.Splitter
}

// Current is a reader that delivers the last row of each key in a mergeable history, unless that is a delete. Its one
// split has all those of the history, so it hides the other abilities of that reader.
type Current struct {
	inner   storedReader
	columns []plugins.Column
	batch   *plugins.Batch

	merge  *merge
	splits []plugins.Split
	next   int // the split of the pass that is opened next
	isOpen bool
}

// NewCurrent wraps a reader that delivers these columns. It does no I/O.
func NewCurrent(reader plugins.Reader, columns []plugins.Column) (plugins.Reader, error) {
	inner, ok := reader.(storedReader)
	if !ok {
		return nil, errors.Join(errors.New("this reader cannot have a history"), reader.Close())
	}
	return &Current{inner: inner, columns: columns, batch: plugins.NewBatch(columns)}, nil
}

// Describe implements plugins.Describer.
func (c *Current) Describe(ctx context.Context) ([]plugins.Column, error) {
	columns, err := c.inner.Describe(ctx)
	if errors.Is(err, plugins.ErrNoRows) { // that would empty the target
		return nil, unmergeable(wholeHint, "the history has no rows")
	}
	if slices.ContainsFunc(columns, func(c plugins.Column) bool { return c.IsInferred }) {
		return nil, unmergeable("keep the history in Hive, a database, ORC or Parquet", "text files have no types, so different keys may look equal")
	}
	if err == nil {
		_, err = newMerge(columns)
	}
	return columns, err
}

// Define implements plugins.Definer. The definition says only that a catalogue has declared the types, so that a target
// follows them. The keys of a history are not those of its current rows.
func (c *Current) Define(ctx context.Context) (*plugins.Definition, error) {
	definer, ok := plugins.As[plugins.Definer](c.inner)
	if !ok {
		return nil, nil
	}
	d, err := definer.Define(ctx)
	if d == nil {
		return nil, err
	}
	return &plugins.Definition{System: d.System, Schema: d.Schema, Name: d.Name, Columns: make([]plugins.ColumnDefinition, len(d.Columns))}, err
}

// Inferred implements plugins.Inferrer.
func (c *Current) Inferred() (json.RawMessage, []plugins.Finding) {
	if inferrer, ok := plugins.As[plugins.Inferrer](c.inner); ok {
		return inferrer.Inferred()
	}
	return nil, nil
}

// SourceInfo implements plugins.SourceDescriber.
func (c *Current) SourceInfo() plugins.SourceInfo {
	own := plugins.SourceInfoOf(c.inner)
	info := plugins.SourceInfo{Name: own.Name, Resources: own.Resources, LocalFiles: own.LocalFiles, ReadsFile: own.ReadsFile}
	info.HasTypes = true // Describe refuses text files
	info.Layouts = own.Layouts
	info.ForgetsRows = own.ForgetsRows
	info.Losses = own.Losses
	if own.Locations == nil {
		return info
	}
	info.Locations = func(whole plugins.Split) (all []string, err error) {
		var splits []plugins.Split
		for err = json.Unmarshal(whole.Data, &splits); err == nil && len(splits) > 0; splits = splits[1:] {
			var some []string
			some, err = own.Locations(splits[0])
			all = append(all, some...)
		}
		return all, err
	}
	return info
}

// Splits implements plugins.Splitter.
func (c *Current) Splits(ctx context.Context, _ int) ([]plugins.Split, error) {
	splits, err := c.inner.Splits(ctx, 1)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(splits)
	return []plugins.Split{{Label: "the current rows of the history", Rows: -1, Data: data}}, err
}

// Open implements plugins.Reader.
func (c *Current) Open(_ context.Context, split plugins.Split, _ plugins.Position) (err error) {
	c.merge.close()
	if c.merge, err = newMerge(c.columns); err != nil {
		return err
	}
	c.splits, c.next, c.isOpen = nil, 0, false
	return json.Unmarshal(split.Data, &c.splits)
}

// Read implements plugins.Reader. Only the batches of the last pass have rows.
func (c *Current) Read(ctx context.Context, b *plugins.Batch) error {
	if c.merge == nil {
		return errors.New("read: no split is open")
	}
	if !c.isOpen {
		if c.next == len(c.splits) {
			err := c.merge.endPass()
			if err == nil {
				c.next = 0
			}
			return err
		}
		if err := c.inner.Open(ctx, c.splits[c.next], ""); err != nil {
			return err
		}
		c.next, c.isOpen = c.next+1, true
	}
	c.batch.Reset(c.columns)
	c.batch.MaxRows, c.batch.MaxBytes = b.MaxRows, b.MaxBytes
	switch err := c.inner.Read(ctx, c.batch); {
	case err == io.EOF:
		c.isOpen = false
		return nil
	case err != nil:
		return err
	case len(c.batch.Refused) > 0:
		return unmergeable("weft copy without --current shows it as a dirty row", "a row of the history cannot be read (%s)", c.batch.Refused[0].Code)
	}
	b.BytesRead = c.batch.BytesRead
	return c.merge.add(c.batch, b)
}

// Close implements plugins.Reader.
func (c *Current) Close() error {
	c.merge.close()
	return c.inner.Close()
}
