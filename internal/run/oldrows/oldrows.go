// Package oldrows counts the rows that a run would replace, for the guard against mass deletes. A writer that replaces single
// partitions says which ones these are.
package oldrows

import (
	"context"
	"errors"
	"io"

	"github.com/weft-hadoop/weft/plugins"
)

// Part is a table, a folder or a partition whose rows a run replaces.
type Part struct {
	// Name names it in messages, as in "partition dt=1 of ods.orders".
	Name string
	// NewRows is the number of rows that the run writes there.
	NewRows int64
	// Expected is the number of rows that it should have now, by a record that is cheaper than Count; -1 if there is none.
	Expected int64
	// Count counts the rows that it has now, and may stop at most. It returns -1 if it cannot tell.
	Count func(ctx context.Context, most int64) (int64, error)
}

// PartitionReplacer is a writer that may replace only those partitions that get rows.
type PartitionReplacer interface {
	// ReplacedParts returns the existing partitions that a run replaces. newRows has its rows for each plugins.File.Partition.
	// It changes nothing. The parts are valid until the writer is closed.
	ReplacedParts(ctx context.Context, newRows map[string]int64) ([]Part, error)
}

// Count reads a table until it has seen most rows. A row that the reader refuses counts too. The reader is a plugins.Describer.
func Count(ctx context.Context, newReader func(plugins.Setup) (plugins.Reader, error), of plugins.Setup, most int64) (rows int64, err error) {
	setup := plugins.Setup{Run: of.Run, Dialect: plugins.DialectNative, Channel: 1, Zone: of.Zone, MaxRowBytes: of.MaxRowBytes, Pool: of.Pool, Log: of.Log}
	if setup.Columns, err = describe(ctx, newReader, setup); err != nil {
		return 0, err
	}
	reader, err := newReader(setup)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	splits := []plugins.Split{{Label: "everything", Rows: -1}}
	if splitter, ok := plugins.As[plugins.Splitter](reader); ok {
		if splits, err = splitter.Splits(ctx, 1); err != nil {
			return 0, err
		}
	}
	b := plugins.NewBatch(setup.Columns)
	for i := 0; i < len(splits) && rows < most; i++ {
		if err := reader.Open(ctx, splits[i], ""); err != nil {
			return 0, err
		}
		for rows < most {
			b.Reset(setup.Columns)
			if err := reader.Read(ctx, b); err == io.EOF {
				break
			} else if err != nil {
				return 0, err
			}
			rows += int64(b.Rows + len(b.Refused))
		}
	}
	return rows, nil
}

func describe(ctx context.Context, newReader func(plugins.Setup) (plugins.Reader, error), setup plugins.Setup) (_ []plugins.Column, err error) {
	reader, err := newReader(setup)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	describer, ok := plugins.As[plugins.Describer](reader)
	if !ok {
		return nil, plugins.ErrNotReadable
	}
	return describer.Describe(ctx)
}
