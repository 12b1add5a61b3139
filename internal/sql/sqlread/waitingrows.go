package sqlread

import (
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/plugins"
)

// An upsert has written the rows that wait with NULL. One of them may get a value below the look-back. The methods of this
// file find it by the digest of its key. They follow Reader.Until.

// LowestKey spares the search for waiting rows the older part of a table.
type LowestKey struct {
	Column KeyColumn `json:"column"`
	Value  string    `json:"value"`
}

// LowestWaiting returns the lowest value of a column among the rows with NULL. It is "" unless the job has one source, and the
// column has whole numbers.
func (r *Reader) LowestWaiting(ctx context.Context, name string) (string, error) {
	j := r.Job
	isNumber := slices.ContainsFunc(r.Setup.Columns, func(c plugins.Column) bool { return c.Name == name && c.Kind == plugins.KindInt64 })
	if !isNumber || j.sourceCount() != 1 || j.SelectedExpressions() != "" {
		return "", nil
	}
	column, err := j.incrementColumn(ctx, r.db, name)
	if plugins.ReasonOf(err) == plugins.ReasonConfig || err == nil && column.Kind != plugins.KindInt64 { // the job converts it
		return "", nil
	}
	if err != nil {
		return "", r.db.WrapError("describe "+name, err)
	}
	predicates := append(j.selectedAbove(Increment{}), "("+j.hasNoValue(r.increments[0].Column)+")")
	row, err := r.db.QueryRow(ctx, 0, "SELECT "+j.KeyText(column.Kind, "MIN("+j.Quote(name)+")")+" FROM "+j.FromItem(Split{})+where(predicates))
	return firstCell(row), r.db.WrapError("look for NULLs in "+j.IncrementName(), err)
}

// WaitingRows are rows that had NULL at an earlier run.
type WaitingRows struct {
	Columns rowdigest.Columns
	Digests rowdigest.List
	// Lowest is the result of LowestWaiting for KeyName.
	KeyName, Lowest string
}

// LookBackAtWaiting lets the next Splits also read those waiting rows that are now at or below the start of a range. It returns
// their number. It reads the older rows only if a waiting row has neither NULL nor a value in that range.
func (r *Reader) LookBackAtWaiting(ctx context.Context, read LocationRange, w WaitingRows) (rows int64, _ error) {
	missing := map[rowdigest.Digest][]int{} // the tables in which the older rows have a key
	for _, d := range w.Digests {
		missing[d.Key()] = nil
	}
	forget := func(_ int, d rowdigest.Digest) { delete(missing, d.Key()) }
	if err := r.VisitLookBack(ctx, LocationRange{}, w.Columns, forget); err != nil || len(missing) == 0 {
		return 0, err
	}
	newer, err := r.rangesFromKey(ctx, read, w)
	if err != nil {
		return 0, err
	}
	if err := r.visitRanges(ctx, newer, w.Columns, forget); err != nil || len(missing) == 0 {
		return 0, err
	}
	older, err := r.rangesFromKey(ctx, LocationRange{Until: read.From}, w)
	if err != nil {
		return 0, err
	}
	err = r.visitRanges(ctx, older, w.Columns, func(table int, d rowdigest.Digest) {
		if tables, isMissing := missing[d.Key()]; isMissing {
			missing[d.Key()] = append(tables, table)
		}
	})
	for table, part := range older {
		part.Filter = &rowdigest.Filter{Columns: w.Columns}
		for _, key := range slices.Sorted(maps.Keys(missing)) {
			if slices.Equal(missing[key], []int{table}) { // of several versions, an old one could win
				part.Filter.Keys = append(part.Filter.Keys, key)
			}
		}
		if len(part.Filter.Keys) > 0 {
			r.increments[table].filtered = append(r.increments[table].filtered, part)
			rows += int64(len(part.Filter.Keys))
		}
	}
	return rows, err
}

// rangesFromKey is rangesOf without the keys below those of the waiting rows.
func (r *Reader) rangesFromKey(ctx context.Context, rows LocationRange, w WaitingRows) (Increments, error) {
	ranges, err := r.rangesOf(rows)
	if err != nil || w.Lowest == "" {
		return ranges, err
	}
	column, err := r.Job.incrementColumn(ctx, r.db, w.KeyName)
	ranges[0].Lowest = &LowestKey{Column: column, Value: w.Lowest}
	return ranges, r.db.WrapError("describe "+w.KeyName, err)
}
