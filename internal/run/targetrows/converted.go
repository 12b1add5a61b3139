package targetrows

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// Converted reads all rows of a table whose columns get other types. It is a changelog.KeptConverter.
type Converted struct {
	*Reader
	key     []int
	refused plugins.Refusals
	// toTarget tries the conversion that the writer will make.
	toTarget *special.BatchConverter
}

var _ changelog.KeptConverter = (*Converted)(nil)

// OpenConverted takes the indexes of the key in Setup.Columns.
func (t Table) OpenConverted(ctx context.Context, key []int) (*Converted, error) {
	all := make([]int, len(t.Setup.Columns))
	for i := range all {
		all[i] = i
	}
	toTarget, err := special.NewBatchConverter(t.Setup.Columns, t.Target, t.Setup)
	if err != nil {
		return nil, err
	}
	r, err := t.Open(ctx, all)
	if err != nil {
		return nil, err
	}
	for _, i := range key {
		if place := r.places[i]; place >= 0 {
			r.stored[place].KeepsSpelling = r.stored[place].Kind == plugins.KindString // 01 and 1 must not become one key
		}
	}
	return &Converted{Reader: r, key: key, toTarget: toTarget}, nil
}

// RequireColumns fails unless the table has each written column that the run does not add.
func (c *Converted) RequireColumns(added []string) error {
	for n, name := range c.names {
		isIt := func(other string) bool { return strings.EqualFold(other, c.table.Target[n].Name) }
		if name != "" && c.places[n] < 0 && (!slices.ContainsFunc(added, isIt) || slices.Contains(c.key, n)) {
			return refusal("add the column to the target, and fill it there", "weft finds no values for the column %q in the rows of the target", name)
		}
	}
	return nil
}

func refusal[H remedy.Text](hint H, format string, args ...any) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Op: "convert the rows of the target",
		Err: fmt.Errorf(format, args...)}).WithAdvice(remedy.Hint("the table is as it was; %s", hint))
}

// Read implements plugins.Reader. It converts only the key.
func (c *Converted) Read(ctx context.Context, b *plugins.Batch) error {
	if err := c.Reader.Read(ctx, b); err != nil {
		return err
	}
	if len(b.Refused) > 0 {
		return refusal("correct that value in the target", "weft cannot read a value of the column %q", b.Refused[0].Column)
	}
	return c.convert(b, true)
}

// ConvertKept implements changelog.KeptConverter.
func (c *Converted) ConvertKept(b *plugins.Batch) error {
	if err := c.convert(b, false); err != nil {
		return err
	}
	trial := changelog.CopyRows(c.table.Setup.Columns, b, nil)
	c.toTarget.Convert(trial, &c.refused)
	return c.refuseFirst(b)
}

func (c *Converted) convert(b *plugins.Batch, isKey bool) error {
	c.refused.Reset(b.Rows)
	for n, column := range c.table.Setup.Columns {
		if slices.Contains(c.key, n) != isKey {
			continue
		}
		if err := c.Convert(b, n, &c.refused); err != nil {
			return refusal(keepHint(column.Name), "%w", err)
		}
	}
	if isKey && c.refused.Len() > 0 {
		return refusal("correct that key in the target", "a key does not fit the new type of the column %q: %s", c.refused.Rows()[0].Column, c.refused.Rows()[0].Cause)
	}
	return c.refuseFirst(b)
}

func keepHint(column string) plugins.Advice {
	return remedy.Hint("set such values in the target to ones that fit, or to NULL. Or keep them as texts with %s", remedy.Column.To(column+"=cast("+column+" as string)"))
}

// refuseFirst names a refused row by its key. Its value may be a secret.
func (c *Converted) refuseFirst(b *plugins.Batch) error {
	if c.refused.Len() == 0 {
		return nil
	}
	first := c.refused.Rows()[0]
	var key []plugins.Vector
	for _, i := range c.key {
		key = append(key, b.Columns[i])
	}
	row := plugins.RawOf(pick.At(c.table.Setup.Columns, c.key), key, first.Index)
	return refusal(keepHint(first.Column), "the row %s has a value in the column %q that does not fit its new type", row, first.Column)
}
