package sqlread

import (
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Refusal says why a row is refused for the value of a column. The zero value means that the server
// has violated its protocol.
type Refusal struct {
	Code plugins.RowCode
	Text string
	// AdviceFormat names a remedy, or is empty. It takes the name of the column.
	AdviceFormat string
}

// WireRows reads rows in the format of a server's protocol. Its methods accept the prefix of a row.
type WireRows interface {
	// Key returns the key with which a row begins.
	Key(row []byte) (Tuple, error)
	// Raw formats the readable part of a row as a JSON object, for the record of a dirty row.
	Raw(row []byte) string
}

// WireDecoder is the part that all decoders of wire protocols share. They embed it.
type WireDecoder struct {
	Format WireRows
	// KeyColumns is the number of leading columns that are the key. They come first, so that the
	// position of a row is known even if the row is too large to read.
	KeyColumns int
	// HideKeys keeps key columns that the job did not select out of dirty rows. It is set if the job has
	// expressions, which may mask values.
	HideKeys bool
	// LastRow is the beginning of the last row, at least up to the end of its key.
	LastRow []byte
}

// RefuseValue records a dirty row, whose bad column the result calls name. For a protocol violation it
// returns an error instead.
func (d *WireDecoder) RefuseValue(b *plugins.Batch, row []byte, name string, c plugins.Column, why Refusal) error {
	if why == (Refusal{}) {
		return fmt.Errorf("read row: column %s: not what the protocol says", name)
	}
	e := plugins.RowError{Column: name, Code: why.Code, Cause: fmt.Sprintf("column %s (%s): %s", name, c.SourceType, why.Text)}
	if why.AdviceFormat != "" {
		e.Advice = fmt.Sprintf(why.AdviceFormat, name)
		e.Cause += ". " + e.Advice
	}
	return d.refuse(b, row, len(row), e)
}

// RefuseLarge records a row that is larger than the limit, and of which only a prefix was kept.
func (d *WireDecoder) RefuseLarge(b *plugins.Batch, prefix []byte, size, limit int) error {
	return d.refuse(b, prefix, size, plugins.RowError{Code: plugins.RowTooLarge, Cause: fmt.Sprintf("the row has %d bytes, the limit is %d (maxRowBytes)", size, limit)})
}

// refuse also moves the position past the row. Otherwise a resumed split would refuse it again.
func (d *WireDecoder) refuse(b *plugins.Batch, row []byte, size int, e plugins.RowError) error {
	e.Raw = d.Format.Raw(row)
	b.Refuse(e, size)
	if d.KeyColumns == 0 {
		return nil
	}
	if _, err := d.Format.Key(row); err != nil {
		return errors.Join(errors.New("find the place of a refused row"), err)
	}
	d.LastRow = append(d.LastRow[:0], row[:min(len(row), sqlconn.PrefixBytes)]...)
	return nil
}

// MatchPlan compares the columns of a result with those of the plan. Every table of the job must be like
// the first, and none may have changed since. batchIndexes is the result of Job.Outs.
func (r *Reader) MatchPlan(batchIndexes []int, columns int, compare func(i int, planned plugins.Column) error) error {
	if columns != len(batchIndexes) {
		return sqlconn.Fatal("", plugins.ReasonChanged, "", "the result has %d columns, the plan %d", columns, len(batchIndexes))
	}
	for i, out := range batchIndexes {
		if out < 0 {
			continue
		}
		if err := compare(i, r.Setup.Columns[out]); err != nil {
			return sqlconn.Fatal("", plugins.ReasonChanged, "all tables of a job need the same columns, and they must not change while it runs",
				"column %s: %w", r.Setup.Columns[out].Name, err)
		}
	}
	return nil
}

// HasFraction reports whether the scale of a kind counts the digits of a second.
func HasFraction(k plugins.Kind) bool {
	return k == plugins.KindTime || k == plugins.KindDatetime || k == plugins.KindTimestamp
}
