package plan

import (
	"context"
	"errors"
	"io"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// PrimaryKey returns the key of the source, after the transforms; nil if it has none.
func (s *Sketch) PrimaryKey(ctx context.Context, o Options) (_ []string, err error) {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, s.Plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	definer := abilities.OfReader(reader).Definer
	if definer == nil {
		return nil, nil
	}
	definition, err := definer.Define(ctx)
	if definition == nil {
		return nil, err
	}
	return definition.Key, err
}

// Splits divides the source as a run would.
func (s *Sketch) Splits(ctx context.Context, o Options) ([]plugins.Split, error) {
	err := planSplits(ctx, o, s.Plan, nil)
	return s.Plan.Splits, err
}

// ReadAll passes all rows of the source to visit, without a run. It changes nothing.
func (s *Sketch) ReadAll(ctx context.Context, o Options, visit func(*plugins.Batch) error) (err error) {
	if err := planSplits(ctx, o, s.Plan, nil); err != nil {
		return err
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, s.Plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	if exporter := abilities.OfReader(reader).Exporter; exporter != nil {
		if _, err := exporter.Export(ctx, s.Plan.Splits, func(string) error { return ErrNeedsRun }); err != nil {
			return err
		}
	}
	return s.ReadSplits(ctx, reader, s.Plan.Splits, visit)
}

// ReadSplits passes the rows of some splits to visit. The reader was made with the plan of the Sketch.
func (s *Sketch) ReadSplits(ctx context.Context, reader plugins.Reader, splits []plugins.Split, visit func(*plugins.Batch) error) error {
	b := plugins.NewBatch(s.Plan.Columns)
	for _, split := range splits {
		if err := reader.Open(ctx, split, ""); err != nil {
			return err
		}
		for {
			b.Reset(s.Plan.Columns)
			if err := reader.Read(ctx, b); err == io.EOF {
				break
			} else if err != nil {
				return err
			}
			if err := visit(b); err != nil {
				return err
			}
		}
	}
	return nil
}

// ErrNeedsRun is the error of ReadAll for a source that only a run can read.
var ErrNeedsRun = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: "copy it into files with weft copy, and read those",
	Err: errors.New("the server would have to export the whole table first")}
