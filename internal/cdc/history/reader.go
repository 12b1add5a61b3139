package history

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// historyColumns follow the columns of the table.
var historyColumns = []plugins.Column{
	{Name: "_op", Kind: plugins.KindString, Length: 8},
	{Name: "_seq", Kind: plugins.KindInt64},
	{Name: "_committed_at", Kind: plugins.KindTimestamp, Scale: 6},
	{Name: "_transaction", Kind: plugins.KindString, Length: 255, Nullable: true},
}

// AddedNames returns the names of the columns that a history adds.
func AddedNames() (names []string) {
	for _, c := range historyColumns {
		names = append(names, c.Name)
	}
	return names
}

// tableReader is what a Reader needs of the reader of its table.
type tableReader interface {
	cdc.Source
	plugins.Reader
	plugins.Describer
	plugins.Definer
	plugins.Splitter
	plugins.Divider
}

// Reader is a reader that delivers each change of a table as a row.
type Reader struct {
	inner   tableReader
	spool   changelog.Spool
	plan    changelog.HistoryPlan
	columns []plugins.Column // of the table
	changes *changeRows      // nil unless their split is open
}

// NewReader wraps the reader that newReader makes. Outside of a run there is no plan, and it delivers a copy. It does no I/O.
func NewReader(newReader func(plugins.Setup) (plugins.Reader, error), setup plugins.Setup, spool changelog.Spool, plan *changelog.HistoryPlan) (plugins.Reader, error) {
	setup.Columns = slices.Clip(setup.Columns[:max(len(setup.Columns)-len(historyColumns), 0)])
	reader, err := newReader(setup)
	if err != nil {
		return nil, err
	}
	inner, ok := reader.(tableReader)
	if !ok {
		return nil, errors.Join(errors.New("the job reads a history, but the reader has no log"), reader.Close())
	}
	h := &Reader{inner: inner, spool: spool, plan: changelog.HistoryPlan{Copies: true, Began: time.Now()}, columns: setup.Columns}
	if plan != nil {
		h.plan = *plan
	}
	return h, nil
}

// Unwrap returns the reader of the table; see plugins.As.
func (h *Reader) Unwrap() plugins.Reader { return h.inner }

// Table returns the table whose changes are read. It does no I/O.
func (h *Reader) Table() (cdc.Table, error) {
	t, why := h.inner.LoggedTable()
	if changelog.SelectsInSQL(h.inner) {
		why = "only the server can evaluate the reader's where"
	}
	if why == "" {
		return t, nil
	}
	return t, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: errors.New("the log cannot give this history: " + why),
		Hint: "read one whole table, and filter or compute in a transform"}
}

// Describe implements plugins.Describer. A truncate row has no values, so all columns of the table take NULL.
func (h *Reader) Describe(ctx context.Context) ([]plugins.Column, error) {
	if _, err := h.Table(); err != nil {
		return nil, err
	}
	columns, err := h.inner.Describe(ctx)
	if err != nil {
		return nil, err
	}
	all := slices.Concat(columns, historyColumns)
	for i, c := range columns {
		all[i].Nullable = true
		if slices.ContainsFunc(historyColumns, func(own plugins.Column) bool { return strings.EqualFold(own.Name, c.Name) }) {
			return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Hint: "list the other columns in the reader's column",
				Err: fmt.Errorf("the table has a column %s, which a history adds itself", c.Name)}
		}
	}
	return all, nil
}

// Define implements plugins.Definer. Only types and comments hold for a history.
func (h *Reader) Define(ctx context.Context) (*plugins.Definition, error) {
	source, err := h.inner.Define(ctx)
	if source == nil || err != nil {
		return nil, err
	}
	d := *source
	d.ChangeKey = source.Key
	d.Key, d.Indexes, d.ForeignKeys = nil, nil, nil
	d.Omitted, d.Omissions = nil, nil
	d.Checks, d.OtherIndexes, d.Options, d.Partitioning = nil, nil, "", ""
	d.Columns = make([]plugins.ColumnDefinition, len(source.Columns)+len(historyColumns))
	for i, c := range source.Columns {
		d.Columns[i] = plugins.ColumnDefinition{Type: c.Type, Collation: c.Collation, Comment: c.Comment}
	}
	return &d, nil
}

