package sqlsum

import (
	"context"
	"io"
	"math"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// probeRows show the size of a row. A sample then has about sampleBytes on each side, and at most maxSampleRows.
	probeRows     = 16
	sampleBytes   = 512 << 10
	maxSampleRows = 16 << 10
	// A busy machine only adds time, so the least of several measurements counts.
	measurements = 3
	// fastRead is a time for a sample that only a fast link reaches. Otherwise one slow checksum could end the measurement.
	fastRead = 20 * time.Millisecond
	// minGain is how many times faster checksums must be, because the rows that differ are read in addition.
	minGain = 2
)

// requireGain returns ErrReadRows unless the servers hash a sample of rows much faster than these rows arrive. An address
// could not tell that, because tunnels and proxies end on loopback.
func (c *Comparison) requireGain(ctx context.Context) error {
	sample, rows, err := c.chooseSample(ctx)
	if err != nil {
		return err
	}
	read := newStopwatch(func(span sqlread.Span) error {
		return c.onBothSides(func(_ int, s *side) error {
			_, err := s.read(ctx, span)
			return err
		})
	})
	hash := newStopwatch(func(span sqlread.Span) error {
		_, err := c.compare(ctx, span, nil, rows)
		return err
	})
	for range measurements {
		if err := read.measure(sample); err != nil {
			return err
		}
		if err := hash.measure(sample); err != nil {
			return err
		}
		if read.full < min(hash.full, fastRead) {
			return readRows("%d rows arrive in %v", rows, read.full)
		}
	}
	if read.net() <= minGain*hash.net() {
		return readRows("%d rows arrive in %v, and their checksums take %v", rows, read.net(), hash.net())
	}
	return nil
}

// chooseSample returns a span with the first rows that the job selects, and their number.
func (c *Comparison) chooseSample(ctx context.Context) (_ sqlread.Span, rows int, _ error) {
	source := c.sides[Source]
	probe, err := c.findBounds(ctx, source.selected(sqlread.Span{}), probeRows, 2)
	if err != nil {
		return sqlread.Span{}, 0, err
	}
	if len(probe) < 2 {
		return sqlread.Span{}, 0, readRows("the job selects few rows")
	}
	bytes, err := source.read(ctx, sqlread.Span{After: probe[0], Last: probe[1]})
	if err != nil {
		return sqlread.Span{}, 0, err
	}
	rows = int(min(sampleBytes*probeRows/max(bytes, 1)+1, maxSampleRows, max(source.table.Rows/4, 1)))
	last, err := c.findBounds(ctx, source.selected(sqlread.Span{After: probe[0]}), rows, 1)
	if err != nil {
		return sqlread.Span{}, 0, err
	}
	if len(last) == 0 {
		return sqlread.Span{}, 0, readRows("the job selects few rows")
	}
	return sqlread.Span{After: probe[0], Last: last[0]}, rows, nil
}

// read reads the rows of a span, and returns their size. It stops at many times the size of a sample, which a target
// with another order or with other rows may exceed.
func (s *side) read(ctx context.Context, span sqlread.Span) (bytes int64, _ error) {
	columns := s.reader.Setup.Columns
	b := plugins.NewBatch(columns)
	err := s.reader.Open(ctx, sqlread.SplitsOfSpans(sqlread.Split{Key: s.key.Columns}, []sqlread.Span{span})[0], "")
	for err == nil && bytes < 8*sampleBytes {
		b.Reset(columns)
		err = s.reader.Read(ctx, b)
		bytes += b.BytesRead
	}
	if err == nil {
		s.reader.Plugin().Disconnect() // the rest of the result is still on its way
	} else if err != io.EOF {
		return 0, s.failure(ctx, err)
	}
	return bytes, nil
}

// stopwatch keeps the least times of a step, with the rows of a sample and without any.
type stopwatch struct {
	run         func(sqlread.Span) error
	empty, full time.Duration
}

func newStopwatch(run func(sqlread.Span) error) *stopwatch {
	return &stopwatch{run: run, empty: math.MaxInt64, full: math.MaxInt64}
}

func (w *stopwatch) measure(sample sqlread.Span) error {
	if err := w.keepLeast(&w.empty, sqlread.Span{After: sample.Last, Last: sample.Last}); err != nil {
		return err
	}
	return w.keepLeast(&w.full, sample)
}

func (w *stopwatch) keepLeast(least *time.Duration, span sqlread.Span) error {
	start := time.Now()
	err := w.run(span)
	*least = min(*least, time.Since(start))
	return err
}

// net is the time for the rows alone, without that for the round trips.
func (w *stopwatch) net() time.Duration { return max(w.full-w.empty, 0) }
