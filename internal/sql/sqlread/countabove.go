package sqlread

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// The methods of this file serve the reader of one table that is the target of an increment. They count the rows that the
// last runs have left there.

// GrowingColumn describes a column that can be the increasing one.
func (r *Reader) GrowingColumn(ctx context.Context, name string) (KeyColumn, error) {
	if err := r.Job.Resolve(ctx, r.db); err != nil {
		return KeyColumn{}, r.db.WrapError("describe "+name, err)
	}
	column, err := r.Job.incrementColumn(ctx, r.db, name)
	return column, r.db.WrapError("describe "+name, err)
}

// IsIndexed reports whether the primary key or an index begins with a column.
func (r *Reader) IsIndexed(ctx context.Context, column KeyColumn) (bool, error) {
	d, err := r.DefineKeys(ctx)
	if err != nil {
		return false, err
	}
	begins := func(index plugins.Index) bool {
		return len(index.Columns) > 0 && r.Job.SameName(index.Columns[0].Name, column.Name)
	}
	return len(d.Key) > 0 && r.Job.SameName(d.Key[0], column.Name) || slices.ContainsFunc(d.Indexes, begins), nil
}

// CountAbove counts the rows whose value in a column is above a location of another database, up to most. An empty location
// is below all values.
func (r *Reader) CountAbove(ctx context.Context, column KeyColumn, location string, most int64) (_ int64, err error) {
	defer func() { err = r.db.WrapError("count the newest rows of "+r.Job.Subject(Split{}), err) }()
	j := r.Job
	from, err := j.parseLocation(ctx, r.db, column, location, time.UTC)
	if err != nil {
		return 0, err
	}
	some := j.Limit("SELECT 1 AS one FROM "+j.FromItem(Split{})+where(j.selectedAbove(Increment{Column: column, From: from})), int(most))
	row, err := r.db.QueryRow(ctx, 0, "SELECT "+j.KeyText(plugins.KindInt64, "COUNT(*)")+" AS weft_count FROM ("+some+") weft_some")
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(firstCell(row), 10, 64)
}
