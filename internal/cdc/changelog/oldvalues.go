package changelog

import (
	"context"
	"errors"
	"io"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// wantedValue is a column that a completion takes from an image.
type wantedValue struct {
	*completion
	column int
}

// wantedRow is a completion that takes a row of the target, unless it finds one with a lower rank.
type wantedRow struct {
	completion *completion
	rank       int
}

// planCompletions says which images, and which keys of the target, have the values that the last images leave out.
func (m *ChangeReader) planCompletions(l *lineage) (fromImages map[uint64][]wantedValue, fromTarget map[string][]wantedRow) {
	m.completions, fromImages, fromTarget = map[uint64]*completion{}, map[uint64][]wantedValue{}, map[string][]wantedRow{}
	for key, h := range l.keys {
		if h.last == nil || h.last.Columns == nil {
			continue
		}
		c := &completion{key: key, omitted: h.last.Columns, values: map[int]valuePlace{}}
		m.completions[h.last.place] = c
		var stored valueOrigin
		for _, column := range c.omitted {
			if o := l.originOf(h.last, column); o.version != nil && o.version.kind == loggedVersion {
				fromImages[o.version.place] = append(fromImages[o.version.place], wantedValue{c, column})
			} else {
				stored, c.inTarget = o, append(c.inTarget, column)
			}
		}
		if c.inTarget == nil || !m.trustsTarget() {
			continue
		}
		for n, storedKey := range l.storedKeys(key, stored, m.plan.Topic) {
			fromTarget[storedKey] = append(fromTarget[storedKey], wantedRow{c, n + 1})
		}
	}
	return fromImages, fromTarget
}

// trustsTarget is false if a row stays in the target when it leaves a filter, because it then misses changes.
func (m *ChangeReader) trustsTarget() bool {
	hasFilter := m.program != nil && len(m.program.Filters()) > 0
	return m.target != nil && m.plan.Topic != nil && !(hasFilter && m.plan.Topic.KeepsDeleted)
}

// keepValue takes a value of a column. NULL says that the row has never got it.
func (m *ChangeReader) keepValue(c *completion, column int, v *plugins.Vector, row int) (err error) {
	if !v.IsNull(row) {
		c.values[column], err = m.values.add(v, row)
	}
	return err
}

func (m *ChangeReader) copyFromImages(ctx context.Context, wanted map[uint64][]wantedValue) error {
	if len(wanted) == 0 {
		return nil
	}
	var b plugins.Batch
	return m.eachImage(ctx, func(place uint64) bool { return wanted[place] != nil }, func(i image) error {
		for _, w := range wanted[i.place] {
			columns := append(slices.Clone(m.keyColumns), m.columns[w.column]) // another column may make the image dirty
			decoder, err := m.decoderOf(ctx, w.column, columns)
			if b.Reset(columns); err == nil {
				err = decoder.AppendPartial(&b, i.layout, i.data)
			}
			if err == nil && b.Rows == 1 {
				err = m.keepValue(w.completion, w.column, &b.Columns[len(m.keyColumns)], 0)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (m *ChangeReader) decoderOf(ctx context.Context, column int, columns []plugins.Column) (PartialDecoder, error) {
	if m.ofColumn[column] != nil {
		return m.ofColumn[column], nil
	}
	decoder, err := m.source.NewDecoder(ctx, columns)
	if err != nil {
		return nil, err
	}
	if m.ofColumn == nil {
		m.ofColumn = map[int]PartialDecoder{}
	}
	m.ofColumn[column] = decoder.(PartialDecoder) // like that of all columns
	return m.ofColumn[column], nil
}

// isMadeFrom reports whether a written column depends on nothing but some columns of the reader.
func (m *ChangeReader) isMadeFrom(written int, columns []int) bool {
	origins := m.originsOf(written)
	isOther := func(o transform.Origin) bool { return !slices.Contains(columns, o.Source) }
	return len(origins) > 0 && !slices.ContainsFunc(origins, isOther) && !(origins[0].IsComputed && m.program.DependsOnTime(written))
}

func (m *ChangeReader) copyFromTarget(ctx context.Context, wanted map[string][]wantedRow) error {
	keys, omitted := Values{Columns: m.keyColumns, Batch: plugins.NewBatch(m.keyColumns)}, map[int]bool{}
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		if err := rowkey.AppendRow(keys.Batch, key); err != nil { // such as infinity
			for i := range keys.Batch.Columns {
				keys.Batch.Columns[i].Truncate(keys.Batch.Rows)
			}
		}
		for _, w := range wanted[key] {
			for _, column := range w.completion.inTarget {
				omitted[column] = true
			}
		}
	}
	var columns []int
	for n := range m.written() {
		if m.isMadeFrom(n, slices.Collect(maps.Keys(omitted))) {
			columns = append(columns, n)
		}
	}
	if columns == nil || keys.Batch.Rows == 0 {
		return nil
	}
	if m.targetError != nil {
		return m.targetError
	}
	err := m.target.Find(ctx, keys, columns, func(b *plugins.Batch, isWritten []bool) error {
		for row := range b.Rows {
			m.text = m.inKey.Append(m.text[:0], b, row)
			for _, w := range wanted[string(m.text)] {
				if err := m.keepStored(w, columns, isWritten, b.Columns[len(m.keyColumns):], row); err != nil {
					return err
				}
			}
		}
		return nil
	})
	if errors.Is(err, plugins.ErrNotReadable) {
		return nil
	}
	return err
}

// keepStored takes a row of the target, whose vectors have some of the written columns.
func (m *ChangeReader) keepStored(w wantedRow, columns []int, isWritten []bool, vectors []plugins.Vector, row int) (err error) {
	c := w.completion
	if c.rank != 0 && c.rank <= w.rank {
		return nil
	}
	c.rank, c.results = w.rank, nil
	maps.DeleteFunc(c.values, func(column int, _ valuePlace) bool { return slices.Contains(c.inTarget, column) })
	for n, written := range columns {
		switch origin := m.originsOf(written)[0]; {
		case !m.isMadeFrom(written, c.inTarget):
		case isWritten[n] && !origin.IsComputed:
			err = m.keepValue(c, origin.Source, &vectors[n], row)
		default:
			if c.results == nil {
				c.results = map[int]valuePlace{}
			}
			c.results[written], err = m.values.add(&vectors[n], row)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// copyFromLog reads all changes that the log still has.
func (m *ChangeReader) copyFromLog(ctx context.Context, wanted map[string]*completion) (err error) {
	isMissing := map[int]bool{}
	for _, c := range wanted {
		for _, column := range c.missing() {
			isMissing[column] = true
		}
	}
	missing := slices.Sorted(maps.Keys(isMissing))
	columns := slices.Clone(m.keyColumns)
	for _, column := range missing {
		columns = append(columns, m.columns[column])
	}
	rows, err := m.source.(Replayer).RowsAt(ctx, m.plan.Topic.End, columns) // no other source has such a plan
	if err != nil || rows == nil {
		return err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()
	for b := plugins.NewBatch(columns); ; b.Reset(columns) {
		if err := rows.Read(ctx, b); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		for row := range b.Rows {
			m.text = m.inKey.Append(m.text[:0], b, row)
			c := wanted[string(m.text)]
			if c == nil {
				continue
			}
			for _, column := range c.missing() {
				if err := m.keepValue(c, column, &b.Columns[len(m.keyColumns)+slices.Index(missing, column)], row); err != nil {
					return err
				}
			}
		}
	}
}
