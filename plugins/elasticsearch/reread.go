package elasticsearch

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// whyNotReadable says why the index cannot be compared with the rows of the run; "" if it can.
func (w *writer) whyNotReadable(ctx context.Context) (string, error) {
	if w.config.syncs() {
		return "", nil
	}
	x, err := w.expectedIndex(ctx)
	switch {
	case err != nil:
		return "", err
	case !w.config.replaces():
		return "the index is written with " + w.config.WriteMode, nil
	case w.hasPipeline(x):
		return "a pipeline changes the documents", nil
	case x.changesSource():
		return "the index does not keep documents as they were sent", nil
	case w.config.Cleanup, w.config.Replace:
		return "", nil
	}
	name := w.config.name.wildcard()
	count, err := w.client.count(ctx, allOf(), name)
	if err == nil && count == 0 { // documents may not be searchable yet
		if err = w.client.refresh(ctx, name); err == nil {
			count, err = w.client.count(ctx, allOf(), name)
		}
	}
	switch {
	case statusOf(err) == http.StatusNotFound:
		return "", nil
	case statusOf(err) == http.StatusForbidden:
		return "the user may not refresh and read the index", nil
	case count > 0:
		return "the index was not empty before the run", nil
	}
	return "", err
}

// RereadRun implements plugins.RunRereader.
func (w *writer) RereadRun(_ context.Context, columns []plugins.Column) (plugins.RunReader, error) {
	if w.config.syncs() {
		return nil, fmt.Errorf("a sync keeps the fields that only the index has: %w", plugins.ErrNotReadable)
	}
	if w.unreadable != "" {
		return nil, fmt.Errorf("%s: %w", w.unreadable, plugins.ErrNotReadable)
	}
	l, err := w.newLayout(columns)
	if err != nil {
		return nil, err
	}
	setup := w.setup
	setup.MaxRowBytes, setup.Peer = math.MaxInt32, nil
	if setup.Columns, err = w.readBackColumns(l, columns); err != nil {
		return nil, err
	}
	config := &ReaderConfig{Connection: w.config.Connection, Index: Names{w.config.name.wildcard()}}
	return &runReader{reader: newReader(config, setup), spare: make([]plugins.Vector, len(columns))}, nil
}

// readBackColumns returns the columns with which a reader finds the written ones in the documents.
func (w *writer) readBackColumns(l *layout, written []plugins.Column) ([]plugins.Column, error) {
	columns := slices.Clone(written)
	for i, spec := range l.columns {
		c, alone := &columns[i], []keyPart{{column: i}}
		switch role := spec.role(); {
		case role == metaSource, !isDated(c.Kind) && (role == metaID && slices.Equal(l.id, alone) || role == metaRouting && slices.Equal(l.routing, alone)):
			c.Name = role
		case role != "", spec.Array, c.Kind == plugins.KindBytes && c.SourceType == "geo_point", c.Kind == plugins.KindString && !spec.Origin && (spec.Format != "" || isDateType(spec.Type) && w.config.sendsDateText(spec)):
			return nil, fmt.Errorf("the documents do not contain column %q as it was read: %w", spec.Name, plugins.ErrNotReadable)
		}
	}
	return columns, nil
}

// runReader reads the target back.
type runReader struct {
	*reader
	spare []plugins.Vector
}

// Splits implements plugins.Splitter. If the index is missing, no rows are found.
func (r *runReader) Splits(ctx context.Context, want int) (splits []plugins.Split, err error) {
	var list []*index
	if err = r.client.refresh(ctx, r.config.Index[0]); err == nil {
		list, err = r.client.indices(ctx, r.config.Index[0])
	}
	if slices.ContainsFunc(list, (*index).rebuildsDocuments) { // the run may have added the vector fields
		return nil, fmt.Errorf("an index with vectors does not keep documents as they were sent: %w", plugins.ErrNotReadable)
	}
	if err == nil {
		splits, err = r.reader.Splits(ctx, want)
	}
	switch plugins.ReasonOf(err) {
	case plugins.ReasonNotFound:
		return nil, nil
	case plugins.ReasonPermission:
		return nil, fmt.Errorf("%v: %w", err, plugins.ErrNotReadable)
	}
	return splits, err
}

// Settled implements plugins.RunReader.
func (r *runReader) Settled(b *plugins.Batch) *plugins.Batch {
	settled := &plugins.Batch{Columns: slices.Clone(b.Columns), Rows: b.Rows}
	for i := range b.Columns {
		if b.Columns[i].Kind == plugins.KindJSON {
			settleJSON(&r.spare[i], &b.Columns[i])
			settled.Columns[i] = r.spare[i]
		}
	}
	return settled
}
