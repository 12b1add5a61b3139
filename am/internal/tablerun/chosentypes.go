package tablerun

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// mostSearchedRows limits the dirty rows that chosenTypeHints reads.
const mostSearchedRows = 100_000

// chosenTypeHints names the types of the user that have refused values, and how to end each choice.
func (r *Run) chosenTypeHints(ctx context.Context, units []plugins.Manifest) (hints []plugins.Advice, _ error) {
	var files []string
	for _, f := range r.machine.DiscardedDirty() {
		files = append(files, f.Name)
	}
	for _, u := range units {
		files = append(files, u.DirtyFile)
	}
	ofType := []plugins.RowCode{plugins.RowConversion, plugins.RowOverflow, plugins.RowPrecision, plugins.RowTooLong, plugins.RowNull}
	left := mostSearchedRows
	for _, name := range files {
		if name == "" || left <= 0 || len(hints) == len(r.plan.ChosenTypes) {
			continue
		}
		err := dirty.Each(ctx, r.Folder.FS, path.Join(r.Folder.DirtyDir(), name), func(row dirty.Row) error {
			left--
			for _, t := range r.plan.ChosenTypes {
				isIt := strings.EqualFold(row.Column, t.Column) || row.Column == t.SourceColumn
				if !isIt || !slices.Contains(ofType, row.Code) {
					continue
				}
				if hint := remedy.Of(t.Hint, t.Advice); !slices.Contains(hints, hint) {
					hints = append(hints, hint)
				}
			}
			return nil
		})
		if err != nil {
			return hints, err
		}
	}
	return hints, nil
}
