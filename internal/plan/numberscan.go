package plan

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/numeric"
	"github.com/weft-hadoop/weft/plugins"
)

// One process reads the rows of a source that cannot count digits itself. It stops after digitSampleRows if the run can
// still widen its columns, and otherwise after digitScanTimeout.
const (
	digitSampleRows  = 1_000_000
	digitScanTimeout = 10 * time.Minute
)

var errEnoughDigits = errors.New("enough numbers are read")

// measure returns the digits of some columns, in the rows that the run would read.
func (s *numberSizer) measure(ctx context.Context, source numberSource, columns []int) ([]plugins.Digits, error) {
	if source.mayHaveEffects || source.isTopic {
		return s.unmeasured(columns), nil
	}
	if s.Log != nil {
		s.Log.Info("looking at the numbers of the source, to choose types that hold them")
	}
	probe := *s.plan
	s.keepNaN(&probe, s.transforms, columns)
	if own := s.ownColumns(columns); source.isTable && own != nil {
		measured, err := s.askServer(ctx, &probe, own)
		if err == nil || ctx.Err() != nil {
			return measured, err
		}
		if s.Log != nil { // if the server is gone, the reading reports that
			s.Log.Debug("the numbers are read, because the server has not counted their digits", "reason", plugins.ReasonOf(err))
		}
	}
	measured, err := s.readNumbers(ctx, &probe, columns)
	if errors.Is(err, ErrNeedsRun) {
		return s.unmeasured(columns), nil
	}
	return measured, err
}

func (s *numberSizer) unmeasured(columns []int) []plugins.Digits {
	return slices.Repeat([]plugins.Digits{{IsUnknown: !s.canRepeat}}, len(columns))
}

// ownColumns returns the reader's indexes of some columns of the plan; nil if a transform computes or filters their values.
func (s *numberSizer) ownColumns(columns []int) (own []int) {
	if s.transforms == nil {
		return columns
	}
	for _, i := range columns {
		if s.sourceColumn(i) < 0 || s.Spec.Filter() != "" {
			return nil
		}
		own = append(own, s.sourceColumn(i))
	}
	return own
}

func (s *numberSizer) askServer(ctx context.Context, probe *job.Plan, columns []int) (_ []plugins.Digits, err error) {
	reader, err := s.Spec.NewReader(s.Registry, s.Run, probe, nil)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	database := abilities.OfReader(reader).SQL // the source is a table
	return database.Shared().CountDigits(ctx, columns, wantedSplits(s.Spec.Setting))
}

func (s *numberSizer) readNumbers(ctx context.Context, probe *job.Plan, columns []int) ([]plugins.Digits, error) {
	measured, rows, deadline := make([]plugins.Digits, len(columns)), 0, time.Now().Add(digitScanTimeout)
	quiet := s.Options
	quiet.Log = nil // the run gives the same warnings
	err := (&Sketch{Plan: probe}).ReadAll(ctx, quiet, func(b *plugins.Batch) error {
		for n, i := range columns {
			measured[n] = numeric.MaxDigits(measured[n], numeric.DigitsIn(&b.Columns[i]))
		}
		rows += b.Rows
		if s.canRepeat && rows >= digitSampleRows || time.Now().After(deadline) {
			return errEnoughDigits
		}
		return nil
	})
	if errors.Is(err, errEnoughDigits) {
		err = nil
	}
	return measured, err
}
