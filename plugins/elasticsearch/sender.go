package elasticsearch

import (
	"context"
	"sync"

	"github.com/weft-hadoop/weft/plugins"
)

// parallelRows is the number of rows from which a batch is worth two requests.
const parallelRows = 1024

// sender divides the rows of a batch between two bulks that are sent at the same time. A
// server parses a request, and writes its part for a shard, with one thread.
type sender struct {
	first, second bulk
	parallel      bool // for the current batch
}

// begin starts a batch. An overloaded server gets one request at a time.
func (s *sender) begin(rows int) { s.parallel = min(rows, s.first.window) >= parallelRows }

// add takes the lines of a row. Rows with the same hash keep their order.
func (s *sender) add(row int, hash uint32, lines []byte) {
	if s.parallel && hash%2 == 1 {
		s.second.add(row, lines)
	} else {
		s.first.add(row, lines)
	}
}

func (s *sender) bytes() int { return len(s.first.lines) + len(s.second.lines) }

// flush returns when each row is stored or refused. The first error ends both bulks.
func (s *sender) flush(ctx context.Context, refused *plugins.Refusals) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var failed error
	var once sync.Once
	flush := func(b *bulk) {
		if err := b.flush(ctx); err != nil {
			once.Do(func() { failed = err })
			cancel()
		}
	}
	if len(s.second.items) == 0 {
		s.second.lines = s.second.lines[:0] // its rows may have been refused
		flush(&s.first)
	} else {
		s.second.window = s.first.window
		var second sync.WaitGroup
		second.Go(func() { flush(&s.second) })
		flush(&s.first)
		second.Wait()
		s.first.window = min(s.first.window, s.second.window)
	}
	for _, row := range append(s.first.refused, s.second.refused...) {
		refused.Add(row)
	}
	s.first.refused, s.second.refused = nil, nil
	return failed
}
