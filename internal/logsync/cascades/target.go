package cascades

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/targetrows"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

const errUnreadable = refusal("the target has rows that weft cannot read")

// eachStored passes those rows of the target to visit that may refer to a deleted parent, and perhaps others.
func (r *rows) eachStored(ctx context.Context, links []*link, visit func(*plugins.Batch) error) (err error) {
	table, err := r.Spec.TargetRows(r.Registry, r.Run, r.plan.Plan)
	if err != nil {
		return err
	}
	stored, err := table.Open(ctx, r.written)
	if errors.Is(err, plugins.ErrNotReadable) {
		return refusal("weft cannot read the target")
	} else if err != nil {
		return err
	}
	defer job.Close("reader", stored, &err)
	for n, c := range r.columns {
		if _, exists := stored.Stored(n); !exists {
			return lacksColumns(r.Name, []string{c.Name})
		}
	}
	if anyOf := r.numbersOf(links, stored); anyOf != nil {
		if err := stored.Narrow(ctx, anyOf); err != nil {
			return err
		}
	}
	return stored.Each(ctx, func(b *plugins.Batch, refused *plugins.Refusals) error {
		if len(b.Refused)+refused.Len() > 0 {
			return errUnreadable
		}
		return visit(b)
	})
}

// maxListed is the length of a list that each server takes. With more deleted parents, weft reads all rows of the target.
const maxListed = 1000

// numbersOf returns rowsync.Search.AnyOf. Only integers are equal in each server exactly if they are in the source.
func (r *rows) numbersOf(links []*link, stored *targetrows.Reader) (anyOf []rowsync.Numbers) {
	for _, l := range links {
		first := r.foreignKeys[l][0]
		column, _ := stored.Stored(first) // eachStored has checked it
		isNumber := isInteger(column.Kind) && isInteger(r.plan.Target[r.written[first]].Kind)
		if !isNumber || !l.deleted.hasOnlyNumbers() || len(l.deleted.numbers) > maxListed {
			return nil
		}
		anyOf = append(anyOf, rowsync.Numbers{Column: column.Name, Values: slices.Clone(l.deleted.numbers)})
	}
	return anyOf
}
