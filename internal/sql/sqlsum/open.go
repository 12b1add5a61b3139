package sqlsum

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// The indexes of the sides.
const (
	Source = 0
	Target = 1
)

// Pair has the index of a column in Setup.Columns of each reader.
type Pair [2]int

// Options describe a comparison. The caller must rule out transforms that filter rows or compute a compared column.
type Options struct {
	// Source and Target stay the caller's. No split may be open in them during a call of this package.
	Source, Target *sqlread.Reader
	// Live is the condition for the rows of the target that are not marked as deleted; empty for all rows.
	Live string
	// Key has the order of an index on both sides. Values are the other compared columns.
	Key, Values []Pair
	// IsMeasured says that an earlier comparison of these tables has found checksums to be faster.
	IsMeasured bool
}

// ErrReadRows says that checksums cannot compare the tables, or are not worth it. The caller then reads the rows.
var ErrReadRows = errors.New("no checksums")

func readRows(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrReadRows, fmt.Sprintf(format, args...))
}

// Comparison compares two tables. It is not safe for concurrent use, and must be opened again after a schema change.
type Comparison struct {
	sides [2]*side
}

// minRows is the estimated size below which a table is read without a measurement.
const minRows = 10_000

// MayOpen reports whether Open can succeed for a source with about so many rows; -1 for an unknown number. It does no I/O.
func MayOpen(source *sqlread.Reader, rows int64) bool {
	s, err := newSide(source)
	return err == nil && (s.isForced() || rows < 0 || rows >= minRows)
}

// Open prepares a comparison of the rows that the conditions of the readers select at this moment.
func Open(ctx context.Context, o Options) (*Comparison, error) {
	c := new(Comparison)
	err := c.open(ctx, o)
	if errors.Is(err, ErrReadRows) {
		o.Source.Setup.Log.Debug("the comparison reads all rows", "why", err)
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

func (c *Comparison) open(ctx context.Context, o Options) (err error) {
	if len(o.Key) == 0 {
		return readRows("the rows have no key")
	}
	for i, reader := range []*sqlread.Reader{o.Source, o.Target} {
		if c.sides[i], err = newSide(reader); err != nil {
			return err
		}
	}
	source, target := c.sides[Source], c.sides[Target]
	target.live = o.Live
	isForced := source.isForced()
	if !isForced && o.Source.Setup.IsSmall {
		return readRows("the table is small")
	}
	if err := source.describeTable(ctx); err != nil {
		return err
	}
	if !isForced && source.table.Rows < minRows {
		return readRows("the table is small")
	}
	if err := target.describeTable(ctx); err != nil {
		return err
	}
	if err := c.pairColumns(ctx, o); err != nil || isForced || o.IsMeasured {
		return err
	}
	return c.requireGain(ctx)
}

// pairColumns gives each side its key, and the SQL of its hash.
func (c *Comparison) pairColumns(ctx context.Context, o Options) error {
	pairs := slices.Concat(o.Key, o.Values)
	var fields [2][]Field
	for i, s := range c.sides {
		var columns []int
		for _, p := range pairs {
			columns = append(columns, p[i])
		}
		names, err := s.namesOf(ctx, columns)
		if err != nil {
			return err
		}
		if err := s.findIndex(names[:len(o.Key)]); err != nil {
			return err
		}
		if fields[i], err = s.describeFields(ctx, names, columns); err != nil {
			return err
		}
	}
	if !c.sides[Source].isUnique && !c.sides[Target].isUnique {
		return readRows("the key may repeat on both sides")
	}
	var texts [2][]string
	for n := range pairs {
		source, target := fields[Source][n], fields[Target][n]
		form, isSafe := formOf(source, target, o.Source.Setup.Zone)
		if !isSafe {
			return readRows("column %s has no safe text as %s and as %s", source.Name, source.Kind, target.Kind)
		}
		texts[Source] = append(texts[Source], source.SQL(form))
		texts[Target] = append(texts[Target], target.SQL(form))
	}
	for i, s := range c.sides {
		s.hash = s.server.RowHash(texts[i])
	}
	return nil
}

// formOf returns the form in which equal fields of two columns mean equal values, to a sync and to weft diff.
func formOf(source, target Field, zone *time.Location) (_ Form, isSafe bool) {
	areBoth := func(kinds ...plugins.Kind) bool {
		return slices.Contains(kinds, source.Kind) && slices.Contains(kinds, target.Kind)
	}
	switch {
	case source.SQL == nil || target.SQL == nil:
		return Form{}, false
	case areBoth(plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal):
		// A decimal without a declared scale keeps the zeros that a sync writes into it.
		hasScale := func(f Field) bool { return f.Kind != plugins.KindDecimal || f.Precision > 0 }
		return Form{TrimsZeros: hasScale(target) && (!hasScale(source) || source.Scale != target.Scale)}, true
	case areBoth(plugins.KindString, plugins.KindJSON):
		return Form{TrimsPadding: target.IsPadded}, true
	case source.Kind == target.Kind, areBoth(plugins.KindInt64, plugins.KindBool):
		return Form{}, true
	}
	return Form{}, areBoth(plugins.KindDatetime, plugins.KindTimestamp) && zone.String() == "UTC"
}
