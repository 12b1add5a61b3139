package step

import (
	"sync"
)

// Queue is an unbounded queue. Put never blocks, so goroutines that send to each other
// cannot deadlock.
type Queue[T any] struct {
	mu    sync.Mutex
	items []T
	ready chan struct{} // has room for one; filled while there may be items
}

// NewQueue returns an empty Queue.
func NewQueue[T any]() *Queue[T] { return &Queue[T]{ready: make(chan struct{}, 1)} }

// Ready has a value while there may be items.
func (q *Queue[T]) Ready() <-chan struct{} { return q.ready }

// Put appends an item.
func (q *Queue[T]) Put(item T) {
	q.mu.Lock()
	q.items = append(q.items, item)
	q.mu.Unlock()
	select {
	case q.ready <- struct{}{}:
	default:
	}
}

// Take returns all items, in their order.
func (q *Queue[T]) Take() []T {
	q.mu.Lock()
	defer q.mu.Unlock()
	items := q.items
	q.items = nil
	return items
}
