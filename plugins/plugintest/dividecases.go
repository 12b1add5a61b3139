package plugintest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// divisionsTried is the number of positions of a split at which it is divided.
const divisionsTried = 4

// divides checks plugins.Divider: the parts together have exactly the rows after the position. So have the parts
// of a part.
func divides(ctx context.Context, s *Reader) error {
	return s.with(func(planner plugins.Reader) error {
		divider, ok := plugins.As[plugins.Divider](planner)
		switch {
		case !ok && s.Divides:
			return errors.New("the reader is no plugins.Divider")
		case !ok:
			return nil
		}
		return s.with(func(r plugins.Reader) error {
			d := &division{suite: s, divider: divider, reader: r}
			for _, want := range []int{1, 3} {
				list, err := splits(ctx, r, want)
				if err != nil {
					return err
				}
				for _, split := range list[:min(len(list), 3)] {
					if err := d.check(ctx, split, divisionsTried, want == 1); err != nil {
						return err
					}
				}
			}
			if s.Divides && !d.hasDivided {
				return errors.New("no split was divided after an estimate other than 0")
			}
			return nil
		})
	})
}

// division divides with one value of a reader and reads with another.
type division struct {
	suite      *Reader
	divider    plugins.Divider
	reader     plugins.Reader
	hasDivided bool
}

// check divides a split at some positions, among them the first and the last one. With again it also checks the
// first and the last part.
func (d *division) check(ctx context.Context, split plugins.Split, positions int, again bool) error {
	whole, err := d.suite.read(ctx, d.reader, split, "", size{max(1, d.suite.Rows/300), plugins.DefaultBatchBytes})
	if err != nil || len(whole.marks) == 0 {
		return err
	}
	for i := range positions {
		m := whole.marks[i*(len(whole.marks)-1)/(positions-1)]
		if m.position == "" {
			continue
		}
		parts, err := d.divide(ctx, split, whole, m, 5-i)
		if err == nil && again && len(parts) > 1 && i < 2 {
			err = errors.Join(d.check(ctx, parts[0], 3, false), d.check(ctx, parts[len(parts)-1], 3, false))
		}
		if err != nil {
			return fmt.Errorf("%s, divided at %q: %w", split, m.position, err)
		}
	}
	return nil
}

// divide divides a split at a mark of its content, and compares the parts with the rest.
func (d *division) divide(ctx context.Context, split plugins.Split, whole content, m mark, want int) ([]plugins.Split, error) {
	rows, err := d.divider.RowsAfter(ctx, split, m.position, int64(m.rows+m.refused))
	if err != nil {
		return nil, err
	}
	if rows < -1 {
		return nil, fmt.Errorf("%d rows are estimated", rows)
	}
	parts, err := d.divider.Divide(ctx, split, m.position, want)
	if err != nil || len(parts) < 2 {
		return nil, err
	}
	d.hasDivided = d.hasDivided || rows != 0
	var all content
	for _, part := range parts {
		c, err := d.suite.read(ctx, d.reader, part, "", usualSize)
		if err != nil {
			return nil, err
		}
		all.rows, all.refused = append(all.rows, c.rows...), all.refused+c.refused
	}
	if all.refused != whole.refused-m.refused {
		return nil, fmt.Errorf("the parts refuse %d rows, want %d", all.refused, whole.refused-m.refused)
	}
	return parts, compareSets(all.rows, slices.Clone(whole.rows[m.rows:]))
}
