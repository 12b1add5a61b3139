package mongodb

import (
	"context"
	"fmt"
	"math"

	"github.com/weft-hadoop/weft/plugins"
)

// RereadRun implements plugins.RunRereader.
func (w *directWriter) RereadRun(_ context.Context, columns []plugins.Column) (plugins.RunReader, error) {
	if w.survey.HadRows || w.config.syncs() {
		return nil, fmt.Errorf("%s may have earlier documents; weft diff compares it: %w", w.subject(), plugins.ErrNotReadable)
	}
	return newRereader(&ReaderConfig{Connection: *w.Connection}, columns)
}

// Reread implements plugins.Rereader.
func (w *stagedWriter) Reread(ctx context.Context, unit plugins.Manifest, columns []plugins.Column) (plugins.Reader, plugins.Split, error) {
	config, split := &ReaderConfig{Connection: *w.Connection, Query: unitQuery(unit)}, plugins.Split{Data: []byte("{}")}
	config.Collection = w.stagingName()
	staging := session{Connection: &config.Connection}
	defer staging.Close()
	if c, err := staging.specification(ctx); err != nil {
		return nil, split, err
	} else if c == nil {
		config.Collection = w.Collection
	}
	r, err := newRereader(config, columns)
	return r, split, err
}

type rereader struct{ *reader }

func newRereader(config *ReaderConfig, columns []plugins.Column) (plugins.RunReader, error) {
	if config.tool() != native {
		return nil, fmt.Errorf("the fields of a job of FlinkX or DataX are not read back: %w", plugins.ErrNotReadable)
	}
	for _, c := range columns {
		value := c
		if c.List != nil && c.List.TextForMisfit {
			value = c.List.Element
		}
		if value.Kind == plugins.KindJSON || value.Kind == plugins.KindDecimal && value.Precision == 0 {
			return nil, fmt.Errorf("the spelling of column %s is not read back: %w", c.Name, plugins.ErrNotReadable)
		}
	}
	return rereader{newTargetReader(config, plugins.Setup{Columns: columns, MaxRowBytes: math.MaxInt32})}, nil
}

// Settled implements plugins.RunReader. The server changes no value.
func (rereader) Settled(b *plugins.Batch) *plugins.Batch { return b }
