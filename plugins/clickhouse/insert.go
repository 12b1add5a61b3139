package clickhouse

import (
	"cmp"
	"context"
	"net/url"
)

// backgroundInsert sends one block of rows while the writer encodes the next.
type backgroundInsert struct {
	rows   []byte
	cancel context.CancelFunc
	// done is nil before the first block. err is valid once it is closed.
	done chan struct{}
	err  error
}

// start must follow a wait that has succeeded. It returns the buffer of the previous block.
func (b *backgroundInsert) start(ctx context.Context, c *client, parameters url.Values, rows []byte) (spare []byte) {
	spare, b.rows, b.done = b.rows[:0], rows, make(chan struct{})
	ctx, b.cancel = context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		defer close(b.done)
		defer b.cancel()
		b.err = c.send(ctx, rows, parameters)
	}()
	return spare
}

// wait returns the outcome of the last block. An error stays until abandon.
func (b *backgroundInsert) wait(ctx context.Context) error {
	if b.done != nil {
		defer context.AfterFunc(ctx, b.cancel)()
		<-b.done
	}
	return cmp.Or(ctx.Err(), b.err)
}

func (b *backgroundInsert) abandon() {
	if b.done != nil {
		b.cancel()
		<-b.done
	}
	if b.err != nil { // the transport may still read the buffer
		*b = backgroundInsert{}
	}
}
