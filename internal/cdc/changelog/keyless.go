package changelog

import (
	"context"
	"errors"
	"io"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// IsAppend reports whether a plan adds the inserted rows of the log to a table without a key. p may be nil.
func (p *ChangePlan) IsAppend() bool { return p != nil && len(p.Key) == 0 }

// RefuseAppend says why the changes cannot be added to a table without a key; "" if they can. No row of such a table can be
// looked up in the source, so the log must have all its values.
func (m *ChangeReader) RefuseAppend(ctx context.Context) (why string, _ error) {
	switch {
	case m.plan.Changes == 0:
		return "", nil
	case SelectsInSQL(m.source):
		return "only the server can evaluate the condition", nil
	case !m.plan.AreNew:
		return "the target may have some of its changes already", nil
	}
	if err := m.openDecoders(ctx); err != nil {
		return "", err
	}
	changes := m.spool.Read(m.plan.Extent)
	defer changes.Close() // it has only read
	for row := plugins.NewBatch(m.columns); ; row.Reset(m.columns) {
		c, err := changes.Next(ctx)
		if err == io.EOF {
			return "", nil
		} else if err != nil {
			return "", err
		}
		if c.Op != cdc.Insert {
			return "the log updates or deletes some of its rows", nil
		}
		if err := m.rows.Append(row, c.Layout, c.After); errors.Is(err, cdc.ErrIncomplete) {
			return "the log lacks a value of a new row", nil
		} else if err != nil {
			return "", err
		}
	}
}