// FindKey returns HistoryPlan.Key for a table with this TableState.Identity.
func (h *Reader) FindKey(ctx context.Context, identity []string) ([]string, error) {
	for _, name := range identity {
		if !slices.ContainsFunc(h.columns, func(c plugins.Column) bool { return c.Name == name }) {
			return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: "add it to the reader's column; a transform can drop it",
				Err: fmt.Errorf("the log names a deleted row by column %s, which the job does not read", name)}
		}
	}
	if identity != nil {
		return identity, nil
	}
	source, err := h.inner.Define(ctx)
	if source == nil {
		return nil, err
	}
	return source.Key, err
}

// isLogSplit tells the split of the changes from those of the copy.
func isLogSplit(s plugins.Split) bool {
	var data struct{ Log bool }
	return json.Unmarshal(s.Data, &data) == nil && data.Log
}

// Splits implements plugins.Splitter. A truncate row is in the first split, for which those of the copy wait.
func (h *Reader) Splits(ctx context.Context, want int) (splits []plugins.Split, err error) {
	if h.plan.Copies {
		if splits, err = h.inner.Splits(ctx, want); err != nil {
			return nil, err
		}
	}
	if h.plan.Changes > 0 || h.plan.Truncates {
		splits = slices.Insert(splits, 0, plugins.Split{Label: "the changes in the log", Rows: max(h.plan.Changes, 1), Data: []byte(`{"log":true}`)})
	}
	for i := range splits {
		splits[i].ID = i
	}
	return splits, nil
}

// RowsAfter implements plugins.Divider. The changes stay together, in their order.
func (h *Reader) RowsAfter(ctx context.Context, split plugins.Split, at plugins.Position, read int64) (int64, error) {
	if isLogSplit(split) {
		return 0, nil
	}
	return h.inner.RowsAfter(ctx, split, at, read)
}

// Divide implements plugins.Divider.
func (h *Reader) Divide(ctx context.Context, split plugins.Split, at plugins.Position, want int) ([]plugins.Split, error) {
	if isLogSplit(split) {
		return nil, nil
	}
	return h.inner.Divide(ctx, split, at, want)
}

// SourceInfo implements plugins.SourceDescriber.
func (h *Reader) SourceInfo() plugins.SourceInfo {
	info := plugins.SourceInfoOf(h.inner)
	info.ForgetsRows = true
	info.Resources = func() []plugins.Resource {
		list := plugins.ResourcesOf(h.inner)
		for i := range list {
			if origins := &list[i].Dataset.Columns; len(*origins) > 0 {
				*origins = append(*origins, make([]string, len(historyColumns))...)
			}
		}
		return list
	}
	return info
}

// Open implements plugins.Reader.
func (h *Reader) Open(ctx context.Context, split plugins.Split, from plugins.Position) (err error) {
	if h.closeChanges(); !isLogSplit(split) {
		return h.inner.Open(ctx, split, from)
	}
	h.changes, err = h.openChanges(ctx, from)
	return err
}

// Read implements plugins.Reader. The table's reader and decoder see only their own columns of b.
func (h *Reader) Read(ctx context.Context, b *plugins.Batch) error {
	all := b.Columns
	defer func() { b.Columns = all }()
	added := addedVectors(all[len(h.columns):])
	if b.Columns = all[:len(h.columns)]; h.changes != nil {
		return h.changes.read(ctx, b, added)
	}
	err := h.inner.Read(ctx, b)
	added.fill(b.Rows, "copy", h.plan.Seq+1, &cdc.Change{Committed: h.plan.Began})
	return err
}

// CheckImages decodes all changes. Its error wraps ErrIncomplete if a run would meet that. readable then counts the
// changes of the transactions before.
func (h *Reader) CheckImages(ctx context.Context) (readable int64, err error) {
	h.changes, err = h.openChanges(ctx, "")
	columns := slices.Concat(h.columns, historyColumns)
	for b := plugins.NewBatch(columns); err == nil; b.Reset(columns) {
		err = h.Read(ctx, b)
	}
	if err == io.EOF {
		return h.plan.Changes, nil
	}
	return h.changes.whole, err
}

func (h *Reader) closeChanges() {
	if h.changes != nil {
		_ = h.changes.cursor.Close() // it has only read
	}
	h.changes = nil
}

// Close implements plugins.Reader.
func (h *Reader) Close() error {
	h.closeChanges()
	return h.inner.Close()
}
