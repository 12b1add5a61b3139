package sched

// heap is a binary heap. Unlike container/heap, it does not allocate for each item.
type heap[T any] struct {
	items  []T
	before func(a, b T) bool
}

func (h *heap[T]) first() T { return h.items[0] }

func (h *heap[T]) push(item T) {
	h.items = append(h.items, item)
	for i := len(h.items) - 1; i > 0 && h.before(h.items[i], h.items[(i-1)/2]); i = (i - 1) / 2 {
		h.swap(i, (i-1)/2)
	}
}

func (h *heap[T]) pop() T {
	first, n := h.items[0], len(h.items)-1
	h.swap(0, n)
	h.items = h.items[:n]
	for i, child := 0, 1; child < n; i, child = child, 2*child+1 {
		if child+1 < n && h.before(h.items[child+1], h.items[child]) {
			child++
		}
		if !h.before(h.items[child], h.items[i]) {
			break
		}
		h.swap(i, child)
	}
	return first
}

func (h *heap[T]) swap(i, j int) { h.items[i], h.items[j] = h.items[j], h.items[i] }
