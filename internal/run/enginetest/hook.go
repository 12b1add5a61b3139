package enginetest

import "context"

// Op is one request of a process to a Source or a Store.
type Op struct {
	// Name is a constant text such as "store write" or "log confirm". Table is "" if the request concerns no single table.
	Name, Table string
	// IsAnswer says that the request has been carried out, and that only its answer is on the way.
	IsAnswer bool
}

// Hook is called before each request, and again before the answer to one that changes something. It may block. Its error
// fails the request. Many goroutines call it at the same time.
type Hook func(ctx context.Context, op Op) error

// ask precedes a request that changes nothing.
func (h Hook) ask(ctx context.Context, name, table string) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return h(ctx, Op{Name: name, Table: table})
}

// do carries out a request that changes something.
func (h Hook) do(ctx context.Context, name, table string, request func() error) error {
	if err := h.ask(ctx, name, table); err != nil {
		return err
	}
	if err := request(); err != nil {
		return err
	}
	return h(ctx, Op{Name: name, Table: table, IsAnswer: true})
}
