package sqlread

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/plugins"
)

// An upsert also watches the rows below its look-back. It tells them apart by their key and their increasing column, and
// reads no other column until one of them is late. The methods of this file follow Reader.Until.

// NewestOf returns the upper part of a range that has at most so many rows in all tables together.
func (r *Reader) NewestOf(ctx context.Context, all LocationRange, rows int) (LocationRange, error) {
	ranges, err := r.rangesOf(all)
	if err != nil {
		return all, err
	}
	var starts Increments
	for s := range r.Job.wholeSplits() {
		part := ranges[len(starts)]
		start := ""
		if !part.isEmpty() {
			if start, err = r.valueBelow(ctx, s, part.Column, part.conditions(r.Job.SQL), rows/len(ranges)); err != nil {
				return all, err
			}
		}
		starts = append(starts, Increment{From: cmp.Or(start, part.From)})
	}
	all.From = starts.Location()
	return all, nil
}

// VersionColumns returns the columns that tell the versions of rows apart: a key, and the increasing column if the job reads it.
func (r *Reader) VersionColumns(key []int) rowdigest.Columns {
	columns := rowdigest.Columns{Key: key}
	if at := slices.IndexFunc(r.Setup.Columns, func(c plugins.Column) bool { return r.Job.SameName(c.Name, r.Job.IncrementName()) }); at >= 0 {
		columns.Values = []rowdigest.Value{{Index: at}}
	}
	return columns
}

// VisitVersions passes the digest of the VersionColumns of each row in a range.
func (r *Reader) VisitVersions(ctx context.Context, rows LocationRange, key []int, visit func(rowdigest.Digest)) error {
	wanted := slices.Clone(key)
	for _, v := range r.VersionColumns(key).Values {
		if !slices.Contains(key, v.Index) {
			wanted = append(wanted, v.Index)
		}
	}
	if r.selectsPlainly(wanted) {
		all, listed := r.Setup.Columns, r.Job.Column
		defer func() { r.Setup.Columns, r.Job.Column = all, listed }()
		if r.Setup.Columns = pick.At(all, wanted); !r.Job.selectsAll() {
			r.Job.Column = pick.At(listed, wanted)
		}
		key = slices.Clone(key)
		for i := range key {
			key[i] = i
		}
	}
	return r.VisitRange(ctx, rows, r.VersionColumns(key), func(_ int, d rowdigest.Digest) { visit(d) })
}

// selectsPlainly reports whether some columns can be selected without the others.
func (r *Reader) selectsPlainly(wanted []int) bool {
	origins := r.Job.Origins(Split{}, r.Setup.Columns)
	hasOwnEntries := r.Job.selectsAll() || len(r.Job.Column) == len(r.Setup.Columns)
	return hasOwnEntries && !slices.ContainsFunc(wanted, func(i int) bool { return origins[i] == "" })
}

// AddLateKeys lets the next Splits also read the rows of a range that have the keys of some digests. It returns their number.
func (r *Reader) AddLateKeys(ctx context.Context, rows LocationRange, key []int, late map[rowdigest.Digest]bool) (added int64, _ error) {
	ranges, err := r.rangesOf(rows)
	if err != nil {
		return 0, err
	}
	columns, missing := rowdigest.Columns{Key: key}, maps.Clone(late)
	found, refused := make([]rowdigest.List, len(ranges)), make([]rowdigest.List, len(ranges))
	for table, s := range slices.Collect(r.Job.wholeSplits()) {
		if s.Increment = &ranges[table]; s.Increment.isEmpty() {
			continue
		}
		err := r.readAll(ctx, s, func(b *plugins.Batch) {
			for row, d := range columns.Of(b) {
				if row >= b.Rows {
					refused[table] = append(refused[table], d.Key())
				} else if late[d.Key()] {
					found[table] = append(found[table], d.Key())
					delete(missing, d.Key())
				}
			}
		})
		if err != nil {
			return 0, err
		}
	}
	for table, part := range ranges {
		keys := found[table]
		if len(missing) > 0 { // a late row may be among the refused ones, whose keys are unknown. It must count as dirty.
			keys = append(keys, refused[table]...)
		}
		if len(keys) > 0 {
			slices.Sort(keys)
			part.Filter = &rowdigest.Filter{Columns: columns, Keys: keys}
			r.increments[table].filtered = append(r.increments[table].filtered, part)
			added += int64(len(keys))
		}
	}
	return added, nil
}
