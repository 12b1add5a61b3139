package hbase

import (
	"context"
	"slices"
	"strings"
)

// WrittenStore identifies the table of the writer.
func (w *writer) WrittenStore(ctx context.Context) (string, error) {
	return w.storeOf(ctx, w.config.table)
}

// ExtendsSourceKey reports whether the job makes another row key of each row key, and its reader would accept the new rows.
func (w *writer) ExtendsSourceKey() bool {
	source, isHBase := w.setup.Peer.(*ReaderConfig)
	l, err := newLayout(w.config, w.setup.Columns, w.setup.Zone) // Map has reported the error
	if !isHBase || err != nil || source.mayLeaveOutRowsOf(l) {
		return false
	}
	isSourceKey := func(f *writeField) bool {
		name := l.source[f.source].Name
		isComputed := w.setup.Transform != nil && w.setup.Transform.Changes(name)
		return isRowKeyColumn(WriterColumn{Name: name}) && !isComputed
	}
	isAddition := func(t keyTerm) bool { return t.literal != "" || t.md5 != nil }
	return slices.ContainsFunc(l.keyFields, isSourceKey) && (len(l.keyFields) > 1 || slices.ContainsFunc(l.key, isAddition))
}

// mayLeaveOutRowsOf reports whether the settings may keep the reader from the rows that a writer adds to its table.
func (c *ReaderConfig) mayLeaveOutRowsOf(written *layout) bool {
	if !c.readsAllKeysWith(written.keyPrefix()) || c.TimeRange != (TimeRange{}) {
		return true
	}
	cells := written.cellColumns()
	isWritten := func(f readField) bool { return slices.Contains(cells, f.cell) }
	needsListedCell := c.SkipEmptyRows && len(c.fields) > 0 && !c.readsVersions()
	return needsListedCell && !slices.ContainsFunc(c.fields, isWritten)
}

// readsAllKeysWith reports whether the range of the reader has each row key that begins with prefix.
func (c *ReaderConfig) readsAllKeysWith(prefix string) bool {
	start, stop := string(c.keys.Start), string(c.keys.Stop)
	endsAfterThem := stop == "" || stop > prefix && !strings.HasPrefix(stop, prefix)
	return start <= prefix && endsAfterThem
}

// keyPrefix returns the constant with which all written row keys begin. It may be empty.
func (l *layout) keyPrefix() string {
	var prefix strings.Builder
	for _, t := range l.key {
		if t.field != nil || t.md5 != nil {
			break
		}
		prefix.WriteString(t.literal)
	}
	return prefix.String()
}
