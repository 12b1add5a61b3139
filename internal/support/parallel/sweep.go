package parallel

import (
	"context"
	"sync"
)

// This file lets a loop that asks the same question about each table of a run ask the server once for all of them.
//
// An answer lasts only for that loop. So it is no older at the end of the loop than the answer for the first table would be.

// MinSweptTables is the number of tables from which on one question about a whole schema is cheaper than one for each table.
const MinSweptTables = 8

type contextKey struct{}

// answer is the remembered result of one query. The channel turn is a lock: it holds a value while a caller uses the other fields.
type answer struct {
	turn    chan struct{}
	value   any
	isKnown bool
}

// Sweep returns the context for a loop over a number of tables. The loop must not change what it asks for.
func Sweep(ctx context.Context, tables int) context.Context {
	if tables < MinSweptTables {
		return ctx
	}
	return context.WithValue(ctx, contextKey{}, new(sync.Map))
}

// OncePerSweep returns the first successful answer that ask has given for a key in this loop. Outside of a loop it returns the zero
// value without asking. It is safe for concurrent use.
func OncePerSweep[T any](ctx context.Context, key string, ask func() (T, error)) (none T, _ error) {
	answers, isInLoop := ctx.Value(contextKey{}).(*sync.Map)
	if !isInLoop {
		return none, nil
	}
	stored, _ := answers.LoadOrStore(key, &answer{turn: make(chan struct{}, 1)})
	a := stored.(*answer)
	select {
	case a.turn <- struct{}{}:
		defer func() { <-a.turn }()
	case <-ctx.Done():
		return none, context.Cause(ctx)
	}
	if !a.isKnown {
		value, err := ask()
		if err != nil {
			return none, err
		}
		a.value = value
		a.isKnown = true
	}
	return a.value.(T), nil
}
