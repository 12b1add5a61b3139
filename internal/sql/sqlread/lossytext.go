package sqlread

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Some character sets have several codes for one character, or codes for none. A text that was read from such a column may
// become other bytes on its way back, so its literal does not find its row.

// markLossy returns the columns of a key with KeyColumn.IsLossy set. It asks the catalog once.
func (r *Reader) markLossy(ctx context.Context, key []KeyColumn) ([]KeyColumn, error) {
	hasText := slices.ContainsFunc(key, func(c KeyColumn) bool { return c.Kind == plugins.KindString })
	if r.Job.InUnicode == nil || !hasText {
		return key, nil
	}
	if r.lossy == nil {
		names, err := r.lossyColumns(ctx)
		if err != nil {
			return nil, r.db.WrapError("read the character sets of the key", err)
		}
		r.lossy = &names
	}
	marked := slices.Clone(key)
	for i, c := range marked {
		marked[i].IsLossy = slices.ContainsFunc(*r.lossy, func(name string) bool { return r.Job.SameName(name, c.Name) })
	}
	return marked, nil
}

// lossyColumns returns the names of the columns that are lossy in any table of the job.
func (r *Reader) lossyColumns(ctx context.Context) (names []string, _ error) {
	for endpoint, e := range r.Job.Endpoints {
		for _, table := range e.Tables {
			columns, err := r.db.TableColumns(ctx, endpoint, table)
			if err != nil {
				return nil, err
			}
			for _, c := range columns {
				if c.IsLossy && !slices.Contains(names, c.Name) {
					names = append(names, c.Name)
				}
			}
		}
	}
	return names, nil
}

// searched returns the SQL that a look-up compares with the values of a column.
func (s SQL) searched(c KeyColumn) string {
	if c.IsLossy {
		return s.InUnicode(s.Quote(c.Name))
	}
	return s.Quote(c.Name)
}
