package sqlwrite

import (
	"context"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// Limits of a sample: rows, columns if there is no key, and bytes per value.
const (
	maxSampleRows    = 16
	maxSampleColumns = 8
	maxSampleBytes   = 256
)

// sampler takes the sample of the attempt that is open.
type sampler struct {
	batchIndexes []int // of the columns, in the batches
	stored       *sqldb.Sample
	unit         [][]*string // rows of the unit under way
}

// newSampler chooses the columns: those of a unique key that is written as a whole,
// else the first that can be compared. held is the sample that the split has already.
func newSampler(d *sqldb.Dialect, keys [][]string, target []plugins.Column, held *sqldb.Sample) *sampler {
	s := &sampler{stored: &sqldb.Sample{}}
	if held != nil {
		s.stored = held
	}
	place := func(name string) int {
		return slices.IndexFunc(target, func(c plugins.Column) bool { return c.Name == name && d.IsComparable(c) })
	}
	if len(s.stored.Rows) > 0 { // the same columns as before
		for _, name := range s.stored.Columns {
			s.batchIndexes = append(s.batchIndexes, place(name))
		}
		if slices.Contains(s.batchIndexes, -1) {
			s.batchIndexes = nil
		}
		return s
	}
	for _, key := range keys {
		s.batchIndexes = s.batchIndexes[:0]
		for _, name := range key {
			s.batchIndexes = append(s.batchIndexes, place(name))
		}
		if s.stored.Unique = !slices.Contains(s.batchIndexes, -1); s.stored.Unique {
			break
		}
	}
	if !s.stored.Unique {
		s.batchIndexes = s.batchIndexes[:0]
		for i, c := range target {
			if d.IsComparable(c) && len(s.batchIndexes) < maxSampleColumns {
				s.batchIndexes = append(s.batchIndexes, i)
			}
		}
	}
	s.stored.Columns = nil
	for _, i := range s.batchIndexes {
		s.stored.Columns = append(s.stored.Columns, target[i].Name)
	}
	return s
}

// addBatch adds the first, the middle and the last row of a batch that was written.
func (s *sampler) addBatch(b *plugins.Batch, refused func(int) bool) {
	if s == nil || len(s.batchIndexes) == 0 || b.Rows == 0 {
		return
	}
	last := -1
	for _, i := range []int{0, b.Rows / 2, b.Rows - 1} {
		for i > last && i < b.Rows && refused(i) {
			i++
		}
		if i <= last || i >= b.Rows {
			continue
		}
		last = i
		if row := s.row(b, i); row != nil {
			s.unit = append(s.unit, row)
		}
	}
	s.unit = downsample(s.unit, maxSampleRows)
}

// row returns the values of row i; nil if they cannot identify it.
func (s *sampler) row(b *plugins.Batch, i int) []*string {
	const fraction = 6
	row := make([]*string, len(s.batchIndexes))
	for n, place := range s.batchIndexes {
		v := &b.Columns[place]
		if v.IsNull(i) {
			if s.stored.Unique {
				return nil // a unique key may hold many NULLs
			}
			continue
		}
		var text string
		if v.Kind == plugins.KindBytes {
			text = bytesPrefix + hex.EncodeToString(v.Bytes(i))
		} else {
			text = string(special.AppendText(nil, v, i, fraction))
		}
		if len(text) > maxSampleBytes {
			text = omittedValue
		}
		row[n] = &text
	}
	if isPartial(row) && (s.stored.Unique || !slices.ContainsFunc(row, func(v *string) bool { return v != nil && *v != omittedValue })) {
		return nil
	}
	return row
}

// omittedValue replaces a value that is too long to be kept. The other columns identify its row.
const omittedValue = bytesPrefix + "long"

func isPartial(row []*string) bool {
	return slices.ContainsFunc(row, func(v *string) bool { return v != nil && *v == omittedValue })
}

// bestRows returns the complete rows if there are any, because a partial row may match other rows.
func bestRows(s *sqldb.Sample) [][]*string {
	if complete := slices.DeleteFunc(slices.Clone(s.Rows), isPartial); len(complete) > 0 {
		return complete
	}
	return s.Rows
}

// bytesPrefix begins a value of bytes: no text holds the character 0.
const bytesPrefix = "\x00"

// downsample drops every second row where there are too many; the first and the last stay.
func downsample(rows [][]*string, limit int) [][]*string {
	for len(rows) > limit {
		kept := rows[:0:0]
		for i, row := range rows {
			if i%2 == 0 || i == len(rows)-1 {
				kept = append(kept, row)
			}
		}
		rows = kept
	}
	return rows
}

// withUnit returns the sample with the rows of the unit under way.
func (s *sampler) withUnit() *sqldb.Sample {
	if s == nil || len(s.unit)+len(s.stored.Rows) == 0 {
		return nil
	}
	next := *s.stored
	next.Rows = downsample(slices.Concat(s.stored.Rows, s.unit), maxSampleRows)
	return &next
}

// sampleCondition returns SQL that matches the given rows, or "" if that is impossible. Only
// Dialect.Equals needs the table.
func sampleCondition(s *sqldb.Sample, system *sqldb.System, t *sqldb.Table, rows [][]*string) (text string, args []any) {
	var alternatives []string
	for _, row := range rows {
		var equal []string
		for i, name := range s.Columns {
			switch value := row[i]; {
			case value == nil:
				equal = append(equal, system.Quote(name)+" IS NULL")
			case *value == omittedValue:
			case system.Equals != nil:
				c, _ := t.Column(name)
				if condition := system.Equals(c, strings.TrimPrefix(*value, bytesPrefix)); condition != "" {
					equal = append(equal, condition)
				}
			case strings.HasPrefix(*value, bytesPrefix):
				equal = append(equal, system.Quote(name)+" = "+system.BytesLiteral(strings.TrimPrefix(*value, bytesPrefix)))
			default:
				args = append(args, *value)
				equal = append(equal, system.Quote(name)+" = "+system.Placeholder(len(args)))
			}
		}
		if len(equal) == 0 {
			return "", nil
		}
		alternatives = append(alternatives, "("+strings.Join(equal, " AND ")+")")
	}
	return strings.Join(alternatives, " OR "), args
}

// isValid reports whether every row has as many values as there are columns.
func isValid(s *sqldb.Sample) bool {
	return len(s.Columns) > 0 && len(s.Rows) > 0 && !slices.ContainsFunc(s.Rows, func(row []*string) bool { return len(row) != len(s.Columns) })
}

// scanSeconds bounds a search for rows without a key: it reads the whole table.
const scanSeconds = 20

// findSampledRow reports whether the table has a row of the sample. If only is set, it looks for just that
// row. certain is false if the account may not read the table, or a search without a key timed out.
func (w *Writer) findSampledRow(ctx context.Context, conn sqldb.Session, s *sqldb.Sample, only []*string) (found, certain bool) {
	if s == nil || !isValid(s) {
		return false, false
	}
	rows := bestRows(s)
	if only != nil {
		rows = [][]*string{only}
	}
	var t *sqldb.Table
	if w.load != nil {
		t = w.load.Table
	} else if w.System.Equals != nil {
		var err error
		if t, err = conn.DescribeTable(ctx, w.LoadTable()); err != nil {
			return false, false
		}
	}
	where, args := sampleCondition(s, &w.System, t, rows)
	if where == "" {
		return false, false
	}
	if !s.Unique {
		w.DB.MarkSessionAltered()
		w.System.SetQueryTimeout(ctx, conn, scanSeconds)
		defer w.System.SetQueryTimeout(ctx, conn, 0)
	}
	list, err := conn.Query(ctx, w.System.Limit("SELECT 1 FROM "+w.Quoted(w.LoadTable())+w.System.NoLockHint+" WHERE "+where, 1), args...)
	return len(list) > 0, err == nil
}
