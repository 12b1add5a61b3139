package elasticsearch

import (
	"context"

	"github.com/tidwall/gjson"
)

// pendingPage is a page that is fetched while the reader decodes the one before. Until done
// is closed, its goroutine owns the cursor and the client.
type pendingPage struct {
	cancel context.CancelFunc
	done   chan struct{}
	hits   []string
	err    error
}

// nextPage returns the next hits, or none at the end. It starts to fetch the following page.
func (r *reader) nextPage(ctx context.Context) (hits []string, err error) {
	if r.pending == nil {
		hits, err = r.cursor.next(ctx, r.at.sequence)
	} else {
		select {
		case <-r.pending.done:
			hits, err, r.pending = r.pending.hits, r.pending.err, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	if len(hits) > 1 && !r.cursor.done { // a single hit may be too large to hold two of them
		r.fetchAhead(gjson.Get(hits[len(hits)-1], "sort.0").Int())
	}
	return hits, err
}

func (r *reader) fetchAhead(after int64) {
	ctx, cancel := context.WithCancel(context.Background()) // it outlives the call of Read
	p := &pendingPage{cancel: cancel, done: make(chan struct{})}
	r.pending = p
	go func() {
		defer close(p.done)
		defer cancel()
		p.hits, p.err = r.cursor.next(ctx, after)
	}()
}

// closeCursor drops the pending page and frees the view on the server.
func (r *reader) closeCursor() {
	if r.pending != nil {
		r.pending.cancel()
		<-r.pending.done
		r.pending = nil
	}
	r.cursor.release()
}
